# SPDX-License-Identifier: Apache-2.0
"""Proxies between etcdctl and a server.

Proxy ends streams without asking either side, as real proxies do. It forwards HTTP/2 frames
unchanged, so that the HPACK tables of both sides stay valid, and inserts frames of its own.

Tunnel is a CONNECT proxy, the kind that HTTPS_PROXY names."""

import contextlib
import socket
import threading
from collections.abc import Callable
from typing import BinaryIO

from client.test.listener import Listener, start_thread
from server.test import h2

NO_ERROR = 0
INTERNAL_ERROR = 2
REFUSED_STREAM = 7
CANCEL = 8

FRAME_HEAD_BYTES = 9

# Makes the frames with which the proxy ends a stream, given the stream's id.
Ending = Callable[[int], bytes]


def reset(code: int) -> Ending:
    return lambda stream: h2.frame(h2.RST_STREAM, 0, stream, code.to_bytes(4, "big"))


def trailer(status: int, text: str = "") -> Ending:
    """The end of a stream that has begun."""
    fields = h2.header("grpc-status", str(status)) + h2.header("grpc-message", text)
    return lambda stream: h2.frame(h2.HEADERS, h2.END_HEADERS | h2.END_STREAM, stream, fields)


def end_of_data(stream: int) -> bytes:
    """The stream just ends, with neither status nor error."""
    return h2.frame(h2.DATA, h2.END_STREAM, stream)


def page(status: int) -> Ending:
    """An HTML error page. Only for a stream that has not begun."""
    head = h2.header(":status", str(status)) + h2.header("content-type", "text/html")
    return lambda stream: (
        h2.frame(h2.HEADERS, h2.END_HEADERS, stream, head)
        + h2.frame(h2.DATA, h2.END_STREAM, stream, b"<html>Sorry</html>")
    )


def goaway(_: int) -> bytes:
    return h2.frame(h2.GOAWAY, 0, 0, b"\0" * 8)


def _is_last_frame(kind: int, flags: int) -> bool:
    return kind in (h2.HEADERS, h2.DATA) and bool(flags & h2.END_STREAM)


class _Side:
    """One end of a connection, to which several threads may send."""

    def __init__(self, sock: socket.socket) -> None:
        self.sock = sock
        self.lock = threading.Lock()
        self.is_greeted = threading.Event()  # it has got our first frame, or is closed

    def send(self, data: bytes) -> None:
        with self.lock, contextlib.suppress(OSError):
            self.sock.sendall(data)
        self.is_greeted.set()

    def close(self) -> None:
        self.is_greeted.set()
        with contextlib.suppress(OSError):
            self.sock.shutdown(socket.SHUT_RDWR)


class _Connection:
    def __init__(self, proxy: "Proxy", client: socket.socket, server: socket.socket) -> None:
        self.proxy = proxy
        self.client = _Side(client)
        self.server = _Side(server)
        # Streams on which the server has sent data, and the client may send more.
        self.begun: set[int] = set()
        self.half_closed: dict[int, bool] = {}  # whether the client has sent all, by stream
        self.ended: set[int] = set()  # by the proxy

        from_client = client.makefile("rb")
        from_server = server.makefile("rb")
        self.server.send(from_client.read(len(h2.PREFACE)))
        start_thread(self.forward, from_client, self.client, self.server, self.on_client_frame)
        start_thread(self.forward, from_server, self.server, self.client, self.on_server_frame)

    def forward(
        self, file: BinaryIO, back: _Side, to: _Side, on_frame: Callable[[int, int, int], None]
    ) -> None:
        with contextlib.suppress(OSError, ValueError):
            while True:
                head = file.read(FRAME_HEAD_BYTES)
                if len(head) < FRAME_HEAD_BYTES:
                    break
                payload = file.read(int.from_bytes(head[:3], "big"))
                kind = head[3]
                flags = head[4]
                stream = int.from_bytes(head[5:], "big")

                # Headers update the HPACK table, so they are forwarded even on an ended stream.
                has_headers = kind in (h2.HEADERS, h2.CONTINUATION)
                if kind == h2.PING:  # answered here, since each side counts needless pings
                    back.is_greeted.wait()  # SETTINGS must be the first frame
                    back.send(h2.frame(h2.PING, h2.ACK, 0, payload))
                elif has_headers or stream not in self.ended:
                    to.send(head + payload)
                on_frame(kind, flags, stream)
        self.close()

    def close(self) -> None:
        self.client.close()
        self.server.close()

    def end(self, stream: int, ending: Ending) -> None:
        self.begun.discard(stream)
        self.ended.add(stream)
        self.server.send(reset(CANCEL)(stream))
        self.client.send(ending(stream))

    def on_client_frame(self, kind: int, flags: int, stream: int) -> None:
        if kind == h2.HEADERS:
            self.half_closed[stream] = False
            self.proxy.streams += 1
            if self.proxy.refusal:
                self.end(stream, self.proxy.refusal)
        if _is_last_frame(kind, flags):
            self.half_closed[stream] = True
            self.begun.discard(stream)

    def on_server_frame(self, kind: int, flags: int, stream: int) -> None:
        client_may_send = not self.half_closed.get(stream, True) and stream not in self.ended
        if kind == h2.DATA and client_may_send:
            self.begun.add(stream)
        if _is_last_frame(kind, flags) or kind == h2.RST_STREAM:
            self.begun.discard(stream)


class Proxy:
    """An HTTP/2 proxy for the server on a local port. A context manager."""

    def __init__(self, port: int) -> None:
        self.server_port = port
        self.connections: list[_Connection] = []
        self.refusal: Ending | None = None  # if set, it ends each new stream
        self.streams = 0  # how many streams clients have opened
        sock = socket.create_server(("127.0.0.1", 0))
        self.ep = "127.0.0.1:%d" % sock.getsockname()[1]
        self.listener = Listener(sock, self.connect)

    def connect(self, client: socket.socket) -> None:
        try:
            server = socket.create_connection(("127.0.0.1", self.server_port))
        except OSError:
            client.close()
            return
        self.connections.append(_Connection(self, client, server))

    def open(self) -> int:
        """Counts the streams that are open in both directions, and have had a response."""
        return sum(len(c.begun) for c in self.connections)

    def end(self, ending: Ending) -> None:
        """Ends all streams that open() counts."""
        for connection in self.connections:
            for stream in list(connection.begun):
                connection.end(stream, ending)

    def hang_up(self) -> None:
        for connection in self.connections:
            connection.close()
        self.connections = []

    def __enter__(self) -> "Proxy":
        return self

    def __exit__(self, *_: object) -> None:
        self.listener.stop()
        self.hang_up()


class Tunnel:
    """Connects each CONNECT request to one local port, whichever host it names. If `refusal` is
    given, the tunnel answers with that status instead. A context manager."""

    def __init__(self, port: int, refusal: str = "") -> None:
        self.server_port = port
        self.refusal = refusal
        self.asked: list[str] = []  # the heads of the requests
        sock = socket.create_server(("127.0.0.1", 0))
        self.ep = "127.0.0.1:%d" % sock.getsockname()[1]
        self.listener = Listener(sock, lambda client: start_thread(self.serve, client))

    def serve(self, client: socket.socket) -> None:
        head = b""
        while not head.endswith(b"\r\n\r\n"):
            byte = client.recv(1)
            if not byte:
                break
            head += byte
        self.asked.append(head.decode())

        if self.refusal:
            client.sendall(b"HTTP/1.1 %s\r\n\r\n" % self.refusal.encode())
            client.close()
            return

        server = socket.create_connection(("127.0.0.1", self.server_port))
        client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        start_thread(self.forward, client, server)
        self.forward(server, client)

    @staticmethod
    def forward(source: socket.socket, destination: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                destination.sendall(data)
            destination.shutdown(socket.SHUT_WR)

    def __enter__(self) -> "Tunnel":
        return self

    def __exit__(self, *_: object) -> None:
        self.listener.stop()
