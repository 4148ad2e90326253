# SPDX-License-Identifier: Apache-2.0
"""The load of a large Kubernetes cluster, on bin/etcd and on a real etcd, on the same machine.

    python3 -B -m server.test.bench.bench_kubernetes [OPTION...] [NAME...]

Each server is started on a fresh directory for each measurement, fsync on. The table is
bench_server.py's. The clients run on the same processors, so all times include their work.
"""

import re
import selectors
import struct
import threading
import time
from collections.abc import Callable

from server.test.bench import compare
from server.test.bench.compare import Server
from server.test.bench.rounds import Metrics
from server.test.h2 import (
    ACK,
    DATA,
    END_STREAM,
    PREFACE,
    SETTINGS,
    WINDOW_UPDATE,
    Connection,
    field,
    frame,
    message,
)
from server.test.wire import varint

RANGE = "/etcdserverpb.KV/Range"
STREAM = "/etcdserverpb.KV/RangeStream"
WATCH = "/etcdserverpb.Watch/Watch"
COMPACT = "/etcdserverpb.KV/Compact"
DEFRAGMENT = "/etcdserverpb.Maintenance/Defragment"
GRANT = "/etcdserverpb.Lease/LeaseGrant"
KEEP = "/etcdserverpb.Lease/LeaseKeepAlive"

OBJECTS = 100_000
OBJECT = 2000  # bytes
PAGE = 500  # objects
WATCHERS = 10_000
PREFIXES = 50
CONNECTIONS = 50
LEASES = 20_000
MILLION = 1_000_000
LEASE_BATCH = 4000  # a server accepts this many keep-alive requests at once
LEASE_ROUNDS = 5
TTL = 600
SLOW_CHANGES = 500
SLOW_RATE = 100  # changes in a second
FAST_CHANGES = 1000
MARK = re.compile(rb"@(\d{6})@")  # a value with the number of its change
MARK_BYTES = 8

WINDOW = 1 << 30  # so large that flow control never makes the server wait
SETTINGS_INITIAL_WINDOW_SIZE = 4
FRAME_HEAD_BYTES = 9
PREFIX_BYTES = 5  # before each gRPC message
WIRE_TYPE_BYTES = 2
KVS_FIELD = 2  # of a RangeResponse


def window_update(increment: int) -> bytes:
    return frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", increment))


class Client(Connection):
    """A connection that reads large responses with few copies."""

    def __init__(self, port: int):
        super().__init__(port, hello=False)
        settings = struct.pack(">HI", SETTINGS_INITIAL_WINDOW_SIZE, WINDOW)
        self.send(PREFACE + frame(SETTINGS, 0, 0, settings) + window_update(WINDOW))
        self.left = WINDOW  # bytes that the server may still send
        self.rest: bytes = b""
        self.at = 0  # the offset of the first unread byte in `rest`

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
        """Makes a call with a large response. Returns: its messages, with their prefixes."""
        stream = self.open(path, message(payload))
        got: list[bytes] = []
        while True:
            head = self._bytes(FRAME_HEAD_BYTES)
            size = int.from_bytes(head[:3], "big")
            kind = head[3]
            flags = head[4]
            body = self._bytes(size)

            if kind == SETTINGS and not flags & ACK:
                self.send(frame(SETTINGS, ACK, 0))
            if kind == DATA:
                got.append(body)
                self.left -= size
                if self.left < WINDOW // 2:
                    self.send(window_update(WINDOW - self.left))
                    self.left = WINDOW
            if flags & END_STREAM and int.from_bytes(head[5:], "big") == stream:
                return b"".join(got)


def pairs(response: bytes) -> tuple[int, bytes]:
    """Returns: the number of pairs in a RangeResponse, and the last key."""
    at = PREFIX_BYTES
    count = 0
    last = b""
    while at < len(response):
        tag, at = varint(response, at)
        size, at = varint(response, at)
        if tag & 7 != WIRE_TYPE_BYTES:
            continue
        if tag >> 3 == KVS_FIELD:
            count += 1
            last = response[at : at + size]
        at += size

    if not last:
        return count, b""
    key_size, key_start = varint(last, 1)  # the key is the first field
    return count, last[key_start : key_start + key_size]


class Memory:
    """Samples the peak memory of a server during a `with` block."""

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
    """Many watch streams on a few connections. Each value has the number of its change."""

    def __init__(self, port: int):
        self.selector = selectors.DefaultSelector()
        self.heard: dict[int, int] = {}  # by change: how many watchers have received it
        self.last: dict[int, float] = {}  # by change: when its last watcher received it
        self.rest: dict[int, bytes] = {}  # by socket: bytes that may be the start of a mark

        clients = [Client(port) for _ in range(CONNECTIONS)]
        for i in range(WATCHERS):
            prefix = b"p%02d/" % (i % PREFIXES)
            create = field(1, prefix) + field(2, prefix[:-1] + b"0")
            clients[i % CONNECTIONS].open(WATCH, message(field(1, create)), end=False)
        self.clients = clients

        for client in clients:
            while not all(stream.data for stream in client.streams.values()):
                client.step()
            client.sock.setblocking(False)
            self.selector.register(client.sock, selectors.EVENT_READ, data=client.sock)

    def listen(self, until: int) -> None:
        """Reads until this many changes have reached all their watchers."""
        while len(self.last) < until:
            for key, _ in self.selector.select():
                self.count_marks(key.fd, key.data.recv(1 << 20))

    def count_marks(self, fd: int, received: bytes) -> None:
        data = self.rest.get(fd, b"") + received
        now = time.monotonic()
        end = 0
        for found in MARK.finditer(data):
            change = int(found[1])
            end = found.end()
            self.heard[change] = self.heard.get(change, 0) + 1
            if self.heard[change] == WATCHERS // PREFIXES:
                self.last[change] = now

        keep_from = max(end, len(data) - MARK_BYTES + 1)
        self.rest[fd] = data[keep_from:]


class Bench(compare.Load):
    """Each method bench_x returns {metric: value}."""

    def bench_list(self, server: Server) -> Metrics:
        """100,000 objects of 2 KB: in pages, and all at once."""
        self.load(server, "fill", requests=OBJECTS // 100, clients=4, value=OBJECT)
        client = Client(server.port)

        def pages() -> None:
            start = b"\0"
            seen = 0
            while start:
                request = field(1, start) + field(2, b"\0") + field(3, PAGE)
                count, last = pairs(client.fetch(RANGE, request))
                seen += count
                start = last + b"\0" if count == PAGE else b""
            assert seen == OBJECTS + 1, seen

        def at_once(path: str) -> Callable[[], object]:
            return lambda: client.fetch(path, field(1, b"\0") + field(2, b"\0"))

        found: Metrics = {}
        ways = [("pages", pages), ("at once", at_once(RANGE))]
        status, _ = Connection(server.port).call(STREAM, field(1, "x")).result
        if status == "0":  # etcd 3.5 has no RangeStream
            ways.append(("RangeStream", at_once(STREAM)))
        for name, way in ways:
            with Memory(server) as memory:
                took = timed(way)
            found |= memory.figures(name, took)
        return found

    def bench_watch(self, server: Server) -> Metrics:
        """10,000 watchers of 50 prefixes: the latency of the slowest one, and the throughput."""
        watchers = Watchers(server.port)
        writer = Connection(server.port)
        asked: dict[int, float] = {}

        def change(n: int) -> None:
            asked[n] = time.monotonic()
            key = b"p%02d/x" % (n % PREFIXES)
            mark = b"@%06d@" % n
            writer.call("/etcdserverpb.KV/Put", field(1, key) + field(2, mark))

        def slowly() -> None:
            for n in range(SLOW_CHANGES):
                change(n)
                next_at = asked[0] + (n + 1) / SLOW_RATE
                time.sleep(max(0, next_at - time.monotonic()))

        def quickly() -> None:
            for n in range(FAST_CHANGES):
                change(SLOW_CHANGES + n)

        def listen_during(write: Callable[[], None], until: int) -> None:
            thread = threading.Thread(target=write)
            thread.start()
            watchers.listen(until)
            thread.join()

        cpu_before = server.cpu()
        listen_during(slowly, SLOW_CHANGES)
        cpu_ms = 1e3 * (server.cpu() - cpu_before)
        latencies = sorted(watchers.last[n] - asked[n] for n in range(SLOW_CHANGES))

        fast_seconds = timed(lambda: listen_during(quickly, SLOW_CHANGES + FAST_CHANGES))
        return {
            "100/s: p99 us": 1e6 * latencies[SLOW_CHANGES * 99 // 100 - 1],
            "100/s: p50 us": 1e6 * latencies[SLOW_CHANGES // 2],
            "100/s: cpu ms a second": cpu_ms / (SLOW_CHANGES / SLOW_RATE),
            "changes/s": FAST_CHANGES / fast_seconds,
        }

    def bench_leases(self, server: Server) -> Metrics:
        """20,000 leases kept alive, five times."""
        client = Client(server.port)
        for first in range(1, LEASES + 1, 100):
            streams = []
            for lease in range(first, first + 100):
                streams.append(client.open(GRANT, message(field(1, TTL) + field(2, lease))))
            for stream in streams:
                client.wait(stream)
                del client.streams[stream]

        cpu = server.cpu()
        began = time.monotonic()
        for _ in range(LEASE_ROUNDS):
            for first in range(1, LEASES + 1, LEASE_BATCH):
                requests = [message(field(1, lease)) for lease in range(first, first + LEASE_BATCH)]
                stream = client.open(KEEP, b"".join(requests))
                client.wait(stream)
                responses = client.streams.pop(stream).data
                assert responses.count(field(3, TTL)) >= LEASE_BATCH

        renewals = LEASE_ROUNDS * LEASES
        return {
            "kept alive/s": renewals / (time.monotonic() - began),
            "cpu ns each": (server.cpu() - cpu) / renewals * 1e9,
        }

    def bench_compact(self, server: Server) -> Metrics:
        """Compacts a million revisions, and defragments the database, while 64 clients write."""
        transactions = MILLION // 100  # each has a hundred puts
        for _ in range(2):
            self.load(server, "fill", requests=transactions // 2, clients=4, value=100)

        physical_compaction = field(1, transactions) + field(2, 1)
        compact_seconds, compact_put_us = self.beside_puts(server, COMPACT, physical_compaction)
        defragment_seconds, defragment_put_us = self.beside_puts(server, DEFRAGMENT, b"")
        return {
            "compaction ms": 1e3 * compact_seconds,
            "longest put us": compact_put_us,
            "defragment ms": 1e3 * defragment_seconds,
            "longest put us then": defragment_put_us,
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
    compare.main(Bench, __doc__, rounds=3)
