# SPDX-License-Identifier: Apache-2.0
"""Can these logs occur?

Possible logs come from a run of raft.c. Impossible logs come from a wrong version, and violate
exactly one invariant. Their run shows the step at which raft.c does something else."""

import random
from collections.abc import Callable, Iterator
from functools import partial
from itertools import chain, combinations
from typing import NamedTuple

from lab.questions.compute.safety import invariants, scenarios
from lab.questions.compute.safety.kind import Draft, Logs, logs_of, spelled
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.words import join, say, terms
from lab.questions.question import FollowUp, Option, Words, is_balanced


class Cause(NamedTuple):
    """The scenario in which a wrong version violates an invariant."""

    scenario: Callable[[Scene], scenarios.Scenario]
    invariant: Callable[[Logs], Words | None]


CAUSES = {
    "never-truncates": Cause(partial(scenarios.conflict, matches=True), invariants.falling_terms),
    "no-consistency-check": Cause(scenarios.conflict, invariants.log_matching),
    "log-not-compared": Cause(scenarios.third_branch, invariants.no_voter),
}
MISTAKES = list(CAUSES)

YES = say("Yes.", "可能。")
TERMS_FALL = Option(
    text=say("No: terms never decrease along a log.", "不可能：日志中的任期从不减小。"),
    is_right=False,
    reason=say("No term decreases in these logs.", "这些日志中的任期都没有减小。"),
)
LOGS_MISMATCH = Option(
    text=say("No: they violate Log Matching.", "不可能：它们违反日志匹配。"),
    is_right=False,
    reason=say(
        "Wherever two of these logs have the same term at an index, they are equal up to it.",
        "这些日志只要在某个索引处任期相同，到该索引为止就完全相同。",
    ),
)
TERM_WITHOUT_WINNER = Option(
    text=say(
        "No: one of these terms can't have a leader.", "不可能：其中有一个任期不可能有节点当选。"
    ),
    is_right=False,
    reason=say(
        "A node wins each of these terms in the run.", "在这次运行中，这些任期都有节点当选。"
    ),
)


def history(scene: Scene) -> Iterator[int]:
    scene.begin(3)
    for _ in range(3):
        yield scene.history(1)


def nobody_wins(scene: Scene, term: int) -> Option:
    if is_balanced(scene.seed):  # a high number would reveal that this option is right
        return TERM_WITHOUT_WINNER
    return Option(
        text=say(
            f"No: nobody could have won term {term}.",
            f"不可能：任期 {term} 不可能有节点当选。",
        ),
        is_right=False,
        reason=say(
            f"A node wins term {term} in the run.",
            f"在这次运行中，有节点在任期 {term} 当选。",
        ),
    )


def refusals(scene: Scene, term: int) -> list[Option]:
    """A wrong option for each of CAUSES."""
    return [TERMS_FALL, LOGS_MISMATCH, nobody_wins(scene, term)]


def violations(logs: Logs) -> dict[str, Words]:
    """The violations of invariants, by the names of their CAUSES."""
    found = {}
    for version, cause in CAUSES.items():
        violation = cause.invariant(logs)
        if violation:
            found[version] = violation
    return found


def highest_terms(logs: Logs, count: int) -> list[int]:
    all_terms = set(chain.from_iterable(logs.values()))
    return sorted(all_terms)[-count:]


def with_other_log(node: int, log: list[int], answer: Words) -> FollowUp:
    ask = say(
        f"And if node {node} had the log {terms(log)}?",
        f"如果节点 {node} 的日志是 {terms(log)} 呢？",
    )
    return FollowUp(ask, answer)


def draft(
    scene: Scene, logs: Logs, options: list[Option], explanation: list[Words], follow_up: FollowUp
) -> Draft:
    scene.end()
    scene.setup_actions = 1  # or the page would play the answer before it asks
    return Draft(
        situation=say("A cluster has 3 nodes.", "集群有 3 个节点。"),
        ask=say("Can they have these logs at the same time?", "它们可能同时拥有这些日志吗？"),
        options=options,
        explanation=explanation,
        follow_up=follow_up,
        logs=logs,
    )


def figure_8_option(scene: Scene, logs: Logs, leaders: list[int]) -> Option:
    """The belief that the second leader can't have won: it lacks an entry that a majority has."""
    _, rival, leader = leaders
    (follower,) = scene.others(leader, rival)
    term = logs[rival][-1]
    need(term > logs[follower][-1])

    plain = nobody_wins(scene, term)
    only_later = say(
        f"The entry that node {rival} lacks reaches a majority only later (figure 8).",
        f"节点 {rival} 缺少的条目后来才到达过半数节点（图 8）。",
    )
    reason = join([plain.reason, only_later])
    return Option(plain.text, is_right=False, reason=reason, mistakes=["figure-8"])


def possible(scene: Scene, is_figure_8: bool) -> Draft:
    run = scenarios.figure_8(scene, 3) if is_figure_8 else history(scene)
    explanation = []
    leaders = []
    for leader in run:
        leaders.append(leader)
        term = scene.nodes[leader].term
        leads = say(f"Node {leader} leads term {term}.", f"节点 {leader} 领导任期 {term}。")
        explanation.append(join([leads, spelled(logs_of(scene.nodes))]))

    logs = logs_of(scene.nodes)
    assert not violations(logs)
    need(any(invariants.conflict(a, b) for a, b in combinations(logs.values(), 2)))

    reason = say("The run ends with these logs.", "这次运行结束时就是这些日志。")
    term = scene.one(highest_terms(logs, 2))
    options = [Option(YES, is_right=True, reason=reason), *refusals(scene, term)]
    if is_figure_8:
        options[-1] = figure_8_option(scene, logs, leaders)

    node = max(logs, key=lambda one: logs[one][-1])
    lower_term = logs[node][-1] - 1
    follow_up = with_other_log(node, [*logs[node], lower_term], TERMS_FALL.text)
    return draft(scene, logs, options, explanation, follow_up)


def impossible(scene: Scene, version: str) -> Draft:
    scenario = CAUSES[version].scenario(scene)
    is_election = scenario.steps[0].message is None

    # A node that wins by mistake appends entries. The random draws take place in each scenario,
    # because the questions of all seeds depend on them.
    stalest = min(scene.nodes.values(), key=lambda one: one.last)
    put = scene.put(stalest.id)
    count = scene.one((1, 2))
    writes = [put] * count if is_election else []
    right, wrong = scenario.play(scene, version, *writes)

    logs = logs_of(wrong[-1].nodes)
    real = logs_of(right[-1].nodes)
    found = violations(logs)
    need(list(found) == [version])
    violation = found[version]

    term = scene.one(highest_terms(logs, 1 if is_election else 2))
    options = [Option(YES, is_right=False, reason=violation, mistakes=[version])]
    for cause, refusal in zip(CAUSES, refusals(scene, term), strict=True):
        if cause == version:
            options.append(Option(refusal.text, is_right=True, reason=violation))
        else:
            options.append(refusal)

    nearly = say("The run comes within one step of these logs.", "这次运行离这些日志只差一步。")
    explanation = [join([nearly, spelled(logs_of(right[0].nodes))])]
    explanation += [step.text for step in scenario.steps]
    explanation.append(scenario.outcome)

    (node,) = (one for one in logs if logs[one] != real[one])
    return draft(scene, logs, options, explanation, with_other_log(node, real[node], YES))


def case_of(seed: int) -> str:
    histories = ["figure-8", "any history"]  # both have the answer YES
    if is_balanced(seed):
        rng = random.Random(seed)
        return rng.choice([*CAUSES, rng.choice(histories)])
    cases = [*CAUSES, *histories]
    return cases[seed % len(cases)]


def script(scene: Scene, seed: int) -> Draft:
    case = case_of(seed)
    if case in CAUSES:
        return impossible(scene, case)
    return possible(scene, is_figure_8=case == "figure-8")
