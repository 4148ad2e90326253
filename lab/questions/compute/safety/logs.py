# SPDX-License-Identifier: Apache-2.0
"""Can these logs occur? Possible logs come from a run of raft.c. Impossible logs come from a wrong
version, and violate exactly one invariant. Their run shows the step at which raft.c does something
else."""

from collections.abc import Callable, Iterator
from functools import partial

from lab.questions.compute.safety import invariants, scenarios
from lab.questions.compute.safety.kind import Draft, Logs, logs_of, spelled
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.words import NOTHING, join, say, terms
from lab.questions.question import FollowUp, Option, Words

# Each wrong version, its scenario, and the invariant that it violates.
CAUSES: dict[str, tuple[Callable[[Scene], scenarios.Scenario], Callable[[Logs], Words | None]]] = {
    "never-truncates": (partial(scenarios.conflict, matches=True), invariants.falling_terms),
    "no-consistency-check": (scenarios.conflict, invariants.log_matching),
    "log-not-compared": (scenarios.third_branch, invariants.no_voter),
}
MISTAKES = list(CAUSES)
YES = say("Yes.", "可能。")


def history(scene: Scene) -> Iterator[int]:
    scene.begin(3)
    for _ in range(3):
        yield scene.history(1)


def refusals(term: int) -> list[tuple[Words, Words]]:
    """For each of CAUSES: the option, and the reason if it is wrong."""
    return [
        (
            say("No: terms never decrease along a log.", "不可能：日志中的任期从不减小。"),
            say("No term decreases in these logs.", "这些日志中的任期都没有减小。"),
        ),
        (
            say("No: they violate Log Matching.", "不可能：它们违反日志匹配。"),
            say(
                "Wherever two of these logs have the same term at an index, they are equal up to it.",
                "这些日志只要在某个索引处任期相同，到该索引为止就完全相同。",
            ),
        ),
        (
            say(
                f"No: nobody could have won term {term}.", f"不可能：任期 {term} 不可能有节点当选。"
            ),
            say(
                f"A node wins term {term} in the run.", f"在这次运行中，有节点在任期 {term} 当选。"
            ),
        ),
    ]


def violations(logs: Logs) -> list[Words | None]:
    return [check(logs) for _, check in CAUSES.values()]


def draft(
    scene: Scene, logs: Logs, options: list[Option], explanation: list[Words], follow_up: FollowUp
) -> Draft:
    scene.end()
    scene.setup_actions = 1  # or the page would play the answer before it asks
    return Draft(
        say("A cluster has 3 nodes.", "集群有 3 个节点。"),
        say("Can they have these logs at the same time?", "它们可能同时拥有这些日志吗？"),
        options,
        explanation,
        follow_up,
        logs,
    )


def possible(scene: Scene, is_figure_8: bool) -> Draft:
    explanation = []
    leaders = []
    for leader in scenarios.figure_8(scene, 3) if is_figure_8 else history(scene):
        term = scene.nodes[leader].term
        leaders.append(leader)
        explanation.append(
            join(
                [
                    say(f"Node {leader} leads term {term}.", f"节点 {leader} 领导任期 {term}。"),
                    spelled(logs_of(scene.nodes)),
                ]
            )
        )
    logs = logs_of(scene.nodes)
    assert not any(violations(logs))
    need(any(x != y for a in logs.values() for b in logs.values() for x, y in zip(a, b)))
    term = scene.one(sorted({term for log in logs.values() for term in log})[-2:])
    options = [Option(text, False, reason) for text, reason in refusals(term)]
    if is_figure_8:  # the second leader lacks an entry that a majority has
        _, rival, leader = leaders
        text, reason = refusals(logs[rival][-1])[-1]
        need(logs[rival][-1] > logs[scene.others(leader, rival)[0]][-1])
        options[-1] = Option(
            text,
            False,
            join(
                [
                    reason,
                    say(
                        "The entry that it lacks reaches a majority only later (figure 8).",
                        "它缺少的条目后来才到达过半数节点（图 8）。",
                    ),
                ]
            ),
            ["figure-8"],
        )
    node = max(logs, key=lambda one: logs[one][-1])
    other = [*logs[node], logs[node][-1] - 1]
    return draft(
        scene,
        logs,
        [
            Option(YES, True, say("The run ends with these logs.", "这次运行结束时就是这些日志。")),
            *options,
        ],
        explanation,
        FollowUp(
            say(
                f"And if node {node} had the log {terms(other)}?",
                f"如果节点 {node} 的日志是 {terms(other)} 呢？",
            ),
            refusals(0)[0][0],
        ),
    )


def impossible(scene: Scene, version: str) -> Draft:
    scenario = CAUSES[version][0](scene)
    is_election = scenario.steps[0].message is None
    node = min(scene.nodes.values(), key=lambda one: one.last).id
    right, wrong = scenario.play(
        scene, version, *[scene.put(node)] * is_election * scene.one((1, 2))
    )
    logs = logs_of(wrong[-1].nodes)
    real = logs_of(right[-1].nodes)
    found = violations(logs)
    need([bool(one) for one in found] == [one == version for one in CAUSES])
    violation = join(one or NOTHING for one in found)
    term = scene.one(
        sorted({term for log in logs.values() for term in log})[-1 if is_election else -2 :]
    )
    options = [
        Option(text, bool(one), one or reason) for (text, reason), one in zip(refusals(term), found)
    ]
    (node,) = (one for one in logs if logs[one] != real[one])
    return draft(
        scene,
        logs,
        [Option(YES, False, violation, [version]), *options],
        [
            join(
                [
                    say(
                        "The run comes within one step of these logs.",
                        "这次运行离这些日志只差一步。",
                    ),
                    spelled(logs_of(right[0].nodes)),
                ]
            ),
            *(step.text for step in scenario.steps),
            scenario.outcome,
        ],
        FollowUp(
            say(
                f"And if node {node} had the log {terms(real[node])}?",
                f"如果节点 {node} 的日志是 {terms(real[node])} 呢？",
            ),
            YES,
        ),
    )


def script(scene: Scene, seed: int) -> Draft:
    cause = [*CAUSES, "figure-8", ""][seed % 5]
    return impossible(scene, cause) if cause in CAUSES else possible(scene, bool(cause))
