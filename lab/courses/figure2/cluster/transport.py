# SPDX-License-Identifier: Apache-2.0
"""Calls between servers. Each server has one TCP connection to each peer, for its own calls.

The caller sends the cluster's token and its id, and then records (kind, number, body). The peer
answers each call with (number, reply). The reply is None if it has dropped the call. Records of the
kinds "command" and "chunk" are no calls: they carry the data that the next call refers to. A Raft
may repeat an entry or a snapshot in many calls, but its data crosses a connection only once."""

import asyncio
import dataclasses
import itertools
from collections.abc import Callable, Coroutine, Iterator
from typing import Any

from . import events, records
from .snapshots import Snapshots
from .wal import Wal

HOST = "127.0.0.1"
RECONNECT_SECONDS = 0.02  # a restarted server must hear from the leader before it times out
# Unanswered calls may have this total weight. More calls are lost, so a paused peer costs little.
WINDOW = 8192
CALL_WEIGHT = 16  # each entry adds 1
LARGE_BYTES = 1 << 16
DISCONNECTED = (ConnectionError, TimeoutError, asyncio.IncompleteReadError)

_tasks: set[asyncio.Task[None]] = set()  # the event loop keeps only weak references


def spawn(coroutine: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
    """Starts a task, whose exception goes to the event loop's handler."""

    def on_done(task: asyncio.Task[None]) -> None:
        _tasks.remove(task)
        if not task.cancelled():
            task.result()

    task = asyncio.create_task(coroutine)
    _tasks.add(task)
    task.add_done_callback(on_done)
    return task


def greeting(token: str, me: int = 0) -> bytes:
    """The first bytes of a connection. A caller that is no peer has the id 0."""
    return token.encode() + bytes([me])


@dataclasses.dataclass
class Call:
    kind: str
    body: Any
    on_reply: Callable[[Any], None]  # called once; with None if the call is lost
    weight: int = CALL_WEIGHT


class Link:
    """The calling side of a connection."""

    def __init__(self) -> None:
        self.has_tried = asyncio.Event()  # to connect
        self.numbers = itertools.count(1)
        self._reset()

    def _reset(self) -> None:
        self.is_connected = False
        self.unanswered: dict[int, Call] = {}
        self.weight = 0  # of the unanswered calls
        self.unsent: asyncio.Queue[int] = asyncio.Queue()

    def is_ready(self) -> bool:
        return self.is_connected and self.weight < WINDOW

    def send(self, call: Call) -> None:
        if not self.is_ready():
            call.on_reply(None)
            return
        number = next(self.numbers)
        self.unanswered[number] = call
        self.weight += call.weight
        self.unsent.put_nowait(number)

    async def run(self, port: int, token: str, me: int = 0) -> None:
        while True:
            await asyncio.sleep(RECONNECT_SECONDS)
            try:
                reader, writer = await asyncio.open_connection(HOST, port)
            except OSError:
                continue
            finally:
                self.has_tried.set()
            # TCP can connect a socket to itself, if nobody listens on an ephemeral port.
            if writer.get_extra_info("sockname") != (HOST, port):
                writer.write(greeting(token, me))
                await self._use(reader, writer)
            writer.transport.abort()

    async def _use(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.is_connected = True
        sender = spawn(self._send_calls(writer))
        while True:
            try:
                number, reply = await records.receive(reader)
            except (*DISCONNECTED, ValueError):
                break
            call = self.unanswered.pop(number)
            self.weight -= call.weight
            call.on_reply(reply)

        sender.cancel()
        lost = self.unanswered
        self._reset()
        for call in lost.values():
            call.on_reply(None)

    async def _send_calls(self, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                number = await self.unsent.get()
                for record in self._records_of(number):
                    encoded = records.encode(record)
                    writer.write(encoded)
                    await writer.drain()
                    if len(encoded) > LARGE_BYTES:
                        await asyncio.sleep(0)  # drain() does not yield if the peer is fast
        except DISCONNECTED:
            writer.transport.abort()

    def _records_of(self, number: int) -> Iterator[tuple[str, int, Any]]:
        call = self.unanswered[number]
        yield call.kind, number, call.body


class PeerLink(Link):
    """A link that also sends the data of a Raft's commands and snapshots."""

    def __init__(self, name: str, wal: Wal, snapshots: Snapshots) -> None:
        super().__init__()
        self.name = name  # of the peer
        self.wal = wal
        self.snapshots = snapshots

    def _reset(self) -> None:
        super()._reset()
        self.sent_commands: set[int] = set()
        self.sent_snapshot = 0

    async def _use(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        events.report("connected", self.name)
        await super()._use(reader, writer)
        events.report("disconnected", self.name)

    def _records_of(self, number: int) -> Iterator[tuple[str, int, Any]]:
        call = self.unanswered[number]
        for _, command in call.body.get("entries", ()):
            if command not in self.sent_commands and command in self.wal.commands:
                self.sent_commands.add(command)
                yield "command", command, self.wal.commands[command]

        index = call.body.get("snapshot")
        if index != self.sent_snapshot and index in self.snapshots.stores:
            self.sent_snapshot = index
            events.report("sends-snapshot", self.name, index)
            for chunk in self.snapshots.stores[index].chunks():
                yield "chunk", index, chunk
        yield call.kind, number, call.body
