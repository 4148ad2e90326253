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

from lab.console.member import NAMES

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


def name_of(server: int) -> str:
    return NAMES[server - 1]


@dataclasses.dataclass
class Call:
    kind: str
    body: Any
    on_reply: Callable[[Any], None]  # called once; with None if the call is lost
    weight: int = CALL_WEIGHT


class Link:
    """The calling side of a connection."""

    def __init__(self, peer: int, wal: Wal, snapshots: Snapshots) -> None:
        self.peer = peer
        self.wal = wal
        self.snapshots = snapshots
        self.numbers = itertools.count(1)
        self._reset()

    def _reset(self) -> None:
        self.is_connected = False
        self.unanswered: dict[int, Call] = {}
        self.weight = 0  # of the unanswered calls
        self.unsent: asyncio.Queue[int] = asyncio.Queue()
        self.sent_commands: set[int] = set()
        self.sent_snapshot = 0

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

    async def run(self, port: int, greeting: bytes) -> None:
        while True:
            await asyncio.sleep(RECONNECT_SECONDS)
            try:
                reader, writer = await asyncio.open_connection(HOST, port)
            except OSError:
                continue
            # TCP can connect a socket to itself, if nobody listens on an ephemeral port.
            if writer.get_extra_info("sockname") != (HOST, port):
                writer.write(greeting)
                await self._use(reader, writer)
            writer.transport.abort()

    async def _use(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.is_connected = True
        events.report("connected", name_of(self.peer))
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
        events.report("disconnected", name_of(self.peer))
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
        for _, command in call.body.get("entries", ()):
            if command not in self.sent_commands and command in self.wal.commands:
                self.sent_commands.add(command)
                yield "command", command, self.wal.commands[command]

        index = call.body.get("snapshot")
        if index != self.sent_snapshot and index in self.snapshots.stores:
            self.sent_snapshot = index
            events.report("sends-snapshot", name_of(self.peer), index)
            for chunk in self.snapshots.stores[index].chunks():
                yield "chunk", index, chunk
        yield call.kind, number, call.body
