# SPDX-License-Identifier: Apache-2.0
"""Which promise breaks without this rule? A version without the rule plays a scenario, and its run
is checked.

Without most rules, several properties of figure 3 break in the end. So a wrong option names a
property that does not depend on the rule, or one that can break only after the right one."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from lab.questions.compute.safety import invariants, scenarios
from lab.questions.compute.safety.kind import Draft, logs_of, spelled, winners
from lab.questions.compute.scene import Scene, need
from lab.questions.compute.state import LEADER, View
from lab.questions.compute.words import join, say
from lab.questions.question import FollowUp, Option, Words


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
    "The change only withholds votes or commits, as lost messages do. That can stop progress, but it breaks "
    "no safety property.",
    "这个改动只会少给选票或推迟提交，效果与丢失消息相同。它可能妨碍进展，但不破坏任何安全性质。",
)


@dataclass(frozen=True)
class Change:
    version: str
    text: Words
    scenario: Callable[[Scene], scenarios.Scenario]
    effect: Words


TWO_LEADERS = say(
    "Two candidates of one term can then both get a majority.",
    "这样，同一任期的两个候选人都可能得到过半数选票。",
)
STALE_LEADER = say(
    "A node that lacks a committed entry can then win (section 5.4.1).",
    "这样，缺少已提交条目的节点也可能当选（5.4.1 节）。",
)
# The property that breaks, the wrong options, and the changes.
CASES: list[tuple[Property | None, list[Property], list[Change]]] = [
    (
        None,
        PROPERTIES,
        [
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
    (
        COMPLETENESS,
        [ELECTION, APPEND_ONLY, MATCHING],
        [
            Change(
                "figure-8",
                say(
                    "A leader commits any entry that a majority has, even of an earlier term.",
                    "只要过半数节点拥有某个条目，领导者就提交它，即使它属于之前的任期。",
                ),
                scenarios.old_entry,
                say(
                    "A node without that entry, but with a higher last term, can still win (figure 8).",
                    "没有该条目但末尾任期更高的节点仍然可能当选（图 8）。",
                ),
            )
        ],
    ),
    (
        ELECTION,
        [MATCHING, COMPLETENESS, MACHINE],
        [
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
    (
        COMPLETENESS,
        [ELECTION, APPEND_ONLY, MATCHING],
        [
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
    (
        MATCHING,
        [ELECTION, APPEND_ONLY],
        [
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
    (
        MACHINE,
        [ELECTION, APPEND_ONLY, MATCHING, COMPLETENESS],
        [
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
MISTAKES = [change.version for _, _, changes in CASES for change in changes]


def script(scene: Scene, seed: int) -> Draft:
    broken, others, changes = CASES[seed % len(CASES)]
    change = changes[seed // len(CASES) % len(changes)]
    scenario = change.scenario(scene)
    right, wrong = scenario.play(scene, change.version)
    scene.end()
    assert not any(one.check(right) for one in PROPERTIES)
    found = [(one, violation) for one in PROPERTIES if (violation := one.check(wrong))]
    need([one for one, _ in found] == ([broken] if broken else []))
    logs = logs_of(right[0].nodes)
    if broken:
        result = found[0][1]
        options = [
            Option(broken.name, True, change.effect),
            Option(NONE, False, change.effect, [change.version]),
        ]
        reason = (
            say(
                "It can break, too, but only after a term has had two leaders.",
                "它也可能被破坏，但要先有一个任期出现两个领导者。",
            )
            if broken is ELECTION
            else say("This property still holds.", "这个性质仍然成立。")
        )
        options += [
            Option(one.name, False, reason if broken is ELECTION else join([reason, one.basis]))
            for one in scene.some(others, 2, 2)
        ]
    else:
        assert set(winners(scene, logs, change.version)) <= set(winners(scene, logs))
        assert all(
            node.role != LEADER or node == wrong[0].nodes[node.id]
            for node in wrong[-1].nodes.values()
        )
        result = say("Nobody wins.", "没有节点当选。")
        options = [Option(NONE, True, STRICTER)]
        options += [Option(one.name, False, STRICTER) for one in scene.some(others, 3, 3)]
    then, other = scene.one([(case[0], case[2][0]) for case in CASES if case[0] is not broken])
    return Draft(
        join([say("Raft is changed in one rule:", "Raft 的一条规则被改成："), change.text]),
        say("Which safety property can break first?", "哪个安全性质可能最先被破坏？"),
        options,
        [
            spelled(logs),
            *(step.text for step in scenario.steps),
            join([say("With the change:", "改动的结果："), result]),
            join([say("The run keeps the rule:", "这次运行遵守原来的规则："), scenario.outcome]),
        ],
        FollowUp(
            join([say("And if this is the change?", "如果改动是下面这样呢？"), other.text]),
            join([then.name if then else NONE, other.effect]),
        ),
    )
