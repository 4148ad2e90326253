# SPDX-License-Identifier: Apache-2.0
"""A websocket of a client, frame by frame."""

import itertools
import json
import socket
import struct
from types import TracebackType
from typing import Any

MASK = b"\1\2\3\4"
TEXT = 1
CLOSE = 8


class WebSocket:
    """`fields`: more lines of the request's head. `seconds`: so long it waits for the next
    frame."""

    def __init__(
        self,
        port: int,
        path: str,
        fields: str = "",
        address: str = "127.0.0.1",
        seconds: float = 300,
    ) -> None:
        self.sock = socket.create_connection((address, port), timeout=seconds)
        self.file = self.sock.makefile("rb")
        self.sock.sendall(
            (
                f"GET {path} HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n{fields}"
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n"
            ).encode()
        )
        lines = iter(self.file.readline, b"")  # the connection may end before the head does
        self.head = b"".join(itertools.takewhile(lambda line: line != b"\r\n", lines)).decode()

    def __enter__(self) -> "WebSocket":
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def close(self) -> None:
        self.file.close()
        self.sock.close()

    def send(self, data: bytes | str, opcode: int = TEXT, last: bool = True) -> None:
        if isinstance(data, str):
            data = data.encode()
        size = (
            bytes([128 | len(data)]) if len(data) < 126 else b"\xfe" + struct.pack(">H", len(data))
        )
        key = (MASK * (len(data) // 4 + 1))[: len(data)]
        masked = (int.from_bytes(data, "big") ^ int.from_bytes(key, "big")).to_bytes(
            len(data), "big"
        )
        self.sock.sendall(bytes([opcode | 128 * last]) + size + MASK + masked)

    def take(self) -> tuple[int, bytes]:
        """The next frame: (opcode, data)."""
        head = self.file.read(2)
        if len(head) < 2:
            raise EOFError
        first, size = head
        if size > 125:
            size = int.from_bytes(self.file.read(2 if size == 126 else 8), "big")
        return first & 15, self.file.read(size)

    def next(self) -> dict[str, Any]:
        """The next message."""
        opcode, data = self.take()
        if opcode != TEXT:
            raise EOFError(data)
        return json.loads(data)
