#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Clusters grow and shrink while they run: members join, and leave for good."""

import contextlib
import json
import re
import signal

import testlib
from testlib import Server, equal, until

# Changes may follow each other at once; the check itself has a test of its own.
LAX = "--strict-reconfig-check=false"


def peer(s):
    return "http://127.0.0.1:%d" % s.peer_port


class Member(Server):
    """One that is told of others."""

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
        self.args = [
            "--name",
            self.name,
            "--initial-cluster-state",
            self.state,
            "--initial-cluster",
            ",".join("%s=%s" % one for one in sorted(cluster.items())),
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
    url = "http://127.0.0.1:%d" % port
    added = ok(call(first, "add", peerURLs=[url]))["member"]["ID"]
    s = stack.enter_context(Member(name, others, port=port, **more))
    equal(added, own_id(s))
    return s


def grow(stack, first, names="bc", ticks=()):
    """Makes a cluster of a lone member."""
    others = {"default": peer(first)}
    all = [first]
    for name in names:
        all.append(join(stack, first, name, others, args=[LAX, *ticks]))
        others[name] = peer(all[-1])
    return all


def test_a_lone_member_grows_to_three():
    with contextlib.ExitStack() as stack:
        first = stack.enter_context(Server(args=[LAX]))
        for n in range(20):
            ok(first.put("before", str(n)))
        all = grow(stack, first)
        ok(first.post("/v3/lease/grant", {"TTL": 1000, "ID": 7}))
        for s in all:
            # a follower forwards it
            equal("1000", ok(s.post("/v3/lease/keepalive", {"ID": 7}))["result"]["TTL"])
            ok(s.put("by", s.url))
            for other in all:
                equal(testlib.b64(s.url), value(other, "by"))
        equal(["b", "c", "default"], sorted(m["name"] for m in members(all[2])))
        for s in all:
            assert re.search(r"raft\.node: \w+ elected leader \w+ at term", s.log_text())
        # all of them have all of it, and still do after a restart
        all[1].kill()
        ok(first.put("while", "away"))
        all[1].start()
        equal("20", ok(all[1].range("before"))["kvs"][0]["version"])
        equal(testlib.b64("away"), value(all[1], "while"))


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
    """That of a container may come into DNS after it. Who does not want to wait ends it."""
    flag = "--initial-cluster=default=http://nosuch.invalid:%d"
    with Server(wait=False, args=[flag % 1]) as s:  # the port says that it cannot be the same
        equal(1, s.proc.wait(testlib.PATIENCE))
        assert (
            "--initial-cluster has default=http://nosuch.invalid:1 but missing from" in s.log_text()
        )
        s.args = [flag % s.peer_port]
        s.start(wait=False)
        until(lambda: "failed to resolve URL Host" in s.log_text())
        equal(-signal.SIGTERM, s.stop()[0])


def test_who_joins_gets_what_the_log_has_no_more():
    """The log of a lone member is short, and its first entries are gone with the files."""
    with (
        Server(args=[LAX, "--snapshot-count", "50", "--max-wals", "1"]) as first,
        contextlib.ExitStack() as stack,
    ):
        big = testlib.b64("x" * 50000)
        for n in range(100):
            ok(first.post("/v3/kv/put", {"key": testlib.b64("k%d" % (n % 7)), "value": big}))
        first.kill()
        first.start()
        all = grow(stack, first)
        for s in all[1:]:
            equal(big, value(s, "k3"))
            ok(s.put("after", "it"))
            s.kill()
            s.start()
            equal(big, value(s, "k3"))
        hashes = {
            json.dumps(
                [
                    ok(s.post("/v3/maintenance/hash", {"revision": "90"}))[k]
                    for k in ("hash", "compact_revision")
                    if k in ok(s.post("/v3/maintenance/hash", {}))
                ]
            )
            for s in all
        }
        equal(1, len(hashes), hashes)


def test_the_log_explains_an_unreachable_member():
    nowhere = "http://127.0.0.1:%d" % testlib.free_port()
    # as it is too long, nobody has to be asked, who may not be there
    no_name = "x" * 64 + ".invalid"
    others = {"gone": nowhere, "unknown": "http://%s:1" % no_name}
    with contextlib.ExitStack() as stack:
        port = testlib.free_port()
        others["other"] = "http://127.0.0.1:%d" % port
        others["secure"] = "https://127.0.0.1:%d" % port  # where there is no TLS
        a = stack.enter_context(Member("a", others, state="new", wait=False))
        cluster = {**others, "a": peer(a)}
        del cluster["other"]
        b = stack.enter_context(
            Member(
                "other",
                cluster,
                state="new",
                port=port,
                wait=False,
                args=["--initial-cluster-token=another"],
            )
        )

        def told(s):
            return [
                line["error"]
                for line in s.log_lines()
                if line.get("remote-peer-id") and "error" in line
            ]

        for s in (a, b):
            for reason in (
                "cluster ID mismatch",
                "connect: connection refused",
                "no such host",
                "is it http?",
            ):
                until(lambda s=s, reason=reason: any(reason in error for error in told(s)), reason)
        # who is asked says it, too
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


def test_who_does_not_fit_is_refused():
    with Server(args=[LAX]) as first, contextlib.ExitStack() as stack:
        others = {"default": peer(first)}
        refused(("b", others), "member count is unequal")
        refused(
            ("b", {"x": "http://127.0.0.1:%d" % testlib.free_port()}),
            "could not retrieve cluster information from the given URLs",
        )
        b = join(stack, first, "b", others, args=[LAX])
        ok(call(first, "add", peerURLs=["http://127.0.0.1:%d" % testlib.free_port()]))
        refused(("c", {**others, "b": peer(b)}), "no match found for existing member")


def test_who_joins_meets_changes_in_their_order():
    """It learns at once that the first member came, and that it has gone."""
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
