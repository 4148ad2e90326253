# SPDX-License-Identifier: Apache-2.0
"""Questions about votes: sections 5.2 and 5.4.1 of the paper."""

from lab.questions.compute import parts, sentences
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import LEADER, VOTE, View
from lab.questions.compute.topics import COMPARING, ballots, voter
from lab.questions.compute.words import join, say
from lab.questions.question import Words


def logs(scene: Scene) -> list[Part]:
    """Two candidates ask, each in a new term."""
    node = voter(scene)
    requests = [scene.request(one, scene.next_term(), node) for one in scene.some(scene.others(node), 2, 2)]
    scene.describe(node, "vote", "log")
    scene.receive(*requests)
    return [parts.grants(node, 1), parts.grants(node, 2)]


def once(scene: Scene) -> list[Part]:
    """Candidates of the same term ask, some of them twice."""
    node, term = voter(scene), scene.next_term()
    requests = [scene.request(one, term, node) for one in scene.some(scene.others(node), 2, 3)]
    scene.do(f"repeat {requests[0].id}")
    scene.describe(node, "vote", "log")
    first, second = scene.one(requests), scene.one(requests)
    scene.keep([first, second])
    scene.receive(first, again=first == second)
    scene.receive(second)
    return [parts.grants(node, 1), parts.grants(node, 2)]


def count(scene: Scene) -> list[Part]:
    """A candidate receives votes, refusals and late votes."""
    scene.begin(scene.one((4, 5, 5, 6, 7)))
    node = scene.one(scene.others(scene.converge()))
    replies = ballots(scene, node, scene.others(node))
    scene.describe(node, "vote")
    scene.receive(*replies)
    return [parts.wins(node)]


def election(scene: Scene) -> list[Part]:
    """A candidate asks all nodes."""
    scene.begin(5)
    scene.history(3)
    term = scene.next_term() - 1
    node = scene.one([one for one in scene.nodes.values() if one.role != LEADER and one.term == term])
    scene.describe(node.id)
    for one in scene.ids:
        scene.know(one, "log", *("role", "term") * (one == node.id))
        scene.show_log(one)
    scene.situation.append(say("No node is in a higher term.", "没有任何节点的任期比它高。"))

    def explain(old: View, new: View) -> Words:
        return join(sentences.vote(old.nodes[one], node.id, node.last, bool(new.nodes[one].agreed))
                    for one in scene.others(node.id))

    need(len({tuple(one.log) for one in scene.nodes.values()}) > 2)
    scene.timeout(node.id)
    scene.event(say("Its RequestVote reaches all other nodes.", "它的 RequestVote 到达其余所有节点。"),
                scene.flow(scene.ids, [VOTE])[:1], explain)
    return [parts.votes(node.id), *(parts.grants(one, 2) for one in scene.some(scene.others(node.id), 4))]


TITLE = say("Votes", "投票")
NEWER = say("A voter compares the terms of the last entries first, and the lengths only if these terms are equal. The "
            "candidate's log must be at least as up-to-date as the voter's (section 5.4.1).",
            "投票者先比较末尾条目的任期，任期相同时才比较长度。候选人的日志必须至少和投票者的一样新（5.4.1 节）。")
KINDS = [
    Kind("vote-logs", logs, [*COMPARING, "vote-for-ever"], NEWER),
    Kind("vote-once", once, ["vote-twice-refused", "refusal-uses-the-vote", *COMPARING, "vote-given-twice"],
         say("In one term a node votes for at most one candidate: the first whose log is at least as up-to-date as its "
             "own. That candidate may ask again (figure 2).",
             "一个节点在一个任期内至多投票给一个候选人：第一个日志至少和它一样新的候选人。该候选人可以再次请求（图 2）。")),
    Kind("vote-count", count, ["old-votes-count", "counts-answers", "half-is-a-majority", "no-vote-for-itself",
                               "majority-too-small", "needs-all"],
         say("A candidate needs the votes of more than half of all nodes, in its current term. Its own vote counts "
             "(section 5.2).", "候选人需要在当前任期得到过半数节点的选票，它自己的一票也算在内（5.2 节）。")),
    Kind("vote-election", election, [*COMPARING, "asks-with-current-term"], NEWER),
]
