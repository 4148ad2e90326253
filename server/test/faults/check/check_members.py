# SPDX-License-Identifier: Apache-2.0
"""Checks the data and the logs of the members at the end of a run."""

import itertools
import re
from typing import Iterator

from server.test.faults.model.history import NOTHING, State
from server.test.faults.model.promises import LOG, SAME, VOTE, Violation
from server.test.faults.model.store_history import StoreHistory
from server.test.faults.storage.wal import Log

ELECTED = re.compile(r" became leader at term (\d+)")
# The server's own checks log these texts. No fault of a schedule excuses them.
MISMATCHES = (
    "different entries in their logs",
    "found data inconsistency",
    "hash mismatch",
    "then hashes must match",
    "from follower must be less",
)


def check_state(name: str, state: State, store_history: StoreHistory) -> Iterator[Violation]:
    """A member has the latest value of each key."""
    for key in sorted(store_history.keys.keys() | state.keys()):
        wanted = store_history.pair(key, store_history.last)
        if wanted != state.get(key, NOTHING):
            what = f"member {name} has {key} = {state.get(key)}; the last write was {wanted}"
            yield Violation(SAME, what, member=name)


def check_member_lists(lists: dict[str, list[str]]) -> Iterator[Violation]:
    """After a linearizable read, all members list the same members."""
    for (name, listed), (other, theirs) in itertools.pairwise(lists.items()):
        if listed != theirs:
            what = f"member {name} lists {listed}, and member {other} lists {theirs}"
            yield Violation(SAME, what, member=other)


def check_outputs(outputs: dict[str, str]) -> Iterator[Violation]:
    """A term has one leader, and no member has found that its data differs from a peer's."""
    leaders: dict[str, str] = {}  # by term
    for name, output in outputs.items():
        for term in ELECTED.findall(output):
            other = leaders.setdefault(term, name)
            if other != name:
                what = f"member {other} and member {name} both led in term {term}"
                yield Violation(VOTE, what, member=name)
        for text in MISMATCHES:
            if text in output:
                yield Violation(SAME, f'member {name} has logged "{text}"', member=name)


def check_logs(logs: dict[str, Log]) -> Iterator[Violation]:
    """Members agree on the committed entries, and none has voted twice in a term."""
    committed: dict[int, tuple[str, str]] = {}  # by index: the first member, and its entry
    for name, log in logs.items():
        for index, entry in log.entries.items():
            if index > log.commit:
                continue
            other, theirs = committed.setdefault(index, (name, entry))
            if theirs != entry:
                what = f"entry {index} is {entry} at member {name}, and {theirs} at member {other}"
                yield Violation(LOG, what, member=name)
                break
        yield from check_votes(name, log)


def check_votes(name: str, log: Log) -> Iterator[Violation]:
    for (term, vote), (next_term, next_vote) in itertools.pairwise(log.votes):
        changed_vote = next_term == term and vote not in (0, next_vote)
        if next_term < term or changed_vote:
            what = (
                f"member {name} has saved that it voted for {vote:x} in term {term}, "
                f"and then for {next_vote:x} in term {next_term}"
            )
            yield Violation(VOTE, what, member=name)
