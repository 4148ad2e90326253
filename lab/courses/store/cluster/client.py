# SPDX-License-Identifier: Apache-2.0
"""The client of `put` and `get`. It passes one request at a time to the student's clerk or shard
clerk, and reports their calls."""

from ctypes import byref, c_size_t

from lab.courses.figure2.cluster import events
from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.listener import Listener, Send

from .clerks import OWNER, Clerks, reply_at
from .header import ERRORS, OPS, Reply, Request, name_in
from .program import Program, shown
from .settings import Settings


class Client:
    def __init__(self, settings: Settings, program: Program) -> None:
        self.program = program
        self.has_shards = settings.has_shards
        self.request = Request()
        self.send: Send | None = None  # while the request has no reply
        self.reported: set[tuple[str, ...]] = set()  # for this request
        self.clerks = Clerks(settings, program, self._on_done)
        self.clerks.on_retry = self._on_retry
        self.clerks.on_reply = self._on_reply
        if self.has_shards:
            program.provide("shard_done", lambda at: self._finish(reply_at(at)), c_size_t)
            self.shard_clerk = program.new("shard_clerk", OWNER)

    def ask(self, content: bytes, send: Send) -> None:
        assert not self.send
        self.send = send
        self.request = Request.from_buffer_copy(content)
        self.reported.clear()
        if self.has_shards:
            self.program.call("shard_ask", self.shard_clerk, byref(self.request))
        else:
            self.clerks.ask(1, self.request)

    def tick(self) -> None:
        if self.has_shards:
            self.program.call("shard_tick", self.shard_clerk)

    def _on_done(self, group: int, request: Request, reply: Reply) -> None:
        if self.has_shards:
            self.program.call("shard_answered", self.shard_clerk, group, byref(reply))
        else:
            self._finish(reply)

    def _finish(self, reply: Reply) -> None:
        if not self.send:
            raise Fault("no-request", "shard_done")
        self.send(bytes(reply))
        self.send = None

    def _on_retry(self, request: Request, silent: str, server: str) -> None:
        self._report("retries", request, silent, server)

    def _on_reply(self, request: Request, server: str, reply: Reply) -> None:
        self._report("replies", request, server, name_in(ERRORS, reply.error))

    def _report(self, key: str, request: Request, *values: str) -> None:
        """A clerk can retry a hundred times a second, so an event is reported only once."""
        event = (key, name_in(OPS, request.op), shown(request.key), *values)
        if self.send and event not in self.reported:
            self.reported.add(event)
            events.report(*event)


async def run(settings: Settings, program: Program) -> None:
    client = Client(settings, program)
    await Listener(settings.token, {"ask": client.ask}).listen(settings.ports[settings.name])
    await client.clerks.run_clock(client.tick)
