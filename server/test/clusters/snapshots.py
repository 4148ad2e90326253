# SPDX-License-Identifier: Apache-2.0
"""A member that is too far behind for the leader's log gets a snapshot of the whole database."""

import contextlib
import time
from typing import Any

from server.test.clusters.failures import killed
from server.test.clusters.leases import grant, renew, time_of
from server.test.clusters.members import COMPACTED, Cluster, Member, b64, revision_of, span
from server.test.clusters.membership import answers, promote
from server.test.clusters.users import is_refused, may, token, users
from server.test.clusters.watching import Watch
from server.test.testlib import PATIENCE, equal, until


def furthest(cluster: Cluster) -> Member:
    """A follower of another kind than the leader, if there is one."""
    leader = cluster.leader()
    followers = cluster.followers()
    different = [member for member in followers if member.kind != leader.kind]
    return different[0] if different else followers[0]


def forget_snapshots(cluster: Cluster) -> None:
    """Restarts the leader. After sending a snapshot, it would keep its log for half a minute."""
    leader = cluster.leader()
    leader.kill()
    leader.start()
    cluster.make_lead(leader)


def check_snapshot_has_all(cluster: Cluster) -> None:
    """A snapshot has the keys with their history, the leases, the members and the compaction."""
    forget_snapshots(cluster)
    away = furthest(cluster)
    lease = grant(cluster.members[0], 900)
    cluster.members[0].put("sent/old", "x")
    before = away.snapshots()

    with killed(cluster, away) as others:
        compacted = others[0].put("sent/old", "y")["header"]["revision"]
        others[0].put("sent/leased", "x", lease=lease)
        others[1].call("kv/compaction", revision=compacted)
        first = revision_of(others[0].put("sent/history", "1"))
        others[1].put("sent/history", "2")
        cluster.outgrow_log()

    equal([("sent/history", "2"), ("sent/leased", "x"), ("sent/old", "y")], away.range("sent/"))
    assert away.snapshots() > before, "it has caught up by the log"
    equal("1", away.get("sent/history", revision=str(first)))
    with Watch(away, "sent/history", start_revision=compacted) as watch:
        watch.sees("1", "2")
    equal(COMPACTED, away.refuses("kv/range", key=b64("x"), revision=str(int(compacted) - 1)))
    equal([b64("sent/leased")], time_of(away, lease, keys=True)["keys"])
    equal("900", renew(away, lease))
    equal({member.id for member in cluster.members}, {entry["ID"] for entry in away.member_list()})
    cluster.same()

    away.kill()
    away.start()
    away.put("sent/again", "x")
    cluster.same()

    cluster.make_lead(away)
    for member in cluster.members:
        member.put("sent/led", member.name)


def check_snapshot_has_members_as_they_are(cluster: Cluster) -> None:
    """A snapshot has the names of the members, and shows a promoted learner as a voter."""

    def listed(member: Member) -> list[Any]:
        return sorted(member.member_list(), key=lambda entry: str(entry["ID"]))

    cluster.members[0].put("learned", "all")
    fourth = cluster.add(cluster.leader().kind, cluster.members[0], learner=True)
    until(lambda: fourth.runs() and answers(fourth), "it does not answer")
    until(lambda: fourth.get("learned", serializable=True) == "all", "it learns nothing")
    cluster.ids()
    promote(cluster, fourth)
    fourth.put("learned", "and votes")

    forget_snapshots(cluster)  # the fourth may have got one
    away = furthest(cluster)
    before = away.snapshots()
    with killed(cluster, away) as others:
        cluster.outgrow_log()

    for _ in range(2):
        away.put("members", "x")
        until(lambda: listed(away) == listed(others[0]), "it lists others")
        away.kill()
        away.start()
    assert away.snapshots() > before, "it has caught up by the log"

    cluster.remove(fourth, cluster.members[0])
    fourth.proc.wait(PATIENCE)


def check_snapshot_has_users_and_alarms(cluster: Cluster) -> None:
    forget_snapshots(cluster)
    away = furthest(cluster)
    before = away.snapshots()
    with contextlib.ExitStack() as stack:
        with killed(cluster, away) as others:
            cluster.outgrow_log()
            stack.enter_context(users(cluster, others))
            others[0].call(
                "maintenance/alarm", action="ACTIVATE", memberID=others[1].id, alarm="NOSPACE"
            )

        until(lambda: is_refused(away), "it knows nothing of users")
        user = token(away, "user", "uu")
        assert may(away, user, "kv/range", **span("mine/"))
        assert not may(away, user, "kv/range", key=b64("theirs"))

        cluster.who = token(away, "root", "rr")  # tokens are in no snapshot
        refusal = away.refuses("kv/put", key=b64("full"), value=b64("x"))
        equal("etcdserver: mvcc: database space exceeded", refusal)
        away.call("maintenance/alarm", action="DEACTIVATE", memberID=others[1].id, alarm="NOSPACE")
    assert away.snapshots() > before, "it has caught up by the log"
    cluster.same()


def check_watch_of_one_that_hung(cluster: Cluster) -> None:
    """A watch receives the events that arrive in a snapshot. A real etcd may repeat some."""
    forget_snapshots(cluster)
    hangs = furthest(cluster)
    others = cluster.others(hangs)
    with Watch(hangs, "hung") as watch:
        others[0].put("hung", "1")
        until(lambda: watch.values() == ["1"], "no event")

        hangs.pause()
        others[0].put("hung", "2")
        cluster.leader(others)
        cluster.outgrow_log()
        hangs.go_on()

        others[1].put("hung", "3")
        until(lambda: "3" in watch.values(), "no event")
        if hangs.kind == "ours":
            watch.sees("1", "2", "3")
        equal(["1", "2", "3"], sorted(set(watch.values())))

    others[0].put("hung", "4")  # a real etcd refuses requests until it has applied an entry
    hangs.put("hung", "5")
    cluster.same()


def check_snapshot_is_interrupted(cluster: Cluster) -> None:
    """A member that is killed while it receives a snapshot gets another one."""
    forget_snapshots(cluster)
    away = furthest(cluster)
    with killed(cluster, away) as others:
        for n in range(20):
            others[0].put(f"interrupted/{n}", "x" * 500000)
        cluster.outgrow_log()

    for seconds in (0.1, 0.3, 0.6, 1):
        time.sleep(seconds)
        away.kill()
        away.start()
    equal(20, len(away.range("interrupted/", keys_only=True)))
    cluster.same()
    away.delete("interrupted/")
