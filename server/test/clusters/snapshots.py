# SPDX-License-Identifier: Apache-2.0
"""Members that the leader's log does not reach any more get its database: all that the log has
built."""

import contextlib
import time
from typing import Any, List

from clusters.failures import killed
from clusters.leases import grant, renew, time_of
from clusters.members import Cluster, Member, b64, span
from clusters.membership import answers, promote
from clusters.users import is_refused, may, token, users
from clusters.watching import Watch
from testlib import PATIENCE, equal, until


def furthest(c: Cluster) -> Member:
    """A follower of another kind than the leader, if there is one."""
    leader = c.leader()
    return max(c.followers(), key=lambda m: m.kind != leader.kind)


def forget_snapshots(c: Cluster) -> None:
    """A leader that has just sent one keeps its log for half a minute, unless it is started
    again."""
    leader = c.leader()
    leader.kill()
    leader.start()
    c.make_lead(leader)


def check_snapshot_has_all(c: Cluster) -> None:
    """Keys and their history, leases, members, and what was compacted."""
    forget_snapshots(c)
    away = furthest(c)
    lease = grant(c.members[0], 900)
    c.members[0].put("sent/old", "x")
    before = away.snapshots()
    with killed(c, away) as others:
        compacted = others[0].put("sent/old", "y")["header"]["revision"]
        others[0].put("sent/leased", "x", lease=lease)
        others[1].call("kv/compaction", revision=compacted)
        first = int(others[0].put("sent/history", "1")["header"]["revision"])
        others[1].put("sent/history", "2")
        c.outgrow_log()
    equal([("sent/history", "2"), ("sent/leased", "x"), ("sent/old", "y")], away.range("sent/"))
    assert away.snapshots() > before, "it has caught up by the log"
    equal("1", away.get("sent/history", revision=str(first)))
    with Watch(away, "sent/history", start_revision=compacted) as w:
        w.sees("1", "2")
    equal(
        "etcdserver: mvcc: required revision has been compacted",
        away.refuses("kv/range", key="eA==", revision=str(int(compacted) - 1)),
    )
    equal([b64("sent/leased")], time_of(away, lease, keys=True)["keys"])
    equal("900", renew(away, lease))
    equal(
        {m.id for m in c.members},
        {one["ID"] for one in away.call("cluster/member/list")["members"]},
    )
    c.same()
    away.kill()
    away.start()
    away.put("sent/again", "x")
    c.same()
    c.make_lead(away)  # it knows enough for that
    for m in c.members:
        m.put("sent/led", m.name)


def check_snapshot_has_members_as_they_are(c: Cluster) -> None:
    """With their names, and who votes by now, though it was added as a learner."""

    def listed(m: Member) -> List[Any]:
        return sorted(m.call("cluster/member/list")["members"], key=lambda one: str(one["ID"]))

    c.members[0].put("learned", "all")
    fourth = c.add(c.leader().kind, c.members[0], learner=True)
    until(
        lambda: (
            fourth.runs() and answers(fourth) and fourth.get("learned", serializable=True) == "all"
        ),
        "it learns nothing",
    )
    c.ids()
    promote(c, fourth)
    fourth.put("learned", "and votes")
    forget_snapshots(c)  # the fourth may have got one
    away = furthest(c)
    before = away.snapshots()
    with killed(c, away) as others:
        c.outgrow_log()
    for _ in range(2):
        away.put("members", "x")
        until(lambda: listed(away) == listed(others[0]), "it lists others")
        away.kill()
        away.start()
    assert away.snapshots() > before, "it has caught up by the log"
    c.remove(fourth, c.members[0])
    fourth.proc.wait(PATIENCE)


def check_snapshot_has_users_and_alarms(c: Cluster) -> None:
    forget_snapshots(c)
    away = furthest(c)
    before = away.snapshots()
    with contextlib.ExitStack() as stack:
        with killed(c, away) as others:
            c.outgrow_log()
            stack.enter_context(users(c, others))
            others[0].call(
                "maintenance/alarm", action="ACTIVATE", memberID=others[1].id, alarm="NOSPACE"
            )
        until(lambda: is_refused(away), "it knows nothing of users")
        user = token(away, "user", "uu")
        assert may(away, user, "kv/range", **span("mine/"))
        assert not may(away, user, "kv/range", key=b64("theirs"))
        c.who = token(away, "root", "rr")  # tokens are in no snapshot
        equal(
            "etcdserver: mvcc: database space exceeded",
            away.refuses("kv/put", key=b64("full"), value="eA=="),
        )
        away.call("maintenance/alarm", action="DEACTIVATE", memberID=others[1].id, alarm="NOSPACE")
    assert away.snapshots() > before, "it has caught up by the log"
    c.same()


def check_watch_of_one_that_hung(c: Cluster) -> None:
    """It has missed more than the leader's log, and tells it all. (A real one may tell again what
    it has told.)"""
    forget_snapshots(c)
    hangs = furthest(c)
    others = [m for m in c.members if m is not hangs]
    with Watch(hangs, "hung") as w:
        others[0].put("hung", "1")
        until(lambda: w.values() == ["1"], "no event")
        hangs.pause()
        others[0].put("hung", "2")
        c.leader(others)
        c.outgrow_log()
        hangs.go_on()
        others[1].put("hung", "3")
        until(lambda: "3" in w.values(), "no event")
        if hangs.kind == "ours":
            w.sees("1", "2", "3")
        equal(["1", "2", "3"], sorted(set(w.values())))
    others[0].put("hung", "4")  # until this, a real one refuses what it is asked for
    hangs.put("hung", "5")
    c.same()


def check_snapshot_is_interrupted(c: Cluster) -> None:
    """Who is killed while it takes one in begins again."""
    forget_snapshots(c)
    away = furthest(c)
    with killed(c, away) as others:
        for n in range(20):
            others[0].put("interrupted/%d" % n, "x" * 500000)
        c.outgrow_log()
    for seconds in (0.1, 0.3, 0.6, 1):
        time.sleep(seconds)
        away.kill()
        away.start()
    equal(20, len(away.range("interrupted/", keys_only=True)))
    c.same()
    away.delete("interrupted/")
