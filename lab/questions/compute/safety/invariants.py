# SPDX-License-Identifier: Apache-2.0
"""Checks of logs and of runs. Each returns a sentence on the violation, or None."""

from itertools import combinations

from lab.questions.compute.safety.kind import Logs
from lab.questions.compute.state import LEADER, View
from lab.questions.compute.words import say, terms
from lab.questions.question import Words


def falling_terms(logs: Logs) -> Words | None:
    return next(
        (
            say(
                f"Node {one} has term {log[at]} after term {log[at - 1]}. A leader appends entries of its own "
                "term, and no entry in its log has a higher term.",
                f"节点 {one} 的日志中任期 {log[at]} 排在任期 {log[at - 1]} 之后。领导者只追加自己任期的条目，"
                "而它的日志中没有任期更高的条目。",
            )
            for one, log in logs.items()
            for at in range(1, len(log))
            if log[at] < log[at - 1]
        ),
        None,
    )


def log_matching(logs: Logs) -> Words | None:
    return next(
        (
            say(
                f"Nodes {a} and {b} both have term {term} at index {index}, but they differ before it.",
                f"节点 {a} 和 {b} 在索引 {index} 处的任期都是 {term}，但之前的条目不同。",
            )
            for a, b in combinations(logs, 2)
            for index, (term, other) in enumerate(zip(logs[a], logs[b]), 1)
            if term == other and logs[a][:index] != logs[b][:index]
        ),
        None,
    )


def no_voter(logs: Logs) -> Words | None:
    """Whether the highest term can't have had a leader, among three nodes.

    One newer entry of a lower term proves nothing: the voter may have got it later, as in figure 8.
    But the node that did not vote can't have kept two entries that conflict."""
    a, b, node = sorted(logs, key=lambda one: logs[one][-1])
    term = logs[node][-1]
    before = logs[node][: logs[node].index(term)]
    are_newer = all(
        term > logs[one][-1] and (logs[one][-1], len(logs[one])) > (before[-1], len(before))
        for one in (a, b)
    )
    if not are_newer or logs[a] == logs[b][: len(logs[a])] or logs[b] == logs[a][: len(logs[b])]:
        return None
    return say(
        f"Node {node} campaigned for term {term} with the log {terms(before)}. Nodes {a} and {b} have more "
        "up-to-date entries of earlier terms, so both refused. Neither can have got these entries from the "
        "other after the vote, because they conflict.",
        f"节点 {node} 竞选任期 {term} 时的日志是 {terms(before)}。节点 {a} 和 {b} 都有属于之前任期、但比它新的条目，"
        "所以都会拒绝。这些条目互相冲突，所以不可能是投票之后才从对方得到的。",
    )


def election_safety(views: list[View]) -> Words | None:
    leaders = sorted(
        {
            (node.term, node.id)
            for view in views
            for node in view.nodes.values()
            if node.role == LEADER
        }
    )
    return next(
        (
            say(
                f"Nodes {a} and {b} both lead term {term}.",
                f"节点 {a} 和 {b} 都是任期 {term} 的领导者。",
            )
            for (term, a), (other, b) in zip(leaders, leaders[1:])
            if term == other
        ),
        None,
    )


def append_only(views: list[View]) -> Words | None:
    return next(
        (
            say(
                f"Node {old.id} changes its log while it leads.",
                f"节点 {old.id} 在领导期间改写了自己的日志。",
            )
            for before, after in zip(views, views[1:])
            for old, new in zip(before.nodes.values(), after.nodes.values())
            if old.role == new.role == LEADER
            and old.term == new.term
            and new.log[: len(old.log)] != old.log
        ),
        None,
    )


def leader_completeness(views: list[View]) -> Words | None:
    leaders = [node for view in views for node in view.nodes.values() if node.role == LEADER]
    return next(
        (
            say(
                f"Node {new.id} leads term {new.term} without entry {old.commit}, which node {old.id} has "
                f"committed in term {old.term}.",
                f"节点 {new.id} 成为任期 {new.term} 的领导者，却没有节点 {old.id} 在任期 {old.term} 提交的条目 {old.commit}。",
            )
            for old in leaders
            for new in leaders
            if new.term > old.term and new.log[: old.commit] != old.log[: old.commit]
        ),
        None,
    )


def state_machine_safety(views: list[View]) -> Words | None:
    """A node applies the entries up to its commitIndex."""
    return next(
        (
            say(
                f"Nodes {a.id} and {b.id} apply different entries at index {index}.",
                f"节点 {a.id} 和 {b.id} 在索引 {index} 处应用了不同的条目。",
            )
            for a, b in combinations([node for view in views for node in view.nodes.values()], 2)
            for index, (term, other) in enumerate(zip(a.log[: a.commit], b.log[: b.commit]), 1)
            if term != other
        ),
        None,
    )
