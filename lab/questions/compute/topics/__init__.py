# SPDX-License-Identifier: Apache-2.0
"""The kinds of questions. Each topic has a file, and this file has the setups that they share."""

from collections.abc import Sequence

from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import (
    APPEND,
    APPEND_REPLY,
    CANDIDATE,
    LEADER,
    VOTE,
    VOTE_REPLY,
    Message,
)

# The wrong ways to compare two logs, and to count copies in raft/.
COMPARING = [
    "longest-log-wins",
    "vote-log-check-term-only",
    "vote-log-check-and-for-or",
    "only-longer-logs",
    "log-not-compared",
]
COUNTING = [
    "quorum-commit-by-half",
    "r4-two-have-it",
    "quorum-commit-by-all",
    "quorum-commit-by-one",
]


def voter(scene: Scene) -> int:
    """A node of a cluster with different logs."""
    scene.begin(scene.one((3, 5)))
    scene.history(scene.one((2, 3)))
    return scene.one(scene.ids)


def bystander(scene: Scene, role: int | None = None) -> int:
    """A node with late and early messages in its inbox. It gets this role, if one is given."""
    scene.begin(scene.one((3, 5)))
    node = scene.one(scene.ids)
    scene.skip_terms()
    scene.history(1)
    scene.history(1, away=node)
    if role == LEADER:
        scene.spread(scene.elect(scene.others(node)), scene.ids)
        scene.elect([node])
    else:
        scene.history(1)

    before = scene.next_term()
    scene.history(scene.one((1, 2)), away=node)
    if role == CANDIDATE:
        scene.campaign(node, before)
    return node


def _relation(term: int, own_term: int) -> str:
    if term == own_term:
        return "equal"
    return "lower" if term < own_term else "higher"


def of_any_term(scene: Scene, node: int, *types: int) -> Message:
    """A message in a node's inbox. A lower, an equal and a higher term are equally likely."""
    own_term = scene.nodes[node].term
    by_relation: dict[str, list[Message]] = {}
    for m in scene.inbox(node, *types):
        by_relation.setdefault(_relation(m.term, own_term), []).append(m)
    group = scene.one(list(by_relation.values()))
    return scene.one(group)


def repair(scene: Scene, per_message: int) -> Message:
    """An AppendEntries with new entries, from a leader that repairs a follower's log."""
    scene.begin(scene.one((3, 5)), per_message=per_message)
    scene.history(scene.one((1, 2)))
    node = scene.one([one.id for one in scene.nodes.values() if one.role == LEADER])
    scene.write(node, scene.one((0, 1, 2)))
    scene.spread(node, ())

    leader = scene.history(scene.one((1, 2)), away=node)
    scene.write(leader, scene.one((0, 1, 2)))
    scene.spread(leader, scene.others(node), away=node)
    scene.write(leader, scene.one((0, 1)))

    for _ in range(scene.one((0, 1, 1, 2))):
        scene.do(f"deliver {leader}->{node} MsgApp", f"deliver {node}->{leader} MsgAppResp")
    m = scene.one([m for m in scene.inbox(node, APPEND) if m.sender == leader and m.entries])

    # The follower must lack the last entry, or "the last new entry" would be ambiguous.
    need(not scene.nodes[node].has(m.at + len(m.entries), m.entries[-1]))
    return m


def acknowledgements(scene: Scene, leader: int, least: int = 0) -> list[Message]:
    """Each follower receives some of the leader's entries that are in flight, at least `least`.

    If that is 0, the leader receives some of the replies, too.
    Returns: the last reply in flight of each follower, in random order."""
    followers = scene.others(leader)
    sent = {follower: len(scene.inbox(follower, APPEND)) for follower in followers}
    for follower in followers:
        for _ in range(scene.rng.randint(least, sent[follower])):
            scene.do(f"deliver {leader}->{follower} MsgApp")

    if least == 0:
        for follower in followers:
            for _ in range(scene.rng.randint(0, 2)):
                scene.do(f"deliver {follower}->{leader} MsgAppResp")

    last_replies = {m.sender: m for m in scene.inbox(leader, APPEND_REPLY)}
    return scene.shuffled(list(last_replies.values()))


def ballots(scene: Scene, candidate: int, rivals: Sequence[int]) -> list[Message]:
    """A node campaigns in two terms, and a rival takes some votes.

    Returns: some replies in flight, in random order."""
    term = scene.next_term()
    scene.campaign(candidate, term)
    for node in scene.some(scene.others(candidate), 0, 2):
        scene.do(f"deliver {candidate}->{node} MsgVote")
    scene.do(f"hold {candidate}", *scene.flow(()))

    rival = scene.one(rivals)
    scene.campaign(rival, term + 1)
    supporters = scene.some(scene.others(candidate, rival), 0, 1)
    scene.do(*scene.flow([rival, *supporters], [VOTE]))

    scene.campaign(candidate, term + 1)
    for node in scene.others(candidate):
        scene.do(f"deliver {candidate}->{node} MsgVote")
    replies = [m for m in scene.inbox(candidate, VOTE_REPLY) if m.term <= term + 1]
    return scene.some(replies, 3, 5)
