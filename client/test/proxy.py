# SPDX-License-Identifier: Apache-2.0
"""Proxies between etcdctl and a server. Proxy ends streams as proxies do: without asking either
side. Tunnel is one of those that HTTPS_PROXY names.

Proxy passes on all HTTP/2 frames as they are, so both sides keep their tables of header fields, and
puts its own between them."""

import contextlib
import os
import socket
import sys
import threading
from typing import BinaryIO, Callable, Dict, List, Optional, Set

sys.path.append(
    os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "server", "test")
)
import h2

NO_ERROR = 0
INTERNAL_ERROR = 2
REFUSED_STREAM = 7
CANCEL = 8

# What the client is sent in place of the server's word, for a stream.
Word = Callable[[int], bytes]


def reset(code: int) -> Word:
    return lambda stream: h2.frame(h2.RST_STREAM, 0, stream, code.to_bytes(4, "big"))


def trailer(status: int, text: str = "") -> Word:
    """The end of a stream that has begun."""
    fields = h2.header("grpc-status", str(status)) + h2.header("grpc-message", text)
    return lambda stream: h2.frame(h2.HEADERS, h2.END_HEADERS | h2.END_STREAM, stream, fields)


def end_of_data(stream: int) -> bytes:
    """The stream just ends, with neither status nor error."""
    return h2.frame(h2.DATA, h2.END_STREAM, stream)


def page(status: int) -> Word:
    """A page of HTML, as to a browser. Only for a stream that has not begun."""
    head = h2.header(":status", str(status)) + h2.header("content-type", "text/html")
    return lambda stream: (
        h2.frame(h2.HEADERS, h2.END_HEADERS, stream, head)
        + h2.frame(h2.DATA, h2.END_STREAM, stream, b"<html>Sorry</html>")
    )


def goaway(_: int) -> bytes:
    return h2.frame(h2.GOAWAY, 0, 0, b"\0" * 8)


class _Side:
    """One way through a connection."""

    def __init__(self, sock: socket.socket) -> None:
        self.sock = sock
        self.lock = threading.Lock()

    def send(self, data: bytes) -> None:
        with self.lock, contextlib.suppress(OSError):
            self.sock.sendall(data)

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.sock.shutdown(socket.SHUT_RDWR)


class _Connection:
    def __init__(self, proxy: "Proxy", client: socket.socket, server: socket.socket) -> None:
        self.proxy = proxy
        self.client = _Side(client)
        self.server = _Side(server)
        # streams on which the server has said something, and the client may say more
        self.begun: Set[int] = set()
        self.half: Dict[int, bool] = {}  # whether the client has said all, by stream
        self.ended: Set[int] = set()  # by the proxy
        files = client.makefile("rb"), server.makefile("rb")
        self.server.send(files[0].read(len(h2.PREFACE)))
        for file, back, to, on_frame in (
            (files[0], self.client, self.server, self.asked),
            (files[1], self.server, self.client, self.answered),
        ):
            threading.Thread(
                target=self.carry, args=(file, back, to, on_frame), daemon=True
            ).start()

    def carry(
        self, file: BinaryIO, back: _Side, to: _Side, on_frame: Callable[[int, int, int], None]
    ) -> None:
        with contextlib.suppress(OSError, ValueError):
            while len(head := file.read(9)) == 9:
                payload = file.read(int.from_bytes(head[:3], "big"))
                kind = head[3]
                flags = head[4]
                stream = int.from_bytes(head[5:], "big")
                if kind == h2.PING:  # each side counts those that come without need
                    back.send(h2.frame(h2.PING, h2.ACK, 0, payload))
                # (fields of headers are numbered by all that came before)
                elif kind in (h2.HEADERS, h2.CONTINUATION) or stream not in self.ended:
                    to.send(head + payload)
                on_frame(kind, flags, stream)
        self.close()

    def close(self) -> None:
        self.client.close()
        self.server.close()

    def end(self, stream: int, word: Word) -> None:
        self.begun.discard(stream)
        self.ended.add(stream)
        self.server.send(reset(CANCEL)(stream))
        self.client.send(word(stream))

    def asked(self, kind: int, flags: int, stream: int) -> None:
        if kind == h2.HEADERS:
            self.half[stream] = False
            self.proxy.streams += 1
            if self.proxy.refusal:
                self.end(stream, self.proxy.refusal)
        if kind in (h2.HEADERS, h2.DATA) and flags & h2.END_STREAM:
            self.half[stream] = True
            self.begun.discard(stream)

    def answered(self, kind: int, flags: int, stream: int) -> None:
        if kind == h2.DATA and not self.half.get(stream, True) and stream not in self.ended:
            self.begun.add(stream)
        if kind in (h2.HEADERS, h2.DATA) and flags & h2.END_STREAM or kind == h2.RST_STREAM:
            self.begun.discard(stream)


class Proxy:
    """In front of a server of this machine. A context manager."""

    def __init__(self, port: int) -> None:
        """port: the server's"""
        self.to = port
        self.connections: List[_Connection] = []
        self.refusal: Optional[Word] = None  # what each new stream gets
        self.streams = 0  # that were asked for
        self.sock = socket.create_server(("127.0.0.1", 0))
        self.ep = "127.0.0.1:%d" % self.sock.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _ = self.sock.accept()
                try:
                    server = socket.create_connection(("127.0.0.1", self.to))
                except OSError:
                    client.close()
                    continue
                self.connections.append(_Connection(self, client, server))

    def open(self) -> int:
        """How many streams are open on which both sides may go on, and the server has said
        something."""
        return sum(len(c.begun) for c in self.connections)

    def end(self, word: Word) -> None:
        """Ends all of these."""
        for connection in self.connections:
            for stream in list(connection.begun):
                connection.end(stream, word)

    def hang_up(self) -> None:
        for connection in self.connections:
            connection.close()
        self.connections = []

    def __enter__(self) -> "Proxy":
        return self

    def __exit__(self, *_: object) -> None:
        self.sock.close()
        self.hang_up()


class Tunnel:
    """Asked for the way to any host, it leads to one port of this machine; or, with a refusal, says
    that. A context manager."""

    def __init__(self, port: int, refusal: str = "") -> None:
        self.to = port
        self.refusal = refusal
        self.asked: List[str] = []  # the heads of the requests
        self.sock = socket.create_server(("127.0.0.1", 0))
        self.ep = "127.0.0.1:%d" % self.sock.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(
                    target=self.serve, args=self.sock.accept()[:1], daemon=True
                ).start()

    def serve(self, client: socket.socket) -> None:
        head = b""
        while not head.endswith(b"\r\n\r\n") and (byte := client.recv(1)):
            head += byte
        self.asked.append(head.decode())
        if self.refusal:
            client.sendall(b"HTTP/1.1 %s\r\n\r\n" % self.refusal.encode())
            client.close()
            return
        server = socket.create_connection(("127.0.0.1", self.to))
        client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        threading.Thread(target=self.carry, args=(client, server), daemon=True).start()
        self.carry(server, client)

    @staticmethod
    def carry(one: socket.socket, other: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := one.recv(1 << 16):
                other.sendall(data)
            other.shutdown(socket.SHUT_WR)

    def __enter__(self) -> "Tunnel":
        return self

    def __exit__(self, *_: object) -> None:
        self.sock.close()
