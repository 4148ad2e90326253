# SPDX-License-Identifier: Apache-2.0
"""The two transports of the clients give equal answers and equal errors.

python3 -B -m server.test.faults.api_test [NAME...]"""

import contextlib
import socket

from server.test import h2, testlib
from server.test.faults.api.grpc_api import GrpcConnection, GrpcWatchStream
from server.test.faults.api.json_api import Connection, NoAnswer, NotSent, WatchStream, encode
from server.test.testlib import PATIENCE, Server, equal, free_port

HOST = "127.0.0.1"
KEY = {"key": encode("k")}
ALL = {"key": encode("\0"), "range_end": encode("\0")}
# One such value exceeds the window of a stream, and three exceed the client's window.
LARGE = encode("v" * 400_000)
SWAP = {
    "compare": [{**KEY, "result": "EQUAL", "target": "CREATE", "create_revision": "0"}],
    "success": [{"request_put": {**KEY, "value": encode("1")}}],
    "failure": [{"request_range": KEY}],
}
VALUE_IS_1 = {**KEY, "result": "EQUAL", "target": "VALUE", "value": encode("1")}
# These differ between two servers, or with time. Their types are compared.
VARYING = {
    "cluster_id",
    "member_id",
    "raft_term",
    "leader",
    "raftTerm",
    "raftIndex",
    "raftAppliedIndex",
    "dbSize",
    "dbSizeInUse",
    "members",
}
# The path, the request, and gRPC's status.
REQUESTS = [
    *[("kv/put", {"key": encode(key), "value": LARGE, "prev_kv": True}, 0) for key in "abcc"],
    ("kv/txn", SWAP, 0),
    ("kv/txn", SWAP, 0),
    ("kv/txn", {**SWAP, "compare": [VALUE_IS_1]}, 0),
    ("kv/range", ALL, 0),
    ("kv/range", {**ALL, "limit": "1", "revision": "0", "serializable": True}, 0),
    ("kv/range", {**KEY, "revision": "99"}, 11),
    ("kv/put", {"key": ""}, 3),
    ("kv/deleterange", {**KEY, "prev_kv": True}, 0),
    ("kv/deleterange", KEY, 0),
    ("lease/grant", {"ID": "7", "TTL": "900"}, 0),
    ("kv/put", {**KEY, "lease": "7"}, 0),
    ("lease/keepalive", {"ID": "7"}, 0),
    ("lease/leases", {}, 0),
    ("lock/lock", {"name": encode("lock"), "lease": "7"}, 0),
    ("lock/unlock", {"key": encode("lock/7")}, 0),
    ("lease/revoke", {"ID": "7"}, 0),
    ("lease/revoke", {"ID": "7"}, 5),
    ("lease/keepalive", {"ID": "7"}, 0),
    ("lease/timetolive", {"ID": "7"}, 0),
    ("kv/compaction", {"revision": "2", "physical": True}, 0),
    ("maintenance/status", {}, 0),
    ("maintenance/alarm", {}, 0),
    ("maintenance/defragment", {}, 0),
    ("cluster/member/list", {}, 0),
    ("cluster/member/promote", {"ID": "1"}, 5),
    ("cluster/member/update", {"ID": "1", "peerURLs": ["http://127.0.0.1:1"]}, 5),
    ("cluster/member/add", {"peerURLs": ["no URL"], "isLearner": True}, 3),
]
# The request, and a field that the second response must have.
WATCH_REQUESTS = [
    ({"create_request": {**ALL, "start_revision": "3", "prev_kv": True}}, "events"),
    ({"create_request": {**ALL, "start_revision": "1"}}, "compact_revision"),
]


def masked(answer):
    if not isinstance(answer, dict):
        return answer
    return {
        name: type(value) if name in VARYING else masked(value) for name, value in answer.items()
    }


def answers(server, transport):
    with contextlib.closing(transport(HOST, PATIENCE, server.port)) as connection:
        for path, request, status in REQUESTS:
            try:
                code = 0
                answer = masked(connection.ask("/v3/" + path, request))
            except NoAnswer as err:
                code = err.code
                answer = str(err)
            equal(status, code, f"{path}: {answer!s:.200}")
            yield answer


def compare(program):
    with Server(program) as one, Server(program) as two:
        json_answers = answers(one, Connection)
        grpc_answers = answers(two, GrpcConnection)
        for request, json, grpc in zip(REQUESTS, json_answers, grpc_answers, strict=True):
            assert json == grpc, f"{request!s:.200}\n{json!s:.2000}\n{grpc!s:.2000}"

        paths = ["/v3/cluster/member/list"]
        if program == testlib.OURS:  # 3.4's gateway lacks this path
            paths.append("/v3/maintenance/hashkv")
        for path in paths:
            equal(ask_once(Connection, one.port, path), ask_once(GrpcConnection, one.port, path))

        for request, field in WATCH_REQUESTS:
            json = watch(WatchStream, one.port, request)
            grpc = watch(GrpcWatchStream, one.port, request)
            assert json == grpc and field in grpc[1]["result"], f"{json!s:.2000}\n{grpc!s:.2000}"


def ask_once(transport, port, path):
    with contextlib.closing(transport(HOST, PATIENCE, port)) as connection:
        return connection.ask(path, {})


def watch(transport, port, request):
    with contextlib.closing(transport(HOST, PATIENCE, port)) as stream:
        stream.send(request)
        return stream.next(), stream.next()


def failure(connection):
    try:
        return connection.ask("/v3/kv/put", KEY)
    except (NotSent, NoAnswer) as err:
        return type(err), str(err), connection.connected


def test_equal_answers():
    compare(testlib.OURS)


@testlib.with_recorded_release
def test_equal_answers_of_the_real_etcd():
    compare(testlib.REAL)


def test_only_a_refused_connection_is_not_sent():
    for transport in (Connection, GrpcConnection):
        equal(NotSent, failure(transport(HOST, PATIENCE, free_port()))[0])

    cases = [
        (Connection, None, "timed out"),
        (GrpcConnection, None, "timed out"),
        (Connection, b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{}", "closed by the server"),
        (GrpcConnection, h2.frame(h2.DATA, 0, 1, h2.message(b"")), "closed by the server"),
        (GrpcConnection, h2.frame(h2.RST_STREAM, 0, 1, b"\0\0\0\2"), "RST_STREAM with code 2"),
        (GrpcConnection, h2.frame(h2.GOAWAY, 0, 0, bytes(8)), "GOAWAY"),
    ]
    with socket.create_server((HOST, 0)) as listener:
        for transport, response, text in cases:
            connection = transport(HOST, PATIENCE, listener.getsockname()[1])
            connection.connect()
            with listener.accept()[0] as server:
                if response:
                    server.sendall(response)
                    server.shutdown(socket.SHUT_WR)
                else:
                    connection.sock.settimeout(0.01)
                equal((NoAnswer, text, False), failure(connection))


if __name__ == "__main__":
    testlib.main(globals())
