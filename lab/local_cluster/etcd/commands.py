# SPDX-License-Identifier: Apache-2.0
"""The prompt for bin/etcd: it adds `cut`, `heal`, `log` and `restart NAME slow`, and describes the
replication of each put."""

import contextlib
import http.client
import sys
import time
from functools import partial

from lab.base.layout import columns_of, wrap
from lab.local_cluster.cluster import Cluster
from lab.local_cluster.etcd.log_order import SETTLE_SECONDS, LogMerger
from lab.local_cluster.etcd.proxy import Proxy
from lab.local_cluster.etcd.replication import Put, Replication, Wording, log_table, replication_of
from lab.local_cluster.etcd.reports import Reports, now_us
from lab.local_cluster.kv_request import TIMEOUT_SECONDS, Request
from lab.local_cluster.member import Member
from lab.local_cluster.prompt import Prompt
from lab.local_cluster.terminal import Terminal

REPORT_TIMEOUT_SECONDS = 3  # a member reports its state at least twice a second
VERSION_TIMEOUT_SECONDS = 3  # the first leader appends the version after one second


class ReportingCluster(Cluster):
    """A cluster whose members can be cut off, and report what their Raft does."""

    can_cut = True
    help = "help-etcd"
    has_steps = False  # whether this tree has the blanks r1 to r4

    def __init__(self, members: list[Member], terminal: Terminal, logs: LogMerger) -> None:
        super().__init__(members, terminal)
        self.logs = logs
        self.names: dict[str, str] = {}  # by member id, with all 16 digits
        self.slow: set[Member] = set()  # these have a long election timeout
        self.proxy = Proxy(members)
        self.reports = Reports(members)
        for member in members:
            member.cut_file.unlink(missing_ok=True)

    def start(self, member: Member) -> None:
        super().start(member)
        if member.process:
            self.reports.follow(member)

    def poll(self) -> None:
        super().poll()
        self.reports.update()

    def cut(self, member: Member) -> None:
        super().cut(member)
        self.proxy.cut(member)

    def heal(self, member: Member) -> None:
        self.proxy.heal(member)
        super().heal(member)


def knows_version(member: Member) -> bool:
    connection = http.client.HTTPConnection("127.0.0.1", member.port, timeout=1)
    with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
        connection.request("GET", "/version")
        return b"not_decided" not in connection.getresponse().read()
    return False


class EtcdPrompt(Prompt):
    cluster: ReportingCluster
    put: Put | None = None  # the current request, unless it is a get
    has_waited_for_setup = False

    def run(self, word: str, args: list[str]) -> None:
        if word == "log" and not args:
            self.log()
        elif word == "restart" and args[1:] == ["slow"]:
            for member in self.choose_members(word, args[0]):
                self.restart(member, is_slow=True)
        else:
            super().run(word, args)

    def control(self, member: Member, command: str) -> None:
        if command == "restart":
            self.restart(member, is_slow=False)
        else:
            super().control(member, command)

    def restart(self, member: Member, is_slow: bool) -> None:
        self.cluster.slow.discard(member)
        if is_slow:
            self.cluster.slow.add(member)
        super().control(member, "restart")

    def show_earlier_events(self) -> None:
        """An answer must not precede the election that made it possible."""
        self.wait_for(self.cluster.logs.is_empty, 2 * SETTLE_SECONDS)

    def wait_for_setup(self) -> None:
        """The last entry of a new cluster's setup is its version. A leader that can't commit that
        entry appends it again each second, which would bury the user's entries."""
        leader = self.cluster.leader()
        if leader and leader.is_active() and not self.has_waited_for_setup:
            self.has_waited_for_setup = True
            self.wait_for(partial(knows_version, leader), VERSION_TIMEOUT_SECONDS)

    def cut(self, name: str = "") -> None:
        if not name or not self.has_waited_for_setup:
            self.wait_for(self.is_election_over, TIMEOUT_SECONDS)
        self.wait_for_setup()
        super().cut(name)

    # --- log -------------------------------------------------------------------------------

    def log(self) -> None:
        reports = self.cluster.reports
        asked_us = now_us()
        self.wait_for(lambda: reports.are_newer_than(asked_us), REPORT_TIMEOUT_SECONDS)
        self.show_earlier_events()

        reporting = [report for report in reports.of.values() if report.state]
        if reporting:
            blocks = log_table(reporting, self.terminal, columns_of(sys.stdout))
            for block in blocks:
                if block is not blocks[0]:
                    self.terminal.write_line()
                for report, row in zip(reporting, block, strict=True):
                    self.terminal.write_line(self.terminal.paint(row, report.name))

        for member, report in reports.of.items():
            if not report.state:
                self.terminal.say("no-report", member.name)
            elif not report.is_newer_than(asked_us):
                self.terminal.say("old-report", member.name)

    # --- put -------------------------------------------------------------------------------

    def send(self, member: Member, key: str, value: str | None) -> None:
        self.put = None
        if value is not None:
            self.wait_for_setup()
            self.cluster.poll()
            reports = self.cluster.reports.of
            older = {entry for report in reports.values() for entry in report.entries}
            self.put = Put(key, value, reports[member], now_us(), older)
        super().send(member, key, value)

    def replication(self) -> Replication | None:
        assert self.put
        return replication_of(self.put, list(self.cluster.reports.of.values()))

    def is_committed(self) -> bool:
        replication = self.replication()
        return replication is not None and replication.is_committed

    def wait_for_answer(self, request: Request) -> None:
        """A put that gets no answer is described early, and again if it gets further."""
        if not self.put:
            super().wait_for_answer(request)
            self.show_earlier_events()
            return

        deadline = time.monotonic() + TIMEOUT_SECONDS
        self.wait_for(request.is_answered, 1)
        shown = self.show_put("")
        self.wait_for(request.is_answered, deadline - time.monotonic())
        self.show_put(shown)

    def show_put(self, shown: str) -> str:
        """Shows the put's progress, unless that is the text `shown`. Returns: the text."""
        assert self.put
        cluster = self.cluster
        asked_us = now_us()
        self.wait_for(
            lambda: self.is_committed() or cluster.reports.are_newer_than(asked_us),
            REPORT_TIMEOUT_SECONDS,
        )
        self.show_earlier_events()
        replication = self.replication()
        if not replication:
            return shown

        names = {member_id.lstrip("0"): name for member_id, name in cluster.names.items()}
        wording = Wording(self.terminal, names, cluster.has_steps)
        text = wording.describe(self.put, replication, len(cluster.members))
        if text != shown:
            for line in wrap(text, columns_of(sys.stdout)):
                self.terminal.write_line(line)
        return text
