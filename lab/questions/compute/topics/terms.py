# SPDX-License-Identifier: Apache-2.0
"""Questions about terms: sections 5.1 and 5.2 of the paper."""

from lab.questions.compute import parts
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene
from lab.questions.compute.state import APPEND, CANDIDATE, LEADER, VOTE
from lab.questions.compute.topics import bystander, of_any_term
from lab.questions.compute.words import say


def leader(scene: Scene) -> list[Part]:
    """A leader receives a request of another term."""
    node = bystander(scene, LEADER)
    m = of_any_term(scene, node, VOTE, APPEND)
    scene.describe(node, "log")
    scene.receive(m)
    return [parts.role(node), parts.term(node)]


def candidate(scene: Scene) -> list[Part]:
    """A candidate receives a request, and then times out."""
    node = bystander(scene, CANDIDATE)
    m = of_any_term(scene, node, scene.one((APPEND, APPEND, VOTE)))
    scene.describe(node, "vote", "log")
    scene.receive(m)
    scene.timeout(node)
    return [parts.role(node, 1), parts.term(node)]


def timeouts(scene: Scene) -> list[Part]:
    """Timeouts and requests alternate."""
    node = bystander(scene)
    requests = scene.some(scene.inbox(node, VOTE, APPEND), 2, 2)
    scene.describe(node, "vote", "log")
    scene.keep(requests)
    for m in scene.some([*requests, *[None] * scene.one((1, 2))], 3, 4):
        if m:
            scene.receive(m)
        else:
            scene.timeout(node)
    return [parts.term(node)]


def vote(scene: Scene) -> list[Part]:
    """A node's vote, after requests of the same term and of others."""
    node = bystander(scene, scene.one((CANDIDATE, None)))
    first = of_any_term(scene, node, VOTE, APPEND)
    second = scene.one([m for m in scene.inbox(node, VOTE, APPEND) if m != first and m.term >= first.term])
    scene.describe(node, "vote", "log")
    scene.receive(first, second)
    return [parts.vote(node, 1), parts.vote(node, 2)]


TITLE = say("Terms", "任期")
TERMS = ["vote-request-changes-no-term", "term-higher-not-taken", "old-terms-entered"]
KINDS = [
    Kind("term-leader", leader, ["leads-on-in-new-term", "old-leaders-depose", *TERMS],
         say("A higher term in any message makes a leader a follower in that term. A lower term changes nothing "
             "(section 5.1).", "任何消息中更高的任期都会使领导者成为该任期的跟随者。更低的任期不改变任何状态（5.1 节）。")),
    Kind("term-candidate", candidate, ["candidate-goes-on", "equal-term-deposes", "obeys-old-leaders", *TERMS,
                                       "term-not-incremented", "e3-term-raised-twice"],
         say("A candidate steps down for a higher term, or for the leader of its own term. Each election begins the "
             "next term (section 5.2).", "候选人遇到更高的任期或本任期的领导者时退为跟随者。每次选举都开启下一个任期（5.2 节）。")),
    Kind("term-timeouts", timeouts, [*TERMS, "term-not-incremented", "e3-term-raised-twice"],
         say("A node enters each higher term that it sees, and adds one for each election that it starts. Its term "
             "never falls (section 5.1).", "节点见到更高的任期就进入该任期，每发起一次选举任期加一。任期从不减小（5.1 节）。")),
    Kind("term-vote", vote, ["vote-for-ever", "vote-forgotten-in-own-term", "refusal-uses-the-vote",
                             "old-candidates-get-votes", "r3-votes-for-the-leader", "log-not-compared"],
         say("votedFor belongs to one term. A new term clears it, and only a granted vote sets it (figure 2).",
             "votedFor 只属于一个任期。进入新任期时它被清空，只有同意投票才会设置它（图 2）。")),
]
