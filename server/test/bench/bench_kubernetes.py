#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What a large Kubernetes asks of its etcd, of bin/etcd and of a real etcd, in turn, on the same
machine.

    server/test/bench/bench_kubernetes.py [--etcd FILE] [--real FILE] [--load FILE] [--rounds N] [--json FILE] [NAME...]

Each server is started on a fresh directory for each measurement, fsync on. The table is
bench_server.py's. What the clients need on the same processors is in all times.
"""

import re
import selectors
import shutil
import struct
import sys
import threading
import time
from collections.abc import Callable

import compare
from compare import PUT, ROOT, Metrics, Server

sys.path.insert(0, str(ROOT / "server/test"))
from h2 import (
    ACK,
    DATA,
    END_STREAM,
    SETTINGS,
    WINDOW_UPDATE,
    Connection,
    field,
    frame,
    message,
)

RANGE = "/etcdserverpb.KV/Range"
STREAM = "/etcdserverpb.KV/RangeStream"
WATCH = "/etcdserverpb.Watch/Watch"
COMPACT = "/etcdserverpb.KV/Compact"
DEFRAGMENT = "/etcdserverpb.Maintenance/Defragment"
GRANT = "/etcdserverpb.Lease/LeaseGrant"
KEEP = "/etcdserverpb.Lease/LeaseKeepAlive"

OBJECTS = 100_000
OBJECT = 2000
PAGE = 500
WATCHERS = 10_000
PREFIXES = 50
CONNECTIONS = 50
LEASES = 20_000
MILLION = 1_000_000
WIDE = struct.pack(">HI", 4, 1 << 30)  # the window of each stream: nobody waits for permission


class Client(Connection):
    """Takes in what comes without copying it again and again."""

    def __init__(self, port: int):
        super().__init__(port, hello=False)
        self.send(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            + frame(SETTINGS, 0, 0, WIDE)
            + frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))
        )
        self.left = 1 << 30  # that the server may send
        self.rest: bytes = b""
        self.at = 0  # how much of that has been taken

    def _bytes(self, n: int) -> bytes:
        while len(self.rest) - self.at < n:
            more = self.sock.recv(1 << 20)
            if not more:
                raise EOFError("closed by the server")
            self.rest = self.rest[self.at :] + more
            self.at = 0
        self.at += n
        return self.rest[self.at - n : self.at]

    def fetch(self, path: str, payload: bytes) -> bytes:
        """A call with much to say. Returns: its data, with gRPC's heads of messages."""
        stream = self.open(path, message(payload))
        got: list[bytes] = []
        while True:
            head = self._bytes(9)
            size = int.from_bytes(head[:3], "big")
            kind = head[3]
            flags = head[4]
            body = self._bytes(size)
            if kind == SETTINGS and not flags & ACK:
                self.send(frame(SETTINGS, ACK, 0))
            if kind == DATA:
                got.append(body)
                self.left -= size
                if self.left < 1 << 29:
                    self.send(frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", (1 << 30) - self.left)))
                    self.left = 1 << 30
            if flags & END_STREAM and int.from_bytes(head[5:], "big") == stream:
                return b"".join(got)


def number(b: bytes, at: int) -> tuple[int, int]:
    """A varint, and where it ends."""
    value = shift = 0
    while True:
        value |= (b[at] & 127) << shift
        at = at + 1
        shift = shift + 7
        if b[at - 1] < 128:
            return value, at


def pairs(response: bytes) -> tuple[int, bytes]:
    """How many a RangeResponse has, and the last one's key."""
    at = 5
    n = 0
    last = b""
    while at < len(response):
        tag, at = number(response, at)
        if tag & 7 != 2:
            _, at = number(response, at)
            continue
        size, at = number(response, at)
        if tag >> 3 == 2:
            n = n + 1
            last = response[at : at + size]
        at += size
    return n, last[2 : 2 + last[1]] if last else b""


class Memory:
    """The most that a server takes while something lasts."""

    def __init__(self, server: Server):
        self.server = server
        self.most = 0
        self.over = threading.Event()
        self.before = server.cpu()
        self.thread = threading.Thread(target=self.sample)

    def sample(self) -> None:
        while not self.over.wait(0.01):
            self.most = max(self.most, self.server.rss_anon())

    def __enter__(self) -> "Memory":
        self.thread.start()
        return self

    def __exit__(self, *exc: object) -> None:
        self.over.set()
        self.thread.join()

    def figures(self, name: str, seconds: float) -> Metrics:
        return {
            f"{name} ms": 1e3 * seconds,
            f"{name}: cpu ms": 1e3 * (self.server.cpu() - self.before),
            f"{name}: memory MB": self.most / 1e6,
        }


def timed(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


class Watchers:
    """Many streams on some connections. Changes are numbered in their values, and it is noted when
    the last watcher of each has heard it."""

    def __init__(self, port: int):
        self.selector = selectors.DefaultSelector()
        self.heard: dict[int, int] = {}
        self.last: dict[int, float] = {}
        self.rest: dict[int, bytes] = {}
        clients = [Client(port) for _ in range(CONNECTIONS)]
        for i in range(WATCHERS):
            prefix = b"p%02d/" % (i % PREFIXES)
            create = field(1, prefix) + field(2, prefix[:-1] + b"0")
            clients[i % CONNECTIONS].open(WATCH, message(field(1, create)), end=False)
        self.clients = clients
        for client in clients:
            while not all(s.data for s in client.streams.values()):
                client.step()
            client.sock.setblocking(False)
            self.selector.register(client.sock, selectors.EVENT_READ)

    def listen(self, until: int) -> None:
        """Until so many changes have been heard by all who watch them."""
        while len(self.last) < until:
            for key, _ in self.selector.select():
                data = self.rest.get(key.fd, b"") + key.fileobj.recv(1 << 20)  # type: ignore[union-attr]
                now = time.monotonic()
                end = 0
                for found in re.finditer(rb"@(\d{6})@", data):
                    change = int(found[1])
                    end = found.end()
                    self.heard[change] = self.heard.get(change, 0) + 1
                    if self.heard[change] == WATCHERS // PREFIXES:
                        self.last[change] = now
                self.rest[key.fd] = data[max(end, len(data) - 7) :]


class Bench(compare.Load):
    """What both servers are measured by. Each method named bench_x returns {metric: value}."""

    def run(self, name: str, program: str) -> Metrics:
        server = Server(program, self.scratch).start()
        try:
            server.wait(PUT)
            return getattr(self, "bench_" + name)(server)
        finally:
            server.stop()
            shutil.rmtree(server.dir)

    def bench_list(self, server: Server) -> Metrics:
        """100,000 objects of 2 KB: in pages, and all at once."""
        self.load(server, "fill", requests=OBJECTS // 100, clients=4, value=OBJECT)
        client = Client(server.port)

        def pages() -> None:
            start = b"\0"
            seen = 0
            while start:
                n, last = pairs(
                    client.fetch(RANGE, field(1, start) + field(2, b"\0") + field(3, PAGE))
                )
                seen += n
                start = last + b"\0" if n == PAGE else b""
            assert seen == OBJECTS + 1, seen

        def at_once(path: str) -> Callable[[], object]:
            return lambda: client.fetch(path, field(1, b"\0") + field(2, b"\0"))

        found: Metrics = {}
        ways = [("pages", pages), ("at once", at_once(RANGE))]
        if Connection(server.port).call(STREAM, field(1, "x")).result[0] == "0":  # 3.5 has none
            ways.append(("RangeStream", at_once(STREAM)))
        for name, way in ways:
            with Memory(server) as memory:
                took = timed(way)
            found |= memory.figures(name, took)
        return found

    def bench_watch(self, server: Server) -> Metrics:
        """10,000 watchers of 50 prefixes: how late the last one hears, and how many changes a
        second they bear."""
        watchers = Watchers(server.port)
        writer = Connection(server.port)
        asked: dict[int, float] = {}

        def change(n: int) -> None:
            asked[n] = time.monotonic()
            writer.call(
                "/etcdserverpb.KV/Put",
                field(1, b"p%02d/x" % (n % PREFIXES)) + field(2, b"@%06d@" % n),
            )

        def slowly() -> None:
            for n in range(500):
                change(n)
                time.sleep(max(0, asked[0] + (n + 1) / 100 - time.monotonic()))

        cpu = server.cpu()
        thread = threading.Thread(target=slowly)
        thread.start()
        watchers.listen(500)
        thread.join()
        late = sorted(watchers.last[n] - asked[n] for n in range(500))
        found = {
            "100/s: p99 us": 1e6 * late[494],
            "100/s: p50 us": 1e6 * late[250],
            "100/s: cpu ms a second": 200 * (server.cpu() - cpu),
        }

        def quickly() -> None:
            for n in range(500, 1500):
                change(n)

        thread = threading.Thread(target=quickly)
        began = time.monotonic()
        thread.start()
        watchers.listen(1500)
        thread.join()
        return found | {"changes/s": 1000 / (time.monotonic() - began)}

    def bench_leases(self, server: Server) -> Metrics:
        """20,000 leases kept alive, five times."""
        client = Client(server.port)
        for first in range(1, LEASES + 1, 100):
            streams = [
                client.open(GRANT, message(field(1, 600) + field(2, first + i))) for i in range(100)
            ]
            for stream in streams:
                client.wait(stream)
                del client.streams[stream]
        cpu = server.cpu()
        began = time.monotonic()
        for first in [*range(1, LEASES + 1, 4000)] * 5:  # as many as a server lets in at once
            stream = client.open(KEEP, b"".join(message(field(1, first + i)) for i in range(4000)))
            client.wait(stream)
            # each has its 600 seconds again
            assert client.streams.pop(stream).data.count(b"\x18\xd8\x04") >= 4000
        return {
            "kept alive/s": 5 * LEASES / (time.monotonic() - began),
            "cpu ns each": (server.cpu() - cpu) / 5 / LEASES * 1e9,
        }

    def bench_compact(self, server: Server) -> Metrics:
        """A million revisions are compacted, and the database defragmented, while 64 clients
        write."""
        for _ in range(2):
            self.load(server, "fill", requests=MILLION // 200, clients=4, value=100)
        compact = self.beside_puts(server, COMPACT, field(1, 2 * MILLION // 200) + field(2, 1))
        defragment = self.beside_puts(server, DEFRAGMENT, b"")
        return {
            "compaction ms": 1e3 * compact[0],
            "longest put us": compact[1],
            "defragment ms": 1e3 * defragment[0],
            "longest put us then": defragment[1],
        }

    def beside_puts(self, server: Server, path: str, request: bytes) -> tuple[float, float]:
        """Returns: how long that call takes in seconds, and the longest put in microseconds."""
        took = []

        def ask() -> None:
            time.sleep(1)
            took.append(timed(lambda: Connection(server.port).call(path, request)))

        thread = threading.Thread(target=ask)
        thread.start()
        result = self.load(server, "put", requests=10**7, clients=64, seconds=8)
        thread.join()
        return took[0], result["max"]

    def bench_create(self, server: Server) -> Metrics:
        """Transactions that compare and put, as the API server writes them."""
        result = self.load(server, "create", requests=40000, clients=64, value=OBJECT, warmup=5000)
        return {"ops/s": result["ops"], "p99 us": result["p99"]}


if __name__ == "__main__":
    compare.main(Bench, {}, __doc__)
