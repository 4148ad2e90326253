# SPDX-License-Identifier: Apache-2.0
"""Who can still be elected? Each node campaigns, in each version (section 5.4.1, figure 7)."""

from itertools import combinations, permutations

from lab.questions.compute import proof
from lab.questions.compute.safety.kind import Draft, Logs, election, logs_of, restart_all, winners
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import LEADER, VOTES, LogEnd
from lab.questions.compute.versions import PAPER, RAFT
from lab.questions.compute.words import join, nodes, say
from lab.questions.question import FollowUp, Option, Words, is_control

OWN = "longest-log-wins"
OTHER_MISTAKES = [
    "vote-log-check-term-only",
    "vote-log-check-and-for-or",
    "only-longer-logs",
    "log-not-compared",
    "needs-all",
]
MISTAKES = [OWN, *OTHER_MISTAKES]
RULE = say(
    "A node can win if its log is at least as up-to-date as the logs of a majority, "
    "its own included. The last terms decide first, and then the lengths (section 5.4.1).",
    "一个节点的日志至少和过半数节点（含它自己）的一样新，它就能当选。"
    "先比较末尾任期，再比较长度（5.4.1 节）。",
)


def named(ids: list[int]) -> Words:
    en, zh = nodes(ids)
    return say(f"{en.capitalize()}.", f"{zh}。")


def votes(scene: Scene, logs: Logs, node: int) -> Words:
    """Explains the result of a node's campaign."""
    result = election(scene, PAPER, logs, node)
    last = LogEnd.of(logs[node])
    en, zh = nodes(result.voters)
    noun = "votes" if len(result.voters) > 1 else "vote"
    can = say("can", "能") if result.is_won else say("cannot", "不能")
    return say(
        f"Node {node} (last term {last.term}, last index {last.length}) gets the {noun} of {en}, "
        f"so it {can['en']} win.",
        f"节点 {node}（末尾任期 {last.term}，索引 {last.length}）得到{zh} 的选票，"
        f"所以{can['zh']}当选。",
    )


def diverged_logs(scene: Scene) -> Logs:
    scene.begin(5)
    first = scene.history(1)
    scene.write(first, scene.one((0, 1, 2)))  # a long log with an old term
    scene.spread(first, scene.some(scene.others(first), 0, 1))
    scene.history(scene.one((1, 2)), away=first)
    return logs_of(scene.nodes)


def has_newer_but_shorter(logs: Logs) -> bool:
    ends = [LogEnd.of(log) for log in logs.values()]
    return any(a.term > b.term and a.length < b.length for a, b in permutations(ends, 2))


def wrong_options(scene: Scene, logs: Logs, right: list[int]) -> list[Option]:
    """Three different answers of wrong versions."""
    versions_by_answer: dict[tuple[int, ...], list[str]] = {}
    for version in [OWN, *scene.shuffled(OTHER_MISTAKES)]:
        found = winners(scene, logs, version)
        if found and found != right:
            versions_by_answer.setdefault(tuple(found), []).append(version)
    need(len(versions_by_answer) >= 3)
    own, *others = versions_by_answer

    # Neither or both of the other options should be longer, or the middle option would win.
    wanted_longer = scene.one((0, 2))

    def misses(pair: tuple[tuple[int, ...], ...]) -> int:
        longer = [ids for ids in pair if len(ids) > len(right)]
        return abs(len(longer) - wanted_longer)

    best_pair = min(combinations(others, 2), key=misses)
    options = []
    for ids in (own, *best_pair):
        mistakes = versions_by_answer[ids]
        misjudged = min(set(ids) ^ set(right))
        reason = join([proof.MISTAKES[mistakes[0]], votes(scene, logs, misjudged)])
        options.append(Option(named(list(ids)), is_right=False, reason=reason, mistakes=mistakes))
    return options


def elect_weakest(scene: Scene, logs: Logs, electable: list[int]) -> Words:
    """Plays the election of the node with the least up-to-date log that can win."""
    weakest = min(electable, key=lambda one: LogEnd.of(logs[one]))
    scene.campaign(weakest, scene.next_term())
    scene.do(*scene.flow(logs, VOTES))
    assert scene.nodes[weakest].role == LEADER
    return say(f"In the run, node {weakest} wins.", f"在这次运行中，节点 {weakest} 当选。")


def script(scene: Scene, seed: int) -> Draft:
    all_logs = diverged_logs(scene)
    cut = scene.one(scene.ids)
    is_cut = seed % 2 == 1 and not is_control(seed)  # a control with four logs has too few options
    without_cut = {one: log for one, log in all_logs.items() if one != cut}
    logs = without_cut if is_cut else all_logs
    need(is_control(seed) or has_newer_but_shorter(logs))

    right = winners(scene, logs)
    longest = winners(scene, logs, OWN)
    is_mistake_harmless = longest == right
    need(is_mistake_harmless == is_control(seed))
    need(len(longest) == len(right) or is_cut)  # or the number of nodes would give the answer away
    options = wrong_options(scene, logs, right)
    tallies = [votes(scene, logs, one) for one in logs]

    restart_all(scene)
    outcome = elect_weakest(scene, logs, right)
    scene.end()
    assert winners(scene, logs, RAFT) == right

    situation = [say("All 5 nodes have just restarted.", "全部 5 个节点刚刚重启。")]
    if is_cut:
        situation.append(
            say(f"Node {cut} is cut off from all others.", f"节点 {cut} 与其余节点都不连通。")
        )
        change = say(f"And if node {cut} were not cut off?", f"如果节点 {cut} 恢复连通呢？")
        changed_logs = all_logs
    else:
        change = say(f"And if node {cut} were cut off?", f"如果节点 {cut} 与其余节点都不连通呢？")
        changed_logs = without_cut

    return Draft(
        situation=join(situation),
        ask=say(
            "Which nodes could be elected with the logs as they are?",
            "日志保持现状时，哪些节点有可能当选？",
        ),
        options=[Option(named(right), is_right=True, reason=RULE), *options],
        explanation=[*tallies, outcome],
        follow_up=FollowUp(change, named(winners(scene, changed_logs))),
        logs=all_logs,
    )
