# SPDX-License-Identifier: Apache-2.0
"""Chooses the kinds and the seeds of the questions. The teacher's seed decides everything."""

import hashlib
from collections import Counter
from collections.abc import Iterable
from itertools import combinations

from lab.questions.question import BALANCED_SEEDS

Wanted = tuple[str, int]  # the kind and the seed of a question
Kinds = dict[str, list[str]]  # the kinds of each topic

SEEDS = range(100_000, 1_000_000)  # far from the small seeds of the questions for practice
# Ten misconceptions that we expect to be common, as wrong versions. NOTICE names our sources.
# The one about reads has two forms.
COMMON = {
    "votes": ["longest-log-wins", "vote-log-check-term-only", "log-not-compared"],
    "terms": ["refusal-keeps-the-term", "vote-for-ever"],
    "matching": ["always-truncates", "gaps-are-filled-later"],
    "commit": ["figure-8"],
    "restarts": ["vote-not-read"],
    "reads": ["read-without-quorum", "reads-need-no-check"],
}
# A student with any of these fails each of the topic's kinds below.
CORE = {
    "vote-logs",
    "term-timeouts",
    "match-late",
    "commit-old-term",
    "commit-old-entry",
    "restart-vote",
    "restart-state",
    "read-confirm",
    "read-deposed",
}
# These kinds get balanced seeds, so their options don't reveal the answer (compute/balanced.py).
BALANCED = CORE | {
    "joint-commit",
    "joint-replies",
    "joint-election",
    "learner-commit",
    "safety-logs",
    "safety-rule",
}
ONLY_PRACTICE = {"safety-elected", "safety-entry"}  # their options reveal too much


def hash_of(*causes: object) -> int:
    """A random number that depends only on its causes, in every version of Python."""
    text = "\n".join(map(str, causes))
    digest = hashlib.sha256(text.encode()).digest()
    return int.from_bytes(digest[:8], "big")


def shuffled(names: Iterable[str], *causes: object) -> list[str]:
    return sorted(names, key=lambda name: hash_of(*causes, name))


def shares(kinds: Kinds, count: int, *causes: object) -> dict[str, int]:
    """The number of questions for each topic. The numbers differ by at most one."""
    topics = shuffled(kinds, *causes, "topics")
    return Counter(topics[at % len(topics)] for at in range(count))


def _in_turn(order: list[str], count: int, *causes: object) -> list[Wanted]:
    """Questions of these kinds. No kind occurs again before all have occurred."""
    wanted = []
    for at in range(count):
        kind = order[at % len(order)]
        if kind in BALANCED:
            seeds = BALANCED_SEEDS
            step = at // len(order)  # with consecutive seeds, safety-rule asks about other rules
        else:
            seeds = SEEDS
            step = at
        offset = hash_of(*causes, kind) + step
        wanted.append((kind, seeds[offset % len(seeds)]))
    return wanted


def _order(kinds: list[str], *causes: object) -> list[str]:
    return shuffled(set(kinds) - ONLY_PRACTICE, *causes, "kinds")


def questions(kinds: list[str], count: int, *causes: object) -> list[Wanted]:
    """A student's questions on one topic.

    If the topic has a core kind, the first question is of such a kind."""
    order = _order(kinds, *causes)
    core = [kind for kind in order if kind in CORE]
    if not core:
        return _in_turn(order, count, *causes)

    order.remove(core[0])
    return _in_turn([core[0], *order], count, *causes)


def pools(
    kinds: list[str], share: int, size: int, *causes: object
) -> list[tuple[int, list[Wanted]]]:
    """A topic's groups of about `size` questions, for a platform that draws by itself.

    Each group comes with the number of questions that a student gets from it. As on a sheet, one
    question is of a core kind."""
    order = _order(kinds, *causes)
    core = [kind for kind in order if kind in CORE]
    if not core:
        return [(share, _in_turn(order, size, *causes))]

    first = _in_turn(core, size, *causes, "core")
    remaining = share - 1
    if remaining <= 0:
        return [(1, first)]

    others = [kind for kind in order if kind not in core]
    further_kinds = others if len(others) >= remaining else order
    rest = [one for one in _in_turn(further_kinds, size, *causes) if one not in first]
    return [(1, first), (remaining, rest)]


def sheet(kinds: Kinds, count: int, seed: int, student: str) -> list[Wanted]:
    """The questions of a student. They don't depend on the rest of the class."""
    wanted = []
    for topic, share in shares(kinds, count, seed, student).items():
        wanted += questions(kinds[topic], share, seed, student)
    return sorted(wanted, key=lambda one: hash_of(seed, student, *one))


def seating(sheets: list[list[Wanted]]) -> list[int]:
    """An order of the sheets in which neighbours share few kinds, as indexes into the list."""
    kinds = [{kind for kind, _ in one} for one in sheets]

    def cost(left: int | None, right: int | None) -> int:
        if left is None or right is None:  # an end of the row
            return 0
        return len(kinds[left] & kinds[right]) ** 2

    # Reverse a part of the row as long as that lowers the total cost (2-opt).
    row: list[int | None] = [None, *range(len(sheets)), None]
    has_improved = True
    while has_improved:
        has_improved = False
        for i, j in combinations(range(1, len(row) - 1), 2):
            before = cost(row[i - 1], row[i]) + cost(row[j], row[j + 1])
            if before == 0:
                continue
            after = cost(row[i - 1], row[j]) + cost(row[i], row[j + 1])
            if after < before:
                row[i : j + 1] = reversed(row[i : j + 1])
                has_improved = True
    return [at for at in row if at is not None]
