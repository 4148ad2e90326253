#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A member whose data is not that of the others is found out: when it starts, while it runs, and at
compactions."""

import contextlib
import json
import os

import testlib
from clusters.members import PROGRAMS, Cluster
from members_test import LAX, grow, ok, own_id
from testlib import Server, b64, equal, thorough, until

FIRST = "--feature-gates=InitialCorruptCheck=true"
NOW_AND_THEN = "--corrupt-check-time=200ms"
COMPACTIONS = ["--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=200ms"]


@contextlib.contextmanager
def cluster(names, args):
    """A leader, which is the first, and others; with a key."""
    with Server(args=[LAX, *args]) as first, contextlib.ExitStack() as stack:
        members = grow(stack, first, names, args)
        for value in ("good", "more"):
            ok(first.put("a", value))
        for s in members:
            ok(s.range("a"))  # it has that
        yield members


def spoil(data_dir):
    """Changes a value in the database, as a broken disk would. Neither ours nor etcd's has
    checksums."""
    path = os.path.join(data_dir, "member", "snap", "db")
    with open(path, "rb") as file:
        old = file.read()
    assert b"good" in old
    with open(path, "r+b") as file:
        file.write(old.replace(b"good", b"evil"))


def damage(s):
    """Returns: its id."""
    who = own_id(s)
    equal(0, s.stop()[0])
    spoil(s.dir + "/data")
    return who


def start_damaged(s):
    """It may be found out before it has told that it is healthy."""
    s.start(wait=False)
    until(lambda: "ready to serve client requests" in s.log_text())


def corrupt(s):
    """Who has the alarm."""
    alarms = ok(s.post("/v3/maintenance/alarm", {"action": "GET", "alarm": "CORRUPT"})).get(
        "alarms", []
    )
    return {alarm.get("memberID", "0") for alarm in alarms}


def hash_at(s, revision, **more):
    body = json.dumps({"revision": revision, **more})
    return s.http("GET", "/members/hashkv", body, port=s.peer_port)


def test_the_page():
    """What a member asks another one for."""
    with Server() as s:
        ok(s.put("a", "b"))
        status, headers, body = hash_at(s, 2)
        answer = json.loads(body)
        asked = ok(s.post("/v3/maintenance/hashkv", {"revision": "2"}))
        equal((200, "application/json"), (status, headers["Content-Type"]))
        equal(
            {
                "header": {"revision": 2},
                "hash": asked["hash"],
                "compact_revision": -1,
                "hash_revision": 2,
            },
            answer,
        )
        equal((400, "mvcc: required revision is a future revision\n"), hash_at(s, 3)[::2])
        ok(s.put("a", "c"))
        before = json.loads(hash_at(s, 3)[2])
        ok(s.post("/v3/kv/compaction", {"revision": "3", "physical": True}))
        equal(
            before,
            json.loads(hash_at(s, 3)[2]),
            "the compaction has changed the hash of its revision",
        )
        equal((400, "mvcc: required revision has been compacted\n"), hash_at(s, 2)[::2])
        equal(
            (400, "error unmarshalling request\n"),
            s.http("GET", "/members/hashkv", port=s.peer_port)[::2],
        )
        equal(405, s.http("POST", "/members/hashkv", "{}", port=s.peer_port)[0])


def test_it_does_not_start():
    with cluster("b", [FIRST]) as (_, b):
        b.stop()
        b.start()  # all is well
        assert "initial corruption checking passed" in b.log_text()
        damage(b)
        b.start(wait=False)
        equal(1, b.proc.wait(testlib.PATIENCE))
        assert "found data inconsistency with peers" in b.log_text(), b.log_text()


def test_it_is_found_now_and_then():
    with cluster("b", [NOW_AND_THEN]) as (first, b):
        until(lambda: "finished peer corruption check" in first.log_text())
        equal(set(), corrupt(first))
        who = damage(b)
        start_damaged(b)
        until(lambda: corrupt(first) == {who}, "no alarm")
        equal("etcdserver: corrupt cluster", first.put("a", "b")[1].get("error"))
        equal("etcdserver: corrupt cluster", b.put("a", "b")[1].get("error"))


def test_it_is_found_by_a_compaction():
    with cluster("bc", COMPACTIONS) as (first, b, c):
        revision = ok(first.range("a"))["header"]["revision"]
        ok(first.post("/v3/kv/compaction", {"revision": str(int(revision) - 1)}))
        until(lambda: "successfully checked hash on whole cluster" in first.log_text(), "no check")
        for s in (b, c):  # what it met is known afterwards, too
            equal(hash_at(first, int(revision) - 1)[2], hash_at(s, int(revision) - 1)[2])
        ok(first.put("a", "good"))
        ok(b.range("a"))
        who = damage(b)
        start_damaged(b)
        ok(first.put("a", b64("x")))
        ok(first.post("/v3/kv/compaction", {"revision": str(int(revision) + 1)}))
        until(lambda: who in corrupt(first), "no alarm")  # while c lacks the hash, nobody is named


def found_beside(spoiled):
    """Whoever leads finds it, and ours do not start with it; a real one does not say who it is."""
    at_start = "--experimental-initial-corrupt-check"
    real = sorted(set(PROGRAMS) - {"ours"})[0]
    with Cluster(("ours", real, "ours"), [at_start, "--experimental-corrupt-check-time=1s"]) as c:
        c.settle()
        first = c.members[0]
        wrong = c.members[spoiled]
        for value in ("good", "more"):
            first.put("k", value)
        until(
            lambda: any("finished peer corruption check" in m.log() for m in c.members), "no check"
        )
        c.same()
        assert "alarms" not in first.call("maintenance/alarm", action="GET")
        wrong.stop()
        spoil(wrong.dir)
        if wrong.kind == "ours":  # a real one knows the others only from a snapshot of raft's
            wrong.start()
            equal(1, wrong.proc.wait(testlib.PATIENCE))
            assert "found data inconsistency with peers" in wrong.log()
        c.flags.remove(at_start)
        wrong.start()
        until(lambda: "CORRUPT" in str(first.call("maintenance/alarm", action="GET")), "no alarm")


@thorough("asks a real etcd")
def test_ours_is_found_beside_a_real_one():
    found_beside(2)


@thorough("asks a real etcd")
def test_a_real_one_is_found():
    found_beside(1)


if __name__ == "__main__":
    testlib.main(globals())
