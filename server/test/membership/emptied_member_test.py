# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""An emptied member does not pass for a new one, and a new one joins (first_start.h)."""

import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.machines.cluster import Cluster, Member, until
from server.test.faults.plan.options import Options
from server.test.simulated_keys import count_keys, last_log, put_keys, refusal_of
from server.test.testlib import equal, thorough

ELECTIONS_SECONDS = 15


def lose_disk(options=simulated.DEFAULT_OPTIONS) -> tuple[Cluster, Member, Member, Member]:
    """Of ten keys, the lagging member has five. All members are down afterwards."""
    cluster = simulated.cluster("abc", options)
    good, emptied, lagging = simulated.roles(cluster)
    put_keys(good, range(5))
    equal(5, count_keys(lagging))
    lagging.stop()
    put_keys(good, range(5, 10))
    good.kill()
    emptied.kill()
    emptied.host.clear_disk()
    return cluster, good, emptied, lagging


def start_first(cluster, member):
    cluster.start(member)
    until(member.has_started_raft, lambda: "the member does not start")
    time.sleep(3)


@simulated.test_each(True, False)
def test_an_emptied_member_elects_nobody(pre_vote):
    cluster, good, emptied, lagging = lose_disk(Options(pre_vote=pre_vote))
    start_first(cluster, emptied)
    emptied.kill()  # its WAL exists now, so the next start asks nothing at first
    start_first(cluster, emptied)
    cluster.start(lagging)
    assert "member remove" in refusal_of(emptied)

    cluster.start(good)
    equal(10, count_keys(lagging))
    cluster.replace(emptied, learns=False)
    cluster.join(emptied)
    equal(10, count_keys(emptied))


@simulated.test
def test_an_emptied_member_that_cannot_ask_does_not_vote():
    cluster, good, emptied, lagging = lose_disk()
    lagging.host.close_port(lagging.peer_port, True)
    start_first(cluster, emptied)
    cluster.start(lagging)
    time.sleep(ELECTIONS_SECONDS)
    assert "cannot ask the cluster" in last_log(emptied)
    assert "became leader" not in last_log(lagging)

    lagging.host.close_port(lagging.peer_port, False)
    assert "member remove" in refusal_of(emptied)
    cluster.start(good)
    equal(10, count_keys(lagging))


def start_two_of_three() -> tuple[Cluster, Member, Member, Member]:
    cluster = simulated.cluster("abc")
    *early, late = cluster.members.values()
    late.kill()
    late.host.clear_disk()
    leader = until(cluster.leader, lambda: "nobody leads")
    equal([0, 0], [count_keys(member) for member in early])
    put_keys(leader, range(5))
    early.remove(leader)
    return cluster, leader, early[0], late


@simulated.test
def test_a_late_member_gives_the_vote_that_the_cluster_needs():
    cluster, leader, follower, late = start_two_of_three()
    leader.kill()
    follower.kill()
    start_first(cluster, late)
    cluster.start(follower)
    equal(5, count_keys(late))


@simulated.test
def test_a_late_member_follows_a_leader_that_it_cannot_ask():
    cluster, leader, follower, late = start_two_of_three()
    for member in leader, follower:
        member.host.close_port(member.peer_port, True)
    cluster.start(late)
    equal(5, count_keys(late))
    assert "cannot ask the cluster" in last_log(late)


@thorough("it starts a cluster for each moment")
@simulated.test_each(*range(1, 7))
def test_a_power_cut_during_the_first_start_is_no_loss(syncs):
    """The member must not have published itself before its WAL shows that it has run."""
    cluster, _, _, late = start_two_of_three()
    late.host.faults.sync_delay_ns = 300_000_000
    cluster.start(late)
    until(late.has_started_raft, lambda: "the member does not start")
    time.sleep(0.3 * syncs - 0.15)
    late.lose_power()
    late.host.faults.sync_delay_ns = 0
    cluster.start(late)
    equal(5, count_keys(late))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
