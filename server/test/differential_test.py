#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Random operations against bin/etcd and a real etcd side by side, through gRPC and
through the JSON gateway: every answer and every event must be the same, but for ids,
terms and times. bin/etcd is killed and started again now and then, which must not
show. Without arguments and $REAL, it runs with each release that is here.

    differential_test.py [--seed N] [--operations N] [TEST]    replays the run of a seed
    differential_test.py --replay FILE                         runs what a failing run has left"""

import argparse
import json
import os
import random
import re
import sys
import tempfile
import time

import releases
import side_by_side
import testlib
from differential.generator import Generator
from differential.shrink import shrink
from differential.side import Side
from differential.users import Users
from testlib import OURS, REAL, SLOW, Server, b64, until

KILLS = 6


class Different(Exception):
    pass


def slow_watchers(server):
    return int(re.search(r"\netcd_debugging_mvcc_slow_watcher_total (\d+)", server.http("GET", "/metrics")[2])[1])


class Pair:
    """Both servers."""

    def __init__(self, seconds=testlib.PATIENCE):
        self.seconds = seconds  # to wait for what comes late
        # users' passwords are hashed as cheaply as can be
        self.servers = [Server(binary, ["--bcrypt-cost", "4", *testlib.TICKS]) for binary in (REAL, OURS)]
        self.real, self.ours = (Side(s) for s in self.servers)
        self.events, self.behind = 0, False

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.real.close()
        self.ours.close()
        for s in self.servers:
            s.close()

    def settle(self):
        """Waits until the watches of both have seen the same."""
        end = time.time() + self.seconds
        for stream, ours in self.ours.watches.items():
            real, wait = self.real.watches[stream], 0
            while True:
                real.drain(0)
                ours.drain(wait)
                if real.seen() == ours.seen():
                    break
                wait = 0.005
                if time.time() > end:
                    raise Different("watch stream %d:\n%s" % (stream, difference(real, ours)))

    def seen(self):
        """How many events the open streams have seen."""
        return sum(len(events) for watch in self.ours.watches.values() for events in watch.events.values())

    def run(self, operation):
        """What our server answered; raises Different if the other's is another."""
        if "kill" in operation:
            self.settle()
            self.events += self.seen()
            self.real.close()
            self.ours.close()
            self.ours.server.kill()
            self.ours.server.start()
            return None
        if "watch" in operation:
            for side in (self.real, self.ours):
                side.watch(operation["watch"], operation["request"])
            if operation["request"].get("create_request", {}).get("start_revision", 0):
                self.behind = True
            return None
        if operation["call"] == "Compact":
            # A watch that has not caught up is cancelled: how far it is, is a matter of
            # time. etcd's catch up every 100 ms.
            if self.behind:
                until(lambda: not any(slow_watchers(s) for s in self.servers), "watches do not catch up")
                self.behind = False
            self.settle()
        if "as" in operation:
            call = operation["as"], operation["password"], operation["call"], operation["message"]
            want, got = self.real.call_as(*call), self.ours.call_as(*call)
        else:
            call = operation["call"], operation["message"], operation["json"]
            want, got = self.real.call(*call), self.ours.call(*call)
            end = time.time() + self.seconds
            while want != got and operation["call"] == "HashKV" and time.time() < end:
                # where no key lives, etcd counts what is compacted until that is committed
                time.sleep(0.3)
                want, got = self.real.call(*call), self.ours.call(*call)
        if want != got:
            raise Different("  want %r\n  got  %r" % (want, got))
        return got

    def history(self, first, last):
        """Compares all keys at about a hundred revisions."""
        for rev in range(first, last + 1, max(1, (last - first) // 100)):
            self.run({"call": "Range", "message": {"key": b64("\0"), "range_end": b64("\0"), "revision": rev}, "json": False})


def difference(real, ours):
    """Where what two streams saw parts."""
    if real.ended != ours.ended:
        return "  ended: want %r, got %r" % (real.ended, ours.ended)
    for what, wants, gots in (("answer", real.control, ours.control), ("event", real.events, ours.events)):
        for number in sorted(set(wants) | set(gots)):
            want, got = wants.get(number, []), gots.get(number, [])
            for i in range(max(len(want), len(got))):
                if want[i:i + 1] != got[i:i + 1]:
                    return "  watch %d, %s %d: want %r\n  got %r" % (number, what, i, want[i:i + 1], got[i:i + 1])
    return "  in an order of its own"


def differs(operations):
    """The first operation that is answered differently, and how; or (None, "")."""
    with Pair(5 * SLOW) as pair:
        for i, operation in enumerate(operations):
            try:
                pair.run(operation)
                if i == len(operations) - 1:
                    pair.settle()
            except Different as e:
                return i, str(e)
            except (OSError, EOFError, AssertionError) as e:
                return i, repr(e)
    return None, ""


def shortest(done):
    """The run so far, made as short as time allows; where it was written to."""
    keep = shrink(done, lambda ops: differs(ops)[0], 60 * SLOW)
    path = os.path.join(tempfile.gettempdir(), "differential-%d.json" % os.getpid())
    with open(path, "w", encoding="utf-8") as f:
        f.writelines(json.dumps(o) + "\n" for o in keep)
    lines = [json.dumps(o) for o in keep[-20:]]
    return "%d operations show it, %s --replay %s:\n%s\n%s" % (len(keep), sys.argv[0], path, "\n".join(lines), differs(keep)[1])


def random_operations(seed, count):
    generator = Generator(random.Random(seed), KILLS / count)
    kinds, done = {}, []
    with Pair() as pair:
        try:
            for i in range(count):
                operation = generator.operation()
                done.append(operation)
                answer = pair.run(operation)
                if i % 100 == 99:
                    pair.settle()
                if "call" in operation:
                    generator.feed(operation, answer)
                    kind = operation["call"], answer[0] in ("0", 200)
                    kinds[kind] = kinds.get(kind, 0) + 1
                else:
                    kind = "watch" if "watch" in operation else "kill", True
                    kinds[kind] = kinds.get(kind, 0) + 1
            time.sleep(0.2 * SLOW)  # for what must not come
            pair.settle()
            kinds["events seen", True] = pair.events + pair.seen()
            pair.history(max(generator.compacted, 1), generator.rev)
        except (Different, OSError, EOFError, AssertionError) as e:
            what = "%s\n%s" % (done[-1], e)
        else:
            print("     " + ", ".join("%s %s%d" % (k[0], "" if k[1] else "refused ", n) for k, n in sorted(kinds.items())))
            return
    raise AssertionError("operation %d of --seed %d --operations %d: %s\n%s" % (len(done), seed, count, what, shortest(done)))


def random_users(seed, count):
    generator = Users(random.Random(seed))
    kinds, done = {}, []
    with Pair() as pair:
        for _ in range(count):
            done.append(generator.operation())
            try:
                _, answer = pair.run(done[-1])
            except (Different, OSError, EOFError, AssertionError) as e:
                what = "%s\n%s" % (done[-1], e)
                break
            kinds[answer[0]] = kinds.get(answer[0], 0) + 1
        else:
            print("     answers by gRPC status: " + ", ".join("%s %d" % k for k in sorted(kinds.items(), key=lambda k: int(k[0]))))
            return
    raise AssertionError("operation %d of --seed %d --operations %d: %s\n%s" % (len(done), seed, 2 * count, what, shortest(done)))


def arguments():
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=int(os.environ.get("SEED", random.randrange(1 << 32))))
    parser.add_argument("--operations", type=int, default=int(os.environ.get("OPS", 2500)))
    parser.add_argument("--replay")
    parser.add_argument("tests", nargs="*", metavar="TEST")
    args = parser.parse_args()
    sys.argv[1:] = args.tests
    return args


def test_random_operations():
    args = ARGUMENTS
    if args.replay:
        with open(args.replay, encoding="utf-8") as f:
            at, how = differs([json.loads(line) for line in f])
        assert at is None, "operation %d: %s" % (at + 1, how)
        return
    print("     --seed %d --operations %d" % (args.seed, args.operations), flush=True)
    random_operations(args.seed, args.operations)


def test_random_users():
    count = ARGUMENTS.operations // 2
    print("     --seed %d --operations %d" % (ARGUMENTS.seed, ARGUMENTS.operations), flush=True)
    random_users(ARGUMENTS.seed, count)


if __name__ == "__main__":
    if not sys.argv[1:] and "REAL" not in os.environ:
        side_by_side.main(["REAL=" + path for path in releases.by_minor().values()] or ["REAL=" + REAL])
    ARGUMENTS = arguments()
    TESTS = {"test_random_operations": test_random_operations}
    if not ARGUMENTS.replay:
        TESTS["test_random_users"] = test_random_users
    testlib.main(TESTS)
