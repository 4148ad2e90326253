# SPDX-License-Identifier: Apache-2.0
"""Which property breaks without this rule?

A version without the rule plays a scenario, and its run is checked.

Without most rules, several properties of figure 3 break in the end. So a wrong option names a
property that does not depend on the rule, or one that can break only after the right one."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from itertools import chain

from lab.questions.compute.safety import invariants, scenarios
from lab.questions.compute.safety.kind import Draft, Logs, logs_of, spelled, winners
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import LEADER, View
from lab.questions.compute.words import join, say
from lab.questions.question import FollowUp, Option, Words, is_balanced


@dataclass(frozen=True)
class Property:
    name: Words
    check: Callable[[list[View]], Words | None]
    basis: Words  # the rules that its proof needs


ELECTION = Property(
    say("Election Safety.", "选举安全性。"),
    invariants.election_safety,
    say(
        "It needs only majorities, and one vote per node and term.",
        "它只依赖过半数，以及每个节点每个任期只投一票。",
    ),
)
APPEND_ONLY = Property(
    say("Leader Append-Only.", "领导者只追加。"),
    invariants.append_only,
    say(
        "It needs only that no leader deletes its own entries.", "它只依赖领导者不删除自己的条目。"
    ),
)
MATCHING = Property(
    say("Log Matching.", "日志匹配。"),
    lambda views: invariants.log_matching(logs_of(views[-1].nodes)),
    say(
        "It needs only one leader per term, and the way followers check and append entries.",
        "它只依赖每个任期只有一个领导者，以及跟随者检查和追加条目的方式。",
    ),
)
COMPLETENESS = Property(
    say("Leader Completeness.", "领导者完整性。"),
    invariants.leader_completeness,
    say(
        "It needs only Log Matching, and the way leaders are elected and commit.",
        "它只依赖日志匹配，以及领导者当选和提交的方式。",
    ),
)
MACHINE = Property(
    say("State Machine Safety.", "状态机安全性。"),
    invariants.state_machine_safety,
    say(
        "It needs only Leader Completeness, and that nodes apply only committed entries.",
        "它只依赖领导者完整性，以及节点只应用已提交的条目。",
    ),
)
PROPERTIES = [ELECTION, APPEND_ONLY, MATCHING, COMPLETENESS, MACHINE]
NONE = say("None of them.", "都不会。")
STRICTER = say(
    "The change only withholds votes or commits, as lost messages do. "
    "That can stop progress, but it breaks no safety property.",
    "这个改动只会少给选票或推迟提交，效果与丢失消息相同。它可能妨碍进展，但不破坏任何安全性质。",
)


@dataclass(frozen=True)
class Change:
    version: str
    text: Words
    scenario: Callable[[Scene], scenarios.Scenario]
    effect: Words


@dataclass(frozen=True)
class Case:
    """Changes of Raft that have the same answer."""

    broken: Property | None
    wrong_answers: list[Property]
    changes: list[Change]


TWO_LEADERS = say(
    "Two candidates of one term can then both get a majority.",
    "这样，同一任期的两个候选人都可能得到过半数选票。",
)
STALE_LEADER = say(
    "A node that lacks a committed entry can then win (section 5.4.1).",
    "这样，缺少已提交条目的节点也可能当选（5.4.1 节）。",
)
CASES = [
    Case(
        broken=None,
        wrong_answers=PROPERTIES,
        changes=[
            Change(
                "needs-all",
                say(
                    "Elections and commits need all nodes, not a majority.",
                    "选举和提交都需要所有节点，而不是过半数。",
                ),
                scenarios.bare_majority,
                STRICTER,
            ),
            Change(
                "only-longer-logs",
                say(
                    "A voter also refuses a candidate whose log equals its own.",
                    "候选人的日志与投票者的相同时，投票者也拒绝投票。",
                ),
                scenarios.bare_majority,
                STRICTER,
            ),
        ],
    ),
    Case(
        broken=COMPLETENESS,
        wrong_answers=[ELECTION, APPEND_ONLY, MATCHING],
        changes=[
            Change(
                "figure-8",
                say(
                    "A leader commits any entry that a majority has, even of an earlier term.",
                    "只要过半数节点拥有某个条目，领导者就提交它，即使它属于之前的任期。",
                ),
                scenarios.old_entry,
                say(
                    "A node without that entry, but with a higher last term, "
                    "can still win (figure 8).",
                    "没有该条目但末尾任期更高的节点仍然可能当选（图 8）。",
                ),
            )
        ],
    ),
    Case(
        broken=ELECTION,
        wrong_answers=[MATCHING, COMPLETENESS, MACHINE],
        changes=[
            Change(
                "vote-given-twice",
                say(
                    "A node may vote for several candidates in one term.",
                    "节点在一个任期内可以投票给多个候选人。",
                ),
                scenarios.two_candidates,
                TWO_LEADERS,
            ),
            Change(
                "vote-not-read",
                say("A node forgets votedFor when it restarts.", "节点重启时会忘记 votedFor。"),
                partial(scenarios.two_candidates, restarts=True),
                TWO_LEADERS,
            ),
        ],
    ),
    Case(
        broken=COMPLETENESS,
        wrong_answers=[ELECTION, APPEND_ONLY, MATCHING],
        changes=[
            Change(
                "longest-log-wins",
                say("Voters compare logs only by their lengths.", "投票者只按长度比较日志。"),
                scenarios.stale_candidate,
                STALE_LEADER,
            ),
            Change(
                "log-not-compared",
                say("Voters do not compare logs.", "投票者不比较日志。"),
                scenarios.stale_candidate,
                STALE_LEADER,
            ),
        ],
    ),
    Case(
        broken=MATCHING,
        wrong_answers=[ELECTION, APPEND_ONLY],
        changes=[
            Change(
                "no-consistency-check",
                say("Followers do not check prevLogTerm.", "跟随者不检查 prevLogTerm。"),
                scenarios.conflict,
                say(
                    "A follower can then append the leader's entry after a conflicting entry.",
                    "这样，跟随者可能把领导者的条目追加在冲突的条目之后。",
                ),
            )
        ],
    ),
    Case(
        broken=MACHINE,
        wrong_answers=[ELECTION, APPEND_ONLY, MATCHING, COMPLETENESS],
        changes=[
            Change(
                "commit-all-new-entries",
                say(
                    "A follower applies each entry as soon as it appends it.",
                    "跟随者一追加条目就立即应用它。",
                ),
                scenarios.minority,
                say(
                    "Another leader can commit a different entry at that index.",
                    "另一个领导者可能在该索引处提交不同的条目。",
                ),
            )
        ],
    ),
]
CHANGES = list(chain.from_iterable(case.changes for case in CASES))
MISTAKES = [change.version for change in CHANGES]


def balanced_case(broken: Property | None) -> Case:
    """All changes with this answer. The options are the same for each answer."""
    wrong_answers = [one for one in (ELECTION, MATCHING, COMPLETENESS) if one is not broken]
    changes = []
    for case in CASES:
        if case.broken is broken:
            assert all(one in case.wrong_answers for one in wrong_answers)
            changes += case.changes
    return Case(broken, wrong_answers, changes)


BALANCED_CASES = [balanced_case(broken) for broken in (None, ELECTION, COMPLETENESS)]


def reason_against(answer: Property, broken: Property) -> Words:
    if broken is ELECTION:
        return say(
            "It can break, too, but only after a term has had two leaders.",
            "它也可能被破坏，但要先有一个任期出现两个领导者。",
        )
    return join([say("This property still holds.", "这个性质仍然成立。"), answer.basis])


def choose_options(scene: Scene, case: Case, change: Change) -> list[Option]:
    if case.broken is None:
        options = [Option(NONE, is_right=True, reason=STRICTER)]
        for answer in scene.some(case.wrong_answers, 3, 3):
            options.append(Option(answer.name, is_right=False, reason=STRICTER))
        return options

    options = [
        Option(case.broken.name, is_right=True, reason=change.effect),
        Option(NONE, is_right=False, reason=change.effect, mistakes=[change.version]),
    ]
    for answer in scene.some(case.wrong_answers, 2, 2):
        reason = reason_against(answer, case.broken)
        options.append(Option(answer.name, is_right=False, reason=reason))
    return options


def assert_only_stricter(scene: Scene, logs: Logs, version: str, views: list[View]) -> None:
    """The version elects no node that Raft would refuse, and its run has no new leader."""
    assert set(winners(scene, logs, version)) <= set(winners(scene, logs))
    for node in views[-1].nodes.values():
        if node.role == LEADER:
            assert node == views[0].nodes[node.id]


def follow_up(scene: Scene, broken: Property | None) -> FollowUp:
    """Asks about a change that has another answer."""
    case = scene.one([case for case in CASES if case.broken is not broken])
    change = case.changes[0]
    answer = case.broken.name if case.broken else NONE
    return FollowUp(
        ask=join([say("And if this is the change?", "如果改动是下面这样呢？"), change.text]),
        answer=join([answer, change.effect]),
    )


def case_of(seed: int) -> tuple[Case, Change]:
    cases = BALANCED_CASES if is_balanced(seed) else CASES
    turn, at = divmod(seed, len(cases))
    case = cases[at]
    return case, case.changes[turn % len(case.changes)]


def script(scene: Scene, seed: int) -> Draft:
    case, change = case_of(seed)
    scenario = change.scenario(scene)
    right, wrong = scenario.play(scene, change.version)
    scene.end()
    assert not any(one.check(right) for one in PROPERTIES)

    violated = [one for one in PROPERTIES if one.check(wrong)]
    logs = logs_of(right[0].nodes)
    if case.broken:
        need(violated == [case.broken])
        result = case.broken.check(wrong)
        assert result
    else:
        need(not violated)
        assert_only_stricter(scene, logs, change.version, wrong)
        result = say("Nobody wins.", "没有节点当选。")

    introduction = say("Raft is changed in one rule:", "Raft 的一条规则被改成：")
    return Draft(
        situation=join([introduction, change.text]),
        ask=say("Which safety property can break first?", "哪个安全性质可能最先被破坏？"),
        options=choose_options(scene, case, change),
        explanation=[
            spelled(logs),
            *(step.text for step in scenario.steps),
            join([say("With the change:", "改动的结果："), result]),
            join([say("The run keeps the rule:", "这次运行遵守原来的规则："), scenario.outcome]),
        ],
        follow_up=follow_up(scene, case.broken),
    )
