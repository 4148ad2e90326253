# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""Races between members. The simulation brings about the order of events that each test is about.

    python3 -B -m server.test.races_test [NAME...]

SEED=n in the environment"""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.json_api import PORT, NoAnswer, decode, encode
from server.test.faults.inject import inject
from server.test.faults.inject.inject import MS_NS
from server.test.faults.plan.options import Options
from server.test.faults.trial import WRITE
from server.test.simulated import http_request, log, put, roles
from server.test.testlib import equal

GET = {"key": encode("k")}
LAX = ["--strict-reconfig-check=false"]
HELD_CHANGES_MAX = 64  # of held_changes.c


def id_of(member):
    return member.ask("/v3/maintenance/status", {})["header"]["member_id"]


def put_with_timeout(member, timeout):
    """Writes the key k. Returns the HTTP status."""
    headers = {"Grpc-Timeout": timeout}
    status, _ = http_request(member, PORT, "/v3/kv/put", '{"key": "aw=="}', **headers)
    return status


@testlib.slow
@simulated.under_load("abc", Options(snapshot_count=10, catchup_entries=5, writers=1, think_ms=300))
def test_faults_under_load(cluster):
    for fault in (inject.kill, inject.pause, inject.stop, inject.replace):
        leader, *others = roles(cluster)
        with fault(cluster, leader):
            for _ in range(20):
                cluster.ask_one_of(others, "/v3/kv/put", WRITE)
    roles(cluster)
    assert "applied snapshot" in log(leader), "the new member has caught up by the log"
    with inject.blackout(cluster):
        pass


@simulated.test
def test_a_late_heartbeat_response_confirms_no_later_read():
    """b retries a ReadIndex. The retry, and c's response to the heartbeat of the first attempt,
    reach the leader after it was deposed. If both attempts had one context, that response would
    confirm a newer read."""
    cluster = simulated.cluster()
    put(cluster, "old")
    old, b, c = roles(cluster)
    from_b = old.host.link_from(b.host)
    from_c = old.host.link_from(c.host)
    old.host.set_drift(-950_000)  # so it does not step down for lack of a quorum
    from_c.delay_ns = 12_000 * MS_NS
    b.host.link_from(old.host).delay_ns = 350 * MS_NS

    with ThreadPoolExecutor() as pool:
        pool.submit(b.ask, "/v3/kv/range", GET)
        time.sleep(0.4)  # b has responded to the heartbeat, and has no answer yet
        from_b.delay_ns = 8000 * MS_NS
        time.sleep(0.25)  # b has retried
        from_b.delay_ns = 100_000 * MS_NS
        from_c.delay_ns = 100_000 * MS_NS

        with inject.cut_one_way(cluster, old, b), inject.cut_one_way(cluster, old, c):
            time.sleep(3)
            cluster.ask_one_of([b, c], "/v3/kv/put", {**GET, "value": encode("new")})
            old_id = id_of(old)
            status = old.ask("/v3/maintenance/status", {})
            equal(old_id, status.get("leader"), "it knows that it was deposed")
            with contextlib.suppress(NoAnswer):
                answer = old.ask("/v3/kv/range", GET, 12)
                equal("new", decode(answer["kvs"][0]["value"]))


@simulated.test
def test_a_deposed_leader_renews_no_lease():
    """It hears of the new leader, but applies nothing, since the new leader cannot hear it. So
    nothing wakes its apply thread before the keep-alive does."""
    cluster = simulated.cluster()
    old, *others = roles(cluster)
    lease = {"ID": old.ask("/v3/lease/grant", {"TTL": "60"})["ID"]}
    time.sleep(10)  # until the cluster is idle
    with inject.cut_from(cluster, old):
        cluster.ask_one_of(others, "/v3/kv/put", WRITE)
        time.sleep(0.5)
        with contextlib.suppress(NoAnswer):
            renewed = old.ask("/v3/lease/keepalive", lease)
            assert not renewed, "the new leader knows nothing of this renewal"


@simulated.test
def test_a_write_does_not_wait_in_a_paused_leader():
    """The leader would apply it when it resumes, long after the client was told of a timeout."""
    cluster = simulated.cluster("ab", flags=["--election-timeout=5000"])
    leader, follower = roles(cluster)
    with inject.pause(cluster, leader):
        time.sleep(3)
        equal(504, put_with_timeout(follower, "100m"))
    follower.ask("/v3/kv/put", WRITE)
    equal(None, follower.ask("/v3/kv/range", GET).get("kvs"))


@simulated.test
def test_a_write_may_expire_before_it_is_proposed():
    """Net's thread is preempted when it has registered a call, and the raft thread ends the call
    meanwhile."""
    cluster = simulated.cluster("a", Options(heartbeat_ms=2, election_ms=1000))
    (member,) = roles(cluster)
    member.host.faults.preempt_per_mille = 1000
    member.host.faults.preempt_max_ns = 500 * MS_NS
    statuses = {put_with_timeout(member, "2m") for _ in range(150)}
    assert 504 in statuses and member.runs(), statuses


def read_during_a_slow_sync(names):
    cluster = simulated.cluster(names)
    members = roles(cluster)
    leader = members[0]
    term = leader.ask("/v3/kv/put", WRITE)["header"]["raft_term"]
    for member in members:
        member.host.faults.sync_delay_ns = 20_000 * MS_NS
    equal(504, put_with_timeout(leader, "5S"))
    for member in members:
        equal(term, member.ask("/v3/kv/range", GET, 0.1)["header"]["raft_term"])


@simulated.test
def test_a_slow_sync_stops_no_read_of_a_single_member():
    read_during_a_slow_sync("a")


@simulated.test
def test_slow_syncs_stop_no_read_and_no_heartbeat():
    read_during_a_slow_sync("abc")


@simulated.test
def test_a_write_waits_when_the_leader_was_removed():
    """A follower that has applied the removal must not forward the write to the removed leader."""
    cluster = simulated.cluster(flags=LAX)
    leader, follower, _ = roles(cluster)
    follower.ask("/v3/cluster/member/remove", {"ID": id_of(leader)})
    follower.ask("/v3/kv/put", WRITE, 10)


@simulated.test
def test_a_member_that_removes_itself_answers_first():
    """The leader may know of the removal before the member does, and tell it to exit."""
    for slow, point, milliseconds in (
        (0, "raft_before_leader_send", 100),
        (1, "before_apply_one_conf_change", 2000),
    ):
        cluster = simulated.cluster("ab", flags=LAX)
        members = roles(cluster)
        leader, removed = members
        members[slow].points.stall(point, milliseconds)
        removed.ask("/v3/cluster/member/remove", {"ID": id_of(removed)})
        time.sleep(10)
        equal(0, removed.host.status)
        leader.kill()


@simulated.test
def test_an_isolated_leader_revokes_no_lease():
    """The lease is renewed at the other members for longer than its TTL."""
    cluster = simulated.cluster()
    old, *others = roles(cluster)
    key = {"key": encode("kept")}
    lease = {"ID": old.ask("/v3/lease/grant", {"TTL": "4"})["ID"]}
    old.ask("/v3/kv/put", {**key, "lease": lease["ID"]})

    def keep_alive(seconds):
        for _ in range(seconds):
            renewed = cluster.ask_one_of(others, "/v3/lease/keepalive", lease)
            equal("4", renewed["result"].get("TTL"))
            time.sleep(1)

    with inject.cut(cluster, old):
        cluster.ask_one_of(others, "/v3/kv/range", key)
        keep_alive(6)
    keep_alive(10)
    equal("1", old.ask("/v3/kv/range", key).get("count"))


@simulated.test
def test_a_leader_holds_only_so_many_changes():
    leader, follower, _ = roles(simulated.cluster())
    leader.points.stall("before_apply_one_conf_change", 1000)
    update = {"ID": id_of(follower), "peerURLs": [follower.peer_url]}
    for _ in range(1 + HELD_CHANGES_MAX + 1):
        with contextlib.suppress(NoAnswer):
            follower.ask("/v3/cluster/member/update", update, 0.01)
    leader.points.stall("before_apply_one_conf_change", 0)
    leader.ask("/v3/kv/put", WRITE)
    assert log(leader).count("too many requests") == 1
    assert "ignoring conf change" not in log(leader)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
