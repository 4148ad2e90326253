# SPDX-License-Identifier: Apache-2.0
"""Members join a cluster while it runs."""

import contextlib
import json
import re
import signal

from server.test import testlib
from server.test.testlib import Server, equal, until

# Changes may follow each other at once; the check itself has a test of its own.
LAX = "--strict-reconfig-check=false"


def peer(s):
    return f"http://127.0.0.1:{s.peer_port}"


class Member(Server):
    """A server that is given the names and peer URLs of other members."""

    def __init__(self, name, others, state="existing", args=(), port=None, **more):
        self.given_port = port
        self.name = name
        self.others = dict(others)
        self.state = state
        self.more = list(args)
        super().__init__(**more)

    def start(self, wait=True):
        self.peer_port = self.given_port or self.peer_port
        cluster = {**self.others, self.name: peer(self)}
        initial_cluster = ",".join(f"{name}={url}" for name, url in sorted(cluster.items()))
        self.args = [
            f"--name={self.name}",
            f"--initial-cluster-state={self.state}",
            f"--initial-cluster={initial_cluster}",
            *self.more,
        ]
        super().start(wait)


def call(s, name, **body):
    return s.post("/v3/cluster/member/" + name, body)


def ok(answer):
    equal(200, answer[0], answer[1])
    return answer[1]


def members(s):
    return ok(call(s, "list"))["members"]


def own_id(s):
    return ok(s.post("/v3/maintenance/status", {}))["header"]["member_id"]


def value(s, key, **more):
    return ok(s.range(key, **more)).get("kvs", [{}])[0].get("value")


def join(stack, first, name, others, **more):
    """Adds a member and starts it."""
    port = testlib.free_port()
    url = f"http://127.0.0.1:{port}"
    added = ok(call(first, "add", peerURLs=[url]))["member"]["ID"]
    s = stack.enter_context(Member(name, others, port=port, **more))
    equal(added, own_id(s))
    return s


def grow(stack, first, names="bc", ticks=()):
    """Adds members to a single one. Returns all of them."""
    others = {"default": peer(first)}
    servers = [first]
    for name in names:
        member = join(stack, first, name, others, args=[LAX, *ticks])
        servers.append(member)
        others[name] = peer(member)
    return servers


def test_a_lone_member_grows_to_three():
    with contextlib.ExitStack() as stack:
        first = stack.enter_context(Server(args=[LAX]))
        for n in range(20):
            ok(first.put("before", str(n)))

        servers = grow(stack, first)
        ok(first.post("/v3/lease/grant", {"TTL": 1000, "ID": 7}))
        for s in servers:
            # a follower forwards it
            equal("1000", ok(s.post("/v3/lease/keepalive", {"ID": 7}))["result"]["TTL"])
            ok(s.put("by", s.url))
            for other in servers:
                equal(testlib.b64(s.url), value(other, "by"))
        equal(["b", "c", "default"], sorted(m["name"] for m in members(servers[2])))
        for s in servers:
            assert re.search(r"raft\.node: \w+ elected leader \w+ at term", s.log_text())

        # After a restart, a member has the old writes and the one that it has missed.
        servers[1].kill()
        ok(first.put("while", "away"))
        servers[1].start()
        equal("20", ok(servers[1].range("before"))["kvs"][0]["version"])
        equal(testlib.b64("away"), value(servers[1], "while"))


def test_members_know_each_other_by_names_and_by_addresses():
    """127.1 is a name for 127.0.0.1 that every system knows."""

    def named(s):
        return peer(s).replace("127.0.0.1", "127.1")

    class Named(Server):
        def start(self, wait=True):
            self.args = [LAX, "--initial-cluster", "default=" + named(self)]
            super().start(wait)

    with Named() as first, contextlib.ExitStack() as stack:
        equal([named(first)], members(first)[0]["peerURLs"])
        b = join(stack, first, "b", {"default": peer(first)}, args=[LAX])
        ok(b.put("a", "b"))
        equal(testlib.b64("b"), value(first, "a"))


def test_a_name_that_is_not_known_yet_is_waited_for():
    """A container's name may appear in DNS after its start. SIGTERM ends the wait."""
    flag = "--initial-cluster=default=http://nosuch.invalid:%d"
    with Server(wait=False, args=[flag % 1]) as s:  # with another port, the URLs cannot match
        equal(1, s.proc.wait(testlib.PATIENCE))
        error = "--initial-cluster has default=http://nosuch.invalid:1 but missing from"
        assert error in s.log_text()

        s.args = [flag % s.peer_port]
        s.start(wait=False)
        until(lambda: "failed to resolve URL Host" in s.log_text())
        equal(-signal.SIGTERM, s.stop()[0])


def hash_of(s, revision):
    """The hash and the compacted revision, as far as the server reports them."""
    answer = ok(s.post("/v3/maintenance/hash", {"revision": str(revision)}))
    reported = ok(s.post("/v3/maintenance/hash", {}))
    return tuple(answer[name] for name in ("hash", "compact_revision") if name in reported)


@testlib.slow
def test_a_new_member_gets_a_snapshot():
    """A single member has purged its first entries, so new members need a snapshot."""
    with (
        Server(args=[LAX, "--snapshot-count", "50", "--max-wals", "1"]) as first,
        contextlib.ExitStack() as stack,
    ):
        big = testlib.b64("x" * 50000)
        for n in range(100):
            ok(first.post("/v3/kv/put", {"key": testlib.b64("k" + str(n % 7)), "value": big}))
        first.kill()
        first.start()

        servers = grow(stack, first)
        for s in servers[1:]:
            equal(big, value(s, "k3"))
            ok(s.put("after", "it"))
            s.kill()
            s.start()
            equal(big, value(s, "k3"))

        hashes = {hash_of(s, revision=90) for s in servers}
        equal(1, len(hashes), hashes)


def wait_for_peer_error(s, reason):
    def is_logged():
        about_peers = [line for line in s.log_lines() if line.get("remote-peer-id")]
        return any(reason in line.get("error", "") for line in about_peers)

    until(is_logged, reason)


@testlib.slow
def test_the_log_explains_an_unreachable_member():
    nowhere = f"http://127.0.0.1:{testlib.free_port()}"
    # This label is too long, so the lookup fails without a name server.
    no_name = "x" * 64 + ".invalid"
    others = {"gone": nowhere, "unknown": f"http://{no_name}:1"}
    with contextlib.ExitStack() as stack:
        port = testlib.free_port()
        others["other"] = f"http://127.0.0.1:{port}"
        others["secure"] = f"https://127.0.0.1:{port}"  # where there is no TLS
        a = stack.enter_context(Member("a", others, state="new", wait=False))
        cluster = {**others, "a": peer(a)}
        del cluster["other"]
        token = "--initial-cluster-token=another"
        b = Member("other", cluster, state="new", port=port, wait=False, args=[token])
        stack.enter_context(b)

        for s in (a, b):
            for reason in (
                "cluster ID mismatch",
                "connect: connection refused",
                "no such host",
                "is it http?",
            ):
                wait_for_peer_error(s, reason)

        # The member that receives the request logs the mismatch, too.
        for s in (a, b):
            until(lambda s=s: "request cluster ID mismatch" in s.log_text())
            until(lambda s=s: "there is no leader" in s.log_text())
            assert "Election Step" not in s.log_text()  # all blanks of the course are filled in


def test_members_page():
    with Server() as s:
        status, headers, body = s.http("GET", "/members", port=s.peer_port)
        me = members(s)[0]
        equal(200, status)
        want = {
            "id": int(me["ID"]),
            "name": "default",
            "peerURLs": [peer(s)],
            "clientURLs": [s.url],
        }
        equal([want], json.loads(body))
        cluster = ok(s.post("/v3/maintenance/status", {}))["header"]["cluster_id"]
        equal("%x" % int(cluster), headers["X-Etcd-Cluster-ID"])
        equal(405, s.http("POST", "/members", port=s.peer_port)[0])


def refused(member_args, reason):
    """Such a member does not start, and says why."""
    with Member(*member_args, wait=False) as s:
        equal(1, s.proc.wait(testlib.PATIENCE), s.log_text())
        assert reason in s.log_text(), s.log_text()


def test_a_mismatched_member_is_refused():
    with Server(args=[LAX]) as first, contextlib.ExitStack() as stack:
        others = {"default": peer(first)}
        refused(("b", others), "member count is unequal")
        refused(
            ("b", {"x": f"http://127.0.0.1:{testlib.free_port()}"}),
            "could not retrieve cluster information from the given URLs",
        )
        b = join(stack, first, "b", others, args=[LAX])
        ok(call(first, "add", peerURLs=[f"http://127.0.0.1:{testlib.free_port()}"]))
        refused(("c", {**others, "b": peer(b)}), "no match found for existing member")


def test_a_new_member_applies_changes_in_order():
    """The new member learns in one batch that the first member was added, and removed."""
    with Server(args=[LAX]) as first, contextlib.ExitStack() as stack:
        _, b, c = grow(stack, first)
        ok(first.put("a", "b"))
        ok(first.post("/v3/maintenance/transfer-leadership", {"targetID": own_id(b)}))
        ok(call(b, "remove", ID=own_id(first)))
        d = join(stack, b, "d", {"b": peer(b), "c": peer(c)}, args=[LAX])
        equal(testlib.b64("b"), value(d, "a"))
        equal(["b", "c", "d"], sorted(m["name"] for m in members(d)))


if __name__ == "__main__":
    testlib.main(globals())
