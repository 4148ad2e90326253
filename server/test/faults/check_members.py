# SPDX-License-Identifier: Apache-2.0
"""What members have in the end."""

import itertools
from typing import Iterator

from server.test.faults.history import NOTHING, State
from server.test.faults.promises import LOG, SAME, VOTE, Violation
from server.test.faults.truth import Truth
from server.test.faults.wal import Log


def check_state(name: str, state: State, truth: Truth) -> Iterator[Violation]:
    """A member has of each key what was written last."""
    for key in sorted(truth.keys.keys() | state.keys()):
        wanted = truth.pair(key, truth.last)
        if wanted != state.get(key, NOTHING):
            yield Violation(
                SAME,
                f"of {key}, member {name} has {state.get(key)}; the last was {wanted}",
                member=name,
            )


def check_member_lists(lists: dict[str, list[str]]) -> Iterator[Violation]:
    """After a linearizable read, all members list the same members."""
    for (name, listed), (other, theirs) in itertools.pairwise(lists.items()):
        if listed != theirs:
            yield Violation(
                SAME,
                f"member {name} lists {listed}, and member {other} lists {theirs}",
                member=other,
            )


def check_logs(logs: dict[str, Log]) -> Iterator[Violation]:
    """Members agree on what they know to be committed, and none has voted twice."""
    committed: dict[int, tuple[str, str]] = {}
    for name, log in logs.items():
        for index, entry in log.entries.items():
            other, same = (
                committed.setdefault(index, (name, entry)) if index <= log.commit else (name, entry)
            )
            if same != entry:
                yield Violation(
                    LOG,
                    f"entry {index} is {entry} at member {name}, and {same} at member {other}",
                    member=name,
                )
                break
        for (term, vote), (later, other_vote) in itertools.pairwise(log.votes):
            if later < term or later == term and vote not in (0, other_vote):
                yield Violation(
                    VOTE,
                    f"member {name} has saved that it voted for {vote:x} in term {term}, and then "
                    f"for {other_vote:x} in term {later}",
                    member=name,
                )
