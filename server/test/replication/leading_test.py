# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""Three members: the requests that followers forward to the leader, and leadership transfers."""

import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.differential import protobuf
from server.test.faults.api.grpc_api import GrpcConnection
from server.test.faults.api.json_api import Connection
from server.test.h2 import field
from server.test.simulated_server import elected, error, members, ok, peer_url, takes, until
from server.test.testlib import equal


def transfer(s, target):
    return error(s.post("maintenance/transfer-leadership", targetID=target))


def renew(s, lease):
    return ok(s.post("lease/keepalive", ID=lease))["result"]


@simulated.test
def test_leases_are_asked_of_any_member():
    servers = members()
    ok(servers[0].post("lease/grant", TTL=5, ID=7))
    ok(servers[0].put("a", lease=7))
    for s in servers:
        time.sleep(2.5)
        answer = ok(s.post("lease/timetolive", ID=7, keys=True))
        equal(("2", "5", ["YQ=="]), (answer["TTL"], answer["grantedTTL"], answer["keys"]))
        equal(s.id, answer["header"]["member_id"])

        equal("-1", ok(s.post("lease/timetolive", ID=77))["TTL"])  # an unknown lease
        equal(None, renew(s, 77).get("TTL"))

        answer = renew(s, 7)
        equal(("7", "5", s.id), (answer["ID"], answer["TTL"], answer["header"]["member_id"]))


@simulated.test
def test_waiting_renewals_are_answered_in_order():
    """Further requests arrive while others wait. The leases 0 and 3 do not exist."""
    leader, follower, _ = members()
    ttls = {0: 0, 1: 100, 2: 200, 3: 0}
    for lease in 1, 2:
        ok(leader.post("lease/grant", TTL=ttls[lease], ID=lease))
    asked = [1, 2, 0, 2, 3, 1, 1] * 5

    def expect_answer(c, lease):
        answer = protobuf.decode("LeaseKeepAliveResponse", c.receive(), as_json=True)
        equal((lease, ttls[lease]), (int(answer.get("ID", 0)), int(answer.get("TTL", 0))))

    for s in leader, follower:
        c = GrpcConnection(s.address, 5)
        c.connect()
        c.open("/etcdserverpb.Lease/LeaseKeepAlive", None)
        for lease in asked:
            c.send(field(1, lease), last=False)
        for lease in asked:
            expect_answer(c, lease)
            c.send(field(1, lease), last=False)
        c.send(field(1, 1), last=True)
        for lease in *asked, 1:
            expect_answer(c, lease)
        c.wait_for_end()


@simulated.test
def test_forwarded_renewals_reuse_their_connections():
    """A renewal takes one round trip. A new connection takes another, and with TLS two."""
    leader, follower, _ = members()
    ok(leader.post("lease/grant", TTL=600, ID=7))
    leader.link_from(follower).delay_ns = 1_000_000_000
    clients = [Connection(follower.address, 5) for _ in range(60)]
    for client in clients:
        client.connect()

    def renew_at_once(count):
        for client in clients[:count]:
            client.post("/v3/lease/keepalive", {"ID": 7})
        for client in clients[:count]:
            assert b"TTL" in client.read_response()[1]

    renew_at_once(60)
    with takes(0.8, 1.5):  # the link takes 0.8 to 1 s
        renew_at_once(50)  # other requests may use some of the connections


@simulated.test
def test_a_lease_outlives_its_leader():
    """The next leader gives a lease its whole TTL, and an election timeout more. It answers the
    requests that have waited for the election."""
    leader, b, c = members()
    for lease in 7, 8:
        ok(leader.post("lease/grant", TTL=3, ID=lease))
    ok(leader.put("a", lease=7))
    time.sleep(2.5)

    leader.kill()
    with takes(4, 4.1):
        for s in b, c:
            equal("3", renew(s, 8)["TTL"])
            equal("3", ok(s.post("lease/timetolive", ID=8))["grantedTTL"])
        ok(b.post("lease/revoke", ID=8))
        time.sleep(3.8)
        equal("", b.get("a"))
        until(lambda: b.get("a") is None)


@simulated.test
def test_move_leader():
    servers = members()
    for _ in range(3):
        leader, b, c = elected(servers)
        for target in b, c:
            equal((412, "etcdserver: not leader"), transfer(b, target.id))
        equal("etcdserver: bad leader transferee", transfer(leader, "5")[1])
        with takes(0):
            equal((200, None), transfer(leader, c.id))
        equal(c.id, leader.leader())
        for s in servers:
            ok(s.put("a"))


@simulated.test
def test_a_transfer_to_a_hung_member_ends_after_an_election_timeout():
    leader, b, _ = members()
    b.pause()
    with takes(0.9, 1.01):
        equal(
            (503, "etcdserver: request timed out, leader transfer took too long"),
            transfer(leader, b.id),
        )
    with takes(0):
        ok(leader.put("a"))


@simulated.test
def test_a_stopped_leader_transfers_leadership():
    leader, *others = members()
    term = leader.term()
    with takes(0, 0.3):
        equal(0, leader.stop())
        for s in others:
            ok(s.put("a"))
            equal(term + 1, s.term())
    assert "leadership transfer finished" in leader.log_text()


@simulated.test
def test_a_learner_is_promoted_when_it_has_the_log():
    servers = members("--strict-reconfig-check=false")
    added = ok(servers[0].post("cluster/member/add", peerURLs=[peer_url("d")], isLearner=True))
    learner = added["member"]["ID"]
    time.sleep(0.1)

    only = "etcdserver: can only promote a learner member"
    for s in servers:
        for member, refusal in (
            (learner, (412, only + " which is in sync with leader")),
            (s.id, (412, only)),
            ("77", (404, "etcdserver: member not found")),
        ):
            equal(refusal, error(s.post("cluster/member/promote", ID=member)))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
