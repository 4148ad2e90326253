# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: simulation
"""A restore is killed, loses power, or meets a failing disk, on a simulated clock.

    python3 -B -m server.test.storage.aborted_restore_test [NAME...]

SEED=n in the environment"""

import itertools
import os
from pathlib import Path

from server.raftstore.raftstore_test import FORMAT_1_BACKUP
from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.json_api import encode
from server.test.faults.inject.recovery import ETCDUTL
from server.test.faults.machines.cluster import until
from server.test.faults.plan.options import Options
from server.test.faults.raftstore.nodes import StoreCluster
from server.test.testlib import equal

RAFTSTORE = os.path.join(simulated.POINTS_BIN, "raftstore")
ALL_KEYS = {"key": encode("\0"), "range_end": encode("\0")}
DIRECTORY_SYNC = "*/"  # for Host.aim(), whose pattern must be short


def run(member, command):
    """Returns: the exit status."""
    member.host.start(command)
    until(lambda: not member.runs(), lambda: "the restore does not end")
    return member.host.status


def stopped_node():
    """Returns: a cluster of one node, and the command that restores three keys into it."""
    cluster = StoreCluster(simulated.new_machines("a"), {"a": RAFTSTORE}, Options())
    [node] = cluster.nodes
    node.kill()
    return cluster, [RAFTSTORE, *cluster.flags(node), "--restore", FORMAT_1_BACKUP]


def stopped_member():
    """Like stopped_node(), for bin/etcd."""
    cluster = simulated.cluster("a")
    simulated.put(cluster, "v")
    cluster.members["a"].stop()
    os.rename("a/data", "source")
    return cluster, [ETCDUTL, "snapshot", "restore", "source", "--data-dir=a/data"]


def expect_keys_or_refusal(cluster, node):
    cluster.start(node)
    until(lambda: node.try_to_ask("/v3/kv/range", ALL_KEYS) or not node.runs(), lambda: "it hangs")
    if node.runs():
        equal("3", node.ask("/v3/kv/range", ALL_KEYS).get("count"))
        node.kill()
    else:
        equal(1, node.host.status)
        assert "remove the directory, and restore again" in node.output(node.log_offset)


@simulated.test_each(False, True)
def test_raftstore_does_not_start_empty_after_an_aborted_restore(loses_power):
    cluster, restore = stopped_node()
    [node] = cluster.nodes
    for step in itertools.count(1):
        node.host.clear_disk()
        node.host.aim("*", step)
        if run(node, restore) == 0:
            break
        if loses_power:
            node.host.lose_power()
        if any(Path(node.host.disk).glob("data/*")):
            expect_keys_or_refusal(cluster, node)
    assert step > 10


@simulated.test_each(stopped_node, stopped_member)
def test_a_restore_can_be_repeated_after_a_full_disk(prepare):
    cluster, restore = prepare()
    member = cluster.members["a"]
    member.host.clear_disk()
    Path(member.host.disk, "data").mkdir()
    member.host.fill_disk(True)
    equal(1, run(member, restore))
    member.host.fill_disk(False)
    equal(0, run(member, restore), member.output())


@simulated.test_each(stopped_node, stopped_member)
def test_a_restore_reports_each_failed_sync_of_a_directory(prepare):
    cluster, restore = prepare()
    host = cluster.members["a"].host
    for count in itertools.count(1):
        host.clear_disk()
        host.aim(";".join([DIRECTORY_SYNC] * count), fails=True)
        status = run(cluster.members["a"], restore)
        if not host.has_reached_aim():
            break
        equal(1, status, f"sync {count}")
    equal(0, status)
    assert count > 3


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
