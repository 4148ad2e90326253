# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""--force-new-cluster stays in the settings after a recovery (forced_record.h)."""

import json
import os

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.machines.cluster import Cluster, Member, until
from server.test.faults.plan.options import Options
from server.test.simulated_keys import count_keys, last_log, put_keys
from server.test.testlib import equal

FORCE = "--force-new-cluster"
IGNORED = "--force-new-cluster is ignored"
# With the second, a killed member's database lacks the changes of members.
COMMITS = (Options(), Options(snapshot_count=10000, batch_ms=3_600_000))


def recover(options: Options) -> tuple[Cluster, Member, list[Member]]:
    """All members get the flag from now on, as from a shared file of variables."""
    cluster = simulated.cluster("abc", options)
    survivor, *lost = simulated.roles(cluster)
    put_keys(survivor, range(5))
    for member in cluster.members.values():
        member.kill()
    cluster.more_flags = [FORCE]
    cluster.removed = {member.name for member in lost}
    cluster.start(survivor)
    equal(5, count_keys(survivor))
    return cluster, survivor, lost


def grow(cluster, members):
    for member in members:
        cluster.add(member, learns=True)
        cluster.join(member)
        cluster.promote(member)
        equal(5, count_keys(member))


def size(member):
    return len(member.ask("/v3/cluster/member/list", {})["members"])


@simulated.test_each(*COMMITS)
def test_a_restart_splits_no_cluster(options):
    cluster, survivor, others = recover(options)
    grow(cluster, others)
    survivor.kill()
    equal(5, count_keys(others[0]))
    put_keys(others[0], range(5, 10))

    for member in survivor, *others:
        member.kill()
        cluster.start(member)
        equal(10, count_keys(member))
        equal(3, size(member))
        assert IGNORED in last_log(member)


@simulated.test_each(*COMMITS)
def test_a_restart_keeps_a_second_member(options):
    cluster, survivor, others = recover(options)
    grow(cluster, others[:1])
    put_keys(survivor, range(5, 10))
    survivor.kill()
    cluster.start(survivor)
    equal(10, count_keys(survivor))
    equal(2, size(survivor))


@simulated.test_each(*COMMITS)
def test_the_flag_undoes_a_failed_join(options):
    cluster, survivor, others = recover(options)
    survivor.ask("/v3/cluster/member/add", {"peerURLs": [others[0].peer_url]})
    survivor.kill()
    cluster.start(survivor)
    equal(5, count_keys(survivor))
    equal(1, size(survivor))


@simulated.test_each("deletes the file", "starts without the flag")
def test_a_second_loss_of_the_majority(way):
    cluster, survivor, others = recover(Options())
    grow(cluster, others)
    for member in cluster.members.values():
        member.kill()

    if way == "starts without the flag":
        cluster.more_flags = []
    cluster.start(survivor)
    until(survivor.has_started_raft, lambda: "the member does not start")
    survivor.kill()
    if way == "deletes the file":
        [warning] = [line for line in last_log(survivor).splitlines() if IGNORED in line]
        os.unlink(json.loads(warning)["path"])

    cluster.start(survivor, FORCE)
    equal(5, count_keys(survivor))
    equal(1, size(survivor))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
