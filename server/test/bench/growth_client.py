# SPDX-License-Identifier: Apache-2.0
"""The client of bench_growth.py. build/load sends the series of unary calls. Streams and calls
that need an earlier answer use one connection of this process."""

import struct
import subprocess
from collections.abc import Iterable
from typing import Any

from server.test import h2
from server.test.bench.compare import Server
from server.test.differential.protobuf import METHODS, decode, encode

Message = dict[str, Any]  # in a request, bytes are in base64
PREFIX_BYTES = 5  # before each gRPC message


def framed(method: str, requests: Iterable[Message]) -> bytes:
    _, kind, _ = METHODS[method]
    return b"".join(h2.message(encode(kind, request)) for request in requests)


class Call:
    """A call that has begun. Its answers are read one by one."""

    def __init__(self, connection: h2.Connection, method: str, number: int):
        self.connection = connection
        self.method = method
        self.number = number
        self.stream = connection.streams[number]

    def send(self, requests: list[Message]) -> None:
        """Requires: the requests fit into one frame of 16 KiB."""
        self.connection.send(h2.frame(h2.DATA, 0, self.number, framed(self.method, requests)))

    def read(self, size: int) -> bytes:
        while len(self.stream.data) < size:
            if self.stream.done:
                raise SystemExit(f"{self.method} failed: {self.stream.result}")
            self.connection.step()
        data = self.stream.data[:size]
        self.stream.data = self.stream.data[size:]
        return data

    def receive(self) -> Message:
        _, size = struct.unpack(">BI", self.read(PREFIX_BYTES))
        _, _, kind = METHODS[self.method]
        return decode(kind, self.read(size), as_json=True)

    def status(self) -> str:
        """Waits for the end of the call."""
        return self.connection.wait(self.number).result[0]


class Client:
    def __init__(self, server: Server, load: str):
        self.server = server
        self.load = load
        self.connection = h2.Connection(server.port)
        self.token = ""
        self.calls: list[Call] = []  # that one step leaves open for the next

    def replay(self, method: str, requests: Iterable[Message], clients: int = 64) -> None:
        """Sends the requests by build/load. All must succeed."""
        path, _, _ = METHODS[method]
        argv = [self.load, f"--path={path}", f"--clients={clients}"]
        if self.token:
            argv.append(f"--token={self.token}")
        argv += ["--connections=1", "replay", self.server.address]
        subprocess.run(argv, input=framed(method, requests), stdout=subprocess.DEVNULL, check=True)

    def begin(self, method: str, request: Message | None = None) -> Call:
        """Without a request, the call stays open for Call.send()."""
        requests = [] if request is None else [request]
        headers = [("token", self.token)] if self.token else []
        body = framed(method, requests)
        path, _, _ = METHODS[method]
        number = self.connection.open(path, body, end=bool(requests), extra=headers)
        return Call(self.connection, method, number)

    def call(self, method: str, **request: Any) -> Message:
        return self.begin(method, request).receive()
