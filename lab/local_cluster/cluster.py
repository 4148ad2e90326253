# SPDX-License-Identifier: Apache-2.0
"""The members and their events. A subclass knows the server's flags and its log."""

import abc
import signal
import subprocess
import time
from collections.abc import Sequence

from lab.local_cluster.member import Member
from lab.local_cluster.terminal import Terminal

ENDS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
# The time that a member gets to shut down.
GRACE_SECONDS = 10
EVENT_COLOURS = {
    "leads": "bold",
    "steps-down": "bold",
    "ended": "warn",
    "too-old": "warn",
    "logs-error": "warn",
    "is-paused": "warn",
    "would-vote": "dim",
    "would-not-vote": "dim",
    "connected": "dim",
    "is-cut": "warn",
}
# A member without a majority repeats these every second or two.
REPEATED_EVENTS = ("times-out", "asks-at-once", "would-vote", "would-not-vote")
# After these, such an event is shown again.
TURNING_EVENTS = ("leads", "starts", "ended", "is-paused", "is-running", "is-cut", "is-healed")


class Cluster(abc.ABC):
    quits_after_input = False  # whether Ctrl-D, or the end of piped commands, means `quit`
    can_cut = False  # whether the prompt has `cut` and `heal`
    help = "help"  # the message that lists the commands
    lists_commands_later = False  # whether the subclass shows that message when it is ready

    def __init__(self, members: list[Member], terminal: Terminal) -> None:
        self.members = members
        self.terminal = terminal
        self.leaders: dict[Member, int] = {}  # with their terms, until they step down or end
        self.shown: set[tuple[Member, str]] = set()  # repeated events since the last turning one
        self.cut_off: set[Member] = set()

    @abc.abstractmethod
    def introduce(self) -> None:
        """Shows how to use the cluster from another terminal."""

    @abc.abstractmethod
    def launch(self, member: Member) -> None:
        """Calls member.start(), or shows the reason why the member can't start."""

    @abc.abstractmethod
    def show_logs(self) -> None:
        """Calls event() for the new lines of the logs."""

    @abc.abstractmethod
    def status_of(self, member: Member) -> tuple[str, list[int]] | None:
        """The key of its role, and [term, committed, applied]. None if it does not answer."""

    def event(self, member: Member, key: str, *values: str) -> None:
        """Shows a message of words.py. "steps-down" is shown only for a leader, and a repeated
        event only once."""
        if key == "steps-down" and member not in self.leaders:
            return
        if key == "leads":
            self.leaders[member] = int(values[0])
        elif key in ("steps-down", "ended"):
            self.leaders.pop(member, None)
        text = self.terminal.text(key, *values)
        if (member, text) in self.shown:
            return
        if key in REPEATED_EVENTS:
            self.shown.add((member, text))
        elif key in TURNING_EVENTS:
            self.shown.clear()
        self.terminal.report(member.name, text, EVENT_COLOURS.get(key, ""))

    def active(self) -> list[Member]:
        return [member for member in self.members if member.is_active()]

    def connected(self) -> list[Member]:
        """The active members that can reach each other."""
        return [member for member in self.active() if member not in self.cut_off]

    def main_group(self) -> list[Member]:
        """The Raft group that a command without a name applies to."""
        return self.members

    def has_majority(self, group: Sequence[Member] = ()) -> bool:
        group = group or self.main_group()
        connected = set(group).intersection(self.connected())
        return len(connected) > len(group) // 2

    def leader(self, group: Sequence[Member] = ()) -> Member | None:
        """The leader with the highest term. It may be paused."""
        group = group or self.main_group()
        leaders = [member for member in self.leaders if member in group]
        if not leaders:
            return None
        return max(leaders, key=lambda member: self.leaders[member])

    def cut(self, member: Member) -> None:
        """Raises OSError."""
        member.cut_file.touch()
        self.cut_off.add(member)

    def heal(self, member: Member) -> None:
        member.cut_file.unlink(missing_ok=True)
        self.cut_off.discard(member)

    def start(self, member: Member) -> None:
        self.launch(member)
        if member.process:
            self.event(member, "starts", str(member.process.pid))

    def poll(self) -> None:
        """Shows what has happened since the last call."""
        ended = [member for member in self.members if not member.runs()]
        self.show_logs()
        for member in ended:
            if member.process:
                self.on_exit(member, member.process.returncode)

    def on_exit(self, member: Member, status: int) -> None:
        member.process = None
        if -status in list(signal.Signals):
            how = signal.Signals(-status).name
        else:
            how = self.terminal.text("exit-status", status)
        self.event(member, "ended", how, member.name)

    def end(self) -> None:
        """Stops all members. Further signals are ignored meanwhile."""
        for number in ENDS:
            signal.signal(number, signal.SIG_IGN)

        end = time.monotonic() + GRACE_SECONDS
        # The leader is last. Otherwise it would wait for a stopping member to take over.
        for member in sorted(self.members, key=lambda member: member in self.leaders):
            member.signal(signal.SIGCONT)
            member.signal(signal.SIGTERM)
            if member.process:
                try:
                    member.process.wait(max(0.0, end - time.monotonic()))
                except subprocess.TimeoutExpired:
                    member.process.kill()
                    member.process.wait()
