# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""Members leave, move or return: changes of membership that involve elections and timeouts."""

import os
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.simulated_server import Server, error, members, ok, peer_url, takes
from server.test.testlib import equal

LAX = "--strict-reconfig-check=false"
EXISTING = "--initial-cluster-state=existing"


def add(s, name, **more):
    return s.post("cluster/member/add", peerURLs=[peer_url(name)], **more)


def remove(s, member):
    ok(s.post("cluster/member/remove", ID=member.id))


def listed(s, what="name"):
    answer = ok(s.post("cluster/member/list"))
    return sorted(member.get(what, False) for member in answer["members"])


def expect_removed(s):
    """A removed member exits and logs the reason, also after each restart."""
    for _ in range(3):
        with takes(0, 1.5):
            equal(0, s.wait())
        assert "the member has been permanently removed from the cluster" in s.log_text()
        assert not simulated.SANITIZER_REPORT.search(s.log_text())
        os.remove(s.log)
        s.launch()


@simulated.test
def test_a_member_that_has_lost_its_data_is_refused():
    """It may have voted, or acknowledged entries that no other member has by now."""
    _, b, _ = members()
    b.kill()
    b.clear_disk()
    b.flags.append(EXISTING)
    b.launch()
    equal(1, b.wait())
    assert "has already been bootstrapped" in b.log_text()


@simulated.test
def test_removed_members_end():
    leader, b, c = members(LAX)
    for asked, removed in (leader, b), (c, c):
        remove(asked, removed)
        expect_removed(removed)
    equal([leader.name], listed(leader))
    ok(leader.put("alone"))


@simulated.test
def test_the_leader_removes_itself():
    leader, b, c = members(LAX)
    remove(leader, leader)
    time.sleep(0.01)
    with takes(0.005, 2.05):
        ok(b.put("after", "it"))
    expect_removed(leader)
    for s in b, c:
        equal("", s.get("ready"))
        equal("it", s.get("after"))
        equal(sorted([b.name, c.name]), listed(s))


@simulated.test
def test_a_member_moves():
    leader, b, c = members(LAX)
    moved = f"http://{c.address}:2390"
    c.kill()
    ok(leader.post("cluster/member/update", ID=c.id, peerURLs=[moved]))
    b.kill()  # so c has to answer
    c.flags += ["--listen-peer-urls", moved, "--initial-advertise-peer-urls", moved]
    c.launch()
    ok(leader.put("a", "b"))
    equal("b", c.get("a"))


@simulated.test
def test_the_strict_check_wants_all_members_connected_for_five_seconds():
    a = Server()
    unhealthy = (503, "etcdserver: unhealthy cluster")
    ok(add(a, "b"))
    b = Server(EXISTING, name="b", peers="ab")
    time.sleep(4.9)
    equal(unhealthy, error(add(a, "c")))
    time.sleep(0.2)
    ok(add(a, "c"))
    b.kill()
    equal(unhealthy, error(add(a, "d", isLearner=True)))


@simulated.test
def test_a_learner_joins():
    a = Server()
    ok(a.put("k", "1"))
    ok(add(a, "b", isLearner=True))
    b = Server(EXISTING, name="b", peers="ab")
    equal("1", b.get("k", serializable=True))
    equal(["a", "b"], listed(a))
    equal([False, True], listed(a, "isLearner"))
    assert b.id  # this caches the ID while b still answers

    b.kill()
    ok(a.put("k", "2"))  # it does not vote
    remove(a, b)
    b.launch()
    expect_removed(b)


@simulated.test
def test_a_removed_url_is_added_again_at_once():
    """An ID is a hash of the URLs and the second, and a removed member's ID stays forbidden."""
    a = Server()
    ok(a.put("k", "1"))
    ids = set()
    with takes(0, 0.9):  # so at least two of the three additions fall into the same second
        for _ in range(3):
            added = ok(add(a, "b", isLearner=True))["member"]["ID"]
            ok(a.post("cluster/member/remove", ID=added))
            ids.add(added)
    equal(3, len(ids))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
