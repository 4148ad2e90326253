# SPDX-License-Identifier: Apache-2.0
"""The student's clerks in one process, one for each group, and their connections to the servers."""

import asyncio
import dataclasses
from collections.abc import Callable
from ctypes import byref, c_int, c_size_t, c_void_p
from typing import Any

from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.node import TICK_SECONDS
from lab.courses.figure2.cluster.transport import Call, Link, spawn

from .data import Packed, unique_pointers
from .header import WRONG_LEADER, Reply, Request
from .program import Program
from .settings import GROUPS, Settings

# The `struct client` of the shard clerk or the controller.
OWNER = c_void_p(next(unique_pointers()))
# A clerk may retry at once after WRONG_LEADER. During an election, that would take a whole core.
# So these replies are delayed when the clerk has tried all servers.
REFUSAL_DELAY_SECONDS = 0.02


@dataclasses.dataclass
class Clerk:
    client: int  # its `struct client`
    group: int
    rotation: int  # its server 1 is at this position in the group
    state: c_void_p
    request: Request | None = None  # until the owner has the reply
    is_done: bool = True  # whether it has called clerk_done() for its latest request
    calls: int = 0
    earlier_calls: int = 0  # for earlier requests
    awaited: str = ""  # the server of the request's latest call, until it replies


def request_at(address: int) -> Request:
    return Request.from_buffer_copy(Request.from_address(address))


def reply_at(address: int) -> Reply:
    return Reply.from_buffer_copy(Reply.from_address(address))


class Clerks:
    def __init__(
        self, settings: Settings, program: Program, on_done: Callable[[int, Request, Reply], None]
    ) -> None:
        self.settings = settings
        self.program = program
        self.on_done = on_done  # it gets the group
        # These get the names of servers: one that is silent and the next one, or one that replies.
        self.on_retry: Callable[[Request, str, str], None] = lambda *_: None
        self.on_reply: Callable[[Request, str, Reply], None] = lambda *_: None
        self.clients = unique_pointers()
        self.by_group: dict[int, Clerk] = {}
        self.links: dict[str, Link] = {}
        program.attach_without_raft()
        program.provide("call_server", self._call_server, c_size_t, c_int, c_size_t, returns=c_int)
        program.provide("clerk_done", self._clerk_done, c_size_t, c_size_t)
        program.provide("ask_group", self._ask_group, c_int, c_size_t)

    async def call(self, server: str, kind: str, body: object = None) -> Any:
        """Returns: the reply, or None if the call is lost."""
        if server not in self.links:
            self.links[server] = Link()
            spawn(self.links[server].run(self.settings.ports[server], self.settings.token))
        link = self.links[server]
        await link.has_tried.wait()
        reply: asyncio.Future[Any] = asyncio.Future()
        link.send(Call(kind, body, reply.set_result))
        return await reply

    async def run_clock(self, tick_owner: Callable[[], None] = lambda: None) -> None:
        while True:
            await asyncio.sleep(TICK_SECONDS)
            for clerk in self.by_group.values():
                self.program.call("clerk_tick", clerk.state)
            tick_owner()

    def ask(self, group: int, request: Request) -> None:
        """As in the tests, a new clerk replaces a busy one, and begins with another server."""
        clerk = self.by_group.get(group)
        if not clerk or not clerk.is_done:
            client = next(self.clients)
            rotation = clerk.rotation + 1 if clerk else 0
            state = self.program.new("clerk", c_void_p(client), len(GROUPS[group]))
            clerk = Clerk(client, group, rotation, state)
            self.by_group[group] = clerk
        clerk.request = request
        clerk.is_done = False
        clerk.earlier_calls = clerk.calls
        clerk.awaited = ""
        self.program.call("clerk_ask", clerk.state, byref(request))

    def _ask_group(self, group: int, address: int) -> None:
        if group not in range(len(GROUPS)):
            raise Fault("bad-group", group, len(GROUPS) - 1)
        self.ask(group, request_at(address))

    def _clerk_of(self, client: int, function: str) -> Clerk:
        for clerk in self.by_group.values():
            if clerk.client == client:
                return clerk
        raise Fault("no-request", function)

    def _call_server(self, client: int, server: int, address: int) -> int:
        clerk = self._clerk_of(client, "call_server")
        names = GROUPS[clerk.group]
        if not 1 <= server <= len(names):
            raise Fault("bad-server", server, len(names))
        name = names[(server - 1 + clerk.rotation) % len(names)]
        request = request_at(address)
        if clerk.awaited:
            self.on_retry(request, clerk.awaited, name)
        clerk.awaited = name
        clerk.calls += 1
        spawn(self._send(clerk, clerk.calls, name, self.program.data.pack(bytes(request))))
        return clerk.calls

    async def _send(self, clerk: Clerk, number: int, server: str, request: Packed) -> None:
        packed = await self.call(server, "ask", request)
        if not packed:
            return
        reply = Reply.from_buffer_copy(self.program.data.unpack(packed))
        has_tried_all = number - clerk.earlier_calls >= len(GROUPS[clerk.group])
        if reply.error == WRONG_LEADER and has_tried_all:
            await asyncio.sleep(REFUSAL_DELAY_SECONDS)
        if self.by_group[clerk.group] is not clerk:
            return
        if number == clerk.calls:
            clerk.awaited = ""
        if clerk.request and number > clerk.earlier_calls:
            self.on_reply(clerk.request, server, reply)
        self.program.call("clerk_answered", clerk.state, number, byref(reply))

    def _clerk_done(self, client: int, address: int) -> None:
        clerk = self._clerk_of(client, "clerk_done")
        if clerk.is_done:
            raise Fault("no-request", "clerk_done")
        assert clerk.request
        clerk.is_done = True
        asyncio.get_running_loop().call_soon(self._deliver, clerk, clerk.request, reply_at(address))

    def _deliver(self, clerk: Clerk, request: Request, reply: Reply) -> None:
        if clerk.request is request:  # or else a new request has cancelled it
            clerk.request = None
            self.on_done(clerk.group, request, reply)
