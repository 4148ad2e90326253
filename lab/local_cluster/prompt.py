# SPDX-License-Identifier: Apache-2.0
"""The commands that you can type. They have the same names as in `gdb cluster`."""

import shlex
import signal
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor

from lab.base.layout import pad, pad_left, visible
from lab.local_cluster.cluster import GRACE_SECONDS, Cluster
from lab.local_cluster.kv_request import TIMEOUT_SECONDS, Request
from lab.local_cluster.member import Member

ALIASES = {"continue": "resume", "start": "restart", "raft-cluster": "status"}
CONTROLS = ("kill", "stop", "pause", "resume", "restart")
POLL_SECONDS = 0.05


def status_row(name: str, role: str, term: str, committed: str, applied: str) -> str:
    numbers = [pad_left(term, 4), pad_left(committed, 9), pad_left(applied, 7)]
    return "  ".join([pad(name, 6), pad(role, 9), *numbers])


class Prompt:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.terminal = cluster.terminal

    def obey(self, line: str) -> None:
        """Runs a typed command."""
        if not line.strip():
            return
        try:
            word, *args = shlex.split(line)
        except ValueError:
            self.terminal.say(self.cluster.help)
            return
        self.run(ALIASES.get(word, word), args)

    def run(self, word: str, args: list[str]) -> None:
        if word == "quit":
            raise KeyboardInterrupt
        if word == "status":
            self.status()
        elif word == "put" and len(args) in (2, 3):
            self.request(*args)
        elif word == "get" and len(args) in (1, 2):
            self.request(args[0], None, *args[1:])
        elif word in CONTROLS and len(args) <= 1:
            for member in self.choose_members(word, *args):
                self.control(member, word)
        elif word == "cut" and self.cluster.can_cut and len(args) <= 1:
            self.cut(*args)
        elif word == "heal" and self.cluster.can_cut and len(args) <= 1:
            self.heal(*args)
        else:
            self.terminal.say(self.cluster.help)

    def wait_for(self, condition: Callable[[], bool], seconds: float) -> None:
        """Shows the cluster's events until the condition holds, or the time is over."""
        deadline = time.monotonic() + seconds
        while not condition() and time.monotonic() < deadline:
            self.cluster.poll()
            time.sleep(POLL_SECONDS)
        self.cluster.poll()

    def row_of(self, member: Member) -> str:
        if not member.runs():
            state = "down"
        elif member.paused:
            state = "paused"
        else:
            state = "no-answer"
            status = self.cluster.status_of(member)
            if status:
                role, numbers = status
                return status_row(member.name, self.terminal.text(role), *map(str, numbers))
        return status_row(member.name, self.terminal.text(state), "-", "-", "-")

    def status(self) -> None:
        self.terminal.write_line()
        self.show_table(self.cluster.members)

    def show_table(self, members: list[Member]) -> None:
        with ThreadPoolExecutor() as pool:
            rows = list(pool.map(self.row_of, members))

        self.terminal.write_line(status_row(*self.terminal.text("heading").split(",")))
        for member, row in zip(members, rows, strict=True):
            note = "  " + self.terminal.text("cut-off") if member in self.cluster.cut_off else ""
            self.terminal.write_line(self.terminal.paint(row + note, member.name))
        self.terminal.write_line()

    def choose_members(self, command: str, name: str = "") -> list[Member]:
        """The members that a command applies to. If there are none, prints the reason."""
        members = self.cluster.members
        leader = self.cluster.leader()
        if name:
            chosen = [member for member in members if member.name == name]
            reason = "no-member"
        elif command in ("restart", "resume"):
            chosen = [member for member in members if not member.is_active()]
            reason = "all-up"
        elif command == "heal":
            chosen = [member for member in members if member in self.cluster.cut_off]
            reason = "none-cut"
        elif command == "request":
            candidates = self.cluster.connected() or self.cluster.active()
            chosen = [leader] if leader and leader in candidates else candidates[:1]
            reason = "none-runs"
        else:
            chosen = [leader] if leader else []
            reason = "none-leads"

        if not chosen:
            self.terminal.say(reason)
        return chosen

    def show_state(self, member: Member) -> None:
        if not member.runs():
            self.cluster.event(member, "is-down", member.name)
        else:
            self.cluster.event(member, "is-paused" if member.paused else "is-running", member.name)

    def control(self, member: Member, command: str) -> None:
        if command == "restart" and not member.runs():
            self.cluster.poll()  # shows how it has ended
            self.cluster.start(member)
        elif command == "restart" or not member.runs():
            self.show_state(member)
        elif command in ("kill", "stop"):
            member.paused = False
            member.signal(signal.SIGKILL if command == "kill" else signal.SIGTERM)
            member.signal(signal.SIGCONT)
            self.wait_for(lambda: not member.runs(), GRACE_SECONDS)
        else:
            member.paused = command == "pause"
            member.signal(signal.SIGSTOP if member.paused else signal.SIGCONT)
            self.show_state(member)

    def cut(self, name: str = "") -> None:
        for member in self.choose_members("cut", name):
            try:
                self.cluster.cut(member)
            except OSError as error:
                self.terminal.say("bad-folder", member.log.parent, error.strerror)
                return
            self.cluster.event(member, "is-cut", member.name)

    def heal(self, name: str = "") -> None:
        for member in self.choose_members("heal", name):
            self.cluster.heal(member)
            self.cluster.event(member, "is-healed")

    def is_election_over(self, group: Sequence[Member] = ()) -> bool:
        cluster = self.cluster
        return cluster.leader(group) in cluster.connected() or not cluster.has_majority(group)

    def request(self, key: str, value: str | None, name: str = "") -> None:
        cluster = self.cluster
        if not name and cluster.has_majority():
            # During an election, a follower would forward the request to the old leader.
            self.wait_for(self.is_election_over, TIMEOUT_SECONDS)
        for member in self.choose_members("request", name):
            if member.is_active():
                self.send(member, key, value)
            else:
                self.show_state(member)

    def wait_for_answer(self, request: Request) -> None:
        self.wait_for(request.is_answered, TIMEOUT_SECONDS)

    def wait_for_port(self, member: Member) -> None:
        self.wait_for(lambda: member.listens() or not member.runs(), TIMEOUT_SECONDS)

    def send(self, member: Member, key: str, value: str | None) -> None:
        self.wait_for_port(member)
        try:
            request = Request("127.0.0.1", member.port, key, value)
        except OSError as error:
            self.terminal.say("failed", self.terminal.translated(str(error)))
            return
        self.wait_for_answer(request)
        if not request.is_answered():
            request.connection.close()
            self.terminal.say("failed", self.terminal.text("no-answer"))
            return

        answer = request.answer()
        if "error" in answer:
            self.terminal.say("failed", self.terminal.translated(answer["error"]))
        elif answer["lines"]:
            self.terminal.write_line(visible("\n".join(answer["lines"])))
        else:
            self.terminal.say("no-key")
