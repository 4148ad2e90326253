# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""A member writes only entries that each etcd of its cluster can read, and joins no cluster of an
unknown version. A mock stands in for the etcds. clusters/upgrade_test.py runs real ones."""

import json
import os
import pathlib
import sys
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.h2 import field
from server.test.membership.leaving_test import EXISTING, LAX, add
from server.test.simulated_server import PEER_PORT, Server, host_number, members, ok, until
from server.test.testlib import equal

INSTALLED = "applied snapshot"
ROLE_ADD = "/etcdserverpb.Auth/RoleAdd"
TOO_NEW = "a member's etcd is newer than any"
# A peer that answers only GET /version.
MOCK = r"""
import socket, sys
address, port, page = sys.argv[1:]
listener = socket.create_server((address, int(port)))
while True:
    with listener.accept()[0] as connection:
        try:
            if connection.recv(65536).startswith(b"GET /version"):
                head = f"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {len(page)}"
                connection.sendall(f"{head}\r\n\r\n{page}".encode())
        except OSError:
            pass
"""


def start_mock(name, release, cluster="not_decided"):
    host = simulation.Host(name, host_number(name), power_cuts=False)
    page = json.dumps({"etcdserver": release, "etcdcluster": cluster})
    host.start([sys.executable, "-I", "-c", MOCK, host.address, str(PEER_PORT), page])
    time.sleep(0.1)


def start(names, peers, *flags):
    servers = [Server(LAX, *flags, name=name, peers=peers) for name in names]
    for server in servers:
        ok(server.put("ready"))
        until(lambda server=server: "not_decided" not in server.http("/version")[1])
    return servers


def wal_of(server):
    segments = pathlib.Path(server.disk).glob("data/member/wal/*.wal")
    return b"".join(path.read_bytes() for path in segments)


def v2_entries(server):
    """Returns: whether the WAL has attributes in that form, and whether it has a version."""
    wal = wal_of(server)
    return b"/0/members/" in wal, b"/0/version" in wal


@simulated.test_each("a", "abc")
def test_our_own_cluster_has_no_v2_entry(names):
    for server in start(names, names):
        server.restart()
        ok(server.put("again"))
        equal((False, False), v2_entries(server))
        lines = [json.loads(line) for line in server.log_text().splitlines()]
        published = [json.loads(line["attributes"]) for line in lines if "attributes" in line]
        equal([server.name] * 2, [attributes["name"] for attributes in published])


# The release of member c, all members, more flags, and whether the entries are of v2.
@simulated.test_each(
    ("3.4.23", "abc", [], True),
    ("3.5.16", "abc", [], False),
    ("3.6.14", "abcde", [], True),  # e is late, and may be an etcd 3.4
    ("3.7.1", "abcde", [], False),
    ("3.6.14", "abc", ["--max-cluster-version=3.4"], True),
    ("3.7.1", "abc", ["--max-cluster-version=3.4"], False),
)
def test_the_peers_decide_the_form(case):
    release, peers, flags, is_v2 = case
    start_mock("c", release)
    ours = [name for name in peers if name not in "ce"]
    server = start(ours, peers, *flags)[0]
    server.restart()
    ok(server.put("again"))
    equal((is_v2, is_v2), v2_entries(server), case)
    assert TOO_NEW not in server.log_text()


@simulated.test_each(False, True)
def test_an_added_member_receives_no_v2_entry(restarts):
    servers = start("ab", "abc")
    equal((True, True), v2_entries(servers[0]))
    if restarts:
        for server in servers:
            server.stop()
            server.launch()
            ok(server.put("again"))

    (late,) = start("c", "abc")
    assert INSTALLED not in late.log_text(), "more than entry 1 was dropped"
    until(lambda: '"etcdcluster":"3.6.0"' in late.http("/version")[1])
    ok(add(late, "d"))
    (added,) = start("d", "abcd", EXISTING)
    assert INSTALLED in added.log_text()
    equal((False, False), v2_entries(added))


@simulated.test
def test_the_version_stays_low_for_a_member_that_was_just_added():
    server, _ = start("ab", "ab")
    ok(server.post("maintenance/downgrade", action="ENABLE", version="3.5"))
    until(lambda: '"etcdcluster":"3.5.0"' in server.http("/version")[1])
    start_mock("c", "3.5.16")
    ok(add(server, "c"))
    ok(server.post("maintenance/downgrade", action="CANCEL"))
    time.sleep(10)
    assert '"etcdcluster":"3.5.0"' in server.http("/version")[1]


@simulated.test
def test_a_new_leader_sets_the_version_before_it_accepts_clients():
    leader = members()[0]
    assert '"etcdcluster":"3.6.0"' in leader.http("/version")[1]


@simulated.test
def test_a_name_reaches_the_log_as_utf_8():
    (server,) = members(names="a")
    server.flags.append(os.fsdecode(b"--name=caf\xe9"))
    server.restart()
    ok(server.put("again"))
    assert "caf\ufffd".encode() in wal_of(server)


@simulated.test_each(("3.6.14", "0"), ("3.7.1", "13"))
def test_a_role_that_is_no_utf_8(case):
    release, status = case
    start_mock("c", release)
    connection = start("ab", "abc")[0].grpc()
    equal("0", connection.call(ROLE_ADD, field(1, "café")).result[0])
    equal(status, connection.call(ROLE_ADD, field(1, b"caf\xe9")).result[0])


@simulated.test
def test_a_newer_peer_causes_one_warning():
    start_mock("c", "3.8.0")
    servers = start("ab", "abc")
    time.sleep(10)
    for server in servers:
        ok(server.put("again"))
        equal(1, server.log_text().count(TOO_NEW))


@simulated.test_each(
    ("3.7.0", "cannot fetch cluster info"),  # the mock has no list of members
    ("3.8.0", "the cluster has version 3.8, and this server knows etcd only up to 3.7"),
    ("3.10.0", "the cluster has version 3.10,"),
    ("4.0.0", "the cluster has version 4.0,"),
)
def test_no_join_of_a_newer_cluster(case):
    version, message = case
    start_mock("b", "4.0.0")
    start_mock("c", "4.0.0", cluster=version)
    server = Server(EXISTING, name="a", peers="abc")
    equal(1, server.wait())
    assert message in server.log_text(), server.log_text()
    equal([], os.listdir(f"{server.disk}/data"))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
