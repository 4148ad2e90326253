# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""One member runs, but can't save or apply. The healthy members must provide each service.

The sick member has two clients. One has all endpoints, and must move if the disk is full. The local
one has only that member's endpoint, as kubeadm's apiserver has. A stall must not disconnect it.

    python3 -B -m server.test.replication.sick_member_test [NAME...]
    python3 -B -m server.test.replication.sick_member_test --table PROGRAM

The second command prints the services that another build of build/points/bin/etcd loses in each
case.

SEED=n in the environment"""

import contextlib
import functools
import itertools
import os
import pathlib
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from server.simulation import simulation
from server.test import simulated, testlib, waiting
from server.test.faults.api.json_api import encode
from server.test.faults.clients import services
from server.test.faults.clients.failover_client import RENEWAL_PAUSE_SECONDS, FailoverClient
from server.test.faults.inject import inject
from server.test.faults.machines.cluster import Cluster
from server.test.faults.plan.options import Options
from server.test.testlib import equal, slow, thorough

# Documentation/cluster.md promises this time. An election timeout is a second.
RECOVERY_SECONDS = 5
EXPIRY_SECONDS = services.TTL_SECONDS + 2  # a new leader starts the TTL anew, and adds a timeout
REQUEST_SECONDS = 7  # then the server answers that a write has timed out
PEERS_ACTIVE_SECONDS = 6  # a change of members needs connections of this age
CATCH_UP_ENTRIES = 20
OPTIONS = Options(snapshot_count=5, catchup_entries=CATCH_UP_ENTRIES)
LARGE_PUT = {"key": encode("large"), "value": encode("v" * 20_000)}  # the database must grow
TRANSFERS = "this leader has stalled; transferring leadership"
STAYS = "this leader has stalled, but too few voters are healthy"

FAULTS = {
    "full": inject.full_disk,
    "full-cow": inject.full_cow_disk,
    "hung": inject.hung_disk,
    "slow": inject.very_slow_disk,
    "apply": inject.hung_apply,
}


class Scenario:
    """A cluster with a spare machine for one more member."""

    def __init__(self, voters, flags=()):
        names = "abcdef"[: voters + 1]
        machines = simulated.new_machines(names)
        programs = dict.fromkeys(names, simulated.ETCD)
        self.cluster = Cluster(machines, programs, OPTIONS._replace(vacancies=1), flags)
        self.spare = self.cluster.members.pop(names[-1])
        self.leader, *self.followers = simulated.roles(self.cluster)
        self.faults = contextlib.ExitStack()
        self.clients = services.Services([])
        time.sleep(PEERS_ACTIVE_SECONDS)

    def begin(self, fault, member):
        self.faults.enter_context(FAULTS[fault](self.cluster, member))

    def start_clients(self, members):
        self.clients = services.Services(members)
        assert self.clients.start_live_client(members[0])
        time.sleep(services.TTL_SECONDS + 1)  # only renewals keep the lease from now on
        assert self.clients.start_dead_client(members[0])

    def compact_log(self):
        for _ in range(CATCH_UP_ENTRIES + 2 * OPTIONS.snapshot_count):
            assert services.writes(self.leader)

    def add_spare(self, asked, learns=False):
        request = {"peerURLs": [self.spare.peer_url], "isLearner": learns}
        answer = asked.ask("/v3/cluster/member/add", request)
        self.cluster.members[self.spare.name] = self.spare
        self.cluster.removed.remove(self.spare.name)
        self.spare.is_vacant = False
        self.spare.joins = True
        return answer["member"]["ID"]

    def lost_services(self, healthy, seconds=RECOVERY_SECONDS):
        """After this time, each healthy member gets one attempt for each service."""
        time.sleep(seconds)
        attempts = dict(self.clients.all)
        expiry = attempts.pop("expiry")
        lost = {name for name, works in attempts.items() if not all(map(works, healthy))}
        time.sleep(EXPIRY_SECONDS)
        if not all(map(expiry, healthy)):
            lost.add("expiry")
        return lost

    def keeps_lease(self):
        """Ends the faults. All members must recover."""
        self.faults.close()
        for member in self.cluster.present():
            self.cluster.ask_one_of(
                [member], "/v3/kv/range", {**services.KEY, "serializable": True}
            )
        self.cluster.ask_any("/v3/kv/put", services.KEY)
        time.sleep(services.TTL_SECONDS + 1)
        return "kvs" in self.cluster.ask_any("/v3/kv/range", services.LEASED_KEY)

    def expect(self, healthy, lost=(), seconds=RECOVERY_SECONDS):
        equal(set(lost), self.lost_services(healthy, seconds))
        assert self.keeps_lease()

    def hand_overs(self):
        return sum(member.output().count(TRANSFERS) for member in self.cluster.present())

    def term(self):
        return int(self.followers[0].ask("/v3/maintenance/status", {})["raftTerm"])


# --- the table ------------------------------------------------------------------------------------


class Case(NamedTuple):
    fault: str
    role: str  # of the sick member
    voters: int
    has_learner: bool = False  # it needs a snapshot, and its promotion counts as a change

    @property
    def may_close(self):
        """A full member closes its client ports if the others are a majority."""
        return self.fault.startswith("full") and self.voters + self.has_learner > 2


CASES = [
    Case(*fields)
    for fields in itertools.product(FAULTS, ("leader", "follower"), (2, 3, 4, 5), (False, True))
]


def of_sick_client(names):
    return {f"sick:{name}" for name in names}


def lost_in(case):
    scenario = Scenario(case.voters)
    voters = [scenario.leader, *scenario.followers]
    sick = scenario.leader if case.role == "leader" else scenario.followers[0]
    healthy = [member for member in voters if member is not sick]
    if case.has_learner:
        learner_id = scenario.add_spare(scenario.leader, learns=True)
        scenario.compact_log()
    clients = {member: FailoverClient(member, voters) for member in voters}
    local = FailoverClient(sick, [sick])
    scenario.start_clients(healthy)
    scenario.begin(case.fault, sick)
    if case.has_learner:
        scenario.cluster.start(scenario.spare)

    healthy[0].try_to_ask("/v3/kv/put", LARGE_PUT)
    lost = scenario.lost_services(healthy)
    if case.has_learner:
        is_promoted = healthy[0].try_to_ask("/v3/cluster/member/promote", {"ID": learner_id})
        if not is_promoted:
            lost.add("change")
        time.sleep(RECOVERY_SECONDS)  # the others may have become a majority only now
    for member in healthy:
        lost |= clients[member].lost_services(scenario.clients, healthy[0])
        assert clients[member].member is member
    lost |= of_sick_client(clients[sick].lost_services(scenario.clients, healthy[0]))
    if not scenario.keeps_lease():
        lost.add("lease")
    if local.watch_streams > 1 and not case.may_close:
        lost.add("local:connection")
    if case.fault == "slow":
        time.sleep(inject.VERY_SLOW_TIMEOUTS)  # a sync that has begun stays slow
    if not local.gets_event(sick):
        lost.add("local:recovery")
    assert scenario.hand_overs() <= 1
    return lost


def may_lose(case):
    """A client waits at a member that stays open. Of two voters, the healthy one is no majority."""
    if case.may_close and case.voters > 2:
        return set()
    writing = {"write", "watch", "expiry", "change"}
    if case.fault == "full":  # the WAL has preallocated space
        lost = of_sick_client({"write", "expiry"})
        if case.has_learner and case.role == "leader":  # it can't make the snapshot
            lost.add("change")
        return lost
    if case.fault == "apply":
        return of_sick_client({*writing, "read", "renewal"})

    lost = of_sick_client(writing)
    if case.voters == 2:
        lost |= writing
    if case.voters > 2 or case.fault == "slow":  # a read waits until all commits are saved
        lost |= of_sick_client({"read"})
    if (case.fault, case.role, case.voters) == ("slow", "leader", 2):
        # This leader stays. It applies a committed change of members only after one more sync, and
        # renewals wait for that. A test below has no such change.
        lost |= {"renewal", "sick:renewal"}
    return lost


def check(cases):
    failures = []
    for case in cases:
        lost = simulation.run(simulated.SEED, functools.partial(run_case, case))
        if not lost <= may_lose(case):
            failures.append(f"{case} loses {sorted(lost - may_lose(case))}")
    assert not failures, "\n".join(failures)


def run_case(case):
    lost = lost_in(case)
    simulated.check_sanitizer_reports()
    return lost


def print_table(program):
    simulated.ETCD = os.path.abspath(program)
    for case in CASES:
        lost = simulation.run(simulated.SEED, functools.partial(run_case, case))
        print(*case, "loses:", *sorted(lost), flush=True)


def test_a_leader_with_a_full_disk_transfers_leadership():
    check([Case("full-cow", "leader", 3)])


@slow
def test_a_leader_that_does_not_apply_transfers_leadership():
    check([Case("apply", "leader", 3), Case("apply", "leader", 2)])


@thorough("it takes eighty clusters")
def test_each_case():
    check(CASES)


@thorough("test_each_case has this leader, too")
@simulated.test
def test_writes_delay_no_renewal_at_a_slow_leader_of_two():
    scenario = Scenario(2)
    voters = [scenario.leader, *scenario.followers]
    clients = [FailoverClient(member, voters) for member in voters]
    scenario.begin("slow", scenario.leader)
    for member in 5 * voters:
        services.writes(member)
    for client in clients:
        gap_seconds = max(client.longest_gap_seconds, time.monotonic() - client.renewed_at)
        assert gap_seconds < RENEWAL_PAUSE_SECONDS + 0.5, gap_seconds


# --- one slow sync --------------------------------------------------------------------------------


def expect_only_a_pause(role, seconds):
    """The local client keeps its lease and its watch, and has each service right after the sync."""
    scenario = Scenario(3)
    sick = scenario.leader if role == "leader" else scenario.followers[0]
    healthy = scenario.followers[1]
    local = FailoverClient(sick, [sick])
    with ThreadPoolExecutor(1) as pool, inject.hung_disk(scenario.cluster, sick):
        put = pool.submit(sick.try_to_ask, "/v3/kv/put", services.KEY, seconds + 1)
        time.sleep(seconds)
    assert put.result() or seconds > REQUEST_SECONDS

    equal(set(), local.lost_services(scenario.clients, healthy))
    equal(1, local.watch_streams)
    assert "grantedTTL" in healthy.ask("/v3/lease/timetolive", {"ID": local.lease})


@simulated.test
def test_a_slow_sync_is_only_a_pause():
    expect_only_a_pause("follower", 3)


@slow
@simulated.test_each(("follower", 1), ("follower", 8), ("leader", 1), ("leader", 3), ("leader", 8))
def test_other_slow_syncs_are_only_pauses(case):
    expect_only_a_pause(*case)


# --- the proof ------------------------------------------------------------------------------------


def with_follower_behind(leaders_fault, followers_fault=None):
    """The second follower needs a snapshot. It has not tried to write since its fault began."""
    scenario = Scenario(3)
    _, behind = scenario.followers
    with inject.refuse(scenario.cluster, behind):
        scenario.compact_log()
        scenario.start_clients(scenario.followers[:1])
        scenario.begin(leaders_fault, scenario.leader)
        if followers_fault:
            scenario.begin(followers_fault, behind)
        services.writes(scenario.leader)
    return scenario


def expect_snapshot_from_successor(fault):
    scenario = with_follower_behind(fault)
    scenario.expect(scenario.followers)
    equal(1, scenario.hand_overs())


@simulated.test
def test_a_voter_that_needs_a_snapshot_counts():
    expect_snapshot_from_successor("full-cow")


@thorough("it takes three more clusters")
@simulated.test_each("hung", "slow", "apply")
def test_a_voter_that_needs_a_snapshot_counts_in_each_fault(fault):
    expect_snapshot_from_successor(fault)


@slow
@simulated.test_each("full-cow", "hung")
def test_a_leader_stays_if_nobody_can_be_elected(fault):
    scenario = with_follower_behind("full-cow", fault)
    term = scenario.term()
    time.sleep(2 * RECOVERY_SECONDS)
    for member in scenario.leader, scenario.followers[0]:
        assert services.reads(member)
        assert scenario.clients.renews(member)
    equal(term, scenario.term())
    equal(1, scenario.leader.output().count(STAYS))
    assert scenario.keeps_lease()


def stall_leader(scenario):
    scenario.begin("full-cow", scenario.leader)
    services.writes(scenario.leader)


def expect_leader_stays(scenario):
    time.sleep(RECOVERY_SECONDS)
    equal(0, scenario.hand_overs())
    assert STAYS in scenario.leader.output()


@slow
@simulated.test
def test_a_voter_writes_before_it_answers():
    """On a real disk that is full, a sync without a write succeeds."""
    scenario = Scenario(3)
    healthy, dead = scenario.followers
    dead.kill()
    stall_leader(scenario)
    [segment] = pathlib.Path(healthy.host.disk).glob("data/member/wal/*.wal")
    before = segment.read_bytes()
    expect_leader_stays(scenario)
    assert segment.read_bytes() != before


@slow
@simulated.test
def test_answers_to_different_probes_are_no_majority():
    scenario = Scenario(3)
    first, second = scenario.followers
    with inject.refuse(scenario.cluster, second):
        stall_leader(scenario)
        expect_leader_stays(scenario)
        scenario.begin("hung", first)
        time.sleep(1)
    expect_leader_stays(scenario)


@slow
@simulated.test
def test_late_answers_do_not_count():
    scenario = Scenario(3)
    with inject.slow_to(scenario.cluster, scenario.leader, "1200"):
        stall_leader(scenario)
        expect_leader_stays(scenario)


@slow
@simulated.test_each("hung", "apply")
def test_a_voter_counts_again_ten_timeouts_after_its_own_stall(fault):
    scenario = Scenario(3)
    with FAULTS[fault](scenario.cluster, scenario.followers[0]):
        assert services.writes(scenario.leader)
        time.sleep(7)  # so the leader's stall does not become twice as long
    stall_leader(scenario)
    expect_leader_stays(scenario)
    time.sleep(6)
    equal(1, scenario.hand_overs())


@slow
@simulated.test
def test_a_voter_with_hiccups_counts_when_the_leader_is_much_worse():
    scenario = Scenario(3)
    healthy, uneven = scenario.followers

    def hiccup():
        with inject.hung_disk(scenario.cluster, uneven):
            healthy.try_to_ask("/v3/kv/put", services.KEY, 0.1)
            time.sleep(2.9)
        time.sleep(1.5)

    hiccup()
    scenario.begin("hung", scenario.leader)
    hiccup()
    equal(0, scenario.hand_overs())
    hiccup()
    equal(1, scenario.hand_overs())


@slow
@simulated.test
def test_a_leader_that_can_save_counts_its_own_vote():
    scenario = Scenario(3)
    healthy, dead = scenario.followers
    scenario.start_clients([healthy])
    dead.kill()
    scenario.begin("apply", scenario.leader)
    assert services.writes(healthy)
    equal(set(), scenario.lost_services([healthy]))


@slow
@simulated.test
def test_a_full_leader_does_not_count_its_own_vote():
    """Its WAL has space for the probe, but may have none for the vote."""
    scenario = Scenario(3)
    healthy, dead = scenario.followers
    dead.kill()
    scenario.begin("full", scenario.leader)
    healthy.try_to_ask("/v3/kv/put", LARGE_PUT)
    expect_leader_stays(scenario)


@slow
@simulated.test
def test_a_leader_writes_before_it_counts_its_own_vote():
    """No entry shows that its disk hangs."""
    scenario = Scenario(2, ["--snapshot-count=10000"])
    scenario.begin("apply", scenario.leader)
    assert services.writes(scenario.followers[0])
    time.sleep(1)
    scenario.leader.host.faults.disk_hung = 1
    expect_leader_stays(scenario)


@slow
@simulated.test
def test_a_removal_that_is_not_committed_does_not_count():
    scenario = Scenario(4, ["--strict-reconfig-check=false"])
    leaving = scenario.followers[-1]
    request = {"ID": leaving.member_id()}
    leaving.kill()
    scenario.begin("full-cow", scenario.leader)
    assert not scenario.leader.try_to_ask("/v3/cluster/member/remove", request)
    expect_leader_stays(scenario)


@slow
@simulated.test
def test_a_removal_that_the_leader_cannot_apply_counts():
    scenario = Scenario(4)
    leaving, *healthy = scenario.followers
    scenario.start_clients(healthy)
    scenario.begin("full-cow", scenario.leader)
    healthy[0].ask("/v3/cluster/member/remove", {"ID": leaving.member_id()})
    leaving.kill()
    scenario.cluster.removed.add(leaving.name)
    scenario.expect(healthy)


@slow
@simulated.test
def test_a_new_voter_that_the_leader_does_not_know_counts():
    """Three of four voters must elect. So the leader stays until the new one runs."""
    scenario = Scenario(3)
    scenario.start_clients(scenario.followers)
    scenario.begin("full-cow", scenario.leader)
    scenario.add_spare(scenario.followers[0])
    time.sleep(RECOVERY_SECONDS)
    assert services.writes(scenario.followers[0])
    equal(0, scenario.hand_overs())

    delay_answers_to_spare(scenario, scenario.followers)  # the leader's outdated list comes first
    scenario.cluster.start(scenario.spare)
    scenario.expect(scenario.followers)


@slow
@simulated.test
def test_a_hung_database_counts_only_while_a_snapshot_waits():
    scenario = Scenario(3)
    learner_id = scenario.add_spare(scenario.leader, learns=True)
    with inject.hang_at(scenario.leader, "before_commit"):
        scenario.compact_log()
        time.sleep(3 * RECOVERY_SECONDS)
        equal(0, scenario.hand_overs())

        scenario.cluster.start(scenario.spare)
        time.sleep(RECOVERY_SECONDS)
        scenario.followers[0].ask("/v3/cluster/member/promote", {"ID": learner_id})


@slow
@simulated.test
def test_a_hung_database_does_not_discard_a_snapshot_in_flight():
    scenario = Scenario(3)
    scenario.add_spare(scenario.leader, learns=True)
    scenario.compact_log()
    points = scenario.spare.points
    points.stall("received_before_keep", 10_000)
    scenario.cluster.start(scenario.spare)
    waiting.until(lambda: points.passed()["received_before_keep"], seconds=10, pause=0.1)
    with inject.hang_at(scenario.leader, "before_commit"):
        assert services.writes(scenario.leader)
        time.sleep(12)
    assert "applied snapshot" in scenario.spare.output()
    equal(0, scenario.hand_overs())


@slow
@simulated.test
def test_hung_databases_at_all_members_pass_no_leadership_round():
    scenario = Scenario(3)
    scenario.add_spare(scenario.leader, learns=True)
    for member in scenario.leader, *scenario.followers:
        scenario.faults.enter_context(inject.hang_at(member, "before_commit"))
    scenario.compact_log()
    time.sleep(2)
    scenario.cluster.start(scenario.spare)
    expect_leader_stays(scenario)


def expect_no_hand_over(scenario):
    for _ in range(10):
        scenario.followers[0].try_to_ask("/v3/kv/put", services.KEY, 10)
    equal(0, scenario.hand_overs())
    assert any(STAYS in member.output() for member in scenario.cluster.present())


@slow
@simulated.test
def test_slow_disks_at_all_members_pass_no_leadership_round():
    scenario = Scenario(3)
    for member in scenario.cluster.present():
        scenario.faults.enter_context(inject.slow_disk(scenario.cluster, member, "4000"))
    expect_no_hand_over(scenario)


@slow
@simulated.test
def test_slow_applying_at_all_members_passes_no_leadership_round():
    scenario = Scenario(3)
    for member in scenario.cluster.present():
        member.points.stall("apply_before_index", 5000)
    expect_no_hand_over(scenario)


# --- outdated lists of members --------------------------------------------------------------------


def delay_answers_to_spare(scenario, members):
    for member in members:
        link = inject.slow_link(scenario.cluster, member, scenario.spare, "10")
        scenario.faults.enter_context(link)


@slow
@simulated.test
def test_a_replacement_ignores_an_outdated_list_of_equal_length():
    scenario = Scenario(5)
    sick, leaving, *others = scenario.followers
    scenario.begin("hung", sick)
    leaving.kill()
    scenario.cluster.remove(leaving)
    time.sleep(services.APPLY_SECONDS)
    scenario.add_spare(scenario.leader)
    delay_answers_to_spare(scenario, [scenario.leader, *others])
    scenario.cluster.start(scenario.spare)
    scenario.cluster.ask_one_of([scenario.spare], "/v3/kv/put", services.KEY)


@slow
@simulated.test
def test_an_outdated_list_admits_no_member_that_has_lost_its_data():
    scenario = Scenario(3)
    sick, spare = scenario.followers[0], scenario.spare
    scenario.add_spare(scenario.leader)
    time.sleep(1)
    scenario.begin("hung", sick)
    scenario.cluster.start(spare)
    scenario.cluster.ask_one_of([spare], "/v3/kv/put", services.KEY)
    time.sleep(1)
    spare.kill()
    spare.host.clear_disk()
    delay_answers_to_spare(scenario, [sick])
    scenario.cluster.start(spare)
    time.sleep(RECOVERY_SECONDS)
    assert "has already been bootstrapped" in spare.output()


# --- clients --------------------------------------------------------------------------------------


@slow
@simulated.test
def test_no_write_is_dropped_in_the_transfer():
    scenario = Scenario(3)
    for member in scenario.cluster.present():
        scenario.faults.enter_context(inject.slow_from(scenario.cluster, member, "30"))
    scenario.begin("hung", scenario.leader)
    services.writes(scenario.leader)
    equal(0, scenario.hand_overs())
    puts = []
    with ThreadPoolExecutor(32) as pool:
        while len(puts) < 100:
            puts.append(pool.submit(scenario.followers[0].ask, "/v3/kv/put", services.KEY))
            time.sleep(0.02)
    equal(1, scenario.hand_overs())
    equal([], [put.exception() for put in puts if put.exception()])


@slow
@simulated.test
def test_leases_expire_on_time_again_after_a_stall():
    scenario = Scenario(2)
    with inject.hung_disk(scenario.cluster, scenario.leader):
        services.writes(scenario.leader)
        time.sleep(RECOVERY_SECONDS)
    time.sleep(RECOVERY_SECONDS)
    assert scenario.clients.start_dead_client(scenario.leader)
    time.sleep(services.TTL_SECONDS)
    assert scenario.clients.has_freed_lock(scenario.leader)


@slow
@simulated.test_each(("900", 0), ("1800", 1))
def test_a_lock_expires_under_a_leader_that_is_always_a_little_late(case):
    """An entry waits for the sync in progress, and then for its own. The leader stays if both
    together take less than two election timeouts."""
    sync_ms, hand_overs = case
    scenario = Scenario(3, ["--snapshot-count=10000"])  # a snapshot record takes a further sync
    follower = scenario.followers[0]
    scenario.start_clients(scenario.followers)
    scenario.faults.enter_context(inject.slow_disk(scenario.cluster, scenario.leader, sync_ms))
    lock_keys = {"key": services.LOCK_NAME, "range_end": encode("services/lock0")}

    def is_unlocked():
        assert services.writes(follower)
        return "kvs" not in follower.ask("/v3/kv/range", lock_keys)

    waiting.until(is_unlocked, "the lock stays", seconds=10, pause=0.2)
    for _ in range(50):
        assert is_unlocked()
        time.sleep(0.2)
    equal(hand_overs, scenario.hand_overs())
    assert scenario.keeps_lease()


@thorough("it writes 24 MB at each member")
@simulated.test
def test_a_leader_that_falls_behind_in_short_steps_ends_no_lease():
    """Raft hands out a megabyte at a time, so each turn of the apply thread is short."""
    scenario = Scenario(3, ["--snapshot-count=10000"])
    scenario.start_clients(scenario.followers)
    scenario.leader.points.stall("apply_before_index", 200)
    put = {**services.KEY, "value": encode("v" * 600_000)}
    for _ in range(40):
        scenario.followers[0].ask("/v3/kv/put", put)
        time.sleep(0.05)
    scenario.expect(scenario.followers)
    equal(1, scenario.hand_overs())


if __name__ == "__main__":
    simulation.preload()
    if len(sys.argv) == 3 and sys.argv[1] == "--table":
        print_table(sys.argv[2])
    else:
        testlib.main(globals())
