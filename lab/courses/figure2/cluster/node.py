# SPDX-License-Identifier: Apache-2.0
"""Passes events to the student's Raft, and carries out its calls, saves and applies.

1. Durability: calls, replies and results wait in the outbox until the log is synced. The events of
   one turn of the event loop share that fsync (group commit).
2. Memory: the Raft holds only numbers, which stay valid. The data behind a number is released when
   the store has applied it, and a saved snapshot covers it.
3. Time: a follower's clock skips the time in which the server is busy, or receives a large call.
   Heartbeats wait behind that work, so the leader would seem to be down."""

import abc
import asyncio
import functools
import os
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Generic

from . import events, hints
from .events import Fault
from .interface import Entry, Fields, Missing, Raft, State
from .snapshots import S, Snapshots
from .transport import CALL_WEIGHT, Call, Link, PeerLink, spawn
from .wal import Request, Wal

TICK_SECONDS = 0.01
LATE_TICKS_MAX = 10  # a busy leader makes up for this many ticks
TRANSFER_GAP_SECONDS = 0.5  # a large call has stalled if no part of it arrives for this long


class Node(abc.ABC, Generic[S]):
    """A subclass is the service on the Raft. It calls make_raft() when it is ready for entries."""

    def __init__(
        self, me: int, names: str, folder: Path, raft: Raft, new_store: Callable[[], S]
    ) -> None:
        self.me = me
        self.foreign_peers: list[int] = []  # these run another Raft
        self.raft = raft
        self.wal = Wal(folder)
        self.snapshots = Snapshots(folder, self.wal.state.snapshot, new_store)
        self.applied_index = self.wal.state.snapshot
        self.links = {
            peer: PeerLink(name, self.wal, self.snapshots)
            for peer, name in enumerate(names, 1)
            if peer != me
        }

        self.term = 0
        self.leader = 0  # of that term; 0 if it is unknown
        self.candidate_term = 0
        self.on_leader_change: Callable[[], None] = lambda: None

        self.outbox: list[Callable[[], None]] = []
        self.is_flush_due = False
        self.released_index = 0
        self.receiving_until = 0.0
        self.has_warned = False  # that the Raft saves nothing

    @abc.abstractmethod
    def execute(self, command: int, request: Request) -> None:
        """Gets the entry at applied_index, while a function of the Raft is running."""

    @abc.abstractmethod
    def restore(self, store: S) -> None:
        """Gets a leader's snapshot, while a function of the Raft is running."""

    # --- events for the Raft ---------------------------------------------------------------

    def make_raft(self) -> None:
        self.raft.make(self, self.me, self.wal.state, self.wal.log)
        self._after_event()

    async def run_clock(self) -> None:
        due = time.monotonic()
        while True:
            due += TICK_SECONDS
            await asyncio.sleep(due - time.monotonic())
            now = time.monotonic()
            late_ticks = max(0, int((now - due) / TICK_SECONDS))
            due += late_ticks * TICK_SECONDS
            if self.leader == self.me:
                for _ in range(1 + min(late_ticks, LATE_TICKS_MAX)):
                    self._tick()
            elif now >= self.receiving_until:
                self._tick()

    def _tick(self) -> None:
        self.raft.tick()
        self._after_event()

    def start(self, request: Request) -> int | None:
        """Returns: the command's id for execute(), or None if the Raft does not take commands."""
        command = int.from_bytes(os.urandom(8), "little") >> 1 | 1
        self.wal.commands[command] = (0, request)  # a wrong Raft may apply it at once
        try:
            index = self.raft.start(command)
        except Missing:
            index = None
        self._after_event()
        if not index:
            del self.wal.commands[command]
            return None
        self.wal.add_command(command, index, request)
        return command

    def note_transfer(self) -> None:
        self.receiving_until = time.monotonic() + TRANSFER_GAP_SECONDS

    def add_command(self, command: int, index: int, request: Request) -> None:
        if index > self.released_index and command not in self.wal.commands:
            self.wal.add_command(command, index, request)
            self._schedule_flush()

    def handle(self, kind: str, peer: int, args: Fields) -> Fields | None:
        """Returns: the reply, which must wait for after_sync(). None if the call is dropped."""
        self.receiving_until = 0.0
        if self._lacks_data(args, self.released_index):
            return None  # the caller has released the data before it could send it
        is_foreign_append = kind == "append_entries" and peer in self.foreign_peers
        if is_foreign_append:
            args = hints.skip_snapshot(args, self.wal.state)
        reply = self.raft.handle(kind, args)
        self._after_event()
        if kind == "request_vote":
            key = "votes" if reply["vote_granted"] else "rejects"
            events.report(key, self.links[peer].name, args["term"])
        elif args["term"] == self.term and not self.leader:
            events.report("follows", self.links[peer].name, self.term)
            self._set_leader(peer)

        if is_foreign_append and args["term"] == self.term and not reply["success"]:
            reply["saved"] = (vars(self.wal.state), tuple(self.wal.log))
        return reply

    def _answered(self, kind: str, peer: int, args: Fields, reply: Fields | None) -> None:
        if reply is None:
            return
        if "saved" in reply:
            hints.translate(self.raft, peer, args, reply)
        self.raft.answered(kind, peer, args, reply)
        self._after_event()

    def _lacks_data(self, args: Fields, after: int) -> bool:
        """Whether a call refers to data after an index that this server does not have."""
        if "snapshot" in args:
            return args["snapshot"] > after and args["snapshot"] not in self.snapshots.stores
        first = args.get("prev_log_index", 0) + 1
        for index, (_, command) in enumerate(args.get("entries", ()), first):
            if command and index > after and command not in self.wal.commands:
                return True
        return False

    def _after_event(self) -> None:
        self._schedule_flush()
        term, leads = self.raft.get_state()
        has_led = self.leader == self.me
        if term == self.term and leads == has_led:
            return
        self.term = term
        if leads:
            events.report("leads", term)
        elif has_led:
            events.report("steps-down", term)
        self._set_leader(self.me if leads else 0)

    def _set_leader(self, leader: int) -> None:
        self.leader = leader
        self.after_sync(self.on_leader_change)
        if leader == self.me and not self.wal.state.current_term and not self.has_warned:
            self.has_warned = True
            events.report("needs-3c")

    # --- the functions that the Raft calls: interface.Host ---------------------------------

    def call(self, kind: str, peer: int, args: Fields, entries: Iterable[Entry]) -> None:
        if peer not in self.links:
            raise Fault("bad-peer", peer)
        if kind == "request_vote" and args["term"] > self.candidate_term:
            self.candidate_term = args["term"]
            events.report("candidate", args["term"])
        link = self.links[peer]
        if not link.is_ready():
            return

        if kind == "append_entries":
            args["entries"] = list(entries)
        if self._lacks_data(args, 0):
            if self._lacks_data(args, self.released_index):
                raise Fault("bad-call")
            self._send_saved_snapshot(link, args["term"])
        on_reply = functools.partial(self._answered, kind, peer, args)
        call = Call(kind, args, on_reply, CALL_WEIGHT + len(args.get("entries", ())))
        self.after_sync(lambda: link.send(call))

    def _send_saved_snapshot(self, link: Link, term: int) -> None:
        """A Raft may keep entries that its snapshot covers, and send them to a slow peer. Their
        data is released, so the peer gets the snapshot first. Then it does not need that data."""
        state = self.wal.state
        args = {
            "term": term,
            "leader_id": self.me,
            "last_included_index": state.last_included_index,
            "last_included_term": state.last_included_term,
            "snapshot": state.snapshot,
        }
        call = Call("install_snapshot", args, lambda reply: None)
        self.after_sync(lambda: link.send(call))

    def save(self, state: State, kept: int, entries: list[Entry]) -> None:
        is_known = not state.snapshot or state.snapshot in self.snapshots.stores
        if not is_known or not self.released_index <= state.last_included_index <= state.snapshot:
            raise Fault("bad-save", state.last_included_index)
        self.wal.save(state, kept, entries)

    def apply_command(self, index: int, command: int) -> None:
        if index != self.applied_index + 1:
            raise Fault("out-of-order", index, self.applied_index)
        if command not in self.wal.commands:
            raise Fault("bad-command", index)
        _, request = self.wal.commands[command]
        self.applied_index = index
        self.execute(command, request)

    def apply_snapshot(self, index: int, snapshot: int) -> None:
        if index != snapshot or index < self.applied_index or index not in self.snapshots.stores:
            raise Fault("bad-snapshot", index, self.applied_index)
        self.applied_index = index
        self.restore(self.snapshots.stores[index])
        events.report("applies-snapshot", index)

    # --- the disk --------------------------------------------------------------------------

    def after_sync(self, send: Callable[[], None]) -> None:
        self.outbox.append(send)
        self._schedule_flush()

    def _schedule_flush(self) -> None:
        if not self.is_flush_due:
            self.is_flush_due = True
            asyncio.get_running_loop().call_soon(self._flush)

    def _flush(self) -> None:
        self.is_flush_due = False
        self.wal.sync()
        self._release()
        outbox = self.outbox
        self.outbox = []
        for send in outbox:
            send()

    def _release(self) -> None:
        index = min(self.wal.state.last_included_index, self.applied_index)
        if index <= self.released_index:
            return
        self.released_index = index
        paths = self.wal.release(index)
        paths += self.snapshots.release(index)
        for path in paths:
            spawn(asyncio.to_thread(path.unlink, missing_ok=True))
        for link in self.links.values():
            link.sent_commands.intersection_update(self.wal.commands)
