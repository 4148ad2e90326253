# SPDX-License-Identifier: Apache-2.0
# needs: simulation
# make test-all
"""Large values cross the limits on what members send each other (.ci/limits.txt). In the
simulation."""

import contextlib
from concurrent.futures import ThreadPoolExecutor

from server.simulation import simulation
from server.test import metrics, simulated, testlib
from server.test.faults.api.json_api import PORT, NoAnswer, decode, encode
from server.test.faults.inject import inject
from server.test.faults.machines.cluster import until
from server.test.faults.plan.options import Options
from server.test.simulated import http_request, log, roles
from server.test.testlib import equal

PUT = "/v3/kv/put"


def value_of(number, size):
    return f"<{number}>".ljust(size, "x")


def put_of(number, size):
    return {"key": encode(f"large{number}"), "value": encode(value_of(number, size))}


def metric(member, name):
    _, page = http_request(member, PORT, "/metrics")
    return metrics.value(page, name)


def expect_values(cluster, member, count, size):
    for number in range(count):
        answer = cluster.ask_one_of([member], "/v3/kv/range", {"key": encode(f"large{number}")})
        assert decode(answer["kvs"][0]["value"]) == value_of(number, size), number


@simulated.test
def test_a_snapshot_of_many_blocks_is_installed():
    count, size = 16, 500_000
    cluster = simulated.cluster(options=Options(snapshot_count=5, catchup_entries=1))
    leader, behind, _ = roles(cluster)
    behind.kill()
    for number in range(count):
        leader.ask(PUT, put_of(number, size))

    cluster.start(behind)
    expect_values(cluster, behind, count, size)
    assert "applied snapshot" in log(behind)


@simulated.test
def test_proposals_that_have_waited_for_a_leader_take_several_messages():
    count, size = 5, 400_000
    cluster = simulated.cluster()
    leader, member, other = roles(cluster)
    leader.kill()
    other.kill()
    until(lambda: metric(member, "etcd_server_has_leader") == 0, lambda: "it keeps its leader")

    with ThreadPoolExecutor(count) as pool:
        puts = [pool.submit(member.ask, PUT, put_of(number, size), 60) for number in range(count)]
        pending = "etcd_server_proposals_pending"
        until(lambda: metric(member, pending) == count, lambda: "the proposals do not wait")
        cluster.start(other)
        revisions = {put.result()["header"]["revision"] for put in puts}
    equal(count, len(revisions))
    expect_values(cluster, other, count, size)


@simulated.test
def test_a_paused_follower_fills_its_window_and_catches_up_in_several_messages():
    """The leader sends at most 512 messages without an answer, and 1 MiB in each."""
    count, size = 5, 400_000
    options = Options(heartbeat_ms=1000, election_ms=50_000, snapshot_count=10_000)
    cluster = simulated.cluster(options=options)
    leader, follower, _ = roles(cluster)

    with inject.pause(cluster, follower):
        for _ in range(600):
            leader.ask(PUT, put_of(0, 10))
        for number in range(count):
            leader.ask(PUT, put_of(number, size))
    expect_values(cluster, follower, count, size)
    assert "applied snapshot" not in log(follower)


@simulated.test
def test_a_follower_drops_proposals_that_a_paused_leader_does_not_read():
    failures = "etcd_network_peer_sent_failures_total"
    cluster = simulated.cluster(options=Options(heartbeat_ms=1000, election_ms=50_000))
    leader, follower, _ = roles(cluster)
    before = metric(follower, failures)

    with inject.pause(cluster, leader):
        for _ in range(80):
            with contextlib.suppress(NoAnswer):
                follower.ask(PUT, put_of(1, 1_000_000), 0.01)
        assert metric(follower, failures) > before

    cluster.ask_one_of([follower], PUT, put_of(0, 10))
    expect_values(cluster, leader, 1, 10)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
