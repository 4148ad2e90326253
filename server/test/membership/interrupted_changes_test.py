# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""Elections and changes of members meet full disks, torn writes and lost messages."""

import contextlib
import glob
import itertools
import os
import pathlib
import shutil
import signal
import threading
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.json_api import NoAnswer, encode
from server.test.faults.machines.cluster import DEAD_PEER_SECONDS, Cluster, Member, until
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.plan.options import Options, StoreOptions
from server.test.faults.raftstore.nodes import StoreCluster, retire
from server.test.faults.storage import wal
from server.test.storage.recovery_test import (
    OPTIONS,
    add_learner,
    crash_all,
    fails,
    id_of,
    put,
    remove,
    start,
    wait_for_log,
    wal_dir,
)
from server.test.testlib import equal, thorough

RAFTSTORE = os.path.join(simulated.POINTS_BIN, "raftstore")
STORE_OPTIONS = Options(raftstore=StoreOptions(initial_ranges=1))
KEY = {"key": encode("k")}
NOWHERE = ["http://127.99.0.7:2380"]
ACK_DELAY_NS = 50_000_000
BEFORE_ACK_SECONDS = 0.03


def expect_write(cluster, members):
    cluster.ask_one_of(members, "/v3/kv/put", KEY)


def expect_exit(member):
    until(lambda: not member.runs(), lambda: f"{member.name} does not exit")
    equal(0, member.host.status)


def fill_disk(member):
    member.host.faults.copy_on_write = True
    member.host.fill_disk(True)


def cut(senders, receivers, on):
    for sender in senders:
        for receiver in receivers:
            receiver.host.cut(sender.host, on)


@contextlib.contextmanager
def before_commit(leader, followers, fault):
    """The fault begins when the followers have the block's entry, but not its commit."""
    links = [leader.host.link_from(follower.host) for follower in followers]
    for link in links:
        link.delay_ns = ACK_DELAY_NS
    threading.Timer(BEFORE_ACK_SECONDS, fault).start()
    yield
    for link in links:
        link.delay_ns = 0


@simulated.test
def test_a_forwarded_write_waits_for_a_leadership_transfer():
    _, (leader, transferee, follower) = start("abc")
    transferee.host.link_from(leader.host).delay_ns = ACK_DELAY_NS
    with fails():
        leader.ask("/v3/maintenance/transfer-leadership", {"targetID": id_of(transferee)}, 0.01)
    put(follower, "v", 1)


@simulated.test
def test_a_sleeping_leader_that_receives_nothing_is_replaced():
    programs = dict.fromkeys("abc", RAFTSTORE)
    cluster = StoreCluster(simulated.new_machines("abc"), programs, STORE_OPTIONS)
    expect_write(cluster, cluster.nodes)
    time.sleep(3)
    leader = cluster.leader()
    assert leader.fetch_view().ranges[0].asleep
    others = cluster.peers_of(leader)
    cut(others, [leader], True)
    time.sleep(4)
    put(others[0], "v", 0.5)


# --- full and slow disks ------------------------------------------------------------------------


@simulated.test
def test_a_candidate_asks_for_votes_after_its_sync():
    _, (leader, voter, full) = start("abc")
    before = wal.read(wal_dir(voter)).votes
    offset = full.host.log_size()
    fill_disk(full)
    with contextlib.suppress(NoAnswer):
        leader.ask("/v3/maintenance/transfer-leadership", {"targetID": id_of(full)}, 0.2)
    assert "became candidate" in full.output(offset)
    equal(before, wal.read(wal_dir(voter)).votes)


@simulated.test_each("add", "remove", "update")
def test_reads_continue_after_a_change_on_full_disks(change):
    _, members = start("abc")
    requests = {
        "add": {"peerURLs": NOWHERE},
        "remove": {"ID": id_of(members[0])},
        "update": {"ID": id_of(members[1]), "peerURLs": NOWHERE},
    }
    for member in members:
        fill_disk(member)
    with fails():
        members[0].ask(f"/v3/cluster/member/{change}", requests[change], 3)
    for member in members:
        member.ask("/v3/kv/range", KEY)


@simulated.test
def test_a_change_does_not_wait_for_the_disk_of_the_leader():
    _, (leader, follower, _) = start("abc")
    leader.host.faults.sync_delay_ns = 3_000_000_000
    follower.ask("/v3/cluster/member/add", {"peerURLs": NOWHERE, "isLearner": True}, 0.1)
    put(follower, "v", 0.1)


@testlib.slow
@simulated.test
def test_an_old_change_is_not_applied_after_a_snapshot():
    options = Options(snapshot_count=20, catchup_entries=5)
    cluster = simulated.cluster("abcde", options, ["--strict-reconfig-check=false"])
    leader, full, helper, *others = simulated.roles(cluster)
    wait_for_log(full, "set initial cluster version")
    with before_commit(leader, cluster.peers_of(leader), lambda: fill_disk(full)):
        added = leader.ask("/v3/cluster/member/add", {"peerURLs": NOWHERE})
    leader.ask("/v3/cluster/member/remove", {"ID": added["member"]["ID"]})
    for _ in range(600):  # more than the leader sends without an acknowledgement
        put(leader, "v")
    time.sleep(1)
    full.host.fill_disk(False)
    wait_for_log(full, "applied snapshot")
    expect_write(cluster, [full])

    # Only `full` keeps the last write, so it must win with three votes of five.
    cut([leader], others, True)
    put(leader, "last")
    leader.kill()
    helper.kill()
    expect_write(cluster, [full])


# --- new peer URLs ------------------------------------------------------------------------------


def set_urls(member_id, urls, at):
    at.ask("/v3/cluster/member/update", {"ID": member_id, "peerURLs": urls})


@simulated.test
def test_a_forwarded_write_survives_a_change_of_urls():
    """The leader applies the change while the follower's proposal is on its stream."""
    _, (leader, follower, _) = start("abc")
    leader.host.link_from(follower.host).delay_ns = 4 * ACK_DELAY_NS
    change = (id_of(follower), NOWHERE, leader)
    threading.Timer(BEFORE_ACK_SECONDS, set_urls, change).start()
    put(follower, "v", 1)
    listed = leader.ask("/v3/cluster/member/list", {})["members"]
    assert NOWHERE in [entry["peerURLs"] for entry in listed]


@simulated.test_each("runs", "is paused", "is killed")
def test_a_moved_member_is_reached_at_its_new_url(state):
    cluster, (leader, moved, _) = start("abc")
    moved_id = id_of(moved)
    for _ in range(3):
        if state == "is paused":
            moved.signal(signal.SIGSTOP)
        elif state == "is killed":
            moved.kill()
        time.sleep(DEAD_PEER_SECONDS)
        moved.peer_port += 1
        set_urls(moved_id, [moved.peer_url], leader)

        offset = leader.host.log_size()
        moved.kill()
        cluster.start(moved)
        time.sleep(1)
        assert "peer became active" in leader.output(offset)
        # Start scripts of container images wait for this line.
        line = "established TCP streaming connection with remote peer"
        assert line in moved.output(moved.log_offset)


@simulated.test
def test_a_member_is_removed_while_its_streams_use_a_former_url():
    cluster, (leader, moved, other) = start("abc")
    time.sleep(DEAD_PEER_SECONDS)
    for port in 2001, 2002, 2003:
        set_urls(id_of(moved), [f"http://{moved.host.address}:{port}"], leader)
    assert "peer became inactive" not in leader.output()
    remove(moved, leader)
    expect_exit(moved)
    expect_write(cluster, [other])


# --- removed members ----------------------------------------------------------------------------


@simulated.test_each(False, True)
def test_a_removed_leader_stays_for_the_others(restarts):
    cluster, (leader, down, *others) = start("abcd")
    down.kill()
    with before_commit(leader, others, lambda: cut([leader], others, True)):
        remove(leader, at=leader)
    assert "leader" not in leader.ask("/v3/maintenance/status", {})
    if restarts:
        leader.lose_power()
        cluster.start(leader)
    time.sleep(8)
    cut([leader], others, False)
    expect_write(cluster, others)
    expect_exit(leader)


@simulated.test
def test_the_last_voter_learns_the_commit_from_a_refused_vote():
    """The removed leader has the longer log. The report of a learner must not end it."""
    cluster, (leader, follower) = start("ab")
    learner = add_learner(cluster, leader)

    def write_unreplicated():
        cut([leader], [follower], True)
        with fails():
            put(leader, "lost", 0.01)

    with before_commit(leader, [follower], write_unreplicated):
        try:
            remove(leader, at=leader, seconds=10)
        except NoAnswer as error:
            assert "request timed out" in str(error), error
        else:
            raise AssertionError("the answer has come before the confirmation")
    wait_for_log(learner, "removed member")
    assert leader.runs()

    leader.lose_power()  # this discards the messages that wait in its sockets
    cut([leader], [follower], False)
    cluster.start(leader)
    expect_write(cluster, [follower])
    expect_exit(leader)


class SingleStore(StoreCluster):
    def everybody(self):
        """The successor of a single node must name that node."""
        return ",".join(f"{node.node_name}={node.peer_url}" for node in self.nodes + self.retired)


@simulated.test
def test_a_replaced_store_stays_for_its_successor():
    """The successor loses power after it has sent the commit of the removal, before its sync."""
    cluster = SingleStore(simulated.new_machines("a"), {"a": RAFTSTORE}, STORE_OPTIONS)
    (old,) = cluster.nodes
    expect_write(cluster, [old])
    with retire(cluster, old):
        (new,) = cluster.nodes
    new.host.faults.sync_delay_ns = 20_000_000

    def has_left():
        view = old.fetch_view()
        return view.id not in view.ranges[0].voters

    testlib.until(has_left, "the range does not move", pause=0.005)
    new.lose_power()
    time.sleep(3)
    assert old.runs()
    cluster.start(new)
    expect_write(cluster, [new])
    expect_exit(old)


# --- torn writes --------------------------------------------------------------------------------


def segment_of(member):
    (path,) = glob.glob(f"{wal_dir(member)}/*.wal")
    return pathlib.Path(path)


def frames(segment):
    """Returns: the type and the bytes of each record."""
    found = []
    at = 0
    for record in wal.records(segment):
        length = wal.HEADER.unpack_from(segment, at)[0] % (1 << wal.LENGTH_BITS)
        padding = -length % 8
        end = at + wal.HEADER.size + length + padding
        found.append((record[1], segment[at:end]))
        at = end
    return found


def offset_of_first(kind, segment):
    offset = 0
    for found, frame in frames(segment):
        if found == kind:
            return offset
        offset += len(frame)
    raise AssertionError(f"the WAL has no record of type {kind}")


def tear(member, kept):
    """The member keeps only these bytes of its WAL, and has applied nothing."""
    segment_of(member).write_bytes(kept)
    shutil.rmtree(f"{member.host.disk}/data/member/snap")


def tear_bootstraps(names, step_bytes):
    machines = {
        name: SimulatedMachine(name, number, power_cuts=False)
        for number, name in enumerate(names, 1)
    }
    cluster = Cluster(machines, dict.fromkeys(names, simulated.ETCD), OPTIONS)
    members = simulated.roles(cluster)
    segments = [segment_of(member).read_bytes() for member in members]
    entry_bytes = offset_of_first(wal.STATE, segments[0]) - offset_of_first(wal.ENTRY, segments[0])

    # The range begins inside the hard state.
    for missing in range(-16, entry_bytes, step_bytes):
        crash_all(cluster, Member.kill)
        for member, segment in zip(members, segments, strict=True):
            tear(member, segment[: offset_of_first(wal.STATE, segment) - missing])
            cluster.start(member)
        expect_write(cluster, members)

        crash_all(cluster, Member.kill)
        for member in members:
            cluster.start(member)
        for member in members:
            equal("1", cluster.ask_one_of([member], "/v3/kv/range", KEY)["count"])
            equal(len(names), len(member.ask("/v3/cluster/member/list", {})["members"]))


@testlib.slow
@simulated.test_each("a", "abc")
def test_a_torn_bootstrap_is_repeated(names):
    tear_bootstraps(names, step_bytes=120)


@thorough("it starts thousands of processes")
@simulated.test_each("a", "abc")
def test_a_bootstrap_is_torn_at_each_byte(names):
    tear_bootstraps(names, step_bytes=1)


@thorough("it starts a cluster for each step")
@simulated.test_each(*itertools.product(("a", "abc"), range(1, 40)))
def test_a_store_loses_power_in_its_first_start(case):
    names, step = case
    machines = simulated.new_machines(names)
    for machine in machines.values():
        machine.aim("sync *", step)
    cluster = StoreCluster(machines, dict.fromkeys(names, RAFTSTORE), STORE_OPTIONS)
    time.sleep(1)
    crash_all(cluster)
    for node in cluster.nodes:
        node.host.aim("")
        cluster.start(node)
    for node in cluster.nodes:
        expect_write(cluster, [node])


@testlib.slow
@simulated.test_each(1, 2, 3, 4)
def test_the_first_write_of_a_joiner_is_torn(entries):
    cluster, (leader, _, _) = start("abc")
    joiner = add_learner(cluster, leader)
    crash_all(cluster)  # the leader forgets what the joiner has acknowledged
    kept = b""
    for kind, frame in frames(segment_of(joiner).read_bytes()):
        kept += frame
        if kind == wal.ENTRY:
            entries -= 1
        if not entries:
            break
    tear(joiner, kept)
    for member in cluster.members.values():
        cluster.start(member)
    expect_write(cluster, [leader])
    cluster.promote(joiner)
    expect_write(cluster, [joiner])


@simulated.test
def test_a_member_with_a_term_but_no_entries_keeps_its_term():
    """A first member that starts late, as a joiner, saves a term before its first entry."""
    cluster = simulated.cluster("abc", OPTIONS)
    *others, late = cluster.members.values()
    late.kill()
    late.host.clear_disk()
    expect_write(cluster, others)
    late.joins = True
    cluster.start(late)
    expect_write(cluster, [late])
    crash_all(cluster)
    segment = segment_of(late).read_bytes()
    tear(late, segment[: offset_of_first(wal.ENTRY, segment)])
    before = wal.read(wal_dir(late)).votes
    assert before

    cluster.start(late)
    time.sleep(1)
    equal(before, wal.read(wal_dir(late)).votes)


@simulated.test
def test_a_torn_catch_up_elects_no_second_leader():
    """A member has the entries that add two voters, but has lost their commit index."""
    cluster, (leader, friend, late) = start("abc")
    late.kill()
    for number, name in enumerate("de", 4):
        new = Member(name, SimulatedMachine(name, number), simulated.ETCD, OPTIONS)
        new.joins = True
        leader.ask("/v3/cluster/member/add", {"peerURLs": [new.peer_url]})
        cluster.members[name] = new
        cluster.start(new)
        expect_write(cluster, [new])
    friend.kill()
    put(leader, "last before the tear")
    cluster.start(late)
    expect_write(cluster, [late])
    crash_all(cluster)
    segment = segment_of(late).read_bytes()
    tear(late, segment[: segment.index(b"last before the tear")])

    cluster.start(late)
    time.sleep(0.5)
    cluster.start(friend)
    time.sleep(6)
    for member in late, friend:
        assert "became leader" not in member.output(member.log_offset)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
