# SPDX-License-Identifier: Apache-2.0
# needs: simulation linearizable timeline-page
# exclusive: clock
"""The tests of `make test-faults`: its schedules can be read, its judge detects each kind of broken
promise, and it runs a real cluster.

    python3 -B -m server.test.faults.run_test [NAME...]"""

import os
import signal
import subprocess
import sys
import tempfile

from server.test import testlib
from server.test.faults.check import check_leases, check_members, check_requests, judge
from server.test.faults.check.check_watches import check_watch
from server.test.faults.model import promises
from server.test.faults.model.history import (
    NOTHING,
    Compaction,
    Event,
    History,
    Lease,
    Notice,
    Op,
    Pair,
    Watch,
)
from server.test.faults.model.store_history import StoreHistory
from server.test.faults.plan import schedule
from server.test.faults.run import skip_reason
from server.test.faults.storage import wal
from server.test.h2 import field
from server.test.testlib import ROOT, equal, thorough, unsanitized, until

BUILD = os.path.dirname(os.environ.get("BIN_DIR", "bin")) or "build"
check_requests.CHECKER = os.path.join(ROOT, BUILD, "linearizable")
RUN_SCHEDULE = [sys.executable, "-B", "-m", "server.test.faults.run", "--schedule"]


def op(kind, call, ret, value=0, seen=0, revision=0, key="k", **more):
    return Op("a1", "a", kind, key, call, value, seen, ret, revision, **more)


def event(revision, at=0, before=None, **pairs):
    """An event that changes these keys. Each is given its new Pair, or 0 for a deletion."""
    changes = {key: Pair(*pair) if pair else NOTHING for key, pair in pairs.items()}
    return Event(revision, at, changes, dict.fromkeys(pairs, NOTHING) | (before or {}))


# The true history: k = 5, l = 6, k = 7, k is deleted, k = 8.
FIVE = Pair(5, 2, 2, 1)
SIX = Pair(6, 3, 3, 1)
SEVEN = Pair(7, 2, 4, 2)
EIGHT = Pair(8, 6, 6, 1)
EVENTS = [
    event(2, k=FIVE),
    event(3, l=SIX),
    event(4, k=SEVEN, before={"k": FIVE}),
    event(5, k=0, before={"k": SEVEN}),
    event(6, k=EIGHT),
]
STORE_HISTORY = StoreHistory(EVENTS)


def broken(found):
    """The promises that these violations break."""
    return [violation.promise for violation in found]


def test_a_seed_is_a_schedule():
    kinds_seen = set()
    for seed in range(300):
        drawn = schedule.draw(seed)
        equal(drawn, schedule.draw(seed))
        equal(sorted(drawn), schedule.read(schedule.write(drawn, "some title")))
        assert drawn and all(t.at + t.lasts <= schedule.SECONDS + 0.1 for t in drawn), drawn
        kinds_seen.update(fault.kind for fault in drawn)
    equal(set(schedule.REAL_KINDS), kinds_seen)


@testlib.slow
def test_a_simulated_seed_is_a_schedule():
    for members, kinds in (5, schedule.KINDS), (3, schedule.KINDS), (1, schedule.WITHOUT_PEERS):
        schedules = [
            schedule.draw_simulated(seed, 500, schedule.KINDS, members) for seed in range(500)
        ]
        kinds_seen = set()
        for drawn in schedules:
            equal(drawn, schedule.read(schedule.write(drawn, "some title")))
            assert all(len(set(fault.words)) == len(fault.words) for fault in drawn), drawn
            kinds_seen.update(fault.kind for fault in drawn)
        equal(members, max(map(schedule.members_needed, schedules)))
        equal(set(kinds), kinds_seen)


def test_wrong_schedules_are_refused():
    for text, reason in (
        ("1 2", "line 1: 1 2: write the start in seconds"),
        ("\n1 2 burn a", "line 2: 1 2 burn a"),
        ("1 2 kill", "is followed by 1 words"),
        ("1 2 kill f", "f is not a member"),
        ("1 2 power-at a noon 0", "noon is not a disk event"),
        ("x 2 kill a", ""),
        ("1 -2 kill a", "seconds are"),
        ("nan 2 kill a", "seconds are"),
        ("1 2 lose a 500", "500 is not a whole number"),
    ):
        try:
            schedule.read(text)
        except schedule.Wrong as wrong:
            assert reason in str(wrong), wrong
        else:
            raise AssertionError("taken: " + text)


def test_the_judge_sees_a_wrong_order():
    good = [
        op("put", 1, 2, 5),
        op("swap", 3, None, 6, 5),
        op("get", 4, 5, seen=6),
        op("stale", 6, 7, seen=5),
    ]
    equal(("yes", []), check_requests.check_order(good))
    word, found = check_requests.check_order([*good, op("get", 8, 9, seen=5)])
    equal(("no", [promises.ORDER]), (word, broken(found)))
    equal(8, found[0].ops[0].call)


def test_the_judge_sees_a_lease_that_ends_early():
    lease = Lease("a-holder", "a", "77", "lease/77", renewed=[(0, 2), (1_000_000, 2)])
    store_history = StoreHistory(
        [Event(2, 0, {"lease/77": Pair(1)}), Event(3, 0, {"lease/77": NOTHING})]
    )
    for revoked, ended, early in (
        (None, 3_000_000, 0),
        (None, 2_999_999, 1),
        (2_000_000, 2_500_000, 0),
        (2_600_000, 2_500_000, 1),
    ):
        lease.revoked = revoked
        violations = list(check_leases.check_lease(lease, store_history, {2: 1000, 3: ended}))
        equal(early, len(violations), (revoked, ended))

    lease.missed = 2_000_000
    equal(1, len(list(check_leases.check_lease(lease, store_history, {2: 1000, 3: 4_000_000}))))


def test_the_judge_sees_what_a_watch_lacks():
    for watch in (
        Watch("a", 2, events=EVENTS),
        Watch("b", 5, events=EVENTS[3:]),
        Watch("a", 2, ends=True),
        Watch("a", 2, events=[EVENTS[3]], filter="NOPUT"),
        Watch("a", 5, events=[EVENTS[4]], filter="NODELETE"),
        Watch("a", 2, ("l", "m"), events=[EVENTS[1]], notices=[Notice(2, 0, 0), Notice(6, 0, 1)]),
    ):
        equal([], broken(check_watch(watch, STORE_HISTORY)), watch)

    for seen in (
        [],
        EVENTS[1:],
        EVENTS[:4],
        [EVENTS[0], *EVENTS[2:]],
        [EVENTS[1], EVENTS[0], *EVENTS[2:]],
        [EVENTS[0], *EVENTS],
        [*EVENTS, event(7, k=FIVE)],
        [*EVENTS[:4], event(6, k=SEVEN)],
        [*EVENTS[:4], event(6, k=EIGHT._replace(version=4))],
        [*EVENTS[:3], event(5, k=0), EVENTS[4]],
        [*EVENTS[:3], event(5, k=0, before={"k": FIVE}), EVENTS[4]],
    ):
        equal(
            [promises.WATCH], broken(check_watch(Watch("a", 2, events=seen), STORE_HISTORY)), seen
        )

    canceled = Watch("a", 2, events=EVENTS, errors=["canceled"])
    equal([promises.WATCH], broken(check_watch(canceled, STORE_HISTORY)))
    early = Watch("a", 2, ("l", "m"), events=[EVENTS[1]], notices=[Notice(3, 0, 0)])
    equal([promises.PROGRESS], broken(check_watch(early, STORE_HISTORY)))


def test_the_judge_sees_wrong_answers_about_compaction():
    store_history = StoreHistory(EVENTS, [Compaction(4, call=10, ret=20), Compaction(6, call=30)])
    for at, want in (11, []), (9, [promises.WATCH]):
        no_previous = Watch("a", 4, ends=True, events=[event(4, at, k=SEVEN)])
        equal(want, broken(check_watch(no_previous, store_history)))
    for first, at, want in (3, 11, []), (3, 9, [promises.COMPACT]), (4, 11, [promises.COMPACT]):
        canceled = Watch("a", first, ends=True, compacted=Notice(4, at, 0))
        equal(want, broken(check_watch(canceled, store_history)))


def test_the_judge_sees_what_members_lack():
    state = {"k": EIGHT, "l": SIX}

    def found(**more):
        good = {
            "watches": [Watch("a", 2, events=EVENTS)],
            "states": {"a": state, "b": state},
            "hashes": [7, 7],
        }
        history = History(**(good | more))
        return broken(judge.judge(history)[1])

    equal([], found())
    for other in (
        {"k": EIGHT},
        {**state, "l": SIX._replace(value=7)},
        {**state, "l": SIX._replace(version=2)},
        {**state, "m": FIVE},
    ):
        equal([promises.SAME], found(states={"a": state, "b": other}), other)
    equal([promises.SAME], found(hashes=[7, 7, 8]))
    equal([promises.SAME], found(member_lists={"a": ["1", "2"], "b": ["1", "2 learner"]}))


def test_the_judge_compares_logs():
    log = wal.Log({2: "1 x", 3: "1 y", 4: "2 z"}, 3, [(1, 0), (1, 7), (2, 8)])
    for good in (
        wal.Log({3: "1 y", 4: "3 other"}, 3),
        wal.Log({3: "1 not committed here"}, 2),
        wal.Log({9: "9 x"}, 9),
    ):
        equal([], broken(check_members.check_logs({"a": log, "b": good})), good)
    for bad in (wal.Log({3: "1 z"}, 3), wal.Log({2: "2 x", 3: "1 y"}, 3)):
        equal([promises.LOG], broken(check_members.check_logs({"a": log, "b": bad})), bad)
    for votes in ([(1, 7), (1, 8)], [(1, 7), (1, 0)], [(2, 7), (1, 7)]):
        equal([promises.VOTE], broken(check_members.check_logs({"a": wal.Log(votes=votes)})), votes)


def wal_frame(kind, *values):
    """A frame of the WAL. The values are small integers, for the fields 1, 2, ... of its data."""
    data = b"".join(field(number, value) for number, value in enumerate(values, 1))
    record = field(1, kind) + field(2, 0) + field(3, data)  # type, CRC, data
    padding = -len(record) % 8
    padding_byte = 0x80 | padding if padding else 0
    return len(record).to_bytes(7, "little") + bytes([padding_byte]) + record + bytes(padding)


def expect_log(frames, indexes, terms, commit=0, votes=()):
    with tempfile.TemporaryDirectory() as folder:
        with open(folder + "/0.wal", "wb") as f:
            f.write(b"".join(frames) + bytes(100))
        log = wal.read(folder)

    equal(indexes, list(log.entries))
    equal(terms, [int(entry.split()[0]) for entry in log.entries.values()])
    equal(commit, log.commit)
    equal(list(votes), log.votes)


def test_logs_are_read_as_they_are():
    """Entries are gone once a snapshot or a new leader's entry has replaced them."""

    def entry(index, term):
        return wal_frame(wal.ENTRY, 0, term, index)

    def state(term, vote, commit):
        return wal_frame(wal.STATE, term, vote, commit)

    def snapshot(index, term):
        return wal_frame(wal.SNAPSHOT, index, term)

    indexes = [1, 2, 3, 4]
    entries = [entry(index, term=1) for index in indexes]
    states = [state(term=1, vote=7, commit=2), state(term=1, vote=7, commit=3)]
    expect_log([*entries, *states], indexes, terms=[1, 1, 1, 1], commit=3, votes=[(1, 7)])
    expect_log([*entries, entry(3, term=2)], indexes=[1, 2, 3], terms=[1, 1, 2])
    expect_log([*entries, snapshot(3, term=1)], indexes, terms=[1, 1, 1, 1])
    expect_log([*entries, snapshot(9, term=2), entry(10, term=2)], indexes=[10], terms=[2])
    expect_log([*entries[:3], snapshot(3, term=2), entries[3]], indexes=[4], terms=[1])


def test_the_checker_refuses_what_is_no_history():
    for line in (
        "put 1 2 3",
        "set 1 2 3 4",
        "put 1 2 4 3",
        "put 1 -2 3 4",
        "get 1 2 3 4 5",
        "swap 1 2 3 4",
        "x",
    ):
        ran = subprocess.run(
            [check_requests.CHECKER], input=line + "\n", capture_output=True, text=True
        )
        equal(2, ran.returncode, line)
        equal(f"linearizable: line 1 is not an operation: {line}", ran.stderr.strip())


def need_real_network():
    reason = skip_reason()
    if reason:
        testlib.skip(reason)


@unsanitized
@thorough("it looks at clocks")
def test_a_cluster_survives_the_faults():
    need_real_network()
    with tempfile.NamedTemporaryFile("w") as f:
        f.write("1 2 cut leader\n4 1 power leader\n6 1 pause a\n7 1 lose b 20\n8 0.2 blackout\n")
        f.flush()
        command = [*RUN_SCHEDULE, f.name, "--etcd", testlib.OURS]
        output = subprocess.run(
            command, cwd=ROOT, capture_output=True, text=True, timeout=2 * testlib.PATIENCE
        ).stdout
    assert output.endswith("1 passed, 0 failed\n"), output


def descendants(pid):
    """The children of a process, their children, and so on."""
    table = subprocess.run(["ps", "-eo", "pid=,ppid="], capture_output=True, text=True).stdout
    children = {}
    for line in table.splitlines():
        child, parent = map(int, line.split())
        children.setdefault(parent, []).append(child)

    found = []
    pending = [pid]
    while pending:
        next_generation = children.get(pending.pop(), [])
        found += next_generation
        pending += next_generation
    return found


def wait_until_gone(pids):
    paths = [f"/proc/{pid}" for pid in pids]
    until(lambda: not any(map(os.path.exists, paths)), "something is left")


@unsanitized
@thorough("it looks at clocks")
def test_a_run_leaves_no_processes():
    need_real_network()
    with tempfile.NamedTemporaryFile("w") as f:
        f.write("0 600 delay a 20\n")
        f.flush()
        for number in signal.SIGINT, signal.SIGKILL:
            command = [*RUN_SCHEDULE, f.name]
            p = subprocess.Popen(
                command, cwd=ROOT, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
            )
            try:
                # unshare, the first process inside, three members, and two that delay
                until(lambda p=p: p.poll() is not None or len(descendants(p.pid)) >= 7)
                equal(None, p.poll(), "the run has ended early")
                made = descendants(p.pid)
                p.send_signal(number)
                p.wait(testlib.PATIENCE)
                wait_until_gone(made)
            finally:
                p.kill()


if __name__ == "__main__":
    testlib.main(globals())
