# SPDX-License-Identifier: Apache-2.0
"""interface.Raft for figure2.py."""

import contextlib
import dataclasses
import os
import signal
import sys
import traceback
import types
from collections.abc import Iterable, Iterator
from typing import Any, NoReturn

from .. import raftlab
from ..python import annotations
from . import events
from .events import Fault
from .interface import (
    HANG_SECONDS,
    SERVERS,
    Entry,
    Fields,
    Host,
    Missing,
    State,
    random_between,
    watchdog,
)

Stack = Iterable[tuple[types.FrameType, int | None]]  # with lines; the innermost frame is first

ARGS = {
    "request_vote": raftlab.RequestVoteArgs,
    "append_entries": raftlab.AppendEntriesArgs,
    "install_snapshot": raftlab.InstallSnapshotArgs,
}
REPLIES = {
    "request_vote": raftlab.RequestVoteReply,
    "append_entries": raftlab.AppendEntriesReply,
    "install_snapshot": raftlab.InstallSnapshotReply,
}


@dataclasses.dataclass(frozen=True)
class Command(raftlab.Command):
    number: int


@dataclasses.dataclass(frozen=True)
class Snapshot(raftlab.Snapshot):
    number: int


# --- the student's values, checked: a peer or a restart must be able to use them -------------


def checked(name: str, value: Any, kind: type) -> Any:
    if not isinstance(value, kind):
        raise Fault("bad-value", name, repr(value)[:80], kind.__name__)
    return value


def number_of(name: str, value: Any, kind: type) -> int:
    if value is None:
        return 0
    return checked(name, value, kind).number


def plain(name: str, value: Any) -> int:
    if name in ("success", "vote_granted"):
        return bool(value)
    if name == "snapshot":
        return number_of(name, value, Snapshot)
    if name == "voted_for" and value is None:
        return 0
    if not -(1 << 31) <= checked(name, value, int) < 1 << 31:
        raise Fault("bad-value", name, value, "int32")
    return int(value)


def plain_fields(name: str, value: Any, kind: Any) -> Fields:
    """All fields but the entries."""
    checked(name, value, kind)
    names = [each.name for each in dataclasses.fields(kind) if each.name not in ("entries", "log")]
    return {each: plain(each, getattr(value, each)) for each in names}


def plain_entry(entry: raftlab.Entry) -> Entry:
    checked("entry", entry, raftlab.Entry)
    return plain("term", entry.term), number_of("command", entry.command, Command)


# --- values for the student ------------------------------------------------------------------


def entries_in_python(entries: list[Entry]) -> list[raftlab.Entry]:
    return [raftlab.Entry(term, Command(number) if number else None) for term, number in entries]


def in_python(kind: Any, fields: Fields) -> Any:
    fields = fields.copy()
    if "entries" in fields:
        fields["entries"] = entries_in_python(fields["entries"])
    if "snapshot" in fields:
        fields["snapshot"] = Snapshot(fields["snapshot"]) if fields["snapshot"] else None
    if fields.get("voted_for") == 0:
        fields["voted_for"] = None
    return kind(**fields)


class Adapter(raftlab.Host):
    """The Raft's peers, persister and apply channel."""

    count = SERVERS

    def __init__(self, host: Host, state: State, log: list[Entry]) -> None:
        self._host = host
        self._state = state
        self._log = entries_in_python(log)

    def _call(self, kind: str, peer: int, args: Any) -> None:
        fields = plain_fields("args", args, ARGS[kind])
        entries = map(plain_entry, getattr(args, "entries", ()))
        self._host.call(kind, plain("peer", peer), fields, entries)

    def call_request_vote(self, peer: int, args: raftlab.RequestVoteArgs) -> None:
        self._call("request_vote", peer, args)

    def call_append_entries(self, peer: int, args: raftlab.AppendEntriesArgs) -> None:
        self._call("append_entries", peer, args)

    def call_install_snapshot(self, peer: int, args: raftlab.InstallSnapshotArgs) -> None:
        self._call("install_snapshot", peer, args)

    def save(self, state: raftlab.PersistentState) -> None:
        self._state = State(**plain_fields("state", state, raftlab.PersistentState))
        log = list(state.log)
        kept = min(len(log), len(self._log))
        if log[:kept] != self._log[:kept]:
            kept = next(i for i in range(kept) if log[i] != self._log[i])
        self._host.save(self._state, kept, [plain_entry(entry) for entry in log[kept:]])
        self._log = log

    def read(self) -> raftlab.PersistentState:
        return in_python(raftlab.PersistentState, vars(self._state) | {"log": self._log.copy()})

    def apply_command(self, index: int, command: raftlab.Command | None) -> None:
        self._host.apply_command(plain("index", index), number_of("command", command, Command))

    def apply_snapshot(self, index: int, term: int, snapshot: raftlab.Snapshot) -> None:
        self._host.apply_snapshot(plain("index", index), plain("snapshot", snapshot))

    def random_between(self, low: int, high: int) -> int:
        return random_between(low, high)

    def annotate(self, text: str) -> None:
        print(text)


def refuse_breakpoint(*arguments: object, **options: object) -> NoReturn:
    raise Fault("no-debugger")


class PythonRaft:
    def __init__(self, path: str, source: bytes) -> None:
        self.path = path
        self.source = source
        self.seconds_left = HANG_SECONDS
        sys.modules["raftlab"] = raftlab
        sys.breakpointhook = refuse_breakpoint
        signal.signal(signal.SIGALRM, self._on_alarm)

    def _stop(self, stack: Stack, key: str, *values: object) -> NoReturn:
        events.report(key, *values)
        for frame, line in stack:
            code = frame.f_code
            if code.co_filename == self.path:
                # The jump at the end of a loop may have no line.
                events.report("frame", self.path, line or code.co_firstlineno, code.co_name)
        os._exit(1)

    def _on_alarm(self, number: int, frame: types.FrameType | None) -> None:
        self.seconds_left -= 1
        if self.seconds_left <= 0:
            self._stop(traceback.walk_stack(frame), "hangs")

    @contextlib.contextmanager
    def _guard(self) -> Iterator[None]:
        """An exception or a hang in the block ends the server, and shows the student's lines."""
        self.seconds_left = HANG_SECONDS
        try:
            with watchdog():
                yield
        except Missing:
            raise
        except BaseException as error:
            stack = list(traceback.walk_tb(error.__traceback__))
            if isinstance(error, Fault):
                self._stop(reversed(stack), *error.args)
            self._stop(reversed(stack), "crashes", f"{type(error).__name__}: {error}")

    def _run(self, name: str, *arguments: object) -> Any:
        method = getattr(self.raft, name, None)
        if not callable(method):  # `self.snapshot = ...` hides the method
            method = getattr(type(self.raft), name, None)
            arguments = (self.raft, *arguments)
        if not callable(method):
            raise Missing(name)
        with self._guard():
            try:
                return method(*arguments)
            except NotImplementedError:
                raise Missing(name) from None

    def fresh_copy(self) -> "PythonRaft":
        return PythonRaft(self.path, self.source)

    def make(self, host: Host, me: int, state: State, log: list[Entry]) -> None:
        adapter = Adapter(host, state, log)
        raftlab.Host.current = adapter
        module = types.ModuleType("figure2")
        module.__file__ = self.path
        vars(module).update(annotations.NAMES)
        sys.modules["figure2"] = module  # dataclasses look for it
        with self._guard():
            exec(annotations.compiled(self.source, self.path), vars(module))
            if not hasattr(module, "Raft"):
                raise Missing("Raft")
            self.raft = module.Raft(adapter, me, adapter, adapter)

    def tick(self) -> None:
        self._run("tick")

    def get_state(self) -> tuple[int, bool]:
        match self._run("get_state"):
            case (int(term), leads):
                return term, bool(leads)
            case other:
                raise Fault("bad-value", "get_state()", repr(other), "tuple[int, bool]")

    def start(self, command: int) -> int | None:
        match self._run("start", Command(command)):
            case None | False:
                return None
            case (int(index), _):
                return int(index)
            case other:
                raise Fault("bad-value", "start()", repr(other), "tuple[int, int] | None")

    def snapshot(self, index: int) -> None:
        self._run("snapshot", index, Snapshot(index))

    def handle(self, kind: str, args: Fields) -> Fields:
        reply = self._run(kind, in_python(ARGS[kind], args))
        return plain_fields(f"{kind}()", reply, REPLIES[kind])

    def answered(self, kind: str, peer: int, args: Fields, reply: Fields) -> None:
        self._run(f"{kind}_answered", peer, in_python(ARGS[kind], args), REPLIES[kind](**reply))
