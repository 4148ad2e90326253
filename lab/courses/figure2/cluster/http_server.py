# SPDX-License-Identifier: Apache-2.0
"""A small HTTP/1.1 server on asyncio. A slow client delays nobody."""

import asyncio
import contextlib
import dataclasses
import json
import re
from collections.abc import Awaitable, Callable
from http import HTTPStatus

from .transport import DISCONNECTED, LARGE_BYTES

BODY_MAX_BYTES = 2 << 20
CONNECTIONS_MAX = 500  # beyond this, the one that has been idle longest is closed
LINGER_SECONDS = 10

Response = tuple[int, object]  # the status, and the JSON


@dataclasses.dataclass
class HttpRequest:
    method: str
    path: str
    headers: dict[str, str]  # the names are in lower case
    keeps_alive: bool
    body: bytes = b""


class Refusal(Exception):
    """The arguments are a key of words.py, and its values."""


async def read_head(reader: asyncio.StreamReader) -> HttpRequest:
    head = await reader.readuntil(b"\r\n\r\n")
    first, *lines = head.decode("latin-1").strip().split("\r\n")
    found = re.fullmatch(r"(\w+) (\S+) HTTP/1\.([01])", first)
    if not found:
        raise Refusal("bad-http")
    headers = {}
    for line in lines:
        name, _, value = line.partition(":")
        headers[name.lower()] = value.strip()
    keeps_alive = found[3] == "1" and headers.get("connection", "").lower() != "close"
    return HttpRequest(found[1], found[2], headers, keeps_alive)


async def read_chunks(reader: asyncio.StreamReader) -> bytes:
    body = bytearray()
    while True:
        line = await reader.readuntil(b"\r\n")
        length = int(line.partition(b";")[0], 16)
        if not length:
            break
        if len(body) + length > BODY_MAX_BYTES:
            raise Refusal("too-large")
        body += await reader.readexactly(length)
        await reader.readuntil(b"\r\n")
    while line != b"\r\n":  # trailers
        line = await reader.readuntil(b"\r\n")
    return bytes(body)


async def read_request(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> HttpRequest:
    try:
        request = await read_head(reader)
        length = int(request.headers.get("content-length", "0"))
        if length > BODY_MAX_BYTES:
            raise Refusal("too-large")
        if request.headers.get("expect", "").lower() == "100-continue":
            writer.write(b"HTTP/1.1 100 Continue\r\n\r\n")
        if "transfer-encoding" in request.headers:
            request.body = await read_chunks(reader)
        else:
            request.body = await reader.readexactly(length)
    except (ValueError, asyncio.LimitOverrunError):
        raise Refusal("bad-http") from None
    return request


async def respond(writer: asyncio.StreamWriter, response: Response, keeps_alive: bool) -> None:
    status, value = response
    text = json.dumps(value, separators=(",", ":"), ensure_ascii=False) + "\n"
    body = text.encode(errors="replace")
    head = f"HTTP/1.1 {status} {HTTPStatus(status).phrase}\r\n"
    head += f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n"
    if not keeps_alive:
        head += "Connection: close\r\n"
    writer.write(head.encode() + b"\r\n" + body)
    await writer.drain()


async def linger(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Discards the input: close() with unread input sends RST, which can discard our response."""
    timer = asyncio.get_running_loop().call_later(LINGER_SECONDS, writer.transport.abort)
    with contextlib.suppress(OSError):
        writer.write_eof()
        while not reader.at_eof():
            await reader.read(LARGE_BYTES)
    timer.cancel()


class HttpServer:
    def __init__(
        self,
        answer: Callable[[HttpRequest], Awaitable[Response]],
        refuse: Callable[[Refusal], Response],
    ) -> None:
        self.answer = answer
        self.refuse = refuse
        self.connections: dict[asyncio.StreamWriter, None] = {}  # least recently used first

    def _touch(self, writer: asyncio.StreamWriter) -> None:
        self.connections.pop(writer, None)
        self.connections[writer] = None
        if len(self.connections) > CONNECTIONS_MAX:
            oldest = next(iter(self.connections))
            del self.connections[oldest]
            oldest.transport.abort()

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(*DISCONNECTED):
            try:
                keeps_alive = True
                while keeps_alive:
                    self._touch(writer)
                    request = await read_request(reader, writer)
                    keeps_alive = request.keeps_alive
                    response = await self.answer(request)
                    await respond(writer, response, keeps_alive)
                    await asyncio.sleep(0)  # pipelined requests must not delay the Raft
            except Refusal as refusal:
                await respond(writer, self.refuse(refusal), keeps_alive=False)
                await linger(reader, writer)
        self.connections.pop(writer, None)
        writer.close()
