# SPDX-License-Identifier: Apache-2.0
"""Questions about members: section 6 of the paper.

In the paper a node uses a configuration when it appends it, and in etcd when it applies it. Here
all nodes have applied the joint configuration, so both rules agree."""

from collections.abc import Callable, Sequence
from functools import partial

from lab.questions.compute import parts
from lab.questions.compute.balanced import Form, Offers
from lab.questions.compute.parts import Part
from lab.questions.compute.proof import Kind
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import command
from lab.questions.compute.topics import COUNTING, acknowledgements, ballots
from lab.questions.compute.topics.commit import counted
from lab.questions.compute.words import say

# The sizes to choose from: the number of voters in C_old, and the number of nodes that join.
COMMIT_SIZES = ((3, 2), (3, 2), (4, 2), (4, 1), (5, 2))
ELECTION_SIZES = ((3, 2), (4, 1), (5, 1), (5, 2))


def _joint(scene: Scene, sizes: Sequence[tuple[int, int]] = COMMIT_SIZES) -> int:
    """Enters a joint configuration, which may remove the leader. Returns: the leader."""
    voters, added = scene.one(sizes)
    scene.begin(voters, added)
    leader = scene.converge()

    additions = [f"+{one}" for one in scene.ids[voters:]]
    removals = [f"-{one}" for one in scene.some(scene.ids[:voters], 1, 2)]
    scene.do(command("change", leader, *additions, *removals, "explicit"))
    scene.spread(leader, scene.ids)
    return leader


def joint_commit(scene: Scene) -> list[Part]:
    return counted(scene, _joint(scene))


def joint_replies(scene: Scene, count: int = 4) -> list[Part]:
    """The replies for one entry arrive one by one."""
    leader = _joint(scene)
    scene.write(leader, 1)
    replies = acknowledgements(scene, leader, least=1)[:count]
    scene.describe(leader, "log", "commit", "match")
    scene.receive(*replies)
    return [parts.commits(leader, len(scene.nodes[leader].log))]


def joint_election(scene: Scene) -> list[Part]:
    leader = _joint(scene, ELECTION_SIZES)
    node = scene.one(scene.others(leader))
    replies = ballots(scene, node, scene.others(node))
    scene.describe(node, "vote")
    scene.receive(*replies)
    return [parts.wins(node)]


def learners(scene: Scene) -> list[Part]:
    scene.begin(scene.one((3, 4, 5)), 1)
    return counted(scene, scene.converge())


def which_entry(script: Callable[[Scene], list[Part]], scene: Scene) -> Offers:
    """Offers the leader's old commitIndex, and the next three entries."""
    (part,) = script(scene)
    ((leader, _facts),) = scene.told.values()
    offered = range(leader.commit, leader.commit + 4)
    need(offered[-1] <= len(leader.log))
    return {part: offered}


def balanced_replies(scene: Scene) -> Offers:
    return dict.fromkeys(joint_replies(scene, count=3), (1, 2, 3, parts.NEVER))


def balanced_election(scene: Scene) -> Offers:
    asked = joint_election(scene)
    need(len(scene.events) == 4)
    return dict.fromkeys(asked, (2, 3, 4, parts.NEVER))


TITLE = say("Members", "成员变更")
JOINT = [
    "r4-one-majority-of-both-halves",
    "joint-commit-by-incoming",
    "quorum-commit-by-all",
    "joint-index-by-either",
    "quorum-commit-by-half",
    "r4-two-have-it",
    "quorum-commit-by-one",
]
RULE = say(
    "In a joint configuration, an election and a commit each need more than half of C_old and also "
    "more than half of C_new. A node counts only where it is a member (section 6).",
    "在联合配置中，选举和提交都既需要 C_old 的过半数，也需要 C_new 的过半数。"
    "节点只在它所属的配置中计数（第 6 节）。",
)
KINDS = [
    Kind("joint-commit", joint_commit, [*JOINT, "r4-one-too-few"], RULE, in_figure=False, own=3),
    Kind("joint-replies", joint_replies, JOINT, RULE, in_figure=False, own=3),
    Kind(
        "joint-election",
        joint_election,
        [
            "joint-votes-by-either",
            "quorum-votes-all",
            "term-late-vote-counted",
            "quorum-votes-half",
            "quorum-counts-responses",
            "quorum-votes-one-too-many",
        ],
        RULE,
        in_figure=False,
        own=2,
    ),
    Kind(
        "learner-commit",
        learners,
        ["learner-counts-for-commit", *COUNTING, "r4-one-too-few"],
        say(
            "A leader commits an entry of its term when more than half of the voters have it. "
            "Non-voting members receive entries, but do not count (section 6).",
            "过半数的有投票权的节点拥有本任期的条目时，领导者就提交它。"
            "没有投票权的成员接收条目，但不计入（第 6 节）。",
        ),
        in_figure=False,
    ),
]
TOO_FEW = ["r4-one-majority-of-both-halves", "joint-commit-by-incoming", "joint-index-by-either"]
FORMS = {
    "joint-commit": Form(partial(which_entry, joint_commit), [(0,), (1,), (2,)], TOO_FEW),
    "joint-replies": Form(balanced_replies, [(1,), (2,), (3,)], TOO_FEW),
    "joint-election": Form(balanced_election, [(1,), (2,), (3,)], ["joint-votes-by-either"]),
    "learner-commit": Form(partial(which_entry, learners), [(0,), (1,), (2,), (3,)]),
}
