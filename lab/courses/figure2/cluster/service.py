# SPDX-License-Identifier: Apache-2.0
"""Brings a client's request into the leader's log, and retries until it is applied.

A retry has the same id, so the store detects a duplicate. The retry is also the entry of the new
term that commits the older entries: the course's Raft has no no-op entry."""

import asyncio
import functools
import itertools
import secrets
import time

from .kv_node import KvNode
from .listener import Send
from .store import Request, Result, size_of
from .transport import CALL_WEIGHT, Call, spawn

TIMEOUT_SECONDS = 7  # as in etcd
RETRY_SECONDS = 0.05
# A leader's limits for commands that it has started, but not applied. They keep each fsync and each
# call short, and the log of a leader without a majority.
STARTED_MAX = 32
STARTED_MAX_BYTES = 2 << 20
BYTES_PER_WEIGHT = 4096  # of a forwarded request, in the link's window

Attempt = asyncio.Future[Result | None]  # None: try again


def finish(attempt: Attempt, result: Result | None) -> None:
    if not attempt.done():
        attempt.set_result(result)


class Service:
    def __init__(self, node: KvNode) -> None:
        self.node = node
        self.run = secrets.randbits(63)
        self.numbers = itertools.count(1)
        self.attempts: set[Attempt] = set()
        self.queued: dict[Attempt, Request] = {}  # oldest first
        self.started: dict[int, tuple[Attempt, int]] = {}  # by command; with the request's size
        node.on_leader_change = self._on_leader_change
        node.on_result = self._on_result

    async def execute(self, request_id: bytes, key: bytes, value: bytes | None) -> Result:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not self.node.leader:
            if time.monotonic() >= deadline:
                return {"error": "needs-leader"}
            await asyncio.sleep(RETRY_SECONDS)

        origin = (self.run, next(self.numbers))
        request = Request(id=request_id, origin=origin, key=key, value=value)
        while time.monotonic() < deadline:
            result = await self._attempt(request, deadline - time.monotonic())
            if result:
                return result
            await asyncio.sleep(RETRY_SECONDS)
        return {"error": "timed-out"}

    def on_forward(self, request: Request, send: Send) -> None:
        async def reply() -> None:
            send(await self.execute_forwarded(request))

        spawn(reply())

    async def execute_forwarded(self, request: Request) -> Result | None:
        if self.node.leader != self.node.me:
            return None
        return await self._attempt(request, TIMEOUT_SECONDS)

    async def _attempt(self, request: Request, seconds: float) -> Result | None:
        leader = self.node.leader
        if not leader:
            return None
        attempt: Attempt = asyncio.Future()
        self.attempts.add(attempt)
        if leader == self.node.me:
            self.queued[attempt] = request
            self._start_queued()
        else:
            weight = CALL_WEIGHT + size_of(request) // BYTES_PER_WEIGHT
            on_reply = functools.partial(finish, attempt)
            self.node.links[leader].send(Call("forward", request, on_reply, weight))

        timer = asyncio.get_running_loop().call_later(seconds, finish, attempt, None)
        result = await attempt
        timer.cancel()
        self.attempts.remove(attempt)
        self.queued.pop(attempt, None)
        return result

    def _may_start(self) -> bool:
        if self.node.leader != self.node.me or len(self.started) >= STARTED_MAX:
            return False
        return sum(size for _, size in self.started.values()) < STARTED_MAX_BYTES

    def _start_queued(self) -> None:
        while self.queued and self._may_start():
            attempt = next(iter(self.queued))
            request = self.queued.pop(attempt)
            command = self.node.start(request)
            if command:
                self.started[command] = (attempt, size_of(request))
            else:
                finish(attempt, {"error": "needs-3b"})

    def _on_result(self, command: int, result: Result) -> None:
        if command in self.started:
            attempt, _ = self.started.pop(command)
            finish(attempt, result)
            self._start_queued()

    def _on_leader_change(self) -> None:
        self.queued.clear()
        self.started.clear()
        for attempt in self.attempts:
            finish(attempt, None)
