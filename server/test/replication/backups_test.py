# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""A backup has all acknowledged writes, and its clients don't hinder replication."""

import time

from server.simulation import simulation
from server.test import http1, simulated, testlib
from server.test.faults.api.json_api import PORT, NoAnswer
from server.test.faults.inject.operator_actions import Download
from server.test.faults.plan.options import Options
from server.test.simulated_keys import count_keys, last_log, put_keys
from server.test.testlib import equal, thorough

SNAPSHOT = "/v3/maintenance/snapshot"
JOBS_MAX = 64
NO_LEADER = "its backup may lack acknowledged writes"


def keys_in_backup(member, seconds=60):
    data = Download(member.host.address, seconds).ask(SNAPSHOT, {})["data"]
    return sum(f"key{number}".encode() in data for number in range(10))


def lagging_follower(sync_seconds):
    cluster = simulated.cluster("abc")
    leader, follower, _ = simulated.roles(cluster)
    put_keys(leader, range(5))
    equal(5, count_keys(follower))
    follower.host.faults.sync_delay_ns = sync_seconds * 1_000_000_000
    put_keys(leader, range(5, 10))
    return follower


@simulated.test
def test_a_lagging_member_catches_up_first():
    equal(10, keys_in_backup(lagging_follower(sync_seconds=1)))


@simulated.test
def test_a_member_that_cannot_catch_up_gives_no_backup():
    follower = lagging_follower(sync_seconds=100)
    try:
        keys = keys_in_backup(follower)
    except NoAnswer as error:
        assert "ask another member" in str(error), error
    else:
        raise AssertionError(f"a backup with {keys} keys")


@simulated.test_each(0, 1)
def test_the_survivor_of_a_lost_majority_gives_a_backup(role):
    members = simulated.roles(simulated.cluster("abc"))
    survivor = members.pop(role)
    put_keys(survivor, range(10))
    for member in members:
        member.kill()
    equal(10, keys_in_backup(survivor, seconds=5))
    assert NO_LEADER in last_log(survivor)


@thorough("it needs a database that fills the connections' buffers")
@simulated.test
def test_stalled_backups_do_not_keep_a_follower_from_catching_up():
    cluster = simulated.cluster("abc", Options(snapshot_count=5, catchup_entries=1))
    leader, follower, _ = simulated.roles(cluster)
    follower.stop()
    put_keys(leader, range(10), "x" * 500_000)
    put_keys(leader, range(10, 30))

    url = f"http://{leader.host.address}:{PORT}{SNAPSHOT}"
    stalled = [http1.send(url, "{}") for _ in range(JOBS_MAX)]
    time.sleep(1)
    assert "too many requests" in http1.request(url, "{}").text

    cluster.start(follower)
    equal(30, count_keys(follower))
    assert "received and saved database snapshot" in last_log(follower)
    leader.ask("/v3/maintenance/hash", {})
    assert "too many requests" in http1.request(url, "{}").text
    for connection in stalled:
        connection.close()


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
