# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""The liveness and readiness probes of both servers, while a disk hangs, is slow or is full, and
after a pause. A request may wait for 7 s."""

import contextlib
import json
import os
import time
from concurrent.futures import ThreadPoolExecutor

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.json_api import PORT
from server.test.faults.clients import services
from server.test.faults.inject import inject
from server.test.faults.plan.options import Options
from server.test.faults.raftstore.nodes import StoreCluster
from server.test.simulated_server import takes, until
from server.test.testlib import equal, thorough

LIVENESS = ("/livez", "/health?serializable=true")
READINESS = ("/health", "/readyz")
STATUS = "/v3/maintenance/status"  # `etcdctl endpoint health` looks for a hang in its errors
RAFTSTORE = os.path.join(simulated.POINTS_BIN, "raftstore")


def page(member, path):
    if path == STATUS:
        _, text = simulated.http_request(member, PORT, path, "{}")
        return (503 if "etcdserver: writes hang" in text else 200), text
    return simulated.http_request(member, PORT, path)


def passes(member, path):
    return page(member, path)[0] == 200


def expect_passing(member, paths, seconds, pause=0.1):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for path in paths:
            status, text = page(member, path)
            equal(200, status, f"{path}, {end - time.monotonic():.2f} s before the end: {text}")
        time.sleep(pause)


def start_put(member):
    """The put must wait for the disk. Its client leaves."""
    assert member.try_to_ask("/v3/kv/put", services.KEY, 0.01) is None


def start_etcd(names="a"):
    """Returns: the cluster, and its members, the leader first."""
    cluster = simulated.cluster(names)
    return cluster, *simulated.roles(cluster)


def start_raftstore(names="a"):
    cluster = StoreCluster(
        simulated.new_machines(names), dict.fromkeys(names, RAFTSTORE), Options()
    )
    for node in cluster.nodes:
        cluster.ask_one_of([node], "/v3/kv/put", services.KEY)
        until(lambda node=node: passes(node, "/readyz"))
    return cluster, *cluster.nodes


# --- bin/etcd -------------------------------------------------------------------------------------


@simulated.test
def test_a_hung_disk_ends_readiness_and_not_liveness():
    cluster, member = start_etcd()
    with inject.hung_disk(cluster, member):
        start_put(member)
        expect_passing(member, LIVENESS + READINESS, 6.8)
        with takes(0, 0.5):
            until(lambda: not passes(member, "/health"))
        expect_passing(member, (*LIVENESS, "/readyz?exclude=linearizable_read"), 3)

        status, text = page(member, "/health")
        equal((503, "WRITES HANG: its disk hangs"), (status, json.loads(text)["reason"]))
        status, text = page(member, "/readyz")
        equal(503, status)
        assert "[-]linearizable_read failed: its disk hangs\n" in text, text
        errors = json.loads(page(member, STATUS)[1]).get("errors")
        equal(["etcdserver: writes hang: its disk hangs"], errors)

    assert services.writes(member)
    with takes(0, 0.2):
        until(lambda: all(passes(member, path) for path in (*READINESS, STATUS)))


@contextlib.contextmanager
def waiting_put(fault, places):
    """Yields three members, the leader first, when a put has waited too long for the members at
    these places. Afterwards, all must be ready again."""
    cluster, *members = start_etcd("abc")
    with contextlib.ExitStack() as stack:
        for place in places:
            stack.enter_context(fault(cluster, members[place]))
        members[0].try_to_ask("/v3/kv/put", services.KEY, 0.01)
        time.sleep(7.5)
        yield members
    for member in members:
        cluster.ask_one_of([member], "/v3/kv/put", services.KEY)
        with takes(0, 0.2):
            until(lambda member=member: passes(member, "/readyz"))


def check_hung_majority(places):
    with waiting_put(inject.hung_disk, places) as members:
        for member in members:
            equal([503, 503], [page(member, path)[0] for path in READINESS], member.name)
            equal([200, 200], [page(member, path)[0] for path in LIVENESS], member.name)


@simulated.test
def test_no_member_is_ready_while_the_disks_of_both_followers_hang():
    check_hung_majority((1, 2))


@thorough("further majorities")
@simulated.test_each((0, 1), (0, 1, 2))
def test_no_member_is_ready_while_the_disks_of_a_majority_hang(places):
    check_hung_majority(places)


@thorough("it takes several clusters")
@simulated.test_each(0, 1)
def test_the_others_stay_ready_beside_one_hung_disk(place):
    with waiting_put(inject.hung_disk, [place]) as members:
        for member in members:
            equal(member is not members[place], passes(member, "/readyz"), member.name)


@thorough("it takes several clusters")
@simulated.test_each((0, 1), (1, 2), (0, 1, 2))
def test_all_members_stay_ready_while_the_disks_of_a_majority_are_full(places):
    with waiting_put(inject.full_cow_disk, places) as members:
        for member in members:
            expect_passing(member, ["/readyz"], 1, pause=0.5)


@simulated.test
def test_a_full_disk_ends_no_readiness():
    """The entry that has waited for space is no sign of a hang, also while it is saved at last."""
    cluster, member = start_etcd()
    paths = ("/livez", "/health?serializable=true&exclude=NOSPACE", "/readyz")
    with inject.full_cow_disk(cluster, member):
        start_put(member)
        expect_passing(member, paths, 10, pause=0.5)
    expect_passing(member, paths, 1.5, pause=0.02)
    assert services.writes(member)


# --- bin/raftstore --------------------------------------------------------------------------------


@simulated.test
def test_a_node_with_a_hung_disk_is_live_and_not_ready():
    cluster, node = start_raftstore()
    with inject.hung_disk(cluster, node):
        start_put(node)
        expect_passing(node, READINESS, 6.7)
        with takes(0, 0.5):
            until(lambda: not passes(node, "/readyz"))
        expect_passing(node, ["/health"], 3)
        equal((503, '{"ready":"false"}\n'), page(node, "/readyz"))

    assert services.writes(node)
    with takes(0, 0.2):
        until(lambda: passes(node, "/readyz"))


# --- both -----------------------------------------------------------------------------------------


@simulated.test_each((start_etcd, (*LIVENESS, *READINESS, STATUS)), (start_raftstore, READINESS))
def test_one_slow_sync_fails_no_probe(case):
    start, paths = case
    cluster, member = start()
    with inject.hung_disk(cluster, member):
        start_put(member)
        expect_passing(member, paths, 5, pause=0.25)
    expect_passing(member, paths, 3, pause=0.25)


@thorough("a rare case")
@simulated.test_each((start_etcd, (*LIVENESS, STATUS)), (start_raftstore, ["/health"]))
def test_a_pause_fails_no_liveness_probe(case):
    start, paths = case
    cluster, member = start()
    with ThreadPoolExecutor(len(paths)) as pool, inject.pause(cluster, member):
        probes = [pool.submit(passes, member, path) for path in paths]
        time.sleep(9)
    assert all(probe.result() for probe in probes)
    with takes(0, 0.3):
        until(lambda: all(passes(member, path) for path in READINESS))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
