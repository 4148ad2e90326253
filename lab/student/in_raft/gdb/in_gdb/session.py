# SPDX-License-Identifier: Apache-2.0
"""Runs the cluster of `gdb cluster` from stop to stop, and shows each stop.

A command of ours resumes the cluster with run(), and ends with arrive(). After a command of gdb,
such as `next`, arrive() is called before the prompt."""

import contextlib
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

import gdb

from lab.student.in_raft.gdb.in_gdb import watchdog
from lab.student.in_raft.gdb.in_gdb.common import (
    SETTINGS,
    Blank,
    Hook,
    answer_text,
    break_in_blanks,
    is_idle,
    say,
)
from lab.student.in_raft.gdb.in_gdb.position import Position, position_of
from lab.student.in_raft.gdb.in_gdb.processes import Member, Processes, quietly, select_own_frame

RUN_SECONDS = 10  # of simulated time for one command. A server answers each request within 7 s.
# gdb's messages about threads and processes. The student deals with members.
NOISE = re.compile(r"^\[(Switching to|Inferior \d|New (Thread|LWP)|Thread|LWP) .*\n", re.M)


@dataclass
class Event:
    """The reason for which gdb has stopped."""

    member: Member | None = None  # None: the driver, or a process has ended
    breakpoints: list[gdb.Breakpoint] = field(default_factory=list)
    signal: str = ""  # or "exit"
    is_hidden: bool = False  # gdb has not shown the line
    script: str = ""  # the `commands` of the breakpoints


@dataclass
class Stop:
    """A stop that the student has seen."""

    checkpoints: int  # that the driver has passed
    member: str  # "": at a checkpoint
    position: Position | None
    signal: str
    armed: list[bool]
    focus: Callable[[], bool] | None
    ready: bool
    label: str = ""
    actions: list[list[Any]] = field(default_factory=list)  # that the student has caused here
    commands: list[str] = field(default_factory=list)  # the same, as typed


class Session:
    def __init__(self) -> None:
        self.blanks = break_in_blanks(lambda: self.focus is None or self.focus())
        self.processes = Processes(self.on_checkpoint)
        self.members = self.processes.members
        self.watchdog = watchdog.Watchdog(self.raft_threads)
        self.history: list[Stop] = []
        self.event = Event()
        self.has_moved = False  # since the last arrive()
        self.is_silent = False  # the student's breakpoints are off
        self.focus: Callable[[], bool] | None = None  # if set, it decides where blanks may stop
        self.ready = False  # the cluster has finished its start
        self.waits_for_answer = False
        self.asked = ""  # the member that has the request; "" after it is killed
        self.notes: list[str] = []  # printed at the next stop
        self.deadline_ns = 0
        self.wants_checkpoint: Callable[[], bool] = lambda: False
        self.exit_hook = Hook("log_exit", lambda: True)

        gdb.events.cont.connect(self.on_resume)
        gdb.events.stop.connect(self.on_stop)
        gdb.events.exited.connect(self.on_exit)
        gdb.events.memory_changed.connect(self.on_write)

    def raft_threads(self) -> list[tuple[int, int]]:
        """(pid, tid) of each member's raft thread."""
        threads = [member.ptid for member in self.members.values()]
        return [(pid, tid) for pid, tid in threads if pid]

    # --- events of gdb ---

    def on_resume(self, _event: gdb.ContinueEvent) -> None:
        self.watchdog.hold_interrupts()
        self.watchdog.running = True

    def on_stop(self, event: gdb.StopEvent) -> None:
        self.watchdog.running = False
        self.has_moved = True
        hits = list(getattr(event, "breakpoints", ()))
        signal = "exit" if self.exit_hook in hits else getattr(event, "stop_signal", "")
        member = self.processes.current()
        if member and not member.is_up():
            member = None
        self.event = Event(member=member, breakpoints=hits, signal=signal, is_hidden=self.is_silent)

    def on_exit(self, event: gdb.ExitedEvent) -> None:
        for member in self.members.values():
            if member.inferior == event.inferior:
                member.ptid = (0, 0)
        if self.watchdog.running:  # gdb has no stop event then
            self.watchdog.running = False
            self.has_moved = True
            self.event = Event()

    def on_write(self, event: gdb.MemoryChangedEvent) -> None:
        """`set variable` is repeated like an action."""
        member = self.processes.current()
        if member and self.history and not self.has_moved:
            data = member.inferior.read_memory(event.address, event.length)
            action = ["write", member.name, member.server_address, event.address, bytes(data)]
            self.history[-1].actions.append(action)
            self.history[-1].commands.append("set variable")

    def on_checkpoint(self, report: dict[str, Any]) -> bool:
        self.watchdog.note_progress()
        if "answer" in report:
            self.waits_for_answer = False
            self.notes.append(answer_text(report["answer"]))
        return self.must_stop() or self.wants_checkpoint()

    def must_stop(self) -> bool:
        return self.watchdog.is_interrupted() or self.processes.now_ns() >= self.deadline_ns

    def before_prompt(self) -> None:
        self.watchdog.running = False
        self.settle()
        self.watchdog.release_interrupts()
        self.watchdog.note_progress()

    def settle(self) -> None:
        """Records the stop after one of gdb's own commands, and sets the next deadline."""
        if self.has_moved:
            self.arrive()
        if self.processes.runs():
            self.allow(RUN_SECONDS)

    def allow(self, seconds: int) -> None:
        self.deadline_ns = self.processes.now_ns() + seconds * 10**9

    # --- running ---

    def start(self) -> None:
        """Starts a new simulation, and runs it to the first checkpoint."""
        self.watchdog.hold_interrupts()
        self.processes.start()
        self.ready = False
        self.waits_for_answer = False
        self.notes = []
        self.allow(RUN_SECONDS)
        self.run(lambda: True)

    def restart(self, name: str) -> None:
        """Starts a member again, unless another member crashes first.

        Requires: without_breakpoints()."""
        for _ in range(2):  # the driver does earlier actions after the first checkpoint
            self.processes.observer.interrupt()
            if not self.run(lambda: True):
                return
        self.processes.restart(name)
        self.run(lambda: True)

    def act(self, action: list[Any]) -> None:
        kind, name, *_ = action
        if kind == "start":
            self.restart(name)
            return
        self.processes.act(action, self.event.member)
        if kind == "request":
            self.waits_for_answer = True
            self.asked = name
        if kind == "kill" and name == self.asked:
            self.asked = ""
        if kind == "kill" and self.event.member is self.members[name]:
            self.event = Event()

    def record(self, command: str, actions: list[list[Any]]) -> None:
        """Does the actions of a command, and remembers them for raft-back. Each blank may then stop
        once."""
        for action in actions:
            self.act(action)
        self.history[-1].actions += actions
        self.history[-1].commands.append(command)
        self.arm()

    def arm(self, focus: Callable[[], bool] | None = None) -> None:
        self.focus = focus
        is_start = not self.history
        for blank in self.blanks:
            blank.armed = is_start or blank.name not in SETTINGS["only_at_start"]

    @contextlib.contextmanager
    def without_breakpoints(self) -> Iterator[None]:
        enabled = [point for point in gdb.breakpoints() if point.visible and point.enabled]
        for point in enabled:
            point.enabled = False
        self.is_silent = True
        try:
            yield
        finally:
            self.is_silent = False
            for point in enabled:
                if point.is_valid():
                    point.enabled = True

    def resume(self) -> None:
        """`continue` is our command, so this uses `signal 0`. gdb would run the `commands` of a
        breakpoint before we have shown the stop, so they are taken away meanwhile."""
        scripts = {
            point: point.commands for point in gdb.breakpoints() if point.visible and point.commands
        }
        for point, script in scripts.items():
            point.commands = "silent" if script.startswith("silent\n") else ""

        self.processes.bind_conditions()
        self.processes.select_driver()
        suppress = "on" if self.is_silent else "off"
        try:
            output = quietly(f"with suppress-cli-notifications {suppress} -- signal 0")
        finally:
            for point, script in scripts.items():
                if point.is_valid():
                    point.commands = script

        if not self.is_silent:
            print(NOISE.sub("", output), end="")
        self.event.script = "".join(
            scripts.get(hit, "").removeprefix("silent\n") for hit in self.event.breakpoints
        )

    def run(
        self, goal: Callable[[], bool] = lambda: False, asks: Callable[[], bool] | None = None
    ) -> bool:
        """Runs until a member stops, until the goal is reached at a checkpoint, or until
        must_stop().

        asks: whether to stop at a checkpoint and test the goal. It is needed for a goal that cannot
            be tested while the members run.
        Returns: whether the goal is reached."""
        self.wants_checkpoint = asks or goal
        try:
            while self.processes.runs():
                self.resume()
                if self.event.member:
                    if self.event.signal or self.event.breakpoints or not self.is_silent:
                        break
                elif self.is_at_checkpoint():
                    if goal():
                        return True
                    if self.must_stop():
                        break
            return False
        finally:
            self.wants_checkpoint = lambda: False

    def is_at_checkpoint(self) -> bool:
        return self.processes.runs() and self.processes.checkpoint_hook in self.event.breakpoints

    def is_quiet(self) -> bool:
        """Whether the members that run have applied the same entries, and have no others. Sets
        `ready`."""
        applied = set()
        for member in self.running():
            if not member.has_raft():
                return False
            with member.selected():
                if not is_idle(member.server()):
                    return False
                knows_version = bool(member.server()["members"]["version"][0])
                if not knows_version:
                    return False
                applied.add(int(member.raft()["raft_log"]["applied"]))
        self.ready = len(applied) == 1
        return self.ready

    def running(self) -> list[Member]:
        return [member for member in self.members.values() if member.is_up() and not member.paused]

    def leader(self) -> Member | None:
        """The running leader with the highest term."""
        terms = {}
        for member in filter(Member.has_raft, self.running()):
            with member.selected():
                if str(member.raft()["state"]) == "RAFT_STATE_LEADER":
                    terms[member] = int(member.raft()["term"])
        if not terms:
            return None
        return max(terms, key=lambda member: terms[member])

    # --- stops ---

    def has_crashed(self) -> bool:
        return self.event.member is not None and self.event.signal not in ("", watchdog.SIGNAL.name)

    def arrive(self, label: str = "", explained: bool = False) -> None:
        """Adds the stop to the history, and shows it.

        label: the message that the member is about to step.
        explained: the notes say why the cluster has stopped at a checkpoint."""
        self.has_moved = False
        if not self.processes.runs():
            self.processes.end()
            errors = self.processes.error_text()
            if errors:
                print(errors)
            print(say("cluster-ended"))
            return

        self.history.append(self.current_stop(label))
        if not self.event.member and not explained and self.must_stop():
            self.notes.append(self.reason_for_limit())
        self.show(shows_table=not explained)

    def current_stop(self, label: str) -> Stop:
        member = self.event.member
        blanks = [hit.name for hit in self.event.breakpoints if isinstance(hit, Blank)]
        return Stop(
            checkpoints=self.processes.checkpoints,
            member=member.name if member else "",
            position=position_of(member, self.processes.now_ns()) if member else None,
            signal=self.event.signal if member else "",
            armed=[blank.armed for blank in self.blanks],
            focus=self.focus,
            ready=self.ready,
            label=label or ", ".join(blanks),
        )

    def reason_for_limit(self) -> str:
        if self.watchdog.is_interrupted():
            return say("cluster-interrupted")
        if self.ready:
            return say("cluster-no-stop", seconds=RUN_SECONDS)
        if SETTINGS["empty"]:
            advice = say("cluster-fill-in", name=SETTINGS["empty"][0])
        else:
            advice = say("cluster-check")
        return say("cluster-not-ready", seconds=RUN_SECONDS) + "\n" + advice

    def show(self, shows_table: bool) -> None:
        member = self.event.member
        stop = self.history[-1]
        notes = self.notes
        self.notes = []
        for text in notes:
            print(text)

        if not member:
            self.select_any()
            if shows_table:
                gdb.execute("raft-cluster")
            return

        if stop.signal:
            self.show_signal(member)
        elif self.event.is_hidden:
            gdb.execute("frame\ndisplay")
        if stop.label:
            print(f"[{member.name}: {stop.label}]")

    def show_signal(self, member: Member) -> None:
        select_own_frame()
        if self.event.is_hidden or gdb.selected_frame() != gdb.newest_frame():
            gdb.execute("frame")

        if not self.has_crashed():
            key = "cluster-interrupted" if self.watchdog.is_interrupted() else "cluster-loops"
            print(say(key, member=member.name))
            return

        if self.event.signal in ("SIGABRT", "exit"):
            text = self.processes.last_log_message(member)
            if text:
                print(say("cluster-log", member=member.name, text=text))
        print(f"[{member.name}: {self.event.signal}]")
        print(say("cluster-crashed", member=member.name))

    def select_any(self) -> None:
        """Selects the leader, or else another member."""
        for member in [self.leader(), *self.running(), *self.members.values()]:
            if member and member.has_raft():
                member.select()
                return
        self.processes.select_driver()
