# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""A member restarts without the others, so no leader can tell it which entries were committed."""

import contextlib
import glob
import pathlib
import struct
import time

from server.simulation import simulation
from server.test import crash_points, simulated, testlib
from server.test.faults.api.json_api import NoAnswer, NotSent, decode, encode
from server.test.faults.machines.cluster import Member, until
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.plan.options import Options
from server.test.faults.storage import wal
from server.test.testlib import equal

LEADER = 0
FOLLOWER = 1
SLOW_NS = 200_000_000
# Only the WAL is durable: the database is not committed during a test.
OPTIONS = Options(snapshot_count=10000, batch_ms=3_600_000, segment_bytes=20_000)


def start(names):
    """Returns: the cluster, and its members with the leader first."""
    cluster = simulated.cluster(names, OPTIONS, ["--strict-reconfig-check=false"])
    members = simulated.roles(cluster)
    for member in members:  # after this entry, only the test writes
        wait_for_log(member, "set initial cluster version")
    return cluster, members


def put(member, value, seconds=5):
    member.ask("/v3/kv/put", {"key": encode("k"), "value": encode(value)}, seconds)


def id_of(member):
    return member.ask("/v3/maintenance/status", {})["header"]["member_id"]


def remove(member, at, seconds=5):
    at.ask("/v3/cluster/member/remove", {"ID": id_of(member)}, seconds)


def add_learner(cluster, leader):
    learner = Member("d", SimulatedMachine("d", 4), simulated.ETCD, OPTIONS)
    leader.ask("/v3/cluster/member/add", {"peerURLs": [learner.peer_url], "isLearner": True})
    learner.joins = True
    cluster.members["d"] = learner
    cluster.start(learner)
    wait_for_log(learner, "ready to serve client requests")
    return learner


@contextlib.contextmanager
def fails():
    try:
        yield
    except (NoAnswer, NotSent):
        return
    raise AssertionError("the request has succeeded")


def wait_for_log(member, text):
    until(lambda: text in simulated.log(member), lambda: f"{member.name} does not log {text!r}")


def crash_all(cluster, crash=Member.lose_power):
    for member in cluster.members.values():
        crash(member)


def start_by_force(cluster, member):
    member.start([*cluster.flags(member), "--force-new-cluster"])


def expect_single_member(cluster, member, value):
    answer = cluster.ask_one_of([member], "/v3/kv/range", {"key": encode("k")})
    equal([value], [decode(pair["value"]) for pair in answer.get("kvs", [])])
    equal(1, len(member.ask("/v3/cluster/member/list", {})["members"]))


def expect_recovery_by_force(cluster, member, value):
    """The result must survive a power cut, and a start without the flag."""
    start_by_force(cluster, member)
    expect_single_member(cluster, member, value)
    member.lose_power()
    cluster.start(member)
    expect_single_member(cluster, member, value)


def wal_dir(member):
    return f"{member.host.disk}/data/member/wal"


def uncommitted(member):
    """Returns: the number of entries after the saved commit index."""
    log = wal.read(wal_dir(member))
    return max(log.entries) - log.commit


def erase_last_record(member):
    path = pathlib.Path(max(glob.glob(f"{wal_dir(member)}/*.wal")))
    data = path.read_bytes()
    end = 0
    for _ in list(wal.records(data))[:-1]:
        length = struct.unpack_from("<Q", data, end)[0] % (1 << wal.LENGTH_BITS)
        padding = -length % 8
        end += 8 + length + padding
    path.write_bytes(data[:end].ljust(len(data), b"\0"))


def forget_last_commit(member):
    """Leaves the WAL without the commit of its last entry."""
    while not uncommitted(member):
        erase_last_record(member)


@simulated.test
def test_a_sole_voter_serves_no_read_before_it_has_applied_its_log():
    cluster, (member,) = start("a")
    put(member, "kept")
    member.lose_power()
    equal(1, uncommitted(member))
    cluster.start(member)
    member.host.faults.sync_delay_ns = 5_000_000_000
    until(member.has_started_raft, lambda: "raft does not start")
    with fails():
        member.ask("/v3/kv/range", {"key": encode("k"), "serializable": True}, 3)


# --- --force-new-cluster ------------------------------------------------------------------------


@simulated.test_each((LEADER, Member.kill), (FOLLOWER, Member.lose_power))
def test_force_keeps_an_acknowledged_write(case):
    role, crash = case
    cluster, members = start("abc")
    put(members[role], "kept")
    crash_all(cluster, crash)
    expect_recovery_by_force(cluster, members[role], "kept")


@simulated.test_each(LEADER, FOLLOWER)
def test_force_keeps_a_write_that_the_others_synced_first(role):
    cluster, members = start("abc")
    members[role].host.faults.sync_delay_ns = SLOW_NS
    put(members[role], "kept")
    crash_all(cluster)
    expect_recovery_by_force(cluster, members[role], "kept")


@simulated.test_each("add", "remove the leader", "remove the follower")
def test_force_keeps_a_write_after_an_uncommitted_change(change):
    cluster, (leader, follower) = start("ab")
    follower.host.cut(leader.host, True)
    with fails():
        if change == "add":
            leader.ask("/v3/cluster/member/add", {"peerURLs": ["http://127.99.0.5:2380"]}, 0.1)
        else:
            removed = leader if change == "remove the leader" else follower
            remove(removed, at=leader, seconds=0.1)
    with fails():
        put(leader, "kept", 0.1)
    crash_all(cluster)
    expect_recovery_by_force(cluster, leader, "kept")


@simulated.test_each(1, 2, 3)
def test_force_is_repeated_after_a_torn_write(kept_removals):
    cluster, (member, *_) = start("abcd")
    put(member, "kept")
    crash_all(cluster)
    last_index = max(wal.read(wal_dir(member)).entries)
    start_by_force(cluster, member)
    expect_single_member(cluster, member, "kept")
    member.lose_power()

    def is_torn():
        log = wal.read(wal_dir(member))
        return log.commit <= last_index and max(log.entries) == last_index + kept_removals

    while not is_torn():
        erase_last_record(member)
    # The server creates this file only after those records are durable.
    pathlib.Path(member.host.disk, "data/member/forced").unlink()
    expect_recovery_by_force(cluster, member, "kept")


@simulated.test
def test_force_ignores_the_refused_removal_of_the_last_voter():
    cluster, (member,) = start("a")
    with fails():
        remove(member, at=member)
    put(member, "kept")
    crash_all(cluster)
    expect_recovery_by_force(cluster, member, "kept")


@simulated.test
def test_force_accepts_a_learner_that_missed_the_commit_of_its_promotion():
    cluster, (leader,) = start("a")
    learner = add_learner(cluster, leader)
    put(leader, "kept")
    time.sleep(0.1)
    leader.ask("/v3/cluster/member/promote", {"ID": id_of(learner)})
    wait_for_log(learner, "promote member")
    crash_all(cluster)
    forget_last_commit(learner)
    expect_recovery_by_force(cluster, learner, "kept")


@simulated.test
def test_force_refuses_a_member_that_has_answered_its_removal():
    cluster, (_, follower) = start("ab")
    remove(follower, at=follower)
    crash_all(cluster)
    start_by_force(cluster, follower)
    wait_for_log(follower, "this member was removed from its cluster")


# --- changes of members -------------------------------------------------------------------------


@simulated.test
def test_a_put_costs_one_sync():
    _, (leader, follower, third) = start("abc")
    remove(third, at=leader)
    time.sleep(0.1)

    def syncs():
        return [member.points.passed()["wal_before_sync"] for member in (leader, follower)]

    before = syncs()
    for _ in range(5):
        put(leader, "v")
        time.sleep(0.2)
    equal([count + 5 for count in before], syncs())


@simulated.test_each(LEADER, FOLLOWER)
def test_a_change_is_durable_before_it_is_answered(role):
    cluster, members = start("abc")
    members[role].host.faults.sync_delay_ns = SLOW_NS
    remove(members[2], at=members[role])
    crash_all(cluster)
    equal(0, uncommitted(members[role]))


@simulated.test_each((LEADER, LEADER), (LEADER, FOLLOWER), (FOLLOWER, LEADER), (FOLLOWER, FOLLOWER))
def test_the_last_member_loses_power_after_the_answer(case):
    stays, asked = case
    leaves = FOLLOWER if stays == LEADER else LEADER
    cluster, (first, *members) = start("abc")
    # In the new term, the follower has certainly not voted for itself.
    first.ask("/v3/maintenance/transfer-leadership", {"targetID": id_of(members[LEADER])})
    put(members[LEADER], "first")
    remove(first, at=members[LEADER])
    put(members[FOLLOWER], "kept")

    members[stays].host.faults.sync_delay_ns = SLOW_NS
    remove(members[leaves], at=members[asked])
    crash_all(cluster)
    cluster.start(members[stays])
    expect_single_member(cluster, members[stays], "kept")


@simulated.test
def test_the_last_voter_decides_only_when_it_starts():
    """The leader ends without a confirmation of its removal, as etcd does."""
    cluster, (first, leader, follower) = start("abc")
    # In the new term, the follower has certainly not voted for itself.
    first.ask("/v3/maintenance/transfer-leadership", {"targetID": id_of(leader)})
    put(leader, "first")
    remove(first, at=leader)
    cluster.removed.add(first.name)
    learner = add_learner(cluster, leader)
    leader.host.link_from(follower.host).delay_ns = SLOW_NS // 4
    with fails():
        remove(leader, at=leader, seconds=0.03)
    leader.lose_power()
    time.sleep(3)
    equal(1, uncommitted(follower))
    wait_for_log(follower, "if that member has exited, restart this one")

    follower.lose_power()
    cluster.start(follower)
    cluster.ask_one_of([follower], "/v3/kv/put", {"key": encode("k")})
    wait_for_log(follower, "completing the removal")
    wait_for_log(learner, "removed member")


@simulated.test
def test_a_start_commits_no_removal_among_three_voters():
    cluster, (leader, b, c) = start("abc")
    for follower in b, c:
        follower.host.cut(leader.host, True)
    with fails():
        remove(c, at=leader, seconds=0.1)
    crash_all(cluster)
    cluster.start(leader)
    time.sleep(2)
    equal(1, uncommitted(leader))


@simulated.test
def test_a_directory_that_an_older_release_left_stuck():
    cluster, (leader, follower) = start("ab")
    put(leader, "kept")
    remove(follower, at=leader)
    crash_all(cluster)
    forget_last_commit(leader)
    cluster.start(leader)
    expect_single_member(cluster, leader, "kept")


@simulated.test
def test_a_removal_waits_if_former_members_can_replace_it():
    """The leader removes c, and then tries to remove b. Both miss that, and elect a leader."""
    cluster, (leader, b, c) = start("abc")
    b.host.cut(leader.host, True)
    c.host.link_from(leader.host).delay_ns = SLOW_NS // 4
    remove(c, at=leader)
    c.lose_power()
    c.host.cut(leader.host, True)
    with fails():
        remove(b, at=leader, seconds=0.1)

    leader.lose_power()
    cluster.start(leader)
    cluster.start(c)
    wait_for_log(leader, "start once with --force-new-cluster")
    wait_for_log(c, "became leader")
    with fails():
        put(leader, "second leader")


@simulated.test
def test_a_member_that_applies_its_log_again_elects_no_former_member():
    """c misses the commit of its removal. Its requests for a vote find the leader restarting."""
    cluster, (leader, b, c) = start("abc")
    b.lose_power()
    c.host.link_from(leader.host).delay_ns = SLOW_NS // 4
    remove(c, at=leader)
    c.lose_power()
    leader.lose_power()
    equal(1, uncommitted(c))

    cluster.start(c)
    leader.points.stall("before_apply_one_conf_change", crash_points.HANG)
    cluster.start(leader)
    time.sleep(10)
    assert "sent MsgPreVote" in c.output(c.log_offset)
    assert "became leader" not in c.output(c.log_offset)
    leader.points.stall("before_apply_one_conf_change", 0)
    wait_for_log(c, "permanently removed")


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
