# SPDX-License-Identifier: Apache-2.0
"""A server of a group: the student's rsm and machine, on the node that runs their Raft."""

import collections
import ctypes
import dataclasses
import os
from collections.abc import Iterable, Iterator
from ctypes import addressof, byref, c_bool, c_int, c_size_t, c_void_p, sizeof
from pathlib import Path

from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.interface import Entry, Fields
from lab.courses.figure2.cluster.listener import PeerListener, Send
from lab.courses.figure2.cluster.node import Node
from lab.courses.figure2.cluster.snapshots import Chunk
from lab.courses.figure2.cluster.transport import spawn

from .data import Packed, from_c, in_c, unique_pointers
from .header import SNAPSHOT_PARTS, WRONG_LEADER, Bytes, Reply, Request
from .program import Program, first_missing
from .settings import GROUP_OF, GROUPS, Settings

# Both are as in the tests. So a few typed commands are enough for a snapshot.
MOST_LOG_BYTES = 1000
ENTRY_BYTES = 16  # without the command


@dataclasses.dataclass
class Snapshot:
    index: int = 0
    packed: Packed = (b"", [])

    def chunks(self) -> Iterator[Chunk]:
        yield vars(self)

    def add_chunk(self, chunk: Chunk) -> None:
        self.index = chunk["index"]
        self.packed = chunk["packed"]


class Machine:
    """`struct machine` for the student's store or group."""

    def __init__(self, program: Program, kind: str, *arguments: object) -> None:
        self.program = program
        self.kind = kind
        self.state = program.new(kind, *arguments)
        self.pointer = byref(c_void_p.in_dll(program.library, "adapter_machine"))
        self.reply = Reply()
        self.result = Bytes(addressof(self.reply), sizeof(Reply))
        self.last_snapshot = Bytes()
        self.has_done_op = False  # since the rsm got its latest entry or snapshot
        program.provide("do_op", self._do_op, c_size_t, returns=c_size_t)
        program.provide("snapshot", self._snapshot, returns=c_size_t)
        program.provide("restore", self._restore, c_size_t)

    def _do_op(self, address: int) -> int:
        content = from_c(address)
        if len(content) != sizeof(Request):
            raise Fault("bad-size", "do_op", len(content), sizeof(Request))
        self.has_done_op = True
        request = Request.from_buffer_copy(content)
        ctypes.memset(byref(self.reply), 0, sizeof(Reply))
        self.program.call(f"{self.kind}_do", self.state, byref(request), byref(self.reply))
        return addressof(self.result)

    def _snapshot(self) -> int:
        self.last_snapshot = self.program.call(f"{self.kind}_snapshot", self.state, returns=Bytes)
        return addressof(self.last_snapshot)

    def _restore(self, address: int) -> None:
        self.program.call(f"{self.kind}_restore", self.state, Bytes.from_address(address))


class RsmNode(Node[Snapshot]):
    """The rsm may call its Raft, so it gets an entry only after the Raft's function returns."""

    def __init__(self, settings: Settings, program: Program) -> None:
        group = GROUP_OF[settings.name]
        me = GROUPS[group].index(settings.name) + 1
        super().__init__(me, GROUPS[group], Path(settings.folder), program, Snapshot)
        self.program = program
        self.cut_file = settings.cut_file
        self.is_made = False  # whether the rsm exists
        self.rsm_index = 0  # Invariant: rsm_index <= applied_index.
        self.index_before: int | None = None  # during rsm_apply(): the rsm_index before this entry
        # Each has the rsm's function, an index, and a command or a snapshot.
        self.deliveries: collections.deque[tuple[str, int, Packed]] = collections.deque()
        self.pointers = unique_pointers()
        self.callers: dict[int, Send] = {}
        self.commands: dict[int, Packed] = {}  # store.h promises that they stay valid
        self.restored: list[Bytes] = []  # in the tests, a machine can keep using these bytes
        self.submitted = b""  # the request of the latest rsm_submit()
        self._provide_functions()

        if self.applied_index:
            self.restore(self.snapshots.stores[self.applied_index])
        self.make_raft()
        if settings.has_shards:
            self.machine = Machine(program, "group", c_bool(group == 1))
        else:
            self.machine = Machine(program, "store")
        most_log_bytes = 0 if first_missing(program.library, SNAPSHOT_PARTS) else MOST_LOG_BYTES
        self.rsm = program.new("rsm", program.raft, self.machine.pointer, most_log_bytes)
        self.is_made = True
        self._after_event()

    # --- events for the rsm ----------------------------------------------------------------

    def submit(self, packed: Packed, send: Send) -> None:
        caller = next(self.pointers)
        self.callers[caller] = send
        self.submitted = self.program.data.unpack(packed)
        self.program.call("rsm_submit", self.rsm, c_void_p(caller), in_c(self.submitted))
        self._after_event()

    def execute(self, command: int, request: Packed) -> None:
        self.deliveries.append(("rsm_apply", self.applied_index, request))

    def restore(self, store: Snapshot) -> None:
        self.deliveries.append(("rsm_restore", store.index, store.packed))

    def _tick(self) -> None:
        self.program.call("rsm_tick", self.rsm)
        super()._tick()

    def _after_event(self) -> None:
        super()._after_event()
        if not self.is_made or self.program.is_in_call:
            return
        while self.deliveries:
            function, index, packed = self.deliveries.popleft()
            self.index_before = self.rsm_index if function == "rsm_apply" else None
            self.rsm_index = index
            self.machine.has_done_op = False
            assert self.rsm_index <= self.applied_index
            content = in_c(self.program.data.unpack(packed))
            if function == "rsm_restore":
                self.restored.append(content)
            self.program.call(function, self.rsm, self.rsm_index, content)
        self.index_before = None

    # --- the functions that the rsm calls --------------------------------------------------

    def _provide_functions(self) -> None:
        provide = self.program.provide
        provide("answer", self._answer, c_size_t, c_size_t)
        provide("refuse", self._refuse, c_size_t)
        provide("command_of", self._command_of, c_size_t, returns=c_size_t)
        provide("snapshot_of", self._snapshot_of, c_int, c_size_t, returns=c_size_t)
        provide("log_bytes", self._log_bytes, returns=c_int)
        provide("raft_get_state", self._raft_get_state, c_size_t, returns=c_bool)
        provide("raft_start", self._raft_start, c_size_t, returns=c_int)
        provide("raft_snapshot", self._raft_snapshot, c_int, c_size_t)

    def _reply(self, caller: int, reply: bytes) -> None:
        if caller not in self.callers:
            raise Fault("bad-caller")
        send = self.callers.pop(caller)
        packed = self.program.data.pack(reply)
        self.after_sync(lambda: send(packed))

    def _answer(self, caller: int, address: int) -> None:
        result = from_c(address)
        if len(result) != sizeof(Reply):
            raise Fault("bad-size", "answer", len(result), sizeof(Reply))
        self._reply(caller, result)

    def _refuse(self, caller: int) -> None:
        self._reply(caller, bytes(Reply(error=WRONG_LEADER)))

    def _command_of(self, address: int) -> int:
        handle = next(self.pointers)
        self.commands[handle] = self.program.data.pack(from_c(address), self.submitted)
        return handle

    def _raft_get_state(self, term_address: int) -> bool:
        program = self.program
        return program.call("raft_get_state", program.raft, c_void_p(term_address), returns=c_bool)

    def _raft_start(self, handle: int) -> int:
        """Returns: the index, or 0."""
        if handle not in self.commands:
            raise Fault("bad-pointer", "raft_start", "command_of")
        command = self.start(self.commands[handle])
        if not command:
            return 0
        index, _ = self.wal.commands[command]
        return index

    def _snapshot_of(self, index: int, address: int) -> int:
        """Returns: index + 1, which is never NULL."""
        is_before_op = index == self.index_before and not self.machine.has_done_op
        if index != self.rsm_index and not is_before_op:
            raise Fault("bad-index", index, self.rsm_index)
        if index and index not in self.snapshots.stores:
            self.snapshots.add_now(Snapshot(index, self.program.data.pack(from_c(address))))
        return index + 1

    def _raft_snapshot(self, index: int, handle: int) -> None:
        if handle != index + 1:
            raise Fault("bad-pointer", "raft_snapshot", "snapshot_of")
        if index > self.wal.state.snapshot:
            self.raft.snapshot(index)

    def _log_bytes(self) -> int:
        size = ENTRY_BYTES * len(self.wal.log)
        for _, command in self.wal.log:
            if command in self.wal.commands:
                _, (content, _) = self.wal.commands[command]
                size += len(content)
        return size

    # --- the prompt's `cut` and `status` ---------------------------------------------------

    def call(self, kind: str, peer: int, args: Fields, entries: Iterable[Entry]) -> None:
        if not os.path.exists(self.cut_file):
            super().call(kind, peer, args, entries)

    def handle(self, kind: str, peer: int, args: Fields) -> Fields | None:
        if os.path.exists(self.cut_file):
            return None
        return super().handle(kind, peer, args)

    def send_status(self, body: None, send: Send) -> None:
        role = {0: "no-leader", self.me: "leader"}.get(self.leader, "follower")
        send((role, [self.term, self.applied_index, self.rsm_index]))


async def run(settings: Settings, program: Program) -> None:
    node = RsmNode(settings, program)
    listener = PeerListener(settings.token, {"ask": node.submit, "status": node.send_status}, node)
    await listener.listen(settings.ports[settings.name])
    for link in node.links.values():
        spawn(link.run(settings.ports[link.name], settings.token, node.me))
    await node.run_clock()
