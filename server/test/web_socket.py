# SPDX-License-Identifier: Apache-2.0
"""A websocket client that sends and receives single frames."""

import json
import socket
import struct
from types import TracebackType
from typing import Any

# The opcodes of a frame (RFC 6455, section 5.2).
CONTINUATION = 0
TEXT = 1
CLOSE = 8
PING = 9
PONG = 10

# The first byte of a frame.
FIN = 0x80
OPCODE_BITS = 0x0F
# The second byte has the length, or announces a longer field for it.
MASKED = 0x80
LENGTH_16 = 126
LENGTH_64 = 127

MASK = b"\1\2\3\4"


def apply_mask(data: bytes) -> bytes:
    """XORs the data as one large integer, which is much faster than a loop over its bytes."""
    repeats = len(data) // len(MASK) + 1
    key = (MASK * repeats)[: len(data)]
    masked = int.from_bytes(data, "big") ^ int.from_bytes(key, "big")
    return masked.to_bytes(len(data), "big")


class WebSocket:
    """`fields`: more header lines for the request. `seconds`: the timeout of each read."""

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
        request = (
            f"GET {path} HTTP/1.1\r\nHost: x\r\n"
            f"Upgrade: websocket\r\nConnection: Upgrade\r\n{fields}"
            "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n"
        )
        self.sock.sendall(request.encode())

        self.head = ""
        for line in self.file:  # the connection may end before the head does
            if line == b"\r\n":
                break
            self.head += line.decode()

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
        first = FIN | opcode if last else opcode
        if len(data) < LENGTH_16:
            head = bytes([first, MASKED | len(data)])
        else:
            head = struct.pack(">BBH", first, MASKED | LENGTH_16, len(data))
        self.sock.sendall(head + MASK + apply_mask(data))

    def take(self) -> tuple[int, bytes]:
        """The next frame: (opcode, data)."""
        head = self.file.read(2)
        if len(head) < 2:
            raise EOFError
        first, size = head
        if size == LENGTH_16:
            size = int.from_bytes(self.file.read(2), "big")
        elif size >= LENGTH_64:
            size = int.from_bytes(self.file.read(8), "big")
        return first & OPCODE_BITS, self.file.read(size)

    def next(self) -> dict[str, Any]:
        """The next message."""
        opcode, data = self.take()
        if opcode != TEXT:
            raise EOFError(data)
        return json.loads(data)
