# SPDX-License-Identifier: Apache-2.0
"""Who can still be elected? Each node campaigns, in each version (section 5.4.1, figure 7)."""

from itertools import combinations, permutations

from lab.questions.compute import proof
from lab.questions.compute.safety.kind import Draft, Logs, election, logs_of, restart_all, winners
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import LEADER, VOTES
from lab.questions.compute.versions import PAPER, RAFT
from lab.questions.compute.words import NOTHING, join, nodes, say
from lab.questions.question import FollowUp, Option, Words, is_control

OWN = "longest-log-wins"
MISTAKES = [
    OWN,
    "vote-log-check-term-only",
    "vote-log-check-and-for-or",
    "only-longer-logs",
    "log-not-compared",
    "needs-all",
]
RULE = say(
    "A node can win if its log is at least as up-to-date as the logs of a majority, its own included. The last "
    "terms decide first, and then the lengths (section 5.4.1).",
    "一个节点的日志至少和过半数节点（含它自己）的一样新，它就能当选。先比较末尾任期，再比较长度（5.4.1 节）。",
)


def named(ids: list[int]) -> Words:
    en, zh = nodes(ids)
    return say(f"{en.capitalize()}.", f"{zh}。")


def votes(scene: Scene, logs: Logs, node: int) -> Words:
    wins, voters = election(scene, PAPER, logs, node)
    (en, zh), log = nodes(voters), logs[node]
    return say(
        f"Node {node} (last term {log[-1]}, last index {len(log)}) gets the vote{'s' * (len(voters) > 1)} of "
        f"{en}, so it {'can' if wins else 'cannot'} win.",
        f"节点 {node}（末尾任期 {log[-1]}，索引 {len(log)}）得到{zh} 的选票，所以{'能' if wins else '不能'}当选。",
    )


def script(scene: Scene, seed: int) -> Draft:
    scene.begin(5)
    first = scene.history(1)
    scene.write(first, scene.one((0, 1, 2)))  # a long log with an old term
    scene.spread(first, scene.some(scene.others(first), 0, 1))
    scene.history(scene.one((1, 2)), away=first)
    every = logs_of(scene.nodes)
    cut = scene.one(scene.ids)
    is_cut = seed % 2 == 1 and not is_control(seed)  # a control with four logs has too few options
    without = {one: log for one, log in every.items() if one != cut}
    logs = without if is_cut else every
    need(
        is_control(seed)
        or any(a[-1] > b[-1] and len(a) < len(b) for a, b in permutations(logs.values(), 2))
    )
    right = winners(scene, logs)
    longest = winners(scene, logs, OWN)
    need((longest == right) == is_control(seed))
    need(len(longest) == len(right) or is_cut)  # or the number of nodes would give the answer away
    wrong: dict[tuple[int, ...], list[str]] = {}
    for version in [OWN, *scene.some(MISTAKES[1:], len(MISTAKES) - 1)]:
        found = winners(scene, logs, version)
        if found and found != right:
            wrong.setdefault(tuple(found), []).append(version)
    need(len(wrong) >= 3)
    own, *others = wrong
    # so many of the other options should be longer, or the middle option would win
    longer = scene.one((0, 2))
    two = min(
        combinations(others, 2),
        key=lambda two: abs(sum(len(ids) > len(right) for ids in two) - longer),
    )
    tallies = {one: votes(scene, logs, one) for one in logs}
    options = [
        Option(
            named(list(ids)),
            False,
            join([proof.MISTAKES[wrong[ids][0]], tallies[min({*ids} ^ {*right})]]),
            wrong[ids],
        )
        for ids in (own, *two)
    ]

    restart_all(scene)
    weakest = min(right, key=lambda one: (logs[one][-1], len(logs[one])))
    scene.campaign(weakest, scene.next_term())
    scene.do(*scene.flow(logs, VOTES))
    assert scene.nodes[weakest].role == LEADER
    scene.end()
    assert winners(scene, logs, RAFT) == right

    other = winners(scene, every if is_cut else without)
    return Draft(
        join(
            [
                say("All 5 nodes have just restarted.", "全部 5 个节点刚刚重启。"),
                say(f"Node {cut} is cut off from all others.", f"节点 {cut} 与其余节点都不连通。")
                if is_cut
                else NOTHING,
            ]
        ),
        say(
            "Which nodes could be elected with the logs as they are?",
            "日志保持现状时，哪些节点有可能当选？",
        ),
        [Option(named(right), True, RULE), *options],
        [
            *tallies.values(),
            say(f"In the run, node {weakest} wins.", f"在这次运行中，节点 {weakest} 当选。"),
        ],
        FollowUp(
            say(
                f"And if node {cut} were {'not ' * is_cut}cut off?",
                f"如果节点 {cut} {'恢复连通' if is_cut else '与其余节点都不连通'}呢？",
            ),
            named(other),
        ),
        every,
    )
