# SPDX-License-Identifier: Apache-2.0
"""interface.Raft for figure2.c, which is in a library with adapter.c."""

import ctypes
import dataclasses
import os
import struct
import tempfile
from collections.abc import Callable, Iterator
from ctypes import CFUNCTYPE, byref, c_bool, c_char_p, c_int, c_size_t, c_void_p
from pathlib import Path
from typing import Any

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

ENTRY = struct.Struct("iP")
# The fields of figure2.h that are no int. A pointer is a number here.
TYPES = {
    "vote_granted": c_bool,
    "success": c_bool,
    "entries": c_size_t,
    "log": c_size_t,
    "snapshot": c_size_t,
}


def structure(names: str) -> Any:
    fields = [(name, TYPES.get(name, c_int)) for name in names.split()]
    return type("Structure", (ctypes.Structure,), {"_fields_": fields})


ARGS = {
    "request_vote": structure("term candidate_id last_log_index last_log_term"),
    "append_entries": structure(
        "term leader_id prev_log_index prev_log_term entries n_entries leader_commit"
    ),
    "install_snapshot": structure("term leader_id last_included_index last_included_term snapshot"),
}
REPLIES = {
    "request_vote": structure("term vote_granted"),
    "append_entries": structure("term success xterm xindex xlen"),
    "install_snapshot": structure("term"),
}
PersistentState = structure(
    "current_term voted_for last_included_index last_included_term snapshot log log_length"
)


def fields_of(value: Any) -> Fields:
    return {name: getattr(value, name) for name, _ in value._fields_}


def entries_at(address: int, count: int) -> Iterator[Any]:
    if count < 0:
        raise Fault("bad-count", count)
    yield from ENTRY.iter_unpack(ctypes.string_at(address, count * ENTRY.size))


def array_of(entries: list[Entry]) -> ctypes.Array:
    return ctypes.create_string_buffer(b"".join([ENTRY.pack(*entry) for entry in entries]))


def args_in_c(kind: str, args: Fields) -> Any:
    if kind != "append_entries":
        return ARGS[kind](**args)
    array = array_of(args["entries"])
    fields = args | {"entries": ctypes.addressof(array), "n_entries": len(args["entries"])}
    value = ARGS[kind](**fields)
    value.array = array  # keeps it alive
    return value


def stop_with_report(text: bytes, quotes: bytes) -> None:
    """The runtime for threads has found a mistake, such as a deadlock."""
    events.report("thread-fails", text.decode(errors="replace"))
    for quote in quotes.splitlines():
        line, _, code = quote.decode(errors="replace").partition(" | ")
        events.report("quote", line.strip(), code)
    os._exit(1)


def stop_without(function: bytes) -> None:
    raise Missing(function.decode())


class CRaft:
    def __init__(self, path: str) -> None:
        self.path = path
        self.library = ctypes.PyDLL(path)
        self.seconds_left = c_int.in_dll(self.library, "adapter_seconds_left")
        self.has_threads = hasattr(self.library, "student_text")
        self.is_in_call = False
        self.peers = c_int(SERVERS)  # struct peers
        self.callbacks: list[object] = []  # keeps them alive
        if self.has_threads:
            on_failure = self.callback(stop_with_report, c_char_p, c_char_p)
            on_missing = self.callback(stop_without, c_char_p)
            c_void_p.in_dll(self.library, "threads_on_failure").value = on_failure.value
            c_void_p.in_dll(self.library, "threads_on_missing").value = on_missing.value

    def _is_missing(self, name: str) -> bool:
        """The runtime for threads has all events. For most, it calls a student's function."""
        is_passed_on = self.has_threads and not name.endswith(("tick", "_answered"))
        return not hasattr(self.library, f"student_raft_{name}" if is_passed_on else f"raft_{name}")

    def _run(self, name: str, *arguments: object, returns: Any = None) -> Any:
        if self._is_missing(name):
            raise Missing(f"raft_{name}")
        return self.call(f"raft_{name}", *arguments, returns=returns)

    def call(self, name: str, *arguments: object, returns: Any = None) -> Any:
        """Calls a function of the library. A nested call shares the time limit of the outer one."""
        function = getattr(self.library, name)
        function.restype = returns
        if self.is_in_call:
            return function(*arguments)
        self.seconds_left.value = HANG_SECONDS
        self.is_in_call = True
        with watchdog():
            result = function(*arguments)
        self.is_in_call = False
        return result

    def callback(self, function: Callable[..., Any], *types: Any, returns: Any = None) -> c_void_p:
        def guarded(*arguments: object) -> Any:
            """An exception can't pass through C."""
            try:
                return function(*arguments)
            except Fault as fault:
                events.report(*fault.args)
            except Exception as error:
                events.report("crashes", repr(error))
            self.library.adapter_report_stack()
            os._exit(1)

        callback = CFUNCTYPE(returns, *types)(guarded)
        self.callbacks.append(callback)
        return ctypes.cast(callback, c_void_p)

    def _on_call(self, name: bytes, peer: int, address: int) -> None:
        kind = name.decode()
        args = fields_of(ARGS[kind].from_address(address))
        first = args.pop("entries", 0)
        count = args.pop("n_entries", 0)
        self.host.call(kind, peer, args, entries_at(first, count))

    def _on_save(self, address: int, kept: int) -> None:
        fields = fields_of(PersistentState.from_address(address))
        log = fields.pop("log")
        length = fields.pop("log_length")
        entries = entries_at(log + kept * ENTRY.size, length - kept)
        self.host.save(State(**fields), kept, list(entries))

    def fresh_copy(self) -> "CRaft":
        # dlopen() loads each file only once. The library's folder is known to allow execution.
        library = Path(self.path)
        with tempfile.NamedTemporaryFile(dir=library.parent) as copy:
            copy.write(library.read_bytes())
            copy.flush()
            return CRaft(copy.name)

    def attach(self, host: Host, state: State, log: list[Entry]) -> None:
        """Prepares the given functions, and the report of a crash."""
        self.host = host
        table = (c_void_p * 5)(  # struct host
            self.callback(self._on_call, c_char_p, c_int, c_size_t),
            self.callback(self._on_save, c_size_t, c_int),
            self.callback(host.apply_command, c_int, c_size_t),
            self.callback(host.apply_snapshot, c_int, c_size_t),
            self.callback(random_between, c_int, c_int, returns=c_int),
        )
        array = array_of(log)
        saved = PersistentState(*dataclasses.astuple(state), ctypes.addressof(array), len(log))
        self.library.adapter_init(table, byref(saved))

    def make(self, host: Host, me: int, state: State, log: list[Entry]) -> None:
        self.attach(host, state, log)
        peers = byref(self.peers)
        unused = peers  # the persister and the apply channel only must not be NULL
        address = self._run("make", peers, me, unused, unused, returns=c_void_p)
        self.raft = c_void_p(address)

    def tick(self) -> None:
        self._run("tick", self.raft)

    def get_state(self) -> tuple[int, bool]:
        term = c_int()
        leads = self._run("get_state", self.raft, byref(term), returns=c_bool)
        return term.value, leads

    def start(self, command: int) -> int | None:
        index = c_int()
        term = c_int()
        arguments = (c_void_p(command), byref(index), byref(term))
        is_taken = self._run("start", self.raft, *arguments, returns=c_bool)
        return index.value if is_taken else None

    def snapshot(self, index: int) -> None:
        self._run("snapshot", self.raft, index, c_void_p(index))

    def handle(self, kind: str, args: Fields) -> Fields:
        reply = REPLIES[kind]()
        self._run(kind, self.raft, byref(args_in_c(kind, args)), byref(reply))
        return fields_of(reply)

    def answered(self, kind: str, peer: int, args: Fields, reply: Fields) -> None:
        arguments = (byref(args_in_c(kind, args)), byref(REPLIES[kind](**reply)))
        self._run(f"{kind}_answered", self.raft, peer, *arguments)
