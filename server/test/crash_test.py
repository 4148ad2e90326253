# SPDX-License-Identifier: Apache-2.0
# needs: simulation bin/etcdutl bin/raftstore
"""In the simulation, a member is killed at each crash point (server/base/crash_point.h): once
without and once with a power cut. Clients work meanwhile, and the judge of `make sim-server` checks
all that they were told.

    python3 -B -m server.test.crash_test [NAME...]

SEED=n in the environment"""

import contextlib
import glob
import itertools
import os
import random
import signal
import subprocess
import tempfile
import time

from lab.base.toolchain import native
from server.simulation import simulation
from server.test import simulated, testlib
from server.test.crash_points import PLACE, names
from server.test.faults.api.json_api import NoAnswer, NotSent, WatchStream, encode, revision
from server.test.faults.inject import syscall_faults
from server.test.faults.machines.cluster import until
from server.test.faults.plan.options import Options
from server.test.faults.trial import EVERYTHING, WRITE
from server.test.testlib import ROOT, equal, thorough, unsanitized

# With these settings, rare steps are frequent.
OPTIONS = Options(
    heartbeat_ms=50,
    election_ms=250,
    snapshot_count=10,
    catchup_entries=5,
    segment_bytes=4000,
    writers=2,
    think_ms=200,
    large_values=False,
    fuzzers=0,
)
ENV = {
    "ETCD_MAX_WALS": "1",
    "ETCD_BACKEND_BATCH_INTERVAL": "10ms",
    "ETCD_COMPACTION_BATCH_LIMIT": "3",
}
POWER_CUT = (False, True)
acknowledged = [0]  # the revisions of write(); each test has its own process


def write(member):
    """The key must not be older than the last write to it that was acknowledged."""
    answer = member.ask("/v3/kv/put", {**WRITE, "prev_kv": True})
    previous = int(answer.get("prev_kv", {}).get("mod_revision", 0))
    assert previous >= acknowledged[-1], (acknowledged[-1], answer)
    acknowledged.append(revision(answer))


def defragment(member):
    member.ask("/v3/maintenance/defragment", {})


def change_members(member):
    for listed in member.ask("/v3/cluster/member/list", {})["members"]:
        if listed.get("isLearner"):
            member.ask("/v3/cluster/member/remove", {"ID": listed["ID"]})
    learner = {"peerURLs": [f"http://{member.host.address}:1"], "isLearner": True}
    member.ask("/v3/cluster/member/add", learner)


def crash(cluster, member, point, power_cut, task=lambda member: None):
    """Starts the member unless it runs, and repeats the task until the member has died at the
    point."""

    def died():
        with contextlib.suppress(NotSent, NoAnswer):
            task(member)
        return not member.runs()

    member.points.arm(point)
    if not member.runs():
        cluster.start(member)
    until(died, lambda: f"{member.name} does not reach {point}")
    equal(-signal.SIGKILL, member.host.status, point)
    member.note_end(-signal.SIGKILL)
    if power_cut:
        member.lose_power()


def watch_revisions(member, first, last):
    """Checks that a watch gets each revision from first to last, unless a compaction cancels it.
    Returns the next revision to check."""
    expected = first
    with contextlib.closing(WatchStream(member.host.address, 10)) as watch:
        watch.send({"create_request": {**EVERYTHING, "start_revision": str(first)}})
        while expected <= last:
            answer = watch.next()["result"]
            if answer.get("canceled"):
                break
            revisions = [int(event["kv"]["mod_revision"]) for event in answer.get("events", [])]
            for found in dict.fromkeys(revisions):  # the events of a transaction share a revision
                equal(expected, found, "a revision is missing")
                expected += 1

    if "compact_revision" in answer:
        return int(answer["compact_revision"]) + 1
    return expected


def recover(cluster, member):
    """Starts the member. It must accept a write, and have each revision that is not compacted."""
    cluster.start(member)
    cluster.ask_one_of([member], "/v3/kv/range", EVERYTHING)
    write(member)

    first = 2
    last = acknowledged[-1]
    while first <= last:
        first = watch_revisions(member, first, last)
    time.sleep(0.25)  # until the clients have connected again


# The task that leads to each point. The clients compact.
SERVING = {
    write: [
        "raft_before_save",
        "raft_after_save",
        "wal_before_sync",
        "before_commit",
        "after_commit",
        "apply_before_index",
        "wal_before_mark",
        "wal_before_release",
        "wal_after_purge",
        "wal_before_cut",
        "wal_after_cut",
        "wal_before_reopen",
        "compact_before_commit_scheduled_compact",
        "compact_before_commit_batch",
        "compact_before_set_finished_compact",
    ],
    defragment: ["defrag_before_copy", "defrag_before_rename", "backend_after_rename"],
    change_members: ["before_apply_one_conf_change", "after_apply_one_conf_change"],
}


@simulated.under_load("a", OPTIONS, **ENV)
def test_while_it_serves(cluster):
    a = cluster.members["a"]
    for task, points in SERVING.items():
        for point, power_cut in itertools.product(points, POWER_CUT):
            crash(cluster, a, point, power_cut, task)
            recover(cluster, a)


STARTING = ["wal_before_save_again", "raft_before_save_state", "raft_after_save_state"]


@simulated.under_load("a", OPTIONS, **ENV)
def test_while_it_starts(cluster):
    a = cluster.members["a"]
    for point, power_cut in itertools.product(STARTING, POWER_CUT):
        # the start finds a record that is not synced
        crash(cluster, a, "wal_before_sync", power_cut=False, task=write)
        crash(cluster, a, point, power_cut)
        recover(cluster, a)


REPAIRING = "wal_before_repair"


@simulated.test
def test_while_it_repairs_the_wal():
    def write_long_value(member):
        member.ask("/v3/kv/put", {"key": encode("torn"), "value": encode("x" * 3000)})

    cluster = simulated.cluster("a")
    a = cluster.members["a"]
    last = revision(cluster.ask_any("/v3/kv/put", WRITE))
    for power_cut in POWER_CUT:
        crash(cluster, a, "wal_before_sync", power_cut=False, task=write_long_value)
        newest = max(glob.glob(f"{a.host.disk}/data/member/wal/*.wal"))
        with open(newest, "r+b") as segment:
            segment.seek(segment.read().rindex(b"x" * 3000) + 1000)
            segment.write(bytes(3000))  # the end of the record has not reached the disk

        crash(cluster, a, REPAIRING, power_cut)
        recover(cluster, a)
        last += 1
        equal(last, revision(a.ask("/v3/kv/range", EVERYTHING)))


CREATING = [
    "backend_before_create",
    "wal_before_create",
    "wal_before_reopen",
    "start_before_first_entry",
]


@simulated.test
def test_before_there_is_anything():
    cluster = simulated.cluster("a")
    a = cluster.members["a"]
    for point, power_cut in itertools.product(CREATING, POWER_CUT):
        a.kill()
        a.host.clear_disk()
        acknowledged.append(0)
        crash(cluster, a, point, power_cut)
        recover(cluster, a)


@simulated.under_load("a", OPTIONS._replace(writers=6, think_ms=2), **ENV)
def test_at_random_times(cluster):
    """Under full load, and then again while it starts."""
    a = cluster.members["a"]
    rng = random.Random(simulated.SEED)

    def crash_within(seconds):
        time.sleep(rng.uniform(0, seconds))
        end = rng.choice((a.kill, a.lose_power))
        end()

    for _ in range(3 if testlib.GATE else 25):
        crash_within(0.05)
        cluster.start(a)
        crash_within(0.01)
        recover(cluster, a)


@simulated.test
def test_a_compaction_survives_once_it_is_acknowledged():
    cluster = simulated.cluster("a")
    a = cluster.members["a"]
    for physical in (False, True):
        last = revision(cluster.ask_any("/v3/kv/put", WRITE))
        a.ask("/v3/kv/compaction", {"revision": str(last), "physical": physical})
        a.lose_power()
        recover(cluster, a)
        try:
            answer = a.ask("/v3/kv/range", {**EVERYTHING, "revision": str(last - 1)})
        except NoAnswer as error:
            equal("etcdserver: mvcc: required revision has been compacted", str(error))
        else:
            raise AssertionError(answer)


LEADING = "raft_before_leader_send"
FOLLOWING = "raft_before_follower_send"
# The points of one list follow each other: the leader sends its snapshot again until the WAL has
# the record of it.
RECEIVING = [
    [
        "received_before_keep",
        "received_after_keep",
        "raft_before_save_snap",
        "raft_after_save_snap",
        "received_before_finish",
    ],
    ["raft_after_apply_snap"],
]


@testlib.slow
@simulated.under_load("abc", OPTIONS._replace(writers=1))
def test_one_of_three(cluster):
    for power_cut, points in itertools.product(POWER_CUT, RECEIVING):
        # The crash also ends the 30 s for which a leader keeps its log after sending a snapshot.
        leader = simulated.roles(cluster)[0]
        crash(cluster, leader, LEADING, power_cut, write)
        recover(cluster, leader)

        leader, follower, _ = simulated.roles(cluster)
        crash(cluster, follower, FOLLOWING, power_cut, write)
        for _ in range(OPTIONS.snapshot_count + OPTIONS.catchup_entries + 5):
            cluster.ask_one_of([leader], "/v3/kv/put", WRITE)
        # A host without power answers no SYN. If the leader's connections did not time out first,
        # their appends could arrive after the restart, and the follower would need no snapshot.
        time.sleep(syscall_faults.FALL_BEHIND_SECONDS)
        for point in points:
            crash(cluster, follower, point, power_cut)
        recover(cluster, follower)


@simulated.test
def test_a_start_installs_a_snapshot_only_when_its_record_is_durable():
    cluster = simulated.cluster("abc", OPTIONS)
    follower = simulated.roles(cluster)[1]
    syscall_faults.run_to(cluster, follower, "snapshot-record", step=2, fails=True)
    follower.kill()

    follower.host.aim("rename */received-*.db;sync */", step=2)
    cluster.start(follower)
    syscall_faults.wait_for_aim(follower, "snapshot-install")
    follower.lose_power()
    recover(cluster, follower)


def test_each_place_is_reached():
    reached = [*STARTING, REPAIRING, *CREATING, LEADING, FOLLOWING]
    for points in (*SERVING.values(), *RECEIVING):
        reached += points
    equal(names(), sorted(set(reached)))


def test_the_release_has_no_such_places():
    forbidden = [*names(), *names(raftstore=True), "crash_point", "CRASH_POINT", "small_limits"]
    for program in "etcd", "etcdctl", "etcdutl", "raftstore":
        with open(os.path.join(ROOT, "bin", program), "rb") as f:
            code = f.read()
        equal([], [name for name in forbidden if name.encode() in code], program)


@unsanitized
@thorough("it compiles a lot")
def test_the_release_is_the_same_code_without_them():
    def compiled(text):
        flags = [
            *native.DIALECT,
            "-O2",
            "-D_GNU_SOURCE",
            "-I.",
            "-Ibuild/gen",
            "-x",
            "c",
            "-c",
            "-o",
        ]
        subprocess.run(
            [*native.compiler(), *flags, out.name, "-"], input=text, text=True, cwd=ROOT, check=True
        )
        with open(out.name, "rb") as f:
            return f.read()

    with tempfile.NamedTemporaryFile() as out:
        for path in glob.glob(ROOT + "/server/**/*.c", recursive=True):
            with open(path, encoding="utf-8") as f:
                text = f.read()
            if PLACE.search(text):
                equal(compiled(PLACE.sub("", text)), compiled(text), path)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
