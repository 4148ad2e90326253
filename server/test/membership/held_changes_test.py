# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""A leader holds a change of members until it has applied the one before (held_changes.h)."""

import signal
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.json_api import Message, NoAnswer
from server.test.faults.inject.inject import MS_NS
from server.test.faults.machines.cluster import Member, until
from server.test.storage.recovery_test import id_of, put
from server.test.testlib import equal, slow, thorough

PEERS_ACTIVE_SECONDS = 6  # the strict check needs connections of this age
REQUEST_SECONDS = 7
APPLY = "before_apply_one_conf_change"
DROPPED = "dropped a change of members"
OK = "ok"
TIMED_OUT = "request timed out"
LEADER = 0
FOLLOWER = 1


def start(names: str = "abc") -> list[Member]:
    """Returns: the members, with the leader first."""
    members = simulated.roles(simulated.cluster(names, flags=["--max-learners=20"]))
    time.sleep(PEERS_ACTIVE_SECONDS)
    return members


def nowhere(number: int) -> list[str]:
    return [f"http://127.99.0.7:{3000 + number}"]


def change(at: Member, verb: str, **request: object) -> Message:
    return at.ask("/v3/cluster/member/" + verb, request, REQUEST_SECONDS + 1)


def add_learner(at: Member, number: int) -> str:
    """Returns: the ID of a learner that never starts."""
    return str(change(at, "add", peerURLs=nowhere(number), isLearner=True)["member"]["ID"])


def begin(request: Callable[..., object], *args: object, **fields: object) -> Future[str]:
    """Sends a request, and gives it time to reach the leader. The result is OK, or the error."""

    def outcome() -> str:
        try:
            request(*args, **fields)
        except NoAnswer as error:
            return str(error)
        return OK

    pool = ThreadPoolExecutor(1)
    future = pool.submit(outcome)
    pool.shutdown(wait=False)
    time.sleep(0.02)
    return future


def expect(wanted: str, outcome: Future[str]) -> None:
    assert wanted in outcome.result(), outcome.result()


def delay_leader(leader: Member, follower: Member, milliseconds: int = 1000) -> None:
    """Makes a change that the leader applies so much later than the follower."""
    leader.points.stall(APPLY, milliseconds)
    change(follower, "update", ID=id_of(follower), peerURLs=[follower.peer_url])
    time.sleep(0.02)
    leader.points.stall(APPLY, 0)


def expect_members(count: int, at: Member) -> None:
    """No change arrives late, and the cluster takes writes."""
    time.sleep(REQUEST_SECONDS)
    put(at, "v")
    equal(count, len(change(at, "list")["members"]))


def transfer(leader: Member, successor_id: str) -> None:
    leader.ask("/v3/maintenance/transfer-leadership", {"targetID": successor_id})


# --- a leader that stays drops no change --------------------------------------------------------


@slow
@simulated.test
def test_a_change_follows_the_answer_of_a_follower() -> None:
    leader, follower, other = start()
    leader.host.faults.sync_delay_ns = 20 * MS_NS
    learner = add_learner(follower, 0)
    for number, member in enumerate((follower, leader, other), 1):
        change(follower, "remove", ID=learner)
        learner = add_learner(member, number)


@thorough("a rare case")
@simulated.test
def test_several_changes_wait_in_order() -> None:
    members = start()
    delay_leader(members[LEADER], members[FOLLOWER])
    ident = id_of(members[2])
    urls = [[members[2].peer_url, *nowhere(number)] for number in range(10)]
    updates = [
        begin(change, members[number % 2], "update", ID=ident, peerURLs=each)
        for number, each in enumerate(urls)
    ]
    for update in updates:
        expect(OK, update)
    assert urls[-1] in [each["peerURLs"] for each in change(members[FOLLOWER], "list")["members"]]


@thorough("a rare case")
@simulated.test
def test_changes_arrive_together() -> None:
    """The leader gets them in one turn of its raft thread."""
    members = start()
    members[LEADER].points.stall("raft_before_leader_send", 200)
    time.sleep(0.11)
    additions = [begin(add_learner, members[number % 3], number) for number in range(4)]
    members[LEADER].points.stall("raft_before_leader_send", 0)
    for addition in additions:
        expect(OK, addition)


@thorough("a rare case")
@simulated.test
def test_a_change_waits_until_a_new_leader_has_applied_its_log() -> None:
    old, new, follower = start()
    new_id = id_of(new)
    new.points.stall("apply_before_index", 1000)
    put(old, "v")
    transfer(old, new_id)
    new.points.stall("apply_before_index", 0)
    time.sleep(0.1)
    add_learner(follower, 0)


@thorough("a rare case")
@simulated.test_each(500, 1500)
def test_a_change_outlasts_a_failed_transfer(delay_ms: int) -> None:
    """One change arrives before the transfer, and one during it. The transfer lasts a second."""
    leader, follower, paused, *_ = start("abcde")
    paused_id = id_of(paused)
    paused.signal(signal.SIGSTOP)
    delay_leader(leader, follower, delay_ms)
    before = begin(add_learner, follower, 0)
    failed = begin(transfer, leader, paused_id)
    during = begin(add_learner, follower, 1)
    expect("leader transfer took too long", failed)
    expect(OK, before)
    expect(OK, during)


# --- the checks are repeated --------------------------------------------------------------------


@thorough("a rare case")
@simulated.test_each((LEADER, "not enough started members"), (FOLLOWER, TIMED_OUT))
def test_held_additions_keep_a_running_majority(case: tuple[int, str]) -> None:
    """Each addition passes the strict check when it arrives. Three of six would be no majority."""
    asked, error = case
    members = start()
    delay_leader(members[LEADER], members[FOLLOWER])
    additions = [begin(change, members[asked], "add", peerURLs=nowhere(n)) for n in range(3)]
    for wanted, addition in zip((OK, OK, error), additions, strict=True):
        expect(wanted, addition)
    expect_members(5, members[FOLLOWER])
    equal(1, members[LEADER].output().count(DROPPED))


@slow
@simulated.test
def test_additions_through_a_slow_member_keep_a_running_majority() -> None:
    """The follower checks each addition against three members. The leader has long had five."""
    leader, follower, _ = start()
    follower.points.stall(APPLY, 60_000)
    for number in range(2):
        change(leader, "add", peerURLs=nowhere(number))
    time.sleep(2 * REQUEST_SECONDS)
    expect(TIMED_OUT, begin(change, follower, "add", peerURLs=nowhere(2)))
    follower.points.stall(APPLY, 0)
    expect_members(5, leader)
    equal(1, leader.output().count(DROPPED))


@thorough("a rare case")
@simulated.test
def test_a_leader_that_has_just_started_takes_a_safe_change() -> None:
    cluster = simulated.cluster("abcde")
    old, new, follower, *_ = simulated.roles(cluster)
    new_id = id_of(new)
    time.sleep(PEERS_ACTIVE_SECONDS)
    new.stop()
    cluster.start(new)
    cluster.ask_one_of([new], "/v3/kv/range", {"key": "aw=="})
    transfer(old, new_id)
    put(follower, "v")
    change(follower, "add", peerURLs=nowhere(0))


@thorough("a rare case")
@simulated.test
def test_a_held_addition_is_no_promotion() -> None:
    """Both additions have the same URL and second, and so the same ID."""
    leader, follower, _ = start()
    time.sleep(1 - time.time() % 1)
    delay_leader(leader, follower, 300)
    learner = begin(add_learner, leader, 0)
    voter = begin(change, leader, "add", peerURLs=nowhere(0))
    expect(OK, learner)
    expect("already exist", voter)


@thorough("a rare case")
@simulated.test_each("add", "remove")
def test_a_member_fails_while_a_change_waits(verb: str) -> None:
    leader, follower, other = start()
    requests: dict[str, Message] = {
        "add": {"peerURLs": nowhere(0)},
        "remove": {"ID": id_of(follower)},
    }
    delay_leader(leader, follower)
    held = begin(change, leader, verb, **requests[verb])
    other.kill()
    expect("unhealthy cluster", held)
    expect_members(3, follower)


@thorough("a rare case")
@simulated.test
def test_a_learner_that_the_leader_does_not_know_yet_is_not_promoted() -> None:
    leader, follower, _ = start()
    leader.points.stall(APPLY, 500)
    learner = add_learner(follower, 0)
    expect("in sync with leader", begin(change, leader, "promote", ID=learner))


@thorough("a rare case")
@simulated.test
def test_a_removed_member_changes_nothing() -> None:
    leader, follower, removed, *_ = start("abcde")
    removed_id = id_of(removed)
    delay_leader(leader, follower)
    removal = begin(change, follower, "remove", ID=removed_id)
    addition = begin(add_learner, removed, 0)
    expect(OK, removal)
    assert addition.result() != OK
    expect_members(4, follower)
    equal(1, leader.output().count(DROPPED))


# --- no change arrives late ---------------------------------------------------------------------


@thorough("a rare case")
@simulated.test_each("transfers", "is cut off", "hangs", "stops")
def test_a_leader_that_steps_down_drops_its_changes(event: str) -> None:
    leader, follower, other = start()
    follower_id = id_of(follower)
    if event == "hangs":
        leader.host.faults.sync_delay_ns = 10_000 * MS_NS
    delay_leader(leader, follower, 0 if event == "hangs" else 3000)
    own = begin(add_learner, leader, 0)
    forwarded = begin(add_learner, other, 1)

    if event == "transfers":
        transfer(leader, follower_id)
    elif event == "is cut off":
        for member in follower, other:
            leader.host.cut(member.host, True)
    elif event == "stops":
        leader.stop()
        equal([], leader.ended)
    expect("previous leader failure", own)
    expect(TIMED_OUT, forwarded)

    leader.host.faults.sync_delay_ns = 0
    for member in follower, other:
        leader.host.cut(member.host, False)
    expect_members(3, follower)
    until(lambda: leader.output().count(DROPPED) == 2, leader.output)
    change(follower, "update", ID=follower_id, peerURLs=[follower.peer_url])


@thorough("a rare case")
@simulated.test
def test_a_leader_that_shuts_down_proposes_no_held_change() -> None:
    """It has no successor. It applies the first change while it waits for a defragmentation, and
    its transport is closed by then, so the strict check is impossible."""
    cluster = simulated.cluster("a", flags=["--max-learners=20"])
    [leader] = cluster.members.values()
    leader.points.stall("defrag_before_rename", 5000)
    begin(leader.ask, "/v3/maintenance/defragment", {})
    leader.points.stall(APPLY, 2000)
    for number in range(2):
        begin(add_learner, leader, number)
    leader.stop()
    equal([], leader.ended)

    leader.points.stall(APPLY, 0)
    cluster.start(leader)
    expect_members(2, leader)


@thorough("a rare case")
@simulated.test
def test_a_change_expires_while_all_disks_hang() -> None:
    """The first change is in the log, so it is applied late. The leader stays."""
    members = start()
    for member in members:
        member.host.faults.sync_delay_ns = 10_000 * MS_NS
    additions = [begin(add_learner, member, number) for number, member in enumerate(members)]
    for addition in additions:
        expect(TIMED_OUT, addition)
    for member in members:
        member.host.faults.sync_delay_ns = 0
    expect_members(4, members[FOLLOWER])
    equal(2, members[LEADER].output().count(DROPPED))
    add_learner(members[FOLLOWER], 3)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
