# SPDX-License-Identifier: Apache-2.0
# exclusive: clock
"""A cluster is downgraded by one version, so that older members can join, and upgraded again."""

import contextlib
import json

from server.test import testlib
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.membership.joining_test import LAX, grow, join, ok, peer
from server.test.releases import NO_3_5
from server.test.testlib import Server, equal, skip, thorough, until


def downgrade(s, action, version=""):
    status, answer = s.post("/v3/maintenance/downgrade", {"action": action, "version": version})
    return status, answer.get("version") or answer.get("error")


def version(s):
    return json.loads(s.http("GET", "/version")[2])["etcdcluster"]


def test_down_and_up_again():
    with contextlib.ExitStack() as stack:
        first = stack.enter_context(Server(args=[LAX]))
        members = grow(stack, first, "b")
        follower = members[1]
        equal((200, "3.6"), downgrade(follower, "VALIDATE", "3.5"))
        for bad in ("3.4", "3.6"):
            equal(
                (400, "etcdserver: invalid downgrade target version"),
                downgrade(follower, "ENABLE", bad),
            )
        equal("false", follower.http("GET", "/downgrade/enabled", port=follower.peer_port)[2])

        equal((200, "3.6"), downgrade(follower, "ENABLE", "3.5"))
        until(lambda: all(version(s) == "3.5.0" for s in members), "it does not go down")
        equal(
            (412, "etcdserver: cluster has a downgrade job in progress"),
            downgrade(first, "ENABLE", "3.5"),
        )
        ok(first.put("a", "b"))

        # A member that joins now must never see the higher version.
        others = {"default": peer(first), "b": peer(follower)}
        late = join(stack, first, "c", others, args=[LAX])
        for line in late.log_lines():
            if line["msg"] in ("set initial cluster version", "updated cluster version"):
                assert line.get("cluster-version", line.get("to")) != "3.6.0", line
        equal("3.5.0", version(late))

        equal((200, "3.5"), downgrade(follower, "CANCEL"))
        until(lambda: all(version(s) == "3.6.0" for s in [*members, late]), "it does not come back")


@thorough("asks a real etcd")
def test_an_older_member_takes_a_place():
    if "3.5" not in PROGRAMS:
        skip(NO_3_5)
    with Cluster(3 * ("ours",)) as c:
        c.settle()
        first, second, _ = c.members
        until(lambda: version_at(first) == "3.6.0", "no version")
        first.call("maintenance/downgrade", action="ENABLE", version="3.5")
        until(lambda: all(version_at(m) == "3.5.0" for m in c.members), "it does not go down")
        c.remove(second, first)
        c.add("3.5", first, "b").put("k", "v")
        c.same()


def version_at(m):
    return json.loads(m.http("/version")[1])["etcdcluster"]


if __name__ == "__main__":
    testlib.main(globals())
