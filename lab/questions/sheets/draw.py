# SPDX-License-Identifier: Apache-2.0
"""Chooses the kinds and the seeds of the questions. The teacher's seed decides everything."""

import hashlib
from collections import Counter
from collections.abc import Iterable

from lab.questions.question import is_control

Wanted = tuple[str, int]  # the kind and the seed of a question
Kinds = dict[str, list[str]]  # the kinds of each topic

SEEDS = range(100_000, 1_000_000)  # far from the small seeds of the questions for practice
# A student with any of a topic's most common misconceptions fails each of these kinds, except in a
# control. compute/misconceptions_test.py lists the misconceptions.
CORE = {
    "vote-logs",
    "vote-election",
    "term-timeouts",
    "term-vote",
    "match-late",
    "commit-old-term",
    "commit-old-entry",
    "restart-vote",
    "restart-state",
    "read-confirm",
    "read-deposed",
}


def hash_of(*causes: object) -> int:
    """A random number that depends only on its causes, in every version of Python."""
    return int.from_bytes(hashlib.sha256("\n".join(map(str, causes)).encode()).digest()[:8], "big")


def shuffled(names: Iterable[str], *causes: object) -> list[str]:
    return sorted(names, key=lambda name: hash_of(*causes, name))


def shares(kinds: Kinds, count: int, *causes: object) -> dict[str, int]:
    """The number of questions for each topic. The numbers differ by at most one."""
    topics = shuffled(kinds, *causes, "topics")
    return Counter(topics[at % len(topics)] for at in range(count))


def _in_turn(order: list[str], count: int, *causes: object) -> list[Wanted]:
    """Questions of these kinds. No kind occurs again before all have occurred."""
    return [
        (kind, SEEDS[(hash_of(*causes, kind) + at) % len(SEEDS)])
        for at in range(count)
        for kind in [order[at % len(order)]]
    ]


def _decisive(kind: str, seed: int) -> Wanted:
    """The question itself, or the next one if it is a control."""
    return kind, seed + is_control(seed)


def questions(kinds: list[str], count: int, *causes: object) -> list[Wanted]:
    """A student's questions on one topic. The first is of a core kind, if the topic has one, and no
    control."""
    order = shuffled(kinds, *causes, "kinds")
    core = [kind for kind in order if kind in CORE][:1]
    first, *rest = _in_turn(core + [kind for kind in order if kind not in core], count, *causes)
    return [_decisive(*first) if core else first, *rest]


def pools(
    kinds: list[str], share: int, size: int, *causes: object
) -> list[tuple[int, list[Wanted]]]:
    """A topic's groups of about `size` questions, for a platform that draws by itself. Each comes
    with the number of questions that a student gets from it. As on a sheet, one of them is of a
    core kind, and no control."""
    order = shuffled(kinds, *causes, "kinds")
    core = [kind for kind in order if kind in CORE]
    if not core:
        return [(share, _in_turn(order, size, *causes))]
    first = list(dict.fromkeys(_decisive(*one) for one in _in_turn(core, size, *causes, "core")))
    others = [kind for kind in order if kind not in core]
    rest = [
        one
        for one in _in_turn(others if share - 1 <= len(others) > 0 else order, size, *causes)
        if one not in first
    ]
    return [(1, first), (share - 1, rest)] if share > 1 else [(1, first)]


def sheet(kinds: Kinds, count: int, seed: int, student: str) -> list[Wanted]:
    """The questions of a student. They don't depend on the rest of the class."""
    wanted = [
        one
        for topic, share in shares(kinds, count, seed, student).items()
        for one in questions(kinds[topic], share, seed, student)
    ]
    return sorted(wanted, key=lambda one: hash_of(seed, student, *one))


def seating(sheets: list[list[Wanted]]) -> list[int]:
    """An order of the sheets in which neighbours share few kinds, as indexes into the list."""
    kinds = [{kind for kind, _ in one} for one in sheets]

    def shared(left: int | None, right: int | None) -> int:
        return 0 if left is None or right is None else len(kinds[left] & kinds[right]) ** 2

    # Reverse a part of the row as long as that helps. Each reversal lowers the sum of shared(), so
    # this ends.
    row: list[int | None] = [None, *range(len(sheets)), None]
    has_improved = True
    while has_improved:
        has_improved = False
        for i in range(1, len(row) - 1):
            for j in range(i + 1, len(row) - 1):
                now = shared(row[i - 1], row[i]) + shared(row[j], row[j + 1])
                if now and shared(row[i - 1], row[j]) + shared(row[i], row[j + 1]) < now:
                    row[i : j + 1] = reversed(row[i : j + 1])
                    has_improved = True
    return [at for at in row if at is not None]
