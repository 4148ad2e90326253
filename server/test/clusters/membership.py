# SPDX-License-Identifier: Apache-2.0
"""Members that join, move, and leave for good, while the others go on."""

from typing import Any

from server.test.clusters.members import Cluster, Member, b64, has_url, lacks_id, until_each
from server.test.clusters.writing import Writers
from server.test.testlib import PATIENCE, equal, free_port, until


def replace(cluster: Cluster, old: Member) -> Member:
    """Replaces a member with a new one of the same kind and name."""
    by = cluster.others(old)[0]
    cluster.remove(old, by)
    new = cluster.add(old.kind, by, old.name)
    new.put("joined", new.name)
    return new


def names_at(member: Member) -> list[str]:
    return sorted(entry.get("name", "") for entry in member.member_list())


def learners_in(listed: list[Any]) -> list[str]:
    return [entry["ID"] for entry in listed if entry.get("isLearner")]


def check_each_is_replaced(cluster: Cluster) -> None:
    """The data outlives all of the first members."""
    cluster.members[0].put("older", "than all")
    with Writers(cluster, "replaced") as writers:
        for old in list(cluster.members):
            new = replace(cluster, old)
            equal("than all", new.get("older"))
            writers.go_on()
    until_each(cluster.members, lambda member: names_at(member) == ["a", "b", "c"], "lists others")
    cluster.same()


def check_removed_one_ends(cluster: Cluster) -> None:
    """A removed member logs the reason and exits, also after a restart."""
    gone = cluster.followers()[0]
    replace(cluster, gone)
    for _ in range(2):
        gone.proc.wait(PATIENCE)
        log = gone.log()
        assert "removed" in log, log[-2000:]
        gone.start()
    gone.proc.wait(PATIENCE)


def check_leader_is_removed(cluster: Cluster) -> None:
    leader = cluster.leader()
    cluster.ids()
    others = cluster.others(leader)
    cluster.remove(leader, others[0])
    assert cluster.leader(others) in others
    for member in others:
        member.put("goes-on", member.name)
    leader.proc.wait(PATIENCE)

    new = cluster.add(leader.kind, others[1], leader.name)
    new.put("goes-on", "x")
    cluster.same()


def check_dead_one_is_replaced(cluster: Cluster) -> None:
    """Its data is lost."""
    dead = cluster.followers()[0]
    cluster.ids()
    dead.kill()
    replace(cluster, dead)
    cluster.same()


def check_fourth_one_comes_and_goes(cluster: Cluster) -> None:
    for kind in sorted(set(cluster.kinds)):
        fourth = cluster.add(kind, cluster.members[0])
        fourth.put("fourth", kind)
        equal(4, len(names_at(fourth)))
        for member in cluster.members:
            equal(kind, member.get("fourth"))

        cluster.remove(fourth, cluster.members[1])
        fourth.proc.wait(PATIENCE)
        until_each(cluster.members, lambda member: len(names_at(member)) == 3, "still lists it")
    cluster.same()


def check_learner_is_promoted(cluster: Cluster) -> None:
    """A learner receives all data, but serves only serializable reads until it is promoted."""
    cluster.members[0].put("learned", "x")
    learner = cluster.add(cluster.followers()[0].kind, cluster.members[0], learner=True)
    until(lambda: learner.runs() and answers(learner), "it does not answer")
    until(lambda: learner.get("learned", serializable=True) == "x", "it learns nothing")
    assert "learner" in learner.refuses("kv/range", key=b64("learned"))
    assert "learner" in learner.refuses("kv/put", key=b64("learned"), value=b64("x"))

    learners = learners_in(cluster.members[1].member_list())
    equal(1, len(learners))
    learner.id = learners[0]

    url = f"http://127.0.0.1:{free_port()}"
    refusal = cluster.members[0].refuses("cluster/member/add", peerURLs=[url], isLearner=True)
    equal("etcdserver: too many learner members in cluster", refusal)

    promote(cluster, learner)
    learner.put("learned", "y")
    for member in cluster.members:
        equal("y", member.get("learned"))

    cluster.make_lead(learner)
    for member in cluster.members:
        member.put("learned", member.name)
    cluster.remove(learner, cluster.members[0])
    learner.proc.wait(PATIENCE)


def promote(cluster: Cluster, learner: Member) -> None:
    """Promotes a learner, and waits until the learner has applied that."""
    follower = cluster.followers()[0]
    cluster.change(follower, "promote", lambda listed: not learners_in(listed), ID=learner.id)
    until(lambda: not learner.status().get("isLearner"), f"{learner!r} goes on as a learner")


def answers(member: Member) -> bool:
    try:
        return member.http("/version")[0] == 200
    except OSError:
        return False


def check_learner_that_has_nothing_gets_no_vote(cluster: Cluster) -> None:
    url = f"http://127.0.0.1:{free_port()}"
    added = cluster.change(cluster.members[0], "add", has_url(url), peerURLs=[url], isLearner=True)
    listed = added["members"] if added else cluster.members[0].member_list()
    learner = next(entry["ID"] for entry in listed if url in entry["peerURLs"])

    for member in cluster.members:
        refusal = member.refuses("cluster/member/promote", ID=learner)
        equal("etcdserver: can only promote a learner member which is in sync with leader", refusal)
    cluster.change(cluster.members[1], "remove", lacks_id(learner), ID=learner)


def move(cluster: Cluster, member: Member) -> None:
    """Restarts a member at a new peer URL, and waits until all members list that URL."""
    cluster.ids()
    member.stop()

    url = f"http://127.0.0.1:{free_port()}"
    member.peer = url
    member.listens = url
    has_moved = has_url(url)
    cluster.change(cluster.others(member)[0], "update", has_moved, ID=member.id, peerURLs=[url])

    member.start()
    member.put("moved", member.name)
    until_each(cluster.members, lambda asked: has_moved(asked.member_list()), "lacks the new URL")


def check_each_moves(cluster: Cluster) -> None:
    for member in cluster.members:
        move(cluster, member)


def check_lone_one_goes_on_and_grows_again(cluster: Cluster) -> None:
    """After two removals, the last member works alone, and new members can join it."""
    last, *others = cluster.members
    cluster.ids()
    for member in others:
        cluster.remove(member, last)
        member.proc.wait(PATIENCE)
        last.put("lone", member.name)
    for member in others:
        new = cluster.add(member.kind, last, member.name)
        new.put("lone", "x")
    cluster.same()
