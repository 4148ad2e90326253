# SPDX-License-Identifier: Apache-2.0
"""Is this entry safe from being overwritten? (section 5.4.2, figure 8)"""

from itertools import combinations
from typing import NamedTuple

from lab.questions.compute.safety.kind import Draft, Logs, election, logs_of, restart_all, winners
from lab.questions.compute.safety.scenarios import figure_8
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import LEADER, VOTES
from lab.questions.compute.versions import PAPER, RAFT
from lab.questions.compute.words import join, nodes, say
from lab.questions.question import FollowUp, Option, Words, is_control


class Mistake(NamedTuple):
    version: str
    reason: Words


MAJORITY = 3  # of 5 nodes
# The mistakes, by the number of copies that each considers enough. If two give the same answer, the
# earlier one supplies the reason.
COPIES = {
    MAJORITY: Mistake(
        "figure-8",
        say(
            "This answer trusts each entry that a majority has (figure 8).",
            "这个答案认为过半数节点拥有的条目都是安全的（图 8）。",
        ),
    ),
    5: Mistake(
        "quorum-commit-by-all",
        say("This answer waits for all nodes.", "这个答案要等所有节点都拥有条目。"),
    ),
    1: Mistake(
        "quorum-commit-by-one",
        say("This answer trusts the whole log.", "这个答案认为整个日志都是安全的。"),
    ),
    2: Mistake(
        "commits-with-one-follower",
        say(
            "This answer trusts each entry that two nodes have.",
            "这个答案认为两个节点拥有的条目都是安全的。",
        ),
    ),
}
ONE_LESS = Mistake(
    "r4-one-too-few",
    say("This answer stops one entry too early.", "这个答案少算了一个条目。"),
)
RULE = say(
    "An entry is safe if no node without it can ever be elected. A majority of copies is not "
    "enough: a node with a higher last term can still win (section 5.4.2, figure 8).",
    "缺少某个条目的节点永远不能当选，该条目才是安全的。"
    "副本过半数还不够：末尾任期更高的节点仍能当选（5.4.2 节，图 8）。",
)


def holders(logs: Logs, node: int, index: int) -> list[int]:
    """The nodes that have a node's entry at this index."""
    return [one for one, log in logs.items() if log[:index] == logs[node][:index]]


def copied(logs: Logs, node: int, copies: int) -> int:
    """The last entry of a node that so many nodes have."""
    indexes = range(1, len(logs[node]) + 1)
    return max(index for index in indexes if len(holders(logs, node, index)) >= copies)


def safe(scene: Scene, logs: Logs, node: int, version: str = PAPER) -> int:
    """The last entry of a node that is proved to be safe, by induction over the leaders.

    As long as all leaders have the entry, its holders keep it. At worst they lose all later
    entries. The other nodes get the entry, or only entries before it. So if only holders win in
    that worst case, only holders ever win."""

    def is_safe(index: int) -> bool:
        have = holders(logs, node, index)
        worst = logs | dict.fromkeys(have, logs[node][:index])
        lack = [one for one in logs if one not in have]
        return not any(election(scene, version, worst, one).is_won for one in lack)

    highest = copied(logs, node, MAJORITY)
    return next(index for index in range(highest, 0, -1) if is_safe(index))


def rivals(scene: Scene, logs: Logs, node: int, index: int) -> list[int]:
    """The nodes that can win an election without a node's entry at this index."""
    have = holders(logs, node, index)
    return [one for one in winners(scene, logs) if one not in have]


def up_to(index: int) -> Words:
    return say(f"Up to index {index}.", f"到索引 {index} 为止。")


def overwrite(scene: Scene, logs: Logs, node: int, index: int) -> Words:
    """Plays the election of a node without this entry, and lets it replicate its log."""
    rival = scene.one(rivals(scene, logs, node, index))
    scene.campaign(rival, scene.next_term())
    scene.do(*scene.flow(scene.ids, VOTES))
    en, zh = nodes([one.id for one in scene.nodes.values() if one.vote == rival])
    scene.spread(rival, scene.ids)
    assert not scene.nodes[node].has(index, logs[node][index - 1])
    return say(
        f"Node {rival} (last term {logs[rival][-1]}) can win with the votes of {en}, "
        f"and overwrite entry {index}.",
        f"节点 {rival}（末尾任期 {logs[rival][-1]}）能靠{zh} 的选票当选，并覆盖条目 {index}。",
    )


def lose(scene: Scene, rival: int) -> Words:
    """Plays the campaign of a node that cannot win."""
    scene.campaign(rival, scene.next_term())
    scene.do(*scene.flow(scene.ids, VOTES))
    assert scene.nodes[rival].role != LEADER
    return say(
        f"In the run, node {rival} campaigns, and loses.",
        f"在这次运行中，节点 {rival} 竞选失败。",
    )


def wrong_answers(logs: Logs, node: int, right: int) -> dict[int, list[Mistake]]:
    """Each wrong index, with the mistakes that lead to it."""
    wrong: dict[int, list[Mistake]] = {}
    for copies, mistake in COPIES.items():
        index = copied(logs, node, copies)
        if index != right:
            wrong.setdefault(index, []).append(mistake)
    wrong.setdefault(right - 1, []).append(ONE_LESS)
    return wrong


def choose_three(scene: Scene, seed: int, wrong: list[int], right: int) -> list[int]:
    """The first wrong index, and two others.

    The seed decides how many of them are too low, so that the rank of an option is no hint."""
    own, *others = wrong
    pairs = []
    for pair in combinations(others, 2):
        too_low = [index for index in pair if index < right]
        if is_control(seed) or len(too_low) == seed % 3:
            pairs.append(pair)
    return [own, *scene.one(pairs)]


def follow_up(scene: Scene, logs: Logs, node: int) -> FollowUp:
    """Asks again, with more copies of the node's log."""
    log = logs[node]
    more = scene.some([one for one in scene.ids if logs[one] != log], 1, 2)
    changed = logs | dict.fromkeys(more, log)
    index = safe(scene, changed, node)
    if index < len(log):
        need(rivals(scene, changed, node, index + 1))

    en, zh = nodes(more)
    ask = say(
        f"And if {en} had the same log as node {node}?",
        f"如果{zh} 的日志与节点 {node} 的相同呢？",
    )
    return FollowUp(ask, up_to(index))


def script(scene: Scene, seed: int) -> Draft:
    _, rival, node = figure_8(scene, 5)
    logs = logs_of(scene.nodes)
    right = safe(scene, logs, node)
    is_majority_enough = right == copied(logs, node, MAJORITY)
    need(is_majority_enough == is_control(seed))
    wrong = wrong_answers(logs, node, right)
    chosen = choose_three(scene, seed, list(wrong), right)

    restart_all(scene)
    if right < len(logs[node]):
        outcome = overwrite(scene, logs, node, right + 1)
    else:
        outcome = lose(scene, rival)
    scene.end()
    assert safe(scene, logs, node, RAFT) == right

    en, zh = nodes(holders(logs, node, right))
    stays = say(
        f"Entry {right} is on {en}. "
        "No node without it can win, now or later, so all later leaders have it.",
        f"条目 {right} 在{zh} 上。缺少它的节点现在和以后都不能当选，所以之后的领导者都有它。",
    )
    options = [Option(up_to(right), is_right=True, reason=RULE)]
    for index in chosen:
        mistakes = wrong[index]
        evidence = stays if index < right else outcome
        reason = join([mistakes[0].reason, evidence])
        versions = [mistake.version for mistake in mistakes]
        options.append(Option(up_to(index), is_right=False, reason=reason, mistakes=versions))

    return Draft(
        situation=say(
            "All 5 nodes have just restarted. No message is in flight.",
            "全部 5 个节点刚刚重启。网络中没有消息。",
        ),
        ask=say(
            f"How far is the log of node {node} safe from ever being overwritten?",
            f"节点 {node} 的日志到哪里为止永远不会被覆盖？",
        ),
        options=options,
        explanation=[stays, outcome],
        follow_up=follow_up(scene, logs, node),
        logs=logs,
    )
