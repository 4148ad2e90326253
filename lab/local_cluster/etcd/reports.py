# SPDX-License-Identifier: Apache-2.0
"""The members' own reports: the lines of /lab/events, which server/etcdserver/trace.h describes.

A real etcd reports nothing, and neither does a member with authentication."""

import collections
import contextlib
import dataclasses
import http.client
import json
import queue
import threading
import time
from typing import Any

from lab.local_cluster.etcd.proxy import MEMBER_HOST
from lab.local_cluster.member import Member

Line = dict[str, Any]
LINES_MAX = 2000  # of each member; as many as the member itself keeps
ENTRIES_MAX = 256
RETRY_SECONDS = 0.05


@dataclasses.dataclass
class Report:
    """The reports of one member."""

    name: str
    id: str = ""
    state: Line | None = None  # the latest
    # Its states and messages, oldest first.
    lines: collections.deque[Line] = dataclasses.field(
        default_factory=lambda: collections.deque(maxlen=LINES_MAX)
    )
    entries: dict[tuple[int, int], Line] = dataclasses.field(default_factory=dict)  # term, index

    def add(self, line: Line) -> None:
        self.id = line.get("id", self.id)
        if "entry" in line:
            self.entries[line["term"], line["entry"]] = line
            if len(self.entries) > ENTRIES_MAX:
                del self.entries[next(iter(self.entries))]
        elif "at" in line:
            self.lines.append(line)
        if "state" in line:
            self.state = line

    def is_newer_than(self, time_us: int) -> bool:
        return self.state is not None and self.state["at"] > time_us


def now_us() -> int:
    """The clock of the field "at"."""
    return time.time_ns() // 1000


class Reports:
    def __init__(self, members: list[Member]) -> None:
        self.of = {member: Report(member.name) for member in members}
        self.arrived: queue.SimpleQueue[tuple[Member, Line]] = queue.SimpleQueue()
        self.refusing: set[Member] = set()  # these will report nothing until they restart

    def follow(self, member: Member) -> None:
        """Reads the reports of the member's new process, in a thread that ends with it."""
        self.refusing.discard(member)
        threading.Thread(target=self.read, args=[member], daemon=True).start()

    def read(self, member: Member) -> None:
        process = member.process
        while member.process is process and member not in self.refusing:
            connection = http.client.HTTPConnection(MEMBER_HOST, member.port + 1)
            errors = contextlib.suppress(OSError, ValueError, http.client.HTTPException)
            with contextlib.closing(connection), errors:
                connection.request("GET", "/lab/events")
                response = connection.getresponse()
                if response.status in (401, 403, 404):
                    self.refusing.add(member)
                    return
                for text in response:
                    self.arrived.put((member, json.loads(text)))
            time.sleep(RETRY_SECONDS)

    def update(self) -> None:
        while not self.arrived.empty():
            member, line = self.arrived.get()
            self.of[member].add(line)

    def are_newer_than(self, time_us: int) -> bool:
        """Whether each member that can report has reported its state after this time."""
        return all(
            report.is_newer_than(time_us)
            for member, report in self.of.items()
            if member.is_active() and member not in self.refusing
        )
