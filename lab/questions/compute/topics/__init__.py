# SPDX-License-Identifier: Apache-2.0
"""The kinds of questions, a file for each topic, and the ways to a situation that several topics
share."""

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


def of_any_term(scene: Scene, node: int, *types: int) -> Message:
    """A message in a node's inbox. A lower, an equal and a higher term are equally likely, if they
    occur."""
    term = scene.nodes[node].term
    by_relation: dict[int, list[Message]] = {}
    for m in scene.inbox(node, *types):
        by_relation.setdefault((m.term > term) - (m.term < term), []).append(m)
    return scene.one(scene.one(list(by_relation.values())))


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
    # so "the last new entry" is clear
    need(not scene.nodes[node].has(m.at + len(m.entries), m.entries[-1]))
    return m


def acknowledgements(scene: Scene, leader: int, least: int = 0) -> list[Message]:
    """Each follower receives some of the leader's entries that are in flight, at least `least`. If
    that is 0, the leader has some of the replies already. Returns: the last reply in flight of each
    follower, in random order."""
    sent = {follower: len(scene.inbox(follower, APPEND)) for follower in scene.others(leader)}
    for follower in scene.others(leader):
        got = scene.rng.randint(least, sent[follower])
        scene.do(*[f"deliver {leader}->{follower} MsgApp"] * got)
    for follower in scene.others(leader) if not least else ():
        scene.do(*[f"deliver {follower}->{leader} MsgAppResp"] * scene.rng.randint(0, 2))
    last = list({m.sender: m for m in scene.inbox(leader, APPEND_REPLY)}.values())
    return scene.some(last, len(last))


def ballots(scene: Scene, candidate: int, rivals: Sequence[int]) -> list[Message]:
    """A node campaigns in two terms, and a rival takes some votes. Returns: some replies in flight,
    in random order."""
    term = scene.next_term()
    scene.campaign(candidate, term)
    scene.do(
        *(
            f"deliver {candidate}->{one} MsgVote"
            for one in scene.some(scene.others(candidate), 0, 2)
        )
    )
    scene.do(f"hold {candidate}", *scene.flow(()))
    rival = scene.one(rivals)
    scene.campaign(rival, term + 1)
    scene.do(*scene.flow([rival, *scene.some(scene.others(candidate, rival), 0, 1)], [VOTE]))
    scene.campaign(candidate, term + 1)
    scene.do(*(f"deliver {candidate}->{one} MsgVote" for one in scene.others(candidate)))
    return scene.some([m for m in scene.inbox(candidate, VOTE_REPLY) if m.term <= term + 1], 3, 5)
