# SPDX-License-Identifier: Apache-2.0
"""Merges the members' logs, so that a cause comes before its effect.

A thread of the member writes its log, so an effect can reach its file before the cause reaches
another file. Therefore each line waits a moment for older lines. The times have only milliseconds,
and a whole election can take less. Therefore a rank orders the lines with equal times."""

import collections
import dataclasses
import json
import time
from collections.abc import Callable, Iterator
from typing import Any

from lab.local_cluster.member import Member

SETTLE_SECONDS = 0.15
# The length of 2026-01-31T12:00:00.000. A real etcd may give more digits.
MILLISECONDS_END = 23


@dataclasses.dataclass
class Pending:
    order: tuple[str, int]  # its time and its rank
    due: float
    line: dict[str, Any]


class LogMerger:
    def __init__(self, members: list[Member], rank_of: Callable[[dict[str, Any]], int]) -> None:
        self.rank_of = rank_of
        self.queues: dict[Member, collections.deque[Pending]] = {
            member: collections.deque() for member in members
        }

    def read(self, member: Member) -> None:
        due = time.monotonic() + SETTLE_SECONDS
        for raw in member.new_lines():
            try:
                line = json.loads(raw)
                written = str(line["ts"])[:MILLISECONDS_END]
            except (ValueError, KeyError, TypeError):
                line = {"level": "error", "msg": raw.decode("utf-8", "replace")}
                written = ""
            self.queues[member].append(Pending((written, self.rank_of(line)), due, line))

    def is_empty(self) -> bool:
        return not any(self.queues.values())

    def next_lines(self) -> Iterator[tuple[Member, dict[str, Any]]]:
        """The lines that have waited long enough, and all that precede them. The last lines of a
        member that has ended don't wait. The lines of one member keep their order."""
        for member in self.queues:
            self.read(member)
        now = time.monotonic()
        while True:
            heads = {member: queue[0] for member, queue in self.queues.items() if queue}
            if all(head.due > now and member.runs() for member, head in heads.items()):
                return
            first = min(heads, key=lambda member: heads[member].order)
            yield first, self.queues[first].popleft().line
