# SPDX-License-Identifier: Apache-2.0
"""The peer port admits no stranger at a single server. It admits a member even if clients have
used up the file descriptors."""

import contextlib
import resource
import socket

from server.test import testlib
from server.test.h2 import field
from server.test.snapshot_test import ok
from server.test.testlib import PATIENCE, Server, equal, until

MSG_HEARTBEAT = 8
STRANGER = 0xBAD
FILE_LIMIT = 100


def status_of(server):
    return server.post("/v3/maintenance/status", {})[1]


def as_peer(server, method, path, body=None):
    """The request of a peer that knows the IDs, which follow from the default flags."""
    header = status_of(server)["header"]
    headers = {
        "X-Etcd-Cluster-ID": f"{int(header['cluster_id']):x}",
        "X-Raft-To": f"{int(header['member_id']):x}",
        "X-Server-From": f"{STRANGER:x}",
        "X-Server-Version": "3.6.0",
        "X-Min-Cluster-Version": "3.0.0",
        "X-PeerURLs": server.url,
    }
    return server.http(method, path, body, port=server.peer_port, headers=headers).status


def heartbeat(server, term):
    member = int(status_of(server)["header"]["member_id"])
    return field(1, MSG_HEARTBEAT) + field(2, member) + field(3, STRANGER) + field(4, term)


def test_a_single_server_takes_nothing_from_a_peer():
    with Server() as server:
        term = status_of(server)["raftTerm"]
        equal(404, as_peer(server, "POST", "/raft", heartbeat(server, 99)))
        equal(404, as_peer(server, "POST", "/raft/snapshot", b"x"))
        equal(404, as_peer(server, "GET", f"/raft/stream/message/{STRANGER:x}"))
        equal(403, as_peer(server, "POST", "/leases", field(1, 7)))
        equal(403, as_peer(server, "POST", "/leases/internal", field(1, field(1, 7))))
        equal(200, server.put("k", "v")[0])
        equal(term, status_of(server)["raftTerm"])

        ok(server.ctl("member", "add", "b", "--learner", "--peer-urls=http://127.0.0.1:1"))
        equal(204, as_peer(server, "POST", "/raft", heartbeat(server, 99)))
        until(lambda: status_of(server)["raftTerm"] == "99")


def test_clients_leave_descriptors_for_peers():
    with Server() as server, contextlib.ExitStack() as clients:
        resource.prlimit(server.proc.pid, resource.RLIMIT_NOFILE, (FILE_LIMIT, FILE_LIMIT))
        for _ in range(FILE_LIMIT):
            clients.enter_context(socket.create_connection(("127.0.0.1", server.port), PATIENCE))
        until(lambda: "cannot accept a connection" in server.log_text())
        equal(200, server.http("GET", "/members", port=server.peer_port).status)


if __name__ == "__main__":
    testlib.main(globals())
