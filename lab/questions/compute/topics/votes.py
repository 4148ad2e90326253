# SPDX-License-Identifier: Apache-2.0
"""Questions about votes: sections 5.2 and 5.4.1 of the paper."""

import itertools

from lab.questions.compute import parts, sentences
from lab.questions.compute.balanced import NO, NO_OR_YES, YES, Form, Offers
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene
from lab.questions.compute.state import VOTE, LogEnd, View
from lab.questions.compute.topics import COMPARING, ballots, voter
from lab.questions.compute.words import join, say
from lab.questions.question import Words


def term_misleads(own: LogEnd, candidate: LogEnd) -> bool:
    """Whether comparing only the last terms gives the wrong vote."""
    return candidate.term == own.term and candidate.length < own.length


def length_misleads(own: LogEnd, candidate: LogEnd) -> bool:
    """Whether the more up-to-date log is the shorter one."""
    older, newer = sorted([own, candidate])
    return newer.length < older.length


def both_mislead(pairs: list[tuple[LogEnd, LogEnd]]) -> bool:
    """Whether the terms mislead in one pair of voter and candidate, and the lengths in another."""
    by_term = any(term_misleads(*pair) for pair in pairs)
    by_length = any(length_misleads(*pair) for pair in pairs)
    return by_term and by_length


def diverged(scene: Scene) -> dict[int, LogEnd]:
    """Five nodes, of which a cut-off leader has a long log of an old term.

    Returns: the last entry of each."""
    scene.begin(5)
    leader = scene.converge()
    follower, *majority = scene.shuffled(scene.others(leader))
    scene.write(leader, scene.one((1, 2, 3, 3)))
    scene.spread(leader, [follower])
    scene.write(leader, scene.one((1, 2)))
    scene.spread(leader, ())

    for _ in range(scene.one((1, 1, 2))):
        leader = scene.elect(majority)
        followers = [one for one in majority if one != leader]
        scene.write(leader, scene.one((0, 0, 1)))
        scene.spread(leader, scene.some(followers, least=1))
        scene.write(leader, scene.one((1, 1, 2)))
    scene.do(*scene.flow(()))
    return {one: node.last for one, node in scene.nodes.items()}


def logs(scene: Scene) -> list[Part]:
    """Two candidates ask, each in a new term."""
    last = diverged(scene)
    suitable = []
    for node, *candidates in itertools.permutations(scene.ids, 3):
        pairs = [(last[node], last[one]) for one in candidates]
        if scene.is_control or both_mislead(pairs):
            suitable.append((node, candidates))
    node, candidates = scene.one(suitable)

    requests = [scene.request(one, scene.next_term(), node) for one in candidates]
    scene.describe(node, "log")
    scene.receive(*requests)
    return [parts.grants(node, 1), parts.grants(node, 2)]


def balanced_logs(scene: Scene) -> Offers:
    return dict.fromkeys(logs(scene), NO_OR_YES)


def once(scene: Scene) -> list[Part]:
    """Candidates of the same term ask, some of them twice."""
    node = voter(scene)
    term = scene.next_term()
    requests = [scene.request(one, term, node) for one in scene.some(scene.others(node), 2, 3)]
    scene.do(f"repeat {requests[0].id}")
    scene.describe(node, "vote", "log")

    first = scene.one(requests)
    second = scene.one(requests)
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
    last = diverged(scene)

    def is_suitable(candidate: LogEnd) -> bool:
        # With equal lengths and different terms, comparing lengths gives no clear answer.
        if any(own.length == candidate.length and own != candidate for own in last.values()):
            return False
        return scene.is_control or both_mislead([(own, candidate) for own in last.values()])

    node = scene.one([one for one in last if is_suitable(last[one])])
    scene.campaign(node, scene.next_term())
    scene.do(*scene.flow(()))

    scene.describe(node)
    for one in scene.ids:
        if one == node:
            scene.know(one, "log", "role", "term")
        else:
            scene.know(one, "log")
        scene.show_log(one)
    scene.situation.append(say("No node has a higher term.", "没有节点的任期比它高。"))

    def explain(old: View, new: View) -> Words:
        return join(
            sentences.vote(old.nodes[one], node, old.nodes[node].last, bool(new.nodes[one].agreed))
            for one in scene.others(node)
        )

    scene.timeout(node)
    scene.event(
        say("Its RequestVote reaches all nodes.", "它的 RequestVote 到达所有节点。"),
        [scene.deliver(scene.ids, [VOTE])],
        explain,
    )
    return [parts.voters(node)]


TITLE = say("Votes", "投票")
NEWER = say(
    "A voter compares the terms of the last entries first, and the lengths only if these terms are "
    "equal. The candidate's log must be at least as up-to-date as the voter's (section 5.4.1).",
    "投票者先比较末尾条目的任期，任期相同时才比较长度。"
    "候选人的日志必须至少和投票者的一样新（5.4.1 节）。",
)
KINDS = [
    Kind("vote-logs", logs, [*COMPARING, "vote-for-ever"], NEWER, own=2, is_about_all=True),
    Kind(
        "vote-once",
        once,
        ["vote-twice-refused", "refusal-uses-the-vote", "vote-given-twice", *COMPARING],
        say(
            "In one term a node votes for at most one candidate: the first whose log is at least "
            "as up-to-date as its own. That candidate may ask again (figure 2).",
            "一个节点在一个任期内至多投票给一个候选人：第一个日志至少和它一样新的候选人。"
            "该候选人可以再次请求（图 2）。",
        ),
        own=3,
    ),
    Kind(
        "vote-count",
        count,
        [
            "old-votes-count",
            "counts-answers",
            "half-is-a-majority",
            "no-vote-for-itself",
            "majority-too-small",
            "needs-all",
        ],
        say(
            "A candidate needs the votes of more than half of all nodes, in its current term. "
            "Its own vote counts (section 5.2).",
            "候选人需要在当前任期得到过半数节点的选票，它自己的一票也算在内（5.2 节）。",
        ),
        own=4,
    ),
    Kind(
        "vote-election",
        election,
        [
            "longest-log-wins",
            "vote-log-check-term-only",
            "log-not-compared",
            "vote-log-check-and-for-or",
            "only-longer-logs",
            "asks-with-current-term",
        ],
        NEWER,
        own=3,
        is_about_all=True,
    ),
]
FORMS = {"vote-logs": Form(balanced_logs, [(NO, NO), (NO, YES), (YES, NO)])}
