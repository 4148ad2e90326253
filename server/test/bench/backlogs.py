# SPDX-License-Identifier: Apache-2.0
"""Benchmarks of a long queue on one stream. An item should cost the same however many wait."""

import base64
import socket
import struct
from collections.abc import Sequence

from server.test.bench import bench_kubernetes
from server.test.bench.compare import Server, costs, wait_until_idle
from server.test.bench.growth_client import Client, framed
from server.test.bench.rounds import Metrics
from server.test.h2 import DATA, Connection, field, frame, message

KEY = base64.b64encode(b"k").decode()
MARK = b"<value>"
VALUE = base64.b64encode(MARK.ljust(600, b"v")).decode()
MISSED_PUTS = 2000
MEASURED_EVENTS = 150_000
LEASES = range(1, 2001)
TTL = 3600
RENEWED = field(3, TTL)
FRAME_BYTES = 16_000
DEFAULT_WINDOW = 65535


def lagging_watchers(server: Server, load: str, watchers: int) -> Metrics:
    """The watchers of one key share a stream. Their client reads only after all puts."""
    client = Client(server, load)
    with client.connection, bench_kubernetes.Client(server.port) as reader:
        create = framed("Watch", [{"create_request": {"key": KEY}}])
        number = reader.open(bench_kubernetes.WATCH, b"", end=False)
        for _ in range(watchers):
            reader.send(frame(DATA, 0, number, create))
            read_marks(reader, number, field(3, 1), 1)  # created: true
        client.replay("Put", [{"key": KEY, "value": VALUE}] * MISSED_PUTS)
        wait_until_idle([server])

        before = costs([server])["cpu"]
        events = read_marks(reader, number, MARK, MEASURED_EVENTS)
        return {"server cpu us/event": (costs([server])["cpu"] - before) / events}


def read_marks(connection: Connection, number: int, mark: bytes, least: int) -> int:
    """Reads a stream until it has had so many marks. Returns: how many it has had."""
    stream = connection.streams[number]
    count = 0
    while count < least:
        if stream.done:
            raise SystemExit(f"a stream has ended early: {stream.result}")
        connection.step()
        count += stream.data.count(mark)
        stream.data = stream.data[1 - len(mark) :]  # a mark may have begun
    return count


def initial_window(connection: Connection) -> int:
    """Reads the server's first frame, which has its SETTINGS."""
    head = connection.sock.recv(9, socket.MSG_PEEK | socket.MSG_WAITALL)
    size = len(head) + int.from_bytes(head[:3], "big")
    payload = connection.sock.recv(size, socket.MSG_PEEK | socket.MSG_WAITALL)[len(head) :]
    settings = {pair[0]: pair[1] for pair in struct.iter_unpack(">HI", payload)}
    return settings.get(bench_kubernetes.SETTINGS_INITIAL_WINDOW_SIZE, DEFAULT_WINDOW)


def grant_leases(members: Sequence[Server], load: str) -> None:
    client = Client(members[0], load)
    with client.connection:
        client.replay("LeaseGrant", [{"TTL": TTL, "ID": lease} for lease in LEASES])
    wait_until_idle(members)


def waiting_keep_alives(members: Sequence[Server], load: str, waiting: int) -> Metrics:
    """Sends so many keep-alives to a follower at once, as far as flow control allows. The cost
    includes that of receiving them."""
    grant_leases(members, load)
    requests = b"".join(message(field(1, lease)) for lease in LEASES) * (waiting // len(LEASES))
    with Connection(members[1].port) as connection:
        window = initial_window(connection)
        # The window counts only after we have acknowledged the SETTINGS, which any call does.
        connection.call(bench_kubernetes.GRANT, field(1, TTL))
        before = costs(members)["cpu"]
        number = connection.open(bench_kubernetes.KEEP, b"", end=False)
        stream = connection.streams[number]
        sent = answers = 0
        while answers < len(LEASES):
            while piece := requests[sent : min(sent + FRAME_BYTES, window + stream.granted)]:
                connection.send(frame(DATA, 0, number, piece))
                sent += len(piece)
            answers += read_marks(connection, number, RENEWED, 1)
        return {"members' cpu us/op": (costs(members)["cpu"] - before) / answers}


def lone_keep_alives(members: Sequence[Server], load: str) -> Metrics:
    """Sends a follower each keep-alive only when the last one is answered."""
    grant_leases(members, load)
    with Connection(members[1].port) as connection:
        before = costs(members)["cpu"]
        number = connection.open(bench_kubernetes.KEEP, b"", end=False)
        for lease in LEASES:
            connection.send(frame(DATA, 0, number, message(field(1, lease))))
            read_marks(connection, number, RENEWED, 1)
        return {"members' cpu us/op": (costs(members)["cpu"] - before) / len(LEASES)}
