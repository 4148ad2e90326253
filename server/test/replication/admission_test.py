# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""When a member closes its client ports, and when it opens them again. sick_member_test.py checks
that its clients then get each service.

    python3 -B -m server.test.replication.admission_test [NAME...]

SEED=n in the environment"""

import contextlib
import socket
import time

from server.simulation import simulation
from server.test import h2, simulated, testlib
from server.test.faults.api.json_api import PORT, NotSent, encode
from server.test.faults.clients import services
from server.test.faults.inject import inject
from server.test.faults.plan.options import Options
from server.test.simulated_server import takes, until
from server.test.testlib import equal, slow

METRICS_PORT = 2381
CLOSES = "closing the client ports"
OPTIONS = Options(snapshot_count=10000, catchup_entries=5000, segment_bytes=4_000_000)
SHORT_LOGS = OPTIONS._replace(snapshot_count=5, catchup_entries=100)
LARGE_PUT = {**services.KEY, "value": encode("v" * 20_000)}  # the database must grow


def start(options=OPTIONS, flags=()):
    """Returns: the cluster, its leader, and both followers."""
    metrics = f"--listen-metrics-urls=http://0.0.0.0:{METRICS_PORT}"
    cluster = simulated.cluster("abc", options, [metrics, *flags])
    return cluster, *simulated.roles(cluster)


def is_open(member):
    try:
        socket.create_connection((member.host.address, PORT)).close()
    except ConnectionRefusedError:
        return False
    return True


def closings(cluster):
    return sum(member.output().count(CLOSES) for member in cluster.present())


def page(member, path):
    return simulated.http_request(member, METRICS_PORT, path)


def write_for(member, seconds, put=services.KEY):
    """Sends up to five puts each second, whether they succeed or not."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        member.try_to_ask("/v3/kv/put", put, 0.1)
        time.sleep(0.2)


# --- closing --------------------------------------------------------------------------------------


@simulated.test_each(
    (inject.full_disk, "disk_full", "its disk is full or fails"),
    (inject.hung_disk, "save_stalled", "it does not save entries"),
    (inject.hung_apply, "apply_stalled", "it does not apply entries"),
)
def test_a_member_closes_with_a_reason_and_opens_again(case):
    fault, label, reason = case
    metric = f'etcd_server_client_ports_closed{{reason="{label}"}}'
    cluster, leader, sick, _ = start()
    client = h2.Connection(PORT, timeout=5, address=sick.host.address)
    with fault(cluster, sick):
        leader.ask("/v3/kv/put", LARGE_PUT)
        with contextlib.suppress(EOFError):
            while True:
                client.step()
        assert client.closing
        assert not is_open(sick)
        assert reason in sick.output()
        assert f"{metric} 1" in page(sick, "/metrics")[1]
        for path in "/health?exclude=NOSPACE", "/readyz":
            status, text = page(sick, path)
            assert status == 503 and reason in text, text
    equal(200, page(sick, "/livez")[0])

    with takes(7, 11):
        until(lambda: is_open(sick), pause=0.2)
    assert services.sends_event(sick)
    assert f"{metric} 0" in page(sick, "/metrics")[1]
    equal(200, page(sick, "/readyz")[0])


@slow
@simulated.test_each(0, 1)
def test_no_put_fails_before_a_member_with_a_full_database_closes(place):
    _, *members = start()
    sick = members[place]
    sick.host.fill_disk(True)
    with takes(0, 2), contextlib.suppress(NotSent):
        while True:
            sick.ask("/v3/kv/put", LARGE_PUT)
            time.sleep(0.03)
    assert "etcd_server_is_leader 0" in page(sick, "/metrics")[1]


@slow
@simulated.test
def test_a_member_that_falls_ever_further_behind_closes():
    _, leader, sick, _ = start()
    sick.points.stall("apply_before_index", 400)
    write_for(leader, 6)
    assert not is_open(sick)


@slow
@simulated.test
def test_a_hung_leader_closes_beside_slow_followers():
    """It may campaign during their slow election, and then never learn of the new leader."""
    cluster, leader, first, second = start()
    with (
        inject.slow_disk(cluster, first, "700"),
        inject.slow_disk(cluster, second, "700"),
        inject.hung_disk(cluster, leader),
    ):
        write_for(first, 30)
        assert not is_open(leader)


@slow
@simulated.test
def test_a_closed_member_stops_cleanly():
    cluster, leader, sick, _ = start()
    with inject.hung_disk(cluster, sick):
        write_for(leader, 3)
    assert not is_open(sick)
    with inject.cut_to(cluster, sick):  # its requests to the others stay in flight
        time.sleep(0.3)
        sick.stop()
    equal(0, sick.host.status)


# --- opening --------------------------------------------------------------------------------------


@slow
@simulated.test
def test_a_fault_that_comes_and_goes_closes_once():
    cluster, leader, sick, _ = start()
    for _ in range(3):
        with inject.hung_disk(cluster, sick):
            write_for(leader, 3)
        time.sleep(8)
    equal(1, closings(cluster))


@slow
@simulated.test
def test_a_member_opens_when_it_is_only_as_slow_as_the_others():
    cluster, leader, sick, _ = start()
    with contextlib.ExitStack() as faults:
        for member in cluster.present():
            faults.enter_context(inject.slow_disk(cluster, member, "600"))
        with inject.hung_disk(cluster, sick):
            write_for(leader, 15)
        assert not is_open(sick)
        write_for(leader, 20)
        assert is_open(sick)


@slow
@simulated.test
def test_a_slow_disk_stays_closed_without_writes():
    cluster, leader, sick, _ = start()
    with inject.slow_disk(cluster, sick, "4000"):
        assert services.writes(leader)
        time.sleep(30)
        assert not is_open(sick)
    equal(1, closings(cluster))


@slow
@simulated.test
def test_a_member_stays_closed_until_it_has_its_snapshot():
    cluster, leader, sick, _ = start(SHORT_LOGS)
    with inject.hung_disk(cluster, sick):
        write_for(leader, 3)
    with inject.hang_at(sick, "received_before_keep"):
        fall_behind(cluster, leader, sick)
        time.sleep(15)
        assert not is_open(sick)
    until(lambda: is_open(sick), pause=0.2)


@slow
@simulated.test_each(inject.kill, inject.cut, inject.hung_disk, inject.full_disk)
def test_a_member_opens_when_the_others_lose_their_majority(fault):
    cluster, leader, sick, other = start()
    with inject.full_disk(cluster, sick):
        write_for(leader, 3, LARGE_PUT)
        assert not is_open(sick)
        with fault(cluster, other):
            write_for(leader, 10, LARGE_PUT)
            sick.ask("/v3/kv/range", {**services.KEY, "serializable": True})
            equal(1, closings(cluster))


# --- no reason to close ---------------------------------------------------------------------------


@slow
@simulated.test
def test_members_that_are_all_full_serve_reads_and_deletions():
    cluster, *members = start()
    for member in members:
        member.host.fill_disk(True)
    write_for(members[0], 5, LARGE_PUT)
    equal(0, closings(cluster))
    for member in members:
        assert not services.writes(member)
        assert services.reads(member)
        member.ask("/v3/kv/deleterange", services.KEY)


@slow
@simulated.test
def test_the_alarm_of_the_quota_closes_nothing():
    cluster, leader, *_ = start(flags=["--quota-backend-bytes=200000"])
    write_for(leader, 8, LARGE_PUT)
    assert "alarms" in leader.ask("/v3/maintenance/alarm", {})
    equal(0, closings(cluster))


@slow
@simulated.test
def test_work_that_slows_all_members_closes_none():
    cluster, *members = start()
    for member, milliseconds in zip(members, (1500, 1500, 4000), strict=True):
        member.points.stall("apply_before_index", milliseconds)
    members[-1].ask("/v3/kv/put", services.KEY)
    write_for(members[0], 10)
    equal(0, closings(cluster))


@slow
@simulated.test
def test_a_defragmentation_that_occupies_the_disk_closes_nothing():
    cluster, leader, busy, _ = start()
    busy.points.stall("defrag_before_copy", 6000)
    assert not busy.try_to_ask("/v3/maintenance/defragment", {})
    with inject.hang_at(busy, "raft_before_save"):
        write_for(leader, 5)
    write_for(leader, 3)
    assert "finished defragmenting" in busy.output()
    equal(0, closings(cluster))


def fall_behind(cluster, leader, member):
    with inject.refuse(cluster, member):
        for _ in range(2 * SHORT_LOGS.catchup_entries):
            assert services.writes(leader)


@slow
@simulated.test
def test_a_large_snapshot_and_the_backlog_after_it_close_nothing():
    cluster, leader, busy, _ = start(SHORT_LOGS)
    busy.points.stall("raft_after_apply_snap", 8000)
    busy.points.stall("apply_before_index", 100)
    fall_behind(cluster, leader, busy)
    write_for(leader, 20)
    assert "applied snapshot" in busy.output()
    equal(0, closings(cluster))


@slow
@simulated.test
def test_the_page_of_the_lab_stays_open():
    cluster, leader, sick, _ = start(flags=["--lab-page"])
    with inject.hung_disk(cluster, sick):
        write_for(leader, 5)
        assert is_open(sick)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
