# SPDX-License-Identifier: Apache-2.0
"""Is this entry safe from being overwritten? (section 5.4.2, figure 8)"""

from itertools import combinations

from lab.questions.compute.safety.kind import Draft, Logs, election, logs_of, restart_all, winners
from lab.questions.compute.safety.scenarios import figure_8
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import LEADER, VOTES
from lab.questions.compute.versions import PAPER, RAFT
from lab.questions.compute.words import join, nodes, say
from lab.questions.question import FollowUp, Option, Words, is_control

# By the number of copies that an answer takes for enough. The earlier of two equal answers gives
# the reason.
COPIES = {
    3: (
        "figure-8",
        say(
            "This answer trusts each entry that a majority has (figure 8).",
            "这个答案认为过半数节点拥有的条目都是安全的（图 8）。",
        ),
    ),
    5: (
        "quorum-commit-by-all",
        say("This answer waits for all nodes.", "这个答案要等所有节点都拥有条目。"),
    ),
    1: (
        "quorum-commit-by-one",
        say("This answer trusts the whole log.", "这个答案认为整个日志都是安全的。"),
    ),
    2: (
        "commits-with-one-follower",
        say(
            "This answer trusts each entry that two nodes have.",
            "这个答案认为两个节点拥有的条目都是安全的。",
        ),
    ),
}
ONE_LESS = (
    "r4-one-too-few",
    say("This answer stops one entry too early.", "这个答案少算了一个条目。"),
)
RULE = say(
    "An entry is safe if no node without it can ever be elected. A majority of copies is not enough: a node "
    "with a higher last term can still win (section 5.4.2, figure 8).",
    "缺少某个条目的节点永远不能当选，该条目才是安全的。副本过半数还不够：末尾任期更高的节点仍能当选（5.4.2 节，图 8）。",
)


def holders(logs: Logs, node: int, index: int) -> list[int]:
    return [one for one, log in logs.items() if log[:index] == logs[node][:index]]


def copied(logs: Logs, node: int, copies: int) -> int:
    """The last entry of a node that so many nodes have."""
    return max(
        index
        for index in range(1, len(logs[node]) + 1)
        if len(holders(logs, node, index)) >= copies
    )


def safe(scene: Scene, logs: Logs, node: int, version: str = PAPER) -> int:
    """The last entry of a node that is proved to be safe, by induction over the leaders.

    As long as all leaders have the entry, its holders keep it. At worst they lose all later
    entries. The other nodes get the entry, or only entries before it. So if only holders win in
    that worst case, only holders ever win."""

    def is_safe(index: int) -> bool:
        have = holders(logs, node, index)
        worst = logs | dict.fromkeys(have, logs[node][:index])
        return not any(election(scene, version, worst, one)[0] for one in logs if one not in have)

    return next(filter(is_safe, range(copied(logs, node, 3), 0, -1)))


def up_to(index: int) -> Words:
    return say(f"Up to index {index}.", f"到索引 {index} 为止。")


def overwrite(scene: Scene, logs: Logs, node: int, index: int) -> Words:
    """Plays the election of a node without this entry, and lets it replicate its log."""
    rival = scene.one(
        [one for one in winners(scene, logs) if one not in holders(logs, node, index)]
    )
    scene.campaign(rival, scene.next_term())
    scene.do(*scene.flow(scene.ids, VOTES))
    en, zh = nodes([one.id for one in scene.nodes.values() if one.vote == rival])
    scene.spread(rival, scene.ids)
    assert not scene.nodes[node].has(index, logs[node][index - 1])
    return say(
        f"Node {rival} (last term {logs[rival][-1]}) can win with the votes of {en}, and overwrite entry "
        f"{index}.",
        f"节点 {rival}（末尾任期 {logs[rival][-1]}）能靠{zh} 的选票当选，并覆盖条目 {index}。",
    )


def script(scene: Scene, seed: int) -> Draft:
    _, rival, node = figure_8(scene, 5)
    logs = logs_of(scene.nodes)
    log = logs[node]
    right = safe(scene, logs, node)
    need((right == copied(logs, node, 3)) == is_control(seed))
    wrong: dict[int, list[tuple[str, Words]]] = {}
    for index, mistake in [
        *((copied(logs, node, n), one) for n, one in COPIES.items()),
        (right - 1, ONE_LESS),
    ]:
        if index != right:
            wrong.setdefault(index, []).append(mistake)
    own, *others = wrong
    # The seed chooses how many options are too low, or a rank would win.
    chosen = scene.one(
        [
            (own, *two)
            for two in combinations(others, 2)
            if is_control(seed) or sum(index < right for index in two) == seed % 3
        ]
    )

    restart_all(scene)
    en, zh = nodes(holders(logs, node, right))
    stays = say(
        f"Entry {right} is on {en}. No node without it can win, now or later, so all later leaders have it.",
        f"条目 {right} 在{zh} 上。缺少它的节点现在和以后都不能当选，所以之后的领导者都有它。",
    )
    if right < len(log):
        goes = overwrite(scene, logs, node, right + 1)
    else:
        scene.campaign(rival, scene.next_term())
        scene.do(*scene.flow(scene.ids, VOTES))
        assert scene.nodes[rival].role != LEADER
        goes = say(
            f"In the run, node {rival} campaigns, and loses.",
            f"在这次运行中，节点 {rival} 竞选失败。",
        )
    scene.end()
    assert safe(scene, logs, node, RAFT) == right
    options = [
        Option(
            up_to(index),
            False,
            join([wrong[index][0][1], stays if index < right else goes]),
            [name for name, _ in wrong[index]],
        )
        for index in chosen
    ]

    more = scene.some([one for one in scene.ids if logs[one] != log], 1, 2)
    changed, (en, zh) = logs | dict.fromkeys(more, log), nodes(more)
    then = safe(scene, changed, node)
    need(then == len(log) or set(winners(scene, changed)) - set(holders(changed, node, then + 1)))
    return Draft(
        say(
            "All 5 nodes have just restarted. No message is in flight.",
            "全部 5 个节点刚刚重启。网络中没有消息。",
        ),
        say(
            f"How far is the log of node {node} safe from ever being overwritten?",
            f"节点 {node} 的日志到哪里为止永远不会被覆盖？",
        ),
        [Option(up_to(right), True, RULE), *options],
        [stays, goes],
        FollowUp(
            say(
                f"And if {en} had the same log as node {node}?",
                f"如果{zh} 的日志与节点 {node} 的相同呢？",
            ),
            up_to(then),
        ),
        logs,
    )
