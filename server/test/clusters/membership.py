# SPDX-License-Identifier: Apache-2.0
"""Members that join, move, and leave for good, while the others go on."""

from typing import List

from clusters.members import Cluster, Member, all_but, b64
from clusters.writing import Writers
from testlib import PATIENCE, equal, free_port, until


def replace(c: Cluster, old: Member) -> Member:
    """A new one of its kind takes its place."""
    by = next(m for m in c.members if m is not old)
    c.remove(old, by)
    new = c.add(old.kind, by, old.name)
    new.put("joined", new.name)
    return new


def names_at(m: Member) -> List[str]:
    return sorted(one.get("name", "") for one in m.call("cluster/member/list")["members"])


def check_each_is_replaced(c: Cluster) -> None:
    """What was written before any of them came is there."""
    c.members[0].put("older", "than all")
    with Writers(c, "replaced") as w:
        for old in list(c.members):
            new = replace(c, old)
            equal("than all", new.get("older"))
            w.go_on()
    for m in c.members:
        until(lambda m=m: names_at(m) == ["a", "b", "c"], "%r lists others" % m)
    c.same()


def check_removed_one_ends(c: Cluster) -> None:
    """It says why, and does so again when it is started."""
    gone = c.followers()[0]
    replace(c, gone)
    for _ in range(2):
        gone.proc.wait(PATIENCE)
        log = gone.log()
        assert "removed" in log, log[-2000:]
        gone.start()
    gone.proc.wait(PATIENCE)


def check_leader_is_removed(c: Cluster) -> None:
    leader = c.leader()
    c.ids()
    others = [m for m in c.members if m is not leader]
    c.remove(leader, others[0])
    assert c.leader(others) in others
    for m in others:
        m.put("goes-on", m.name)
    leader.proc.wait(PATIENCE)
    c.add(leader.kind, others[1], leader.name).put("goes-on", "x")
    c.same()


def check_dead_one_is_replaced(c: Cluster) -> None:
    """Its data is lost."""
    dead = c.followers()[0]
    c.ids()
    dead.kill()
    replace(c, dead)
    c.same()


def check_fourth_one_comes_and_goes(c: Cluster) -> None:
    for kind in sorted(set(c.kinds)):
        fourth = c.add(kind, c.members[0])
        fourth.put("fourth", kind)
        equal(4, len(names_at(fourth)))
        for m in c.members:
            equal(kind, m.get("fourth"))
        c.remove(fourth, c.members[1])
        fourth.proc.wait(PATIENCE)
        for m in c.members:
            until(lambda m=m: len(names_at(m)) == 3, "%r lists it" % m)
    c.same()


def check_learner_is_promoted(c: Cluster) -> None:
    """It gets all, and answers only what needs no vote, until it has one."""
    c.members[0].put("learned", "x")
    learner = c.add(c.followers()[0].kind, c.members[0], learner=True)
    until(lambda: learner.runs() and answers(learner), "it does not answer")
    until(lambda: learner.get("learned", serializable=True) == "x", "it learns nothing")
    assert "learner" in learner.refuses("kv/range", key=b64("learned"))
    assert "learner" in learner.refuses("kv/put", key=b64("learned"), value="eA==")
    listed = {
        one["ID"]: one.get("isLearner", False)
        for one in c.members[1].call("cluster/member/list")["members"]
    }
    equal(1, sum(listed.values()))
    learner.id = next(i for i, learns in listed.items() if learns)
    equal(
        "etcdserver: too many learner members in cluster",
        c.members[0].refuses(
            "cluster/member/add", peerURLs=["http://127.0.0.1:%d" % free_port()], isLearner=True
        ),
    )
    promote(c, learner)
    learner.put("learned", "y")
    for m in c.members:
        equal("y", m.get("learned"))
    c.make_lead(learner)
    for m in c.members:
        m.put("learned", m.name)
    c.remove(learner, c.members[0])
    learner.proc.wait(PATIENCE)


def promote(c: Cluster, learner: Member) -> None:
    """Gives it a vote, and waits until it knows that itself."""
    c.change(
        c.followers()[0],
        "promote",
        lambda all: not any(one.get("isLearner") for one in all),
        ID=learner.id,
    )
    until(lambda: not learner.status().get("isLearner"), "%r goes on as a learner" % learner)


def answers(m: Member) -> bool:
    try:
        return m.http("/version")[0] == 200
    except OSError:
        return False


def check_learner_that_has_nothing_gets_no_vote(c: Cluster) -> None:
    url = "http://127.0.0.1:%d" % free_port()
    added = c.change(
        c.members[0],
        "add",
        lambda all: any(url in one["peerURLs"] for one in all),
        peerURLs=[url],
        isLearner=True,
    )
    listed = (added or c.members[0].call("cluster/member/list"))["members"]
    learner = next(one["ID"] for one in listed if url in one["peerURLs"])
    for m in c.members:
        equal(
            "etcdserver: can only promote a learner member which is in sync with leader",
            m.refuses("cluster/member/promote", ID=learner),
        )
    c.change(c.members[1], "remove", lambda all: all_but(all, learner), ID=learner)


def check_each_moves(c: Cluster) -> None:
    """It has another address, which the others are told."""
    for m in c.members:
        c.ids()
        other = next(one for one in c.members if one is not m)
        m.stop()
        m.peer = m.listens = "http://127.0.0.1:%d" % free_port()
        c.change(
            other,
            "update",
            lambda all, m=m: any(m.peer in one["peerURLs"] for one in all),
            ID=m.id,
            peerURLs=[m.peer],
        )
        m.start()
        m.put("moved", m.name)
        for asked in c.members:
            until(
                lambda asked=asked, m=m: m.peer in str(asked.call("cluster/member/list")),
                "%r does not know" % asked,
            )


def check_lone_one_goes_on_and_grows_again(c: Cluster) -> None:
    """Two leave in good order: the last one needs nobody, and others join it."""
    last, *others = c.members
    c.ids()
    for m in others:
        c.remove(m, last)
        m.proc.wait(PATIENCE)
        last.put("lone", m.name)
    for m in others:
        new = c.add(m.kind, last, m.name)
        new.put("lone", "x")
    c.same()
