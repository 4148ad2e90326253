# SPDX-License-Identifier: Apache-2.0
"""What stands between members, on loopback: it can be cut, in one direction too, and be slow.

Each member tells the others the address of a proxy. Who connects there says in its first request
who it is, so that the proxy knows between whom the connection is."""

import re
import select
import socket
import threading
import time
from typing import Any, Callable, List, Set, Tuple, Union

from testlib import free_port

Way = Union[str, Any]  # an end of a connection: a member, or the id that it says it has
DIALER = re.compile(rb"\r\nx-server-from: *([0-9a-f]+)", re.I)


class Links:
    """The proxies of one cluster."""

    def __init__(self) -> None:
        self.changed = threading.Condition()
        # Pairs of ids: what the first one sends does not come to the second.
        self.cut_ways: Set[Tuple[str, str]] = set()
        self.delay = 0.0
        self.closed = False
        self.sockets: List[socket.socket] = []

    def lead_to(self, member: Any) -> str:
        """Returns: the URL at which others reach it."""
        listener = socket.create_server(("127.0.0.1", free_port()), backlog=64)
        self.sockets.append(listener)
        self.run(self.serve, listener, member)
        return "http://127.0.0.1:%d" % listener.getsockname()[1]

    def close(self) -> None:
        with self.changed:
            self.closed = True
            self.changed.notify_all()
        for s in self.sockets:
            shut(s)

    # --- what goes wrong ---

    def cut_way(self, sender: Way, receiver: Way) -> None:
        """What one sends does not come to the other any more; the other way is free."""
        with self.changed:
            self.cut_ways.add((name_of(sender), name_of(receiver)))

    def cut(self, one: Way, other: Way) -> None:
        self.cut_way(one, other)
        self.cut_way(other, one)

    def isolate(self, one: Way, others: List[Any]) -> None:
        for other in others:
            if other is not one:
                self.cut(one, other)

    def mend(self) -> None:
        """All is well again; what was on its way arrives."""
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
                conn = listener.accept()[0]
            except OSError:
                return
            self.sockets.append(conn)
            self.run(self.connect, conn, member)

    def await_way(self, sender: Way, receiver: Way) -> None:
        way = name_of(sender), name_of(receiver)
        with self.changed:
            self.changed.wait_for(lambda: self.closed or way not in self.cut_ways)

    def connect(self, conn: socket.socket, member: Any) -> None:
        """Reads the head of the first request, and then begins to pass on. A member dials hundreds
        of times during a cut. The connections that it has given up are dropped, or they would delay
        the live ones for long."""
        head = b""
        try:
            while b"\r\n\r\n" not in head:
                data = conn.recv(1 << 16)
                if not data:
                    raise OSError
                head += data
            found = DIALER.search(head)
            dialer = found.group(1).decode() if found else ""
            self.await_way(dialer, member)
            if self.closed or is_given_up(conn):
                raise OSError
            onward = socket.create_connection(("127.0.0.1", int(member.listens.rsplit(":", 1)[1])))
            self.sockets.append(onward)
            for s in (conn, onward):
                s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        except OSError:
            shut(conn)
            return
        self.run(self.pump, onward, conn, member, dialer, b"")
        self.pump(conn, onward, dialer, member, head)

    def pump(
        self, source: socket.socket, sink: socket.socket, sender: Way, receiver: Way, data: bytes
    ) -> None:
        """Passes bytes on, as long as there is a way."""
        try:
            data = data or source.recv(1 << 16)
            while data:
                self.await_way(sender, receiver)
                if self.delay:
                    time.sleep(self.delay)
                sink.sendall(data)
                data = source.recv(1 << 16)
        except OSError:
            pass
        shut(source)
        shut(sink)


def name_of(member: Any) -> str:
    """Its id as it stands in requests."""
    return member if isinstance(member, str) else "%x" % int(member.id or 0)


def is_given_up(conn: socket.socket) -> bool:
    poller = select.poll()
    poller.register(conn, select.POLLRDHUP)
    return bool(poller.poll(0))


def shut(s: socket.socket) -> None:
    try:
        s.shutdown(socket.SHUT_RDWR)
    except OSError:
        pass
    s.close()
