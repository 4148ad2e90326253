# SPDX-License-Identifier: Apache-2.0
"""Describes a put, and the members' logs. Each clause needs a line of a member's report, so a wrong
raft.c gets a different description."""

import dataclasses
import itertools
import os

from lab.base.layout import GLUE, file_name, pad, width
from lab.local_cluster.etcd.reports import Line, Report
from lab.local_cluster.terminal import Terminal

SHOWN_ENTRIES_MAX = 12
SHOWN_TEXT_MAX = 12  # characters of a key or a value
ELLIPSIS = "…"


# --- a put ---------------------------------------------------------------------------------


@dataclasses.dataclass
class Put:
    """A put that the prompt sends to the member `receiver`."""

    key: str
    value: str
    receiver: Report
    sent_us: int
    older_entries: set[tuple[int, int]]

    def is_in(self, entry: Line) -> bool:
        if entry["does"] != "put" or (entry["term"], entry["entry"]) in self.older_entries:
            return False
        return is_report_of(self.key, entry["key"]) and is_report_of(self.value, entry["value"])


def is_report_of(text: str, reported: str | int) -> bool:
    """A member shortens a long text, and reports only the length of binary data."""
    if isinstance(reported, int):
        return len(os.fsencode(text)) == reported
    if reported.endswith(ELLIPSIS):
        return text.startswith(reported[:-1])
    return text == reported


@dataclasses.dataclass
class Replication:
    """The progress of one entry, until its leader commits it."""

    leader: Report
    term: int
    index: int
    is_sent: bool = False
    is_sent_at_once: bool = False  # not as the answer to a MsgHeartbeatResp
    stored_by: set[str] = dataclasses.field(default_factory=set)  # ids of the followers
    is_committed: bool = False

    def read(self, lines: list[Line]) -> None:
        """Reads the leader's lines since the put, up to the first one that shows the commit."""
        answered_heartbeat = set()
        for line in lines:
            if line["term"] != self.term:
                continue
            index = line.get("index", 0)
            last_index = index + line.get("entries", 0)
            if line.get("heard") == "MsgHeartbeatResp":
                answered_heartbeat.add(line["from"])
            elif line.get("heard") == "MsgAppResp":
                if index >= self.index and not line.get("reject"):
                    self.stored_by.add(line["from"])
            elif line.get("sent") == "MsgApp" and index < self.index <= last_index:
                self.is_sent = True
                self.is_sent_at_once |= line["to"] not in answered_heartbeat
            # Under load, a member leaves messages out of its report, but no states.
            for follower, match, *_ in line.get("followers", []):
                if match >= self.index and follower != self.leader.id:
                    self.stored_by.add(follower)
            if "heard" not in line and line.get("commit", 0) >= self.index:
                self.is_committed = True
                return


def replication_of(put: Put, reports: list[Report]) -> Replication | None:
    """None if no member reports that it has appended the put as the leader."""
    for report in reports:
        lines = [line for line in report.lines if line["at"] > put.sent_us]
        led_terms = {line["term"] for line in report.lines if line.get("state") == "StateLeader"}
        for (term, index), entry in report.entries.items():
            if term in led_terms and put.is_in(entry):
                replication = Replication(report, term, index)
                replication.read(lines)
                return replication
    return None


@dataclasses.dataclass
class Wording:
    terminal: Terminal
    names: dict[str, str]  # of the members, by id without leading zeros
    has_steps: bool  # whether the reader knows the blanks r1 to r4

    def clause(self, key: str, step: str, *values: object) -> str:
        text = self.terminal.text(key, *values)
        if step and self.has_steps:
            text += self.terminal.text("step", step)
        return text[0] + text[1:].replace(" ", GLUE)  # a line ends between two clauses

    def describe(self, put: Put, replication: Replication, member_count: int) -> str:
        leader = replication.leader.name
        clauses = []
        if put.receiver is not replication.leader:
            clauses.append(self.clause("forwards", "", put.receiver.name, leader))

        at_leader = self.clause("appends", "r1", leader, replication.term, replication.index)
        if replication.is_sent_at_once:
            at_leader += self.clause("sends", "r2")
        elif replication.is_sent:
            at_leader += self.clause("sends-late", "")
        clauses.append(at_leader)

        followers = sorted(self.names.get(each, each) for each in replication.stored_by)
        if not followers:
            clauses.append(self.clause("none-stores", ""))
        elif len(followers) == 1:
            clauses.append(self.clause("stores", "r3", *followers))
        else:
            clauses.append(
                self.clause("several-store", "r3", ", ".join(followers[:-1]), followers[-1])
            )

        copies = 1 + len(followers)
        if replication.is_committed:
            clauses.append(self.clause("commits", "r4", copies, member_count, leader))
        else:
            clauses.append(self.clause("does-not-commit", "", copies, member_count, leader))
        return self.terminal.text("semicolon").join(clauses)


# --- the logs ------------------------------------------------------------------------------


def terms_in(state: Line) -> dict[int, int]:
    """The terms of the last entries of a log, by index."""
    terms = {}
    ranges = itertools.pairwise([*state["log"], [state["last"] + 1, 0]])
    for (first, term), (end, _) in ranges:
        terms.update(dict.fromkeys(range(first, end), term))
    return terms


def shorten(text: str | int, terminal: Terminal) -> str:
    if isinstance(text, int):
        return terminal.text("bytes", text)
    if len(text) > SHOWN_TEXT_MAX:
        text = text[:SHOWN_TEXT_MAX] + ELLIPSIS
    return file_name(text)


def content_of(entry: Line | None, terminal: Terminal) -> str:
    if not entry:
        return "?"
    if entry["does"] == "put":
        return f"{shorten(entry['key'], terminal)}={shorten(entry['value'], terminal)}"
    if entry["does"] == "leads":
        return terminal.text("empty-entry")
    if entry["does"] in ("member", "cluster"):
        return terminal.text("setup-entry")
    return f"({entry['does']})"


def cells_of(report: Report, terminal: Terminal) -> dict[int, str]:
    """The descriptions of a member's entries, by index."""
    if not report.state:
        return {}
    cells = {}
    for index, term in terms_in(report.state).items():
        cells[index] = f"{term}/{index} {content_of(report.entries.get((term, index)), terminal)}"
        if index > report.state["commit"]:
            cells[index] += terminal.text("not-committed")
    return cells


def shown_indexes(reports: list[Report]) -> range:
    """The last entries, but not the cluster's own entries before the first put."""
    ends = [report.state["last"] for report in reports if report.state]
    puts = [
        index
        for report in reports
        for (_, index), entry in report.entries.items()
        if entry["does"] == "put"
    ]
    last = max(ends, default=0)
    first = min([*puts, *ends], default=1)
    return range(max(first, last - SHOWN_ENTRIES_MAX + 1, 1), last + 1)


def log_table(reports: list[Report], terminal: Terminal, columns: int) -> list[list[str]]:
    """Blocks with one row for each report. Entries with the same index are below each other."""
    logs = [cells_of(report, terminal) for report in reports]
    names = [report.name for report in reports]
    blocks = [names]
    for index in shown_indexes(reports):
        cells = [log.get(index, "") for log in logs]
        cell_width = max(map(width, cells))
        if blocks[-1] != names and width(blocks[-1][0]) + 2 + cell_width > columns:
            blocks.append(names)
        rows = zip(blocks[-1], cells, strict=True)
        blocks[-1] = [f"{row}  {pad(cell, cell_width)}" for row, cell in rows]
    return [[row.rstrip() for row in block] for block in blocks]
