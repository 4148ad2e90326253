#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What a connection costs that does nothing: memory of bin/etcd beside a real etcd's.

    server/test/bench/idle_connections.py [--etcd FILE] [--real FILE] [--count N] [KIND...]

Each kind is measured on a server of its own, which has answered one such connection before: what
--count more add to its memory, divided by their number. Each of them is asked once more at the end.
"""

import argparse
import collections
import pathlib
import resource
import socket
import ssl
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "server/test"))
import grpc_test  # noqa: E402 (the path comes first)
from h2 import Connection, field, message  # noqa: E402
from testlib import Server  # noqa: E402

RANGE = "/etcdserverpb.KV/Range"
WATCH = "/etcdserverpb.Watch/Watch"
Context = ssl.SSLContext | None


def dial(port: int, context: Context) -> socket.socket:
    sock = socket.create_connection(("127.0.0.1", port), timeout=60)
    return context.wrap_socket(sock, server_hostname="127.0.0.1") if context else sock


class Tcp:
    """Has said nothing yet."""

    def __init__(self, port: int, context: Context):
        self.sock = dial(port, context)

    def ask(self) -> None:
        self.sock.sendall(b"GET /version HTTP/1.1\r\nHost: x\r\n\r\n")
        assert self.sock.recv(4096).startswith(b"HTTP/1.1 200")


class Http1(Tcp):
    """Has been answered once, and may ask again."""

    def __init__(self, port: int, context: Context):
        super().__init__(port, context)
        self.ask()


class Http2:
    """A gRPC client between two calls."""

    def __init__(self, port: int, context: Context):
        self.conn = Connection(port, tls=context)
        self.ask()

    def ask(self) -> None:
        assert self.conn.call(RANGE, field(1, "k")).result[0] == "0"


class Watch(Http2):
    """A gRPC client that watches a key."""

    def __init__(self, port: int, context: Context):
        super().__init__(port, context)
        stream = self.conn.open(WATCH, message(field(1, field(1, "k"))), end=False)
        while not self.conn.streams[stream].data:
            self.conn.step()


KINDS: dict[str, type[Tcp] | type[Http2]] = {
    "tcp": Tcp,
    "http1": Http1,
    "http2": Http2,
    "watch": Watch,
}


class TlsServer(grpc_test.TlsServer):
    def __init__(self, program: str, cert: tuple[str, str]):
        Server.__init__(self, program, ["--cert-file", cert[0], "--key-file", cert[1]])


def memory(pid: int) -> int:
    status = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii")
    return int(status.split("RssAnon:")[1].split()[0]) * 1024


def measure(program: str, kind: str, authority: grpc_test.Authority, count: int) -> float:
    """The bytes that one connection of this kind adds."""
    name, _, tls = kind.partition("+")
    context = ssl.create_default_context(cafile=authority.ca) if tls else None
    if context and name in ("http2", "watch"):
        context.set_alpn_protocols(["h2"])
    with TlsServer(program, authority.give("server", "server")) if tls else Server(program) as s:
        before = [KINDS[name](s.port, context)]
        time.sleep(1)
        begin = memory(s.proc.pid)
        idle = [KINDS[name](s.port, context) for _ in range(count)]
        time.sleep(1)
        cost = (memory(s.proc.pid) - begin) / count
        for c in before + idle:
            c.ask()
        return cost


def main() -> None:
    kinds = [name + tls for tls in ("", "+tls") for name in KINDS]
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--etcd", default=str(ROOT / "bin/etcd"))
    parser.add_argument("--real", default="/usr/bin/etcd")
    parser.add_argument("--count", type=int, default=10000)
    parser.add_argument("kinds", nargs="*", metavar="KIND", help=" ".join(kinds))
    args = parser.parse_args()
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, args.count + 1000), hard))
    costs: dict[str, dict[str, float]] = collections.defaultdict(dict)
    print(f"{args.count} connections, KiB of memory for each\n{'':12} {'etcd':>8} {'bin/etcd':>8}")
    with grpc_test.Authority() as authority:
        for kind in args.kinds or kinds:
            for program in (args.real, args.etcd):
                costs[kind][program] = measure(program, kind, authority, args.count) / 1024
            print(
                f"{kind:12} {costs[kind][args.real]:8.1f} {costs[kind][args.etcd]:8.1f}", flush=True
            )


if __name__ == "__main__":
    main()
