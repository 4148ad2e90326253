# SPDX-License-Identifier: Apache-2.0
"""Proxies between members on loopback. They can cut a link, also in one direction, or delay it.

Each member advertises the address of its proxy. The first request on a connection has the id of
the sender, so the proxy knows both ends."""

import contextlib
import re
import select
import socket
import threading
import time
from typing import Any, Callable, Union

from server.test.testlib import free_port

Way = Union[str, Any]  # an end of a connection: a member, or the id in its request
READ_BYTES = 1 << 16
DIALER = re.compile(rb"\r\nx-server-from: *([0-9a-f]+)", re.I)


class Links:
    """The proxies of one cluster."""

    def __init__(self) -> None:
        self.changed = threading.Condition()
        # The ids of the sender and the receiver of each direction that is cut.
        self.cut_ways: set[tuple[str, str]] = set()
        self.delay = 0.0
        self.closed = False
        self.sockets: list[socket.socket] = []

    def lead_to(self, member: Any) -> str:
        """Starts the member's proxy. Returns: its URL."""
        listener = socket.create_server(("127.0.0.1", free_port()), backlog=64)
        self.sockets.append(listener)
        self.run(self.serve, listener, member)
        _, port = listener.getsockname()
        return f"http://127.0.0.1:{port}"

    def close(self) -> None:
        with self.changed:
            self.closed = True
            self.changed.notify_all()
        for sock in self.sockets:
            shut(sock)

    # --- faults ---

    def cut_way(self, sender: Way, receiver: Way) -> None:
        """Holds back the data in one direction."""
        with self.changed:
            self.cut_ways.add((name_of(sender), name_of(receiver)))

    def cut(self, one: Way, other: Way) -> None:
        self.cut_way(one, other)
        self.cut_way(other, one)

    def isolate(self, one: Way, others: list[Any]) -> None:
        for other in others:
            if other is not one:
                self.cut(one, other)

    def mend(self) -> None:
        """Ends all faults. Data that was held back arrives."""
        with self.changed:
            self.cut_ways.clear()
            self.delay = 0
            self.changed.notify_all()

    # --- connections ---

    def run(self, target: Callable[..., None], *args: Any) -> None:
        threading.Thread(target=target, args=args, daemon=True).start()

    def serve(self, listener: socket.socket, member: Any) -> None:
        while not self.closed:
            try:
                conn, _ = listener.accept()
            except OSError:
                return
            self.sockets.append(conn)
            self.run(self.connect, conn, member)

    def await_way(self, sender: Way, receiver: Way) -> None:
        way = name_of(sender), name_of(receiver)
        with self.changed:
            self.changed.wait_for(lambda: self.closed or way not in self.cut_ways)

    def connect(self, conn: socket.socket, member: Any) -> None:
        """Finds out who has connected, and then forwards in both directions.

        A member dials hundreds of times during a cut. The connections that it has abandoned are
        dropped, because they would delay the live ones."""
        try:
            head = read_head(conn)
            dialer = dialer_of(head)
            self.await_way(dialer, member)
            if self.closed or is_given_up(conn):
                raise OSError

            _, _, port = member.listens.rpartition(":")
            onward = socket.create_connection(("127.0.0.1", int(port)))
            self.sockets.append(onward)
            for sock in (conn, onward):
                sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        except OSError:
            shut(conn)
            return

        self.run(self.pump, onward, conn, member, dialer, b"")
        self.pump(conn, onward, dialer, member, head)

    def pump(
        self, source: socket.socket, sink: socket.socket, sender: Way, receiver: Way, data: bytes
    ) -> None:
        """Forwards `data`, and then all that the source sends. Waits while the link is cut."""
        with contextlib.suppress(OSError):
            data = data or source.recv(READ_BYTES)
            while data:
                # etcd's probes name no sender, and it uses their connection for messages later.
                sender = sender or dialer_of(data)
                self.await_way(sender, receiver)
                if self.delay:
                    time.sleep(self.delay)
                sink.sendall(data)
                data = source.recv(READ_BYTES)
        shut(source)
        shut(sink)


def dialer_of(request: bytes) -> str:
    """The id of the member that has sent a request, or ""."""
    found = DIALER.search(request)
    return found.group(1).decode() if found else ""


def read_head(conn: socket.socket) -> bytes:
    """Reads at least the headers of the first request. Raises OSError."""
    head = b""
    while b"\r\n\r\n" not in head:
        data = conn.recv(READ_BYTES)
        if not data:
            raise OSError
        head += data
    return head


def name_of(member: Any) -> str:
    """The member's id in hexadecimal, as requests have it."""
    if isinstance(member, str):
        return member
    return format(int(member.id or 0), "x")


def is_given_up(conn: socket.socket) -> bool:
    poller = select.poll()
    poller.register(conn, select.POLLRDHUP)
    return bool(poller.poll(0))


def shut(sock: socket.socket) -> None:
    with contextlib.suppress(OSError):
        sock.shutdown(socket.SHUT_RDWR)
    sock.close()
