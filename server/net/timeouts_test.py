#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""Clients that send too slowly, read nothing, or ping too often are disconnected on time, and no
others."""

import contextlib
import os
import socket
import ssl
import struct
import sys
import time
from concurrent.futures import ThreadPoolExecutor

sys.path[:0] = [
    os.path.abspath(__file__).rsplit(os.sep, 3)[0] + folder for folder in ("", "/server/test")
]
import h2
import testlib
from h2 import field, frame, message
from testlib import equal

from server.simulation import simulation
from server.test import simulated
from server.test.simulated_server import PORT, Server, ok, takes, until

PUT, RANGE, WATCH = ("/etcdserverpb." + m for m in ("KV/Put", "KV/Range", "Watch/Watch"))
HEALTH = "/grpc.health.v1.Health/Watch"
GET = b"GET /version HTTP/1.1\r\nHost: x\r\n\r\n"
POST = b"POST /v3/kv/put HTTP/1.1\r\nHost: x\r\n"
HELLO = h2.PREFACE + frame(h2.SETTINGS, 0, 0)
CALL = HELLO + frame(h2.HEADERS, h2.END_HEADERS, 1, h2.request_headers(PUT))
RESET = frame(h2.RST_STREAM, 0, 1, length=4)
FEW_TICKS = "--heartbeat-interval=5000", "--election-timeout=50000"  # minutes pass here

# The first bytes of a client, what it sends each second after them, how the server ends it, and
# after how many seconds. HTTP/2 checks its deadlines only every 30 seconds, so it is late for those
# that a few bytes have extended.
INCOMPLETE = {
    "nothing": (b"", b"", "closed", 120),
    "a letter": (b"P", b"", "closed", 30),
    "three letters": (b"PRI", b"", "closed", 30),
    "a preface": (h2.PREFACE, b"", "closed", 30),
    "half a preface": (h2.PREFACE[:10], b"", "closed", 30),
    "half a frame's head": (HELLO + bytes(4), b"", "closed", 46, 47),
    "half a ping": (HELLO + frame(h2.PING, 0, 0, bytes(8))[:-1], b"", "closed", 46, 47),
    "half a head by HTTP/2": (CALL[:-5], b"", "closed", 30),
    "a head without its end": (
        HELLO + frame(h2.HEADERS, 0, 1, h2.request_headers(PUT)),
        frame(h2.CONTINUATION, 0, 1),
        "closed",
        30,
    ),
    "a call without a message": (CALL, b"", "reset", 30),  # its connection may have other calls
    "a message by bytes": (
        CALL + frame(h2.DATA, 0, 1, message(b"", length=9999)),
        frame(h2.DATA, 0, 1, b"x"),
        "reset",
        30,
        31.1,
    ),
    "a long frame by bytes": (
        CALL + frame(h2.DATA, 0, 1, message(b"", length=9994), length=9999),
        b"x",
        "reset",
        30,
        31.1,
    ),
    "a request line by bytes": (b"GET / HT", b" ", "closed", 30),
    "a head by bytes": (GET[:-4], b"x", "closed", 30),
    "a body by bytes": (POST + b"Content-Length: 9999\r\n\r\n{", b" ", "closed", 30),
    "a body by chunks": (POST + b"Transfer-Encoding: chunked\r\n\r\n", b"1\r\n \r\n", "closed", 30),
    "no second request": (GET, b"", "closed", 300),
}


def expect_ends(s, clients):
    def end_of(first, drip, *_):
        sock = socket.create_connection((s.address, PORT), timeout=1)
        began = time.monotonic()
        sock.sendall(first)
        received = b""
        data = b"?"
        while data and RESET not in received and time.monotonic() < began + 400:
            try:
                received += (data := sock.recv(65536))
            except TimeoutError:
                sock.sendall(drip)
            except ConnectionError:
                data = b""
        return "reset" if data else "closed", time.monotonic() - began

    pool = ThreadPoolExecutor(len(clients))
    for name, end in {
        name: pool.submit(end_of, *client) for name, client in clients.items()
    }.items():
        (how, seconds), want = end.result(), clients[name][2:]
        assert how == want[0] and want[1] - 0.01 < seconds < want[-1] + 0.05, (name, how, seconds)


def upload(s, head, body, form):
    """Sends 2 KB each second."""
    sock = socket.create_connection((s.address, PORT))
    sock.sendall(head)
    for at in range(0, len(body), 2000):
        time.sleep(1)
        sock.sendall(form(body[at : at + 2000], at + 2000 >= len(body)))
    return sock


def open_watch(s):
    """Returns: a function that checks that the watch still works."""

    def check():
        created = len(c.streams[watch].data)
        equal("0", c.call(PUT, field(1, "w")).result[0])
        while len(c.streams[watch].data) == created:
            c.step()

    c = s.grpc()
    watch = c.open(WATCH, message(field(1, field(1, "w"))), end=False)
    while not c.streams[watch].data:
        c.step()
    return check


@simulated.test
def test_half_a_request_ends_in_time():
    """Slow uploads and idle connections of gRPC are not affected."""
    s = Server(*FEW_TICKS)
    pool = ThreadPoolExecutor()
    idle = s.grpc()
    check_watch = open_watch(s)
    equal("0", idle.call(PUT, field(1, "k")).result[0])
    json = b'{"key":"dXA=","value":"' + b"eHh4" * 30000 + b'"}'
    uploads = [
        pool.submit(
            upload,
            s,
            POST + b"Content-Length: %d\r\n\r\n" % len(json),
            json,
            lambda part, end: part,
        ),
        pool.submit(
            upload,
            s,
            CALL,
            message(field(1, "up") + field(2, "x" * 120000)),
            lambda part, end: frame(h2.DATA, h2.END_STREAM * end, 1, part),
        ),
    ]
    expect_ends(s, INCOMPLETE)
    assert b"200 OK" in uploads[0].result().recv(9999)
    equal("2", ok(s.range("up"))["kvs"][0]["version"])
    equal("0", idle.call(PUT, field(1, "k")).result[0])
    check_watch()


@simulated.test
def test_half_a_handshake_ends_in_time():
    out = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_bio(
            ssl.MemoryBIO(), out, server_hostname="x"
        ).do_handshake()
    hello = out.read()
    s = Server(*FEW_TICKS, "--auto-tls", f"--listen-client-urls=https://0.0.0.0:{PORT}")
    expect_ends(
        s,
        {
            name: (*sent, "closed", 30)
            for name, sent in {
                "nothing": (b"", b""),
                "half": (hello[:50], b""),
                "by bytes": (hello[:50], b"x"),
                "no answer": (hello, b""),
            }.items()
        },
    )


def ask_and_read_nothing(s, answers):
    """Each answer has almost a MiB. Returns: the connection and its streams."""
    for n in range(16):
        ok(s.put(f"k{n}", "v" * 60000))
    c = s.grpc(hello=False)
    c.send(h2.PREFACE + frame(h2.SETTINGS, 0, 0, struct.pack(">HI", 4, 0)))  # a window of 0 bytes
    return c, [c.open(RANGE, message(field(1, "k") + field(2, "l"))) for _ in range(answers)]


@simulated.test
def test_many_unread_answers_are_dropped():
    s = Server(*FEW_TICKS)
    check_watch = open_watch(s)
    unread = ask_and_read_nothing(s, 400)
    with takes(5, 6.05):
        equal("0", s.grpc().call(PUT, field(1, "a")).result[0])
        until(lambda: "were not read" in s.log_text())
    time.sleep(5)
    with open(f"/proc/{s.pid}/status", encoding="ascii") as file:
        resident_mb = int(file.read().split("VmRSS:")[1].split()[0]) // 1024
    assert testlib.SANITIZED or resident_mb < 350, resident_mb  # a sanitizer keeps freed memory
    check_watch()
    unread[0].sock.close()


@simulated.test
def test_few_unread_answers_are_kept():
    c, calls = ask_and_read_nothing(Server(*FEW_TICKS), 5)
    time.sleep(60)
    c.send(
        frame(h2.SETTINGS, 0, 0, struct.pack(">HI", 4, 0x7FFFFFFF))
        + frame(h2.WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))
    )
    for call in calls:
        equal("0", c.wait(call).result[0])


@simulated.test
def test_pings_of_a_client():
    """The third ping that comes too soon ends the connection. As in grpc-go, a client without a
    call may ping once in two hours, and an answer of the server allows another ping."""

    def pongs(c, seconds, between=lambda: None):
        with contextlib.suppress(EOFError, ConnectionError):
            for n in range(8):
                c.send(frame(h2.PING, 0, 0, bytes(8)))
                while c.pongs <= n:
                    c.step()
                between()
                time.sleep(seconds)
        return c.pongs, c.closing

    s = Server(*FEW_TICKS, "--grpc-keepalive-min-time=5s")
    for seconds, want in (5.01, (8, False)), (4.99, (4, True)):
        c = s.grpc()
        watch = c.open(HEALTH, message(b""))
        while not c.streams[watch].data:
            c.step()
        equal(want, pongs(c, seconds))
    equal((4, True), pongs(s.grpc(), 60))
    c = s.grpc()
    equal((8, False), pongs(c, 0, lambda: equal("0", c.call(RANGE, field(1, "k")).result[0])))


@simulated.test
def test_pings_of_the_server():
    s = Server(*FEW_TICKS, "--grpc-keepalive-interval=10s", "--grpc-keepalive-timeout=3s")
    expect_ends(s, {"no answer to a ping": (HELLO, b"", "closed", 13)})
    c = s.grpc()
    with takes(45):  # this client answers
        equal("4", c.wait(c.open(HEALTH, message(b""), extra=[("grpc-timeout", "45S")])).result[0])


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
