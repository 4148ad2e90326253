# SPDX-License-Identifier: Apache-2.0
"""The called side of transport.py's connections."""

import asyncio
import contextlib
import functools
import hmac
from collections.abc import Callable
from typing import Any

from . import records
from .node import Node
from .snapshots import Writer
from .transport import DISCONNECTED, HOST, spawn

Send = Callable[[Any], None]  # sends the reply to a call
Handlers = dict[str, Callable[[Any, Send], None]]  # by the kind of a call; they get its body


def send_reply(writer: asyncio.StreamWriter, number: int, reply: object) -> None:
    if not writer.is_closing():
        writer.write(records.encode((number, reply)))


class Listener:
    def __init__(self, token: str, handlers: Handlers) -> None:
        self.token = token.encode()
        self.handlers = handlers

    async def listen(self, port: int) -> asyncio.AbstractServer:
        return await asyncio.start_server(lambda *streams: spawn(self.serve(*streams)), HOST, port)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(*DISCONNECTED), contextlib.closing(writer):
            greeting = await reader.readexactly(len(self.token) + 1)
            if hmac.compare_digest(greeting[:-1], self.token):
                await self._serve_calls(greeting[-1], reader, writer)

    async def _serve_calls(
        self, peer: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        while True:
            kind, number, body = await records.receive(reader)
            self.handlers[kind](body, functools.partial(send_reply, writer, number))


class PeerListener(Listener):
    """A listener that also passes the calls of a PeerLink to a node."""

    def __init__(self, token: str, handlers: Handlers, node: Node) -> None:
        super().__init__(token, handlers)
        self.node = node

    async def _serve_calls(
        self, peer: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        node = self.node
        with contextlib.closing(Writer(node.snapshots)) as snapshot:
            while True:
                kind, number, body = await records.receive(reader)
                send = functools.partial(send_reply, writer, number)
                if kind in self.handlers:
                    self.handlers[kind](body, send)
                elif kind == "command":
                    node.note_transfer()
                    node.add_command(number, *body)
                elif kind == "chunk":
                    node.note_transfer()
                    await snapshot.add(body)
                else:
                    reply = node.handle(kind, peer, body)
                    node.after_sync(functools.partial(send, reply))
