#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""What clients may take from each other: files, time, memory.

    limits_test.py [WORD...]"""

import contextlib
import os
import resource
import select
import socket
import ssl
import struct
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "test"))
import h2  # noqa: E402 (the path comes first)
import testlib  # noqa: E402
from grpc_test import Authority, TlsServer  # noqa: E402
from h2 import Connection, field, frame, message  # noqa: E402
from testlib import GATE, PATIENCE, Server, b64, equal, thorough, until  # noqa: E402

PUT, RANGE, WATCH = ("/etcdserverpb." + m for m in ("KV/Put", "KV/Range", "Watch/Watch"))
GET = b"GET /version HTTP/1.1\r\nHost: x\r\n\r\n"
HELLO = h2.PREFACE + frame(h2.SETTINGS, 0, 0)


def dial(port):
    return socket.create_connection(("127.0.0.1", port), timeout=PATIENCE)


def processor_ticks(server):
    with open("/proc/%d/stat" % server.proc.pid, encoding="ascii") as f:
        return sum(map(int, f.read().rsplit(")", 1)[1].split()[11:13]))


def test_no_file_for_another_connection():
    """Who comes then waits; who is there is served, and the log tells."""
    with Server() as s, Connection(s.port) as old:
        equal("0", old.call(PUT, field(1, "k")).result[0])
        resource.prlimit(s.proc.pid, resource.RLIMIT_NOFILE, (100, 100))
        clients = [dial(s.port) for _ in range(120)]
        for c in clients:
            c.sendall(GET)
        until(lambda: "cannot accept a connection" in s.log_text())
        equal("0", old.call(PUT, field(1, "k")).result[0])
        if not GATE:
            used = processor_ticks(s)
            time.sleep(2)
            assert processor_ticks(s) - used < 20 * testlib.SLOW, "it spins"
        for c in clients:  # each makes room for another
            assert c.recv(12) == b"HTTP/1.1 200"
            c.close()
        equal(200, s.put("a", "b")[0])


# --- time ------------------------------------------------------------------------------------

def request(path, length=None):
    """The head of a call by HTTP/2."""
    head = h2.request_headers(path)
    return frame(h2.HEADERS, h2.END_HEADERS, 1, head, length)


def client_hello():
    out = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        ssl.create_default_context().wrap_bio(ssl.MemoryBIO(), out, server_hostname="x").do_handshake()
    return out.read()


CONTINUED, ONE_BYTE = frame(h2.CONTINUATION, 0, 1), frame(h2.DATA, 0, 1, b"x")
# What a client begins with, and what it says each second from then on.
HALF = {
    "nothing at all": (b"", b""),
    "a letter": (b"P", b""),
    "three letters": (b"PRI", b""),
    "a preface": (h2.PREFACE, b""),
    "a preface by bytes": (h2.PREFACE[:10], b"\r"),
    "half a frame's head": (HELLO + bytes(4), b""),
    "half a ping": (HELLO + frame(h2.PING, 0, 0, bytes(8))[:-1], b""),
    "half a head by HTTP/2": (HELLO + request(PUT)[:-5], b""),
    "a head without its end": (HELLO + frame(h2.HEADERS, 0, 1, h2.request_headers(PUT)), CONTINUED),
    "a call without a message": (HELLO + request(PUT), b""),
    "a message by bytes": (HELLO + request(PUT) + frame(h2.DATA, 0, 1, message(b"", length=9999)), ONE_BYTE),
    "a long frame by bytes": (HELLO + request(PUT) + frame(h2.DATA, 0, 1, b"\0", length=9999), b"x"),
    "a head by bytes": (GET[:-4], b"x"),
    "a body by bytes": (b"POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 9999\r\n\r\n{", b" "),
    "a body by chunks": (b"POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n", b"1\r\n \r\n"),
}


def upload(n):
    """A long put, which comes at 2 KB a second: its parts, by HTTP/1.1 and by HTTP/2."""
    json = b'{"key":"dXA=","value":"' + b"eHh4" * (n // 4) + b'"}'
    call = message(field(1, "up") + field(2, "x" * n))
    yield b"POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n" % len(json), json, lambda part, end: part
    yield HELLO + request(PUT), call, lambda part, end: frame(h2.DATA, h2.END_STREAM * end, 1, part)


class Uploads:
    def __init__(self, port):
        self.running = []
        for head, body, form in upload(120000):
            sock = dial(port)
            sock.sendall(head)
            self.running.append([sock, body, form])

    def go_on(self):
        for upload_ in self.running:
            sock, body, form = upload_
            if body:
                sock.sendall(form(body[:2000], len(body) <= 2000))
                upload_[1] = body[2000:]


def gone(sock):
    try:
        while select.select([sock], [], [], 0)[0]:
            if not sock.recv(65536):
                return True
        return False
    except ConnectionError:
        return True


def who_stays(s, starts, busy, seconds):
    """Has clients say what they say. Returns: those that are not sent away in that time."""
    socks = {name: dial(s.port) for name in starts}
    for name, sock in socks.items():
        sock.sendall(starts[name][0])
    end = time.time() + seconds
    while time.time() < end and (socks or any(body for _, body, _ in busy.running)):
        time.sleep(1)
        busy.go_on()
        for name, sock in list(socks.items()):
            with contextlib.suppress(ConnectionError):
                sock.sendall(starts[name][1])
            if gone(sock):
                socks.pop(name).close()
    return sorted(socks)


@thorough("waits for minutes")
def test_half_a_request_ends_in_time():
    """... and takes nobody along who is slow, but gets on, or who has nothing to say."""
    with Server() as s, Connection(s.port) as idle, Connection(s.port) as watching, dial(s.port) as kept:
        equal("0", idle.call(PUT, field(1, "k")).result[0])
        watch = watching.open(WATCH, message(field(1, field(1, "w"))), end=False)
        kept.sendall(GET)
        assert kept.recv(9999)
        uploads = Uploads(s.port)
        # a call alone is taken back: its connection may have others
        equal(["a call without a message", "a message by bytes"], who_stays(s, HALF, uploads, 150))
        assert b"200 OK" in uploads.running[0][0].recv(9999)
        equal("2", s.range("up")[1]["kvs"][0]["version"])
        equal("0", idle.call(PUT, field(1, "w")).result[0])
        while len(watching.streams[watch].data) < 50:
            watching.step()
        kept.sendall(GET)
        assert kept.recv(9999)


@thorough("waits for half a minute")
def test_half_a_handshake_ends_in_time():
    hello = client_hello()
    starts = {"nothing": (b"", b""), "half": (hello[:50], b""), "by bytes": (hello[:50], b"x"),
              "no answer": (hello, b"")}
    with Authority() as authority, TlsServer(authority.give("server", "server")) as s:
        class Nobody:
            running = []
            go_on = staticmethod(lambda: None)
        equal([], who_stays(s, starts, Nobody, 60))


# --- memory -------------------------------------------------------------------------------------

def peak_mb(s):
    with open("/proc/%d/status" % s.proc.pid, encoding="ascii") as f:
        return int(f.read().split("VmHWM:")[1].split()[0]) // 1024


def fill(s, megabytes):
    value = b64(os.urandom(750000))
    for i in range(megabytes):
        equal(200, s.post("/v3/kv/put", {"key": b64("k%05d" % i), "value": value})[0])


@thorough("reads for half a minute")
def test_slow_download():
    """Of more than may wait unread for long, by a client that takes 100 KB a second; then it hurries."""
    with Server(args=["--quota-backend-bytes", "4000000000"]) as s, dial(s.port) as c:
        fill(s, 380)
        body = b'{"key":"aw==","range_end":"bA=="}'
        c.sendall(b"POST /v3/kv/range HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
        end, n = time.time() + 40, 0
        while time.time() < end:
            n += len(c.recv(10000))
            time.sleep(0.1)
        while piece := c.recv(1 << 20):
            n += len(piece)
        assert n > 380 * 1000000, n


@thorough("takes a gigabyte")
def test_answers_have_a_limit():
    """Clients that take a bit now and then get no more than a share; short answers go on."""
    with Server(args=["--quota-backend-bytes", "4000000000"]) as s:
        fill(s, 100)
        clients = [Connection(s.port, hello=False) for _ in range(8)]
        for c in clients:
            c.send(h2.PREFACE + frame(h2.SETTINGS, 0, 0, struct.pack(">HI", 4, 0)) +
                   frame(h2.WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30)))
            for _ in range(10):
                c.open(RANGE, message(field(1, "k") + field(2, "l")))
        with Connection(s.port) as other:
            for _ in range(25):
                for c in clients:
                    c.send(b"".join(frame(h2.WINDOW_UPDATE, 0, n, struct.pack(">I", 20000)) for n in c.streams))
                equal("0", other.call(PUT, field(1, "a")).result[0])
                time.sleep(1)
        refused = 0
        for c in clients:
            while len([x for x in c.streams.values() if x.headers]) < 10:
                c.step()
            refused += [x.result[1] for x in c.streams.values()].count("etcdserver: too many requests")
            c.sock.close()
        assert refused >= 10, refused
        assert testlib.SANITIZED or peak_mb(s) < 2000, peak_mb(s)


if __name__ == "__main__":
    testlib.main(globals())
