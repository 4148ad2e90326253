# SPDX-License-Identifier: Apache-2.0
"""The memory that an idle connection takes in bin/etcd, and in a real etcd.

    python3 -B -m server.test.bench.idle_connections [OPTION...] [KIND...]

Each kind gets a new server, which first answers one such connection. The result is the memory that
--count more connections add, divided by their number. At the end, each connection must still work.
"""

import argparse
import pathlib
import resource
import socket
import ssl
import time

from server.test import grpc_test
from server.test.bench.compare import ROOT
from server.test.h2 import Connection, field, message
from server.test.testlib import Server

RANGE = "/etcdserverpb.KV/Range"
WATCH = "/etcdserverpb.Watch/Watch"
Context = ssl.SSLContext | None


def dial(port: int, context: Context) -> socket.socket:
    sock = socket.create_connection(("127.0.0.1", port), timeout=60)
    return context.wrap_socket(sock, server_hostname="127.0.0.1") if context else sock


class Tcp:
    """A connection that has sent nothing yet."""

    def __init__(self, port: int, context: Context):
        self.sock = dial(port, context)

    def ask(self) -> None:
        self.sock.sendall(b"GET /version HTTP/1.1\r\nHost: x\r\n\r\n")
        assert self.sock.recv(4096).startswith(b"HTTP/1.1 200")


class Http1(Tcp):
    """A keep-alive connection after its first request."""

    def __init__(self, port: int, context: Context):
        super().__init__(port, context)
        self.ask()


class Http2:
    """A gRPC client between two calls."""

    def __init__(self, port: int, context: Context):
        self.conn = Connection(port, tls=context)
        self.ask()

    def ask(self) -> None:
        status, _ = self.conn.call(RANGE, field(1, "k")).result
        assert status == "0"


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
    _, _, rest = status.partition("RssAnon:")
    kibibytes = int(rest.split()[0])
    return kibibytes * 1024


def measure(program: str, kind: str, authority: grpc_test.Authority, count: int) -> float:
    """The bytes that one connection of this kind adds."""
    name, _, tls = kind.partition("+")
    context = ssl.create_default_context(cafile=authority.ca) if tls else None
    if context and name in ("http2", "watch"):
        context.set_alpn_protocols(["h2"])

    connect = KINDS[name]
    server: Server
    if tls:
        server = TlsServer(program, authority.give("server", "server"))
    else:
        server = Server(program)
    with server:
        first = connect(server.port, context)
        time.sleep(1)
        before = memory(server.proc.pid)

        idle = [connect(server.port, context) for _ in range(count)]
        time.sleep(1)
        cost = (memory(server.proc.pid) - before) / count

        for connection in [first, *idle]:
            connection.ask()
        return cost


def main() -> None:
    kinds = list(KINDS) + [f"{name}+tls" for name in KINDS]
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--etcd", default=str(ROOT / "bin/etcd"))
    parser.add_argument("--real", default="/usr/bin/etcd")
    parser.add_argument("--count", type=int, default=10000)
    parser.add_argument("kinds", nargs="*", metavar="KIND", help=" ".join(kinds))
    args = parser.parse_args()

    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, args.count + 1000), hard))

    print(f"{args.count} connections, KiB of memory for each\n{'':12} {'etcd':>8} {'bin/etcd':>8}")
    with grpc_test.Authority() as authority:
        for kind in args.kinds or kinds:
            real = measure(args.real, kind, authority, args.count) / 1024
            ours = measure(args.etcd, kind, authority, args.count) / 1024
            print(f"{kind:12} {real:8.1f} {ours:8.1f}", flush=True)


if __name__ == "__main__":
    main()
