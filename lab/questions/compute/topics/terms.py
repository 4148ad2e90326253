# SPDX-License-Identifier: Apache-2.0
"""Questions about terms: sections 5.1 and 5.2 of the paper."""

import itertools
from collections.abc import Sequence

from lab.questions.compute import parts
from lab.questions.compute.balanced import Form, Offers
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import APPEND, CANDIDATE, LEADER, VOTE, Message
from lab.questions.compute.topics import bystander, of_any_term, voter
from lab.questions.compute.words import say


def leader(scene: Scene) -> list[Part]:
    """A leader receives requests of other terms."""
    node = bystander(scene, LEADER)
    first = of_any_term(scene, node, VOTE, APPEND)
    second = of_any_term(scene, node, VOTE, APPEND)
    need(first.term != second.term)
    scene.describe(node, "log")
    scene.receive(first, second)
    return [parts.role(node, 1), parts.term(node)]


def candidate(scene: Scene) -> list[Part]:
    """A candidate receives a request, and then times out."""
    node = bystander(scene, CANDIDATE)
    m = of_any_term(scene, node, scene.one((APPEND, APPEND, VOTE)))
    scene.describe(node, "vote", "log")
    scene.receive(m)
    scene.timeout(node)
    return [parts.role(node, 1), parts.term(node)]


def asked_twice(scene: Scene, skipped_terms: Sequence[int]) -> tuple[int, list[Message]]:
    """A node, and the requests of two candidates in higher terms.

    Except in a control, the first candidate has an older log than the node."""
    voter(scene)
    suitable = []
    for node, first, second in itertools.permutations(scene.ids, 3):
        if scene.is_control or scene.nodes[first].last < scene.nodes[node].last:
            suitable.append((node, first, second))
    node, *candidates = scene.one(suitable)

    term = scene.next_term()
    requests = [scene.request(one, term + scene.one(skipped_terms), node) for one in candidates]
    return node, requests


def has_wanted_vote(scene: Scene, node: int, event: int) -> bool:
    """Whether a question may ask for votedFor after this event.

    Most scenes that show both mistakes in NEW_TERM have the answer "nobody". Only every third
    question gets such a scene."""
    wants_nobody = scene.seed % 3 == 0
    is_nobody = not scene.views[event].nodes[node].vote
    return scene.is_control or is_nobody == wants_nobody


def _alternate(scene: Scene, node: int, events: list[Message | None]) -> None:
    """None stands for a timeout."""
    scene.describe(node, "vote", "log")
    scene.keep(m for m in events if m)
    for m in events:
        if m:
            scene.receive(m)
        else:
            scene.timeout(node)


def timeouts(scene: Scene) -> list[Part]:
    """Timeouts and requests alternate."""
    node, requests = asked_twice(scene, (0, 1, 2))
    events = scene.shuffled([*requests, None])
    _alternate(scene, node, events)

    received = [number for number, m in enumerate(events, 1) if m]
    votes = [parts.vote(node, event) for event in received if has_wanted_vote(scene, node, event)]
    need(votes)
    return [parts.term(node), *scene.shuffled(votes)]


def balanced_timeouts(scene: Scene) -> Offers:
    """A node that has voted refuses the first request."""
    node, (refused, other) = asked_twice(scene, (0, 1, 2))
    before = scene.nodes[node]
    need(before.vote not in (0, node))
    _alternate(scene, node, [refused, *scene.shuffled([other, None])])
    return {
        parts.term(node): (before.term + 2, before.term + 3),
        parts.vote(node, 1): (0, before.vote),
    }


def vote(scene: Scene) -> list[Part]:
    """A node that has voted receives two requests."""
    node, requests = asked_twice(scene, (0, 1))
    need(scene.nodes[node].vote)
    scene.describe(node, "vote", "log")
    scene.receive(*scene.shuffled(requests))

    forms = []
    if has_wanted_vote(scene, node, parts.END):
        forms.append([parts.term(node, 1), parts.vote(node)])
    if has_wanted_vote(scene, node, 1):
        forms.append([parts.vote(node, 1), parts.term(node)])
    return scene.one(forms)


TITLE = say("Terms", "任期")
NEW_TERM = ["refusal-keeps-the-term", "vote-for-ever"]
TERMS = ["vote-request-changes-no-term", "term-higher-not-taken", "old-terms-entered"]
KINDS = [
    Kind(
        "term-leader",
        leader,
        ["leads-on-in-new-term", "old-leaders-depose", "refusal-keeps-the-term", *TERMS],
        say(
            "A higher term in any message makes a leader a follower in that term. "
            "A lower term changes nothing (section 5.1).",
            "任何消息中更高的任期都会使领导者成为该任期的跟随者。"
            "更低的任期不改变任何状态（5.1 节）。",
        ),
        own=3,
    ),
    Kind(
        "term-candidate",
        candidate,
        [
            "candidate-goes-on",
            "old-terms-entered",
            "equal-term-deposes",
            "vote-request-changes-no-term",
            "term-higher-not-taken",
            "term-not-incremented",
            "e3-term-raised-twice",
        ],
        say(
            "A candidate steps down for a higher term, or for the leader of its own term. "
            "Each election begins the next term (section 5.2).",
            "候选人遇到更高的任期或本任期的领导者时退为跟随者。"
            "每次选举都开启下一个任期（5.2 节）。",
        ),
        own=2,
    ),
    Kind(
        "term-timeouts",
        timeouts,
        [*NEW_TERM, *TERMS, "term-not-incremented", "e3-term-raised-twice"],
        say(
            "A node enters each higher term that it sees, "
            "and adds one for each election that it starts. A new term clears votedFor (figure 2).",
            "节点见到更高的任期就进入该任期，每发起一次选举任期加一。"
            "新任期会清空 votedFor（图 2）。",
        ),
        own=2,
        is_about_all=True,
    ),
    Kind(
        "term-vote",
        vote,
        [
            *NEW_TERM,
            "refusal-uses-the-vote",
            "log-not-compared",
            "old-candidates-get-votes",
            *TERMS,
        ],
        say(
            "A node enters a higher term even if it refuses its vote. "
            "A new term clears votedFor, and only a granted vote sets it (figure 2).",
            "即使拒绝投票，节点也要进入更高的任期。"
            "新任期会清空 votedFor，只有同意投票才会设置它（图 2）。",
        ),
        own=2,
        is_about_all=True,
    ),
]
FORMS = {"term-timeouts": Form(balanced_timeouts, [(0, 0), (1, 0)])}
