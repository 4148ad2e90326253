# SPDX-License-Identifier: Apache-2.0
"""The processes of `gdb cluster` as inferiors of gdb: a, b and c are 1, 2 and 3, and the driver is
4. lab/student/in_raft/gdb/cluster_driver.py describes the driver's checkpoints, reports and
actions."""

import contextlib
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from typing import IO, Any

import gdb

from lab.student.in_raft.gdb.in_gdb.common import SETTINGS, Hook, say
from server.simulation.simulation import Observer

NAMES = ("a", "b", "c")
# The first election timeout of each member, in percent of the shortest possible one.
FIRST_TIMEOUT_PERCENT = {"a": 100, "b": 140, "c": 180}
LEAST_DELAY_PERCENT = 80  # of a link's delay, which the simulation varies
LOG_TAIL_BYTES = 4096  # enough for the last line of a log


def quietly(command: str) -> str:
    return str(gdb.execute(command, to_string=True))


@contextlib.contextmanager
def muted() -> Iterator[None]:
    """Discards stdout, to hide the messages about stops that quietly() does not catch."""
    gdb.flush()
    saved = os.dup(1)
    with open(os.devnull, "wb") as null:
        os.dup2(null.fileno(), 1)
    try:
        yield
    finally:
        gdb.flush()
        os.dup2(saved, 1)
        os.close(saved)


def frames(most: int = 60) -> Iterator[gdb.Frame]:
    """The frames of the selected thread, from the innermost one. An endless recursion has too many
    to list."""
    frame = gdb.newest_frame()
    while frame is not None and most:
        yield frame
        frame = frame.older()
        most -= 1


def frame_of(function: str) -> gdb.Frame | None:
    return next((frame for frame in frames() if frame.name() == function), None)


def source_of(frame: gdb.Frame) -> str:
    symtab = frame.find_sal().symtab
    return str(symtab.filename).removeprefix("./") if symtab else ""


def select_main_thread(inferior: gdb.Inferior) -> None:
    min(inferior.threads(), key=lambda thread: thread.num).switch()


def select_own_frame() -> None:
    """Selects the innermost frame in raft.c, or else in the rest of raft, or else in the server."""
    for place in ("raft/raft.c", "raft/", "server/etcdserver/"):
        for frame in frames():
            if source_of(frame).startswith(place):
                frame.select()
                return
    gdb.newest_frame().select()


@contextlib.contextmanager
def keeping_selection() -> Iterator[None]:
    thread = gdb.selected_thread()
    if not thread:
        yield
        return
    frame = gdb.selected_frame()
    try:
        yield
    finally:
        if thread.is_valid():
            thread.switch()
            frame.select()


def attach(inferior: gdb.Inferior, pid: int, libraries: str) -> None:
    """Attaches to a process, and loads the symbols of the libraries that match the pattern. Other
    symbols would only slow raft-back down."""
    for command in (f"inferior {inferior.num}", f"attach {pid}", f"sharedlibrary {libraries}"):
        quietly("with suppress-cli-notifications on -- " + command)


def open_error_file() -> IO[bytes]:
    """A file for the driver's stderr. It stays open until gdb exits."""
    return tempfile.TemporaryFile()


class Member:
    """A member of the cluster. The object stays the same when the member's process restarts."""

    def __init__(self, name: str, inferior: gdb.Inferior) -> None:
        self.name = name
        self.inferior = inferior
        self.id = 0
        self.paused = False
        self.panic = ""
        # These are set when the raft thread begins.
        self.thread: gdb.InferiorThread | None = None
        self.ptid = (0, 0)
        self.server_address = 0

    def is_up(self) -> bool:
        return bool(self.inferior.pid)

    def has_raft(self) -> bool:
        return self.is_up() and self.thread is not None and self.thread.is_valid()

    def server(self) -> gdb.Value:
        """The struct etcdserver *. Requires: this member is selected, and has_raft()."""
        return gdb.Value(self.server_address).cast(gdb.lookup_type("struct etcdserver").pointer())

    def raft(self) -> gdb.Value:
        """The struct raft *. Requires: as server()."""
        return self.server()["raft"]["node"]["raft"]

    def select(self) -> None:
        """Selects the raft thread."""
        assert self.thread
        self.thread.switch()
        select_own_frame()

    @contextlib.contextmanager
    def selected(self) -> Iterator[None]:
        with keeping_selection():
            assert self.thread
            self.thread.switch()
            yield

    def set_first_timeout(self) -> None:
        """Makes a the first leader, whatever the seed. Raft itself could have chosen these
        timeouts. Requires: as server()."""
        r = self.raft()
        timeout = int(r["election_timeout"]) * FIRST_TIMEOUT_PERCENT[self.name] // 100
        field = r["randomized_election_timeout"]
        data = timeout.to_bytes(field.type.sizeof, sys.byteorder)
        self.inferior.write_memory(field.address, data)


class Processes:
    """The members and the driver.

    on_checkpoint: gets each report, and returns whether gdb shall stop there."""

    def __init__(self, on_checkpoint: Callable[[dict[str, Any]], bool]) -> None:
        for _ in NAMES[1:]:
            quietly("clone-inferior")
        quietly("add-inferior")
        *inferiors, self.driver = sorted(gdb.inferiors(), key=lambda inferior: inferior.num)
        self.members: dict[str, Member] = {}
        for name, inferior in zip(NAMES, inferiors, strict=False):
            self.members[name] = Member(name, inferior)

        self.on_checkpoint = on_checkpoint
        self.process: subprocess.Popen[bytes] | None = None  # the parent of the driver
        self.errors = open_error_file()
        self.setup: dict[str, Any] = {}  # the driver's first report
        self.observer: Any = None
        self.checkpoints = 0
        self.checkpoint_hook: Hook | None = None
        self.conditions: set[tuple[int, str]] = set()  # of the breakpoints
        self.cuts: set[str] = set()  # such as "ab"
        Hook("etcdserver_raft_main", self.on_raft_thread)
        Hook("raft_warnings.c:put_line", self.on_raft_log)

    def start(self) -> None:
        """Starts a new simulation, and attaches to its processes. Raises gdb.GdbError."""
        self.end()
        self.errors.seek(0)
        self.errors.truncate()
        self.process = subprocess.Popen(
            SETTINGS["driver"],
            cwd=SETTINGS["top"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.errors,
            start_new_session=True,
        )
        self.checkpoints = 0
        self.cuts = set()

        try:
            self.setup = self.read_report()
            self.observer = Observer(self.setup["folder"])
            self.set_library_path()
            self.attach_started()
        except (ValueError, OSError, gdb.error) as error:
            self.end()
            message = say("cluster-no-start", reason=self.error_text() or error)
            if "ptrace" in str(error):
                message += "\n" + say("cluster-no-attach")
            raise gdb.GdbError(message) from None

        for member in self.members.values():
            member.id = self.setup["ids"][member.name]
            member.paused = False
            member.server_address = 0

    def end(self) -> None:
        """Ends all processes. The parent of the driver then removes the data."""
        if self.process is None:
            return
        for inferior in gdb.inferiors():
            if inferior.pid:
                quietly(f"kill inferiors {inferior.num}")
        with contextlib.suppress(BrokenPipeError):
            self.process.communicate()
        self.process = None

    def set_library_path(self) -> None:
        # The members load ./libsimulation.so.
        quietly(f"set solib-search-path {self.setup['folder']}")

    def bind_conditions(self) -> None:
        """gdb binds the variables of a new condition to the selected inferior, so the condition
        fails in the others. It binds them again whenever it looks for an inferior's libraries. The
        selection changes."""
        conditions = {
            (point.number, point.condition) for point in gdb.breakpoints() if point.condition
        }
        if conditions - self.conditions:
            for member in filter(Member.is_up, self.members.values()):
                select_main_thread(member.inferior)
                self.set_library_path()
        self.conditions = conditions

    def error_text(self) -> str:
        self.errors.seek(0)
        return self.errors.read().decode(errors="replace").strip()

    def runs(self) -> bool:
        return bool(self.driver.pid)

    def now_ns(self) -> int:
        return int(self.observer.now_ns())

    def current(self) -> Member | None:
        """The member that is selected."""
        for member in self.members.values():
            if member.inferior == gdb.selected_inferior():
                return member
        return None

    def select_driver(self) -> None:
        select_main_thread(self.driver)

    def on_raft_log(self) -> bool:
        """The text of a panic is not in the log yet when gdb stops the member."""
        member = self.current()
        frame = gdb.newest_frame()
        if member and str(frame.read_var("level")) == "RAFT_LOG_PANIC":
            member.panic = frame.read_var("msg").string(errors="replace")
        return False

    def last_log_message(self, member: Member) -> str:
        if member.panic:
            return member.panic
        with open(os.path.join(self.setup["folder"], member.name + ".log"), "rb") as log:
            size = log.seek(0, os.SEEK_END)
            log.seek(max(0, size - LOG_TAIL_BYTES))
            line = log.read().decode(errors="replace").strip().rpartition("\n")[2]
        try:
            fields = json.loads(line)
            return ": ".join(fields[name] for name in ("msg", "error") if name in fields)
        except ValueError:
            return line

    # --- the driver ---

    def read_report(self) -> dict[str, Any]:
        assert self.process and self.process.stdout
        return dict(json.loads(self.process.stdout.readline()))

    def write(self, action: list[Any]) -> None:
        assert self.process and self.process.stdin
        self.process.stdin.write(json.dumps(action).encode() + b"\n")
        self.process.stdin.flush()

    def at_checkpoint(self) -> bool:
        if gdb.selected_inferior() != self.driver:
            return False
        report = self.read_report()
        self.checkpoints += 1
        return self.on_checkpoint(report)

    def act(self, action: list[Any], holder: Member | None) -> None:
        """The driver will do the action as soon as the running thread waits, before any other
        thread runs.

        holder: the member that has the turn."""
        kind, name, *args = action
        member = self.members[name]
        if kind == "kill":
            # Only the process that has the turn may end without the driver.
            verb = "kill" if member is holder else "detach"
            with keeping_selection():
                quietly(f"{verb} inferiors {member.inferior.num}")
            member.paused = False
        elif kind == "pause":
            member.paused = args[0]
        elif kind == "cut":
            other, is_cut = args
            if is_cut:
                self.cuts.add(name + other)
            else:
                self.cuts.discard(name + other)

        self.write(action)
        self.observer.interrupt()

    def restart(self, name: str) -> None:
        """gdb 12 loses its breakpoints when a process with threads starts another, so it leaves the
        driver meanwhile.

        Requires: the driver is stopped at a checkpoint, and has done all actions."""
        self.write(["start", name])
        quietly(f"detach inferiors {self.driver.num}")
        self.attach_started()

    def attach_started(self) -> None:
        pids = self.read_report()
        with muted():  # if a signal caused the last stop, gdb prints "Program stopped."
            attach(self.driver, self.setup["pid"], r"libc\.so")
        if self.checkpoint_hook is None:
            self.checkpoint_hook = Hook("getsid", self.at_checkpoint)
        for name, pid in pids.items():
            attach(self.members[name].inferior, pid, r"libc\.so\|libsimulation")
        # gdb may have disabled the hook while an inferior had no libc.
        self.checkpoint_hook.enabled = True
        self.write([])

    def on_raft_thread(self) -> bool:
        member = self.current()
        assert member
        is_new = not member.server_address
        member.thread = gdb.selected_thread()
        member.panic = ""
        member.ptid = member.thread.ptid[:2]
        member.server_address = int(gdb.parse_and_eval("arg"))
        if is_new:
            member.set_first_timeout()
        return False

    def is_cut(self, one: Member, other: Member) -> bool:
        return link(one, other) in self.cuts

    def least_delay_ns(self, one: Member, other: Member) -> int:
        """No message between the two is faster."""
        delay_ns = int(self.setup["delays"].get(link(one, other), 0))
        return delay_ns * LEAST_DELAY_PERCENT // 100


def link(one: Member, other: Member) -> str:
    return "".join(sorted(one.name + other.name))
