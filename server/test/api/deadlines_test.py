# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""Each request is answered at its deadline: the client's, or else the server's of 7 seconds."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.h2 import field, message
from server.test.simulated_server import Server, error, ok, peer_url, takes, until
from server.test.testlib import equal

PUT = "/etcdserverpb.KV/Put"
LOCK = "/v3lockpb.Lock/Lock"
CAMPAIGN = "/v3electionpb.Election/Campaign"
EXPIRED = (504, "context deadline exceeded")
TIMED_OUT = (503, "etcdserver: request timed out")
# A write that has met no leader has certainly not happened, so its error lets the client retry.
WITHOUT_A_LEADER = [
    ("kv/put", {"key": "aw=="}, EXPIRED),
    ("kv/range", {"key": "aw=="}, TIMED_OUT),
    ("lease/grant", {"TTL": 60}, EXPIRED),
    ("kv/lease/revoke", {"ID": 1}, EXPIRED),
    ("lease/timetolive", {"ID": 1}, TIMED_OUT),
    ("lease/keepalive", {"ID": 1}, TIMED_OUT),
    ("lock/lock", {"name": "bA=="}, EXPIRED),
    ("auth/user/list", {}, EXPIRED),
]


def without_a_quorum():
    """The leader of two members. The second never starts."""
    s = Server()
    ok(s.post("cluster/member/add", peerURLs=[peer_url("b")]))
    return s


@simulated.test
def test_a_write_that_the_leader_cannot_commit():
    s = without_a_quorum()
    with takes(7):
        equal(TIMED_OUT, error(s.put("a")))


@simulated.test
def test_without_a_leader():
    """Short deadlines are kept while requests with longer ones wait."""

    def ask(path, body, want, seconds, headers):
        with takes(seconds):
            status, text = error(s.post(path, headers, **body))
        if "keepalive" in path:  # the error of a stream is an object
            text = text["message"]
        equal(want, (status, text), path)

    s = without_a_quorum()
    with takes(0.8, 2.02):  # it checks its quorum once in an election timeout
        until(lambda: not s.leader())
    equal(["etcdserver: no leader"], s.state()["errors"])

    pool = ThreadPoolExecutor(20)
    asked = [pool.submit(ask, *request, 7, {}) for request in WITHOUT_A_LEADER]
    time.sleep(0.5)
    for path, body, _ in WITHOUT_A_LEADER:
        asked.append(pool.submit(ask, path, body, EXPIRED, 1, {"Grpc-Timeout": "1S"}))
    with takes(7):
        equal("4", s.grpc().call(LOCK, field(1, "n") + field(2, 5)).result[0])
    for each in asked:
        each.result()

    with takes(0):
        ok(s.range("a", serializable=True))
        ok(s.post("cluster/member/list"))
        equal((503, "etcdserver: no leader"), error(s.post("cluster/member/promote", ID=77)))


@simulated.test
def test_health_without_a_leader():
    s = without_a_quorum()
    with takes(0):
        equal((200, "ok\n"), s.http("/livez"))
        equal(200, s.http("/health?serializable=true")[0])

    with takes(7):
        status, text = s.http("/readyz?exclude=serializable_read")
    equal(503, status, text)
    assert "[-]linearizable_read failed: etcdserver: " in text, text
    assert "[+]non_learner ok\n" in text, text

    with takes(0):
        status, text = s.http("/health")
    assert status == 503 and json.loads(text)["reason"], text


@simulated.test
def test_grpc_timeout():
    c = Server().grpc()
    timeout = [("grpc-timeout", "50m")]
    for path, body, end in ("/grpc.health.v1.Health/Watch", message(b""), True), (PUT, b"", False):
        with takes(0.05):
            equal("4", c.wait(c.open(path, body, end, extra=timeout)).result[0])

    equal("0", c.call(PUT, field(1, "k"), extra=[("grpc-timeout", "99999999H")]).result[0])
    malformed = c.call(PUT, field(1, "k"), extra=[("grpc-timeout", "5x")])
    equal(("13", 'malformed grpc-timeout: "5x"'), malformed.result)


@simulated.test_each(LOCK, CAMPAIGN)
def test_a_wait_that_times_out_has_exceeded_its_deadline(path):
    s = Server()
    c = s.grpc()
    for lease in 5, 6:
        ok(s.post("lease/grant", TTL=100, ID=lease))
    equal("0", c.call(path, field(1, "n") + field(2, 5)).result[0])
    for _ in range(10):  # the next call meets the cleanup of the one before
        with takes(0.02, 0.03):
            waiter = c.call(path, field(1, "n") + field(2, 6), extra=[("grpc-timeout", "20m")])
            equal("4", waiter.result[0])


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
