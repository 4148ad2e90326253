# SPDX-License-Identifier: Apache-2.0
"""The prompt's side of processes that run a student's code: it starts them, and shows their events,
their prints and the lines of a crash."""

import abc
import argparse
import collections
import ctypes
import json
import linecache
import os
import signal
import sys
import tempfile
import time
from pathlib import Path

from lab.local_cluster.cluster import Cluster
from lab.local_cluster.member import PR_SET_PDEATHSIG, Member
from lab.local_cluster.terminal import Terminal

from .compiler import Compiler, place_of
from .events import SETTINGS_VARIABLE, Fault, parse
from .words import WARNINGS

EXPLAIN_AFTER_SECONDS = 8  # the tests allow five for an election
# After each start, the prompt shows this much of a member's prints, and of its stack.
PRINTS_MAX = 10
PRINT_MAX_CHARACTERS = 500
FRAMES_MAX = 5


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--data", help="keep the data in this folder, and reuse it")
    parser.add_argument("--port", default="", help="the first port")
    parser.add_argument("--lang", choices=("en", "zh"), default="en")
    parser.add_argument("--build", default="build", help="the folder for compiled files")


def end_with_parent() -> None:
    """In case make is killed."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM)


def build_folder(parent: str) -> tempfile.TemporaryDirectory[str]:
    """A folder for libraries. The system's temporary folder may be mounted with noexec."""
    os.makedirs(parent, exist_ok=True)
    return tempfile.TemporaryDirectory(prefix="cluster-", dir=parent)


class StudentCluster(Cluster):
    quits_after_input = True
    module: str  # each member runs it
    warnings = WARNINGS

    def __init__(self, members: list[Member], terminal: Terminal, compiler: Compiler) -> None:
        super().__init__(members, terminal)
        self.compiler = compiler
        self.token = os.urandom(16).hex()
        self.code: dict[Member, str] = {}  # the library or the Python file that it runs
        self.prints: collections.Counter[Member] = collections.Counter()
        self.frames: collections.Counter[Member] = collections.Counter()
        self.leaderless_since = time.monotonic()
        self.explained = False
        self.lone_candidates: set[Member] = set()

    @abc.abstractmethod
    def code_of(self, member: Member) -> str:
        """The file that a member loads. Raises Fault."""

    @abc.abstractmethod
    def settings_of(self, member: Member) -> object:
        """A dataclass, for process.settings()."""

    def group_of(self, member: Member) -> list[Member]:
        return self.members

    def launch(self, member: Member) -> None:
        try:
            self.code[member] = self.code_of(member)
        except Fault as fault:
            self.terminal.say(*fault.args)
            return
        self.prints[member] = 0
        self.frames[member] = 0
        settings = json.dumps(vars(self.settings_of(member)))
        variables = {SETTINGS_VARIABLE: settings, "RAFTLAB_LANG": self.terminal.lang}
        member.start([sys.executable, "-BSu", "-Xutf8", "-m", self.module], os.environ | variables)

    def show_logs(self) -> None:
        """Shows the new lines of all logs, in the order of their events."""
        lines = []
        for member in self.members:
            timestamp = 0.0  # a print has the time of the event before it
            for raw in member.new_lines():
                printed, event = parse(raw.decode(errors="replace"))
                if event:
                    timestamp = event.pop(0)
                lines.append((timestamp, member, printed, event))

        for _, member, printed, event in sorted(lines, key=lambda line: line[0]):
            if printed:
                self.show_print(member, printed)
            if event:
                self.show_event(member, *event)
        self.explain()

    def show_print(self, member: Member, text: str) -> None:
        self.prints[member] += 1
        if self.prints[member] <= PRINTS_MAX:
            self.terminal.report(member.name, text[:PRINT_MAX_CHARACTERS], "dim")
        elif self.prints[member] == PRINTS_MAX + 1:
            self.event(member, "prints-more", str(member.log))

    def show_event(self, member: Member, key: str, *values: str) -> None:
        if key == "offset":
            self.show_offset(member, *values)
        elif key == "frame":
            self.show_frame(member, *values)
        elif key in self.warnings:
            self.terminal.report(member.name, self.terminal.text(key, *values), "warn")
        elif key == "candidate" and not self.can_win(member):
            self.show_futile_election(member, *values)
        else:
            self.event(member, key, *values)

    def can_win(self, member: Member) -> bool:
        return member not in self.cut_off and self.has_majority(self.group_of(member))

    def show_futile_election(self, member: Member, term: str) -> None:
        """A lone member starts several elections a second, which would disturb your typing."""
        if member not in self.lone_candidates:
            self.lone_candidates.add(member)
            self.event(member, "candidate", term)
            self.event(member, "no-majority")

    def show_offset(self, member: Member, offset: str) -> None:
        if self.frames[member] < FRAMES_MAX:
            place = place_of(self.code[member], offset)
            if place:
                self.show_frame(member, *place)

    def show_frame(self, member: Member, file: str, line: str, function: str) -> None:
        self.frames[member] += 1
        if self.frames[member] <= FRAMES_MAX:
            linecache.clearcache()  # checkcache() would go by the date
            code = linecache.getline(file, int(line)).strip()
            self.event(member, "frame", Path(file).name, line, function, code)

    def explain(self) -> None:
        self.lone_candidates = {each for each in self.lone_candidates if not self.can_win(each)}
        if self.leader() in self.active() or not self.has_majority():
            self.leaderless_since = time.monotonic()
        if not self.explained and time.monotonic() - self.leaderless_since > EXPLAIN_AFTER_SECONDS:
            self.explained = True
            self.terminal.say("leaderless")
            self.terminal.say("needs-leader")
