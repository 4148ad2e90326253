#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What goes through the whole database: hashes, snapshots of many keys, defragmenting;
while serving goes on, clients hang up, and the server is stopped or killed.

    maintenance_test.py [WORD...]        SEED=n KEYS=n in the environment"""

import base64
import hashlib
import json
import os
import random
import subprocess
import threading
import time

import testlib
from h2 import Connection, message
from snapshot_test import (OUR_CTL, Restored, Scratch, delete_op, everything, fill, hash_kv, ok, random_history,
                           revision, run, save, status, txn)
from testlib import GATE, PATIENCE, SANITIZED, Beside, Server, b64, equal, until

SEED = int(os.environ.setdefault("SEED", str(random.randrange(1 << 32))))
KEYS = int(os.environ.get("KEYS", 3000 if GATE else 20000 if SANITIZED else 100000))
MUCH = 2000 if GATE else 20000
MAINTENANCE = "/etcdserverpb.Maintenance/"


# --- hashes -------------------------------------------------------------------------------


def hash_at(server, rev):
    """Since 3.5 the hashes of the last compactions are kept; 3.4, which is asked here, has none."""
    if 0 < rev < hash_kv(server)[1]:
        return "Error: etcdserver: mvcc: required revision has been compacted"
    return hash_kv(server, rev)


def test_hashes_equal_those_of_etcd():
    rng = random.Random(2)  # always the same history, that of the records
    with Beside() as both:
        for _ in range(4 if GATE else 12):
            random_history(rng, both.servers, 25)
            both.same("revision", revision)
            rev = revision(both.ours)
            for r in [0, -1, rev, rev + 1] + [rng.randrange(1, rev + 1) for _ in range(3)]:
                if both.real:  # after a compaction etcd needs a moment until the old is gone
                    until(lambda r=r: hash_at(both.real, r) == hash_at(both.ours, r), "hash at %d of %d" % (r, rev))
                both.same("hash at %d of %d" % (r, rev), lambda s, r=r: hash_at(s, r))


def test_hash_of_all():
    with Server() as s:
        first = s.post("/v3/maintenance/hash", {})[1]
        s.put("a", "b")
        second = s.post("/v3/maintenance/hash", {})[1]
        assert first["hash"] != second["hash"]
        equal("2", second["header"]["revision"])
        s.stop()
        s.start()
        # the index of the last entry does not count, nor does the term
        equal(second["hash"], s.post("/v3/maintenance/hash", {})[1]["hash"])


def test_gateway():
    with Server() as s:
        fill(s, 2000)
        code, _, body = s.http("POST", "/v3/maintenance/snapshot", "{}")
        equal(200, code)
        results = [json.loads(line)["result"] for line in body.splitlines()]
        blobs = [base64.b64decode(r["blob"]) for r in results]
        data = b"".join(blobs[:-1])
        equal(hashlib.sha256(data).digest(), blobs[-1])
        left = len(data)
        for r, blob in zip(results, blobs[:-1]):
            left -= len(blob)
            equal(left, int(r.get("remaining_bytes", 0)))
            assert len(blob) == 32768 or not left
        equal((200, {}), s.post("/v3/maintenance/defragment", {}))
        equal((200, True), (lambda a: (a[0], "hash" in a[1]))(s.post("/v3/maintenance/hashkv", {})))


# --- under load -----------------------------------------------------------------------------


class Writers:
    """Threads that put, and check that it works, while something else goes on."""

    def __init__(self, server, n=2):
        self.server, self.end, self.count, self.error = server, False, 0, None
        self.threads = [threading.Thread(target=self.work, args=(i,)) for i in range(n)]

    def work(self, i):
        try:
            while not self.end:
                code, body = self.server.put("w%d-%d" % (i, self.count), "v")
                equal(200, code, body)
                self.count += 1
        except Exception as e:  # pylint: disable=broad-except
            self.error = e

    def __enter__(self):
        for t in self.threads:
            t.start()
        return self

    def __exit__(self, *exc):
        self.end = True
        for t in self.threads:
            t.join()
        if self.error and not exc[0]:
            raise self.error


def anon_kb(server):
    with open("/proc/%d/status" % server.proc.pid) as f:
        return int(next(line for line in f if line.startswith("RssAnon")).split()[1])


@testlib.slow
def test_many_keys_while_serving():
    n = KEYS
    with Scratch() as tmp, Server() as s:
        fill(s, n)
        before = anon_kb(s)
        with Writers(s) as w:
            until(lambda: w.count > 0, "nothing is served")
            save(s, tmp("snap"))
            grown = anon_kb(s) - before
            hash_kv(s)
            ok(s.ctl("defrag"))
            at = w.count
            until(lambda: w.count > at, "nothing is served any more")
        if not GATE and not SANITIZED:
            assert grown < 40000, "%d kB for a snapshot" % grown
        st = status(tmp("snap"))
        assert st["totalKey"] >= n, st
        with Restored(tmp, tmp("snap")) as both:
            equal(1, len({hash_kv(x) for x in both.servers}))
            for x in both.servers:
                equal(str(n), x.range("key", range_end=b64("kez"), count_only=True)[1]["count"])


def jobs(server, state=None):
    """How many threads are at a snapshot, a hash, a defragmentation; with the state "S", how many of them sleep."""
    names = []
    for task in os.listdir("/proc/%d/task" % server.proc.pid):
        try:
            with open("/proc/%d/task/%s/stat" % (server.proc.pid, task)) as f:
                names.append(f.read().split()[1:3])
        except OSError:
            pass
    return sum(one[:1] == ["(job)"] and state in (None, one[1]) for one in names)


def test_client_that_goes_away():
    """Reads a bit of the stream and hangs up, or does not read at all."""
    with Server() as s:
        fill(s, MUCH, size=1000)
        save(s, os.path.join(s.dir, "warm"))
        for how in ("close", "stall"):
            conns = [Connection(s.port) for _ in range(5)]
            before = anon_kb(s)
            for c in conns:
                c.open(MAINTENANCE + "Snapshot", message(b""))
            until(lambda: jobs(s) == 5, "jobs that don't begin")
            if how == "stall":
                # the window is full, and the job waits; others are served
                if not GATE:
                    time.sleep(0.3)
                    assert anon_kb(s) - before < 60000 * testlib.SLOW, "memory for clients that do not read"
                equal(200, s.put("a", "b")[0])
                ok(s.ctl("defrag"))
                equal(200, s.put("a", "c")[0])
            for c in conns:
                c.sock.close()
            until(lambda: jobs(s) == 0, "jobs that don't end")
        save(s, os.path.join(s.dir, "after"))
        equal(0, s.stop()[0])


@testlib.slow
def test_client_that_stands_still_costs_no_writes():
    """One key is written again and again, and its history compacted: only the client's view makes the file grow."""
    with Server(args=["--quota-backend-bytes=%d" % (24 << 20)]) as s, Connection(s.port) as c:
        fill(s, 3000, size=1000)
        stream = c.open(MAINTENANCE + "Snapshot", message(b""))
        until(lambda: "sending database snapshot" in s.log_text(), "a job that doesn't begin")
        for _ in range(60):
            status, body = s.put("hot", "v" * 500000)
            equal(200, status, body)
            equal(200, s.post("/v3/kv/compaction", dict(revision=body["header"]["revision"], physical=True))[0])
        code, text = c.wait(stream).result
        assert code == "10" and "read too slowly" in text, (code, text)


def test_stop_while_sending():
    with Server() as s:
        fill(s, MUCH, size=1000)
        with Connection(s.port) as c:
            c.open(MAINTENANCE + "Snapshot", message(b""))
            until(lambda: "sending database snapshot" in s.log_text() and jobs(s, "S") == 1, "a job that doesn't wait")
            equal(0, s.stop()[0])


# --- defragmentation --------------------------------------------------------------------------


def db_sizes(server):
    body = server.post("/v3/maintenance/status", {})[1]
    return int(body["dbSize"]), int(body["dbSizeInUse"])


def test_defragment():
    with Server() as s:
        fill(s, MUCH)
        for i in range(MUCH // 1000):
            txn(s, [delete_op("key-%09d" % (i * 1000), "key-%09d" % (i * 1000 + 950))])
        s.post("/v3/kv/compaction", dict(revision=str(revision(s)), physical=True))
        pairs, before = everything(s), db_sizes(s)
        equal("Finished defragmenting etcd member[127.0.0.1:%d]\n" % s.port, ok(s.ctl("defrag", binary=OUR_CTL)))
        after = db_sizes(s)
        assert after[0] < before[0] / 4, (before, after)
        equal(pairs, everything(s))
        s.kill()
        s.start()
        equal(pairs, everything(s))
        # and when it does not run
        equal(0, s.stop()[0])
        data = s.dir + "/data"
        status, out, log = run(OUR_CTL, "defrag", "--data-dir", data)
        equal((0, ""), (status, out))
        assert '"msg":"finished defragmenting directory"' in log, log
        s.start()
        equal(pairs, everything(s))
        # one that runs is waited for
        p = subprocess.Popen([OUR_CTL, "defrag", "--data-dir", data], stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        line = p.stderr.readline().decode()
        assert line.startswith("waiting for etcd to close and release its lock on"), line
        equal(None, p.poll())
        equal(0, s.stop()[0])
        equal(0, p.wait(PATIENCE))
        p.stdout.close()
        p.stderr.close()
        s.start()
        equal(pairs, everything(s))


if __name__ == "__main__":
    print("seed %d" % SEED)
    testlib.main({k: v for k, v in globals().items() if k.startswith("test_")})
