# SPDX-License-Identifier: Apache-2.0
"""Checks of logs and of runs. Each returns a sentence on the violation, or None."""

from collections.abc import Iterator
from itertools import combinations, pairwise, product

from lab.questions.compute.safety.kind import Logs
from lab.questions.compute.state import LEADER, LogEnd, Node, View
from lab.questions.compute.words import say, terms
from lab.questions.question import Words


def conflict(log: list[int], other: list[int]) -> int | None:
    """The first index at which two logs have different terms."""
    for index, (term, other_term) in enumerate(zip(log, other, strict=False), 1):
        if term != other_term:
            return index
    return None


def _states(views: list[View]) -> Iterator[Node]:
    """Each state of each node in a run."""
    for view in views:
        yield from view.nodes.values()


def falling_terms(logs: Logs) -> Words | None:
    for node, log in logs.items():
        for previous, term in pairwise(log):
            if term < previous:
                return say(
                    f"Node {node} has term {term} after term {previous}. A leader appends entries "
                    "of its own term, and no entry in its log has a higher term.",
                    f"节点 {node} 的日志中任期 {term} 排在任期 {previous} 之后。"
                    "领导者只追加自己任期的条目，而它的日志中没有任期更高的条目。",
                )
    return None


def log_matching(logs: Logs) -> Words | None:
    for a, b in combinations(logs, 2):
        for index, (term, other) in enumerate(zip(logs[a], logs[b], strict=False), 1):
            if term == other and logs[a][:index] != logs[b][:index]:
                return say(
                    f"Nodes {a} and {b} both have term {term} at index {index}, "
                    "but they differ before it.",
                    f"节点 {a} 和 {b} 在索引 {index} 处的任期都是 {term}，但之前的条目不同。",
                )
    return None


def no_voter(logs: Logs) -> Words | None:
    """Whether the highest term can't have had a leader, among three nodes.

    One newer entry of a lower term proves nothing: the voter may have got it later, as in figure 8.
    But the node that did not vote can't have kept two entries that conflict."""
    a, b, node = sorted(logs, key=lambda one: logs[one][-1])
    term = logs[node][-1]
    before = logs[node][: logs[node].index(term)]
    for voter in (a, b):
        last = LogEnd.of(logs[voter])
        would_refuse = last.term < term and last > LogEnd.of(before)
        if not would_refuse:
            return None
    if not conflict(logs[a], logs[b]):
        return None

    return say(
        f"Node {node} campaigned for term {term} with the log {terms(before)}. "
        f"Nodes {a} and {b} have more up-to-date entries of earlier terms, so both refused. "
        "Neither can have got these entries from the other after the vote, because they conflict.",
        f"节点 {node} 竞选任期 {term} 时的日志是 {terms(before)}。"
        f"节点 {a} 和 {b} 都有属于之前任期、但比它新的条目，所以都会拒绝。"
        "这些条目互相冲突，所以不可能是投票之后才从对方得到的。",
    )


def election_safety(views: list[View]) -> Words | None:
    leaders = {(node.term, node.id) for node in _states(views) if node.role == LEADER}
    for (term, a), (next_term, b) in pairwise(sorted(leaders)):
        if term == next_term:
            return say(
                f"Nodes {a} and {b} both lead term {term}.",
                f"节点 {a} 和 {b} 都是任期 {term} 的领导者。",
            )
    return None


def append_only(views: list[View]) -> Words | None:
    for before, after in pairwise(views):
        for old, new in zip(before.nodes.values(), after.nodes.values(), strict=False):
            keeps_leading = old.role == new.role == LEADER and old.term == new.term
            if keeps_leading and new.log[: len(old.log)] != old.log:
                return say(
                    f"Node {old.id} changes its log while it leads.",
                    f"节点 {old.id} 在领导期间改写了自己的日志。",
                )
    return None


def leader_completeness(views: list[View]) -> Words | None:
    leaders = [node for node in _states(views) if node.role == LEADER]
    for old, new in product(leaders, leaders):
        if new.term > old.term and new.log[: old.commit] != old.log[: old.commit]:
            return say(
                f"Node {new.id} leads term {new.term} without entry {old.commit}, "
                f"which node {old.id} has committed in term {old.term}.",
                f"节点 {new.id} 成为任期 {new.term} 的领导者，"
                f"却没有节点 {old.id} 在任期 {old.term} 提交的条目 {old.commit}。",
            )
    return None


def state_machine_safety(views: list[View]) -> Words | None:
    """A node applies the entries up to its commitIndex."""
    for a, b in combinations(_states(views), 2):
        index = conflict(a.log[: a.commit], b.log[: b.commit])
        if index:
            return say(
                f"Nodes {a.id} and {b.id} apply different entries at index {index}.",
                f"节点 {a.id} 和 {b.id} 在索引 {index} 处应用了不同的条目。",
            )
    return None
