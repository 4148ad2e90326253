# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""Clients that send too slowly, read nothing, or ping or cancel too often are disconnected on
time, and no others. A request that comes too late for a closing connection is not started."""

import contextlib
import signal
import socket
import ssl
import struct
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from server.simulation import simulation
from server.test import h2, simulated, testlib
from server.test.h2 import field, frame, message
from server.test.simulated_server import PORT, Server, members, ok, takes, until
from server.test.testlib import equal

PUT = "/etcdserverpb.KV/Put"
RANGE = "/etcdserverpb.KV/Range"
WATCH = "/etcdserverpb.Watch/Watch"
KEEP_ALIVE = "/etcdserverpb.Lease/LeaseKeepAlive"
HEALTH = "/grpc.health.v1.Health/Watch"
GET = b"GET /version HTTP/1.1\r\nHost: x\r\n\r\n"
POST = b"POST /v3/kv/put HTTP/1.1\r\nHost: x\r\n"
HELLO = h2.PREFACE + frame(h2.SETTINGS, 0, 0)
CALL = HELLO + frame(h2.HEADERS, h2.END_HEADERS, 1, h2.request_headers(PUT))
RESET = frame(h2.RST_STREAM, 0, 1, length=4)
CANCEL = 8  # an error code of HTTP/2
RESETS_MAX = 10000  # of http2.c
INITIAL_WINDOW_SIZE = 4  # a setting of HTTP/2
FEW_TICKS = "--heartbeat-interval=5000", "--election-timeout=50000"  # minutes pass here


@dataclass
class SlowClient:
    """A client that never completes its request, and how the server must end it."""

    first: bytes  # sent at once
    each_second: bytes = b""
    ending: str = "closed"  # or "reset", if only the stream ends
    seconds: float = 30
    max_seconds: float | None = None  # if the end may come later than `seconds`


# HTTP/2 checks its deadlines only every 30 seconds, so it is late if a few bytes have extended one.
INCOMPLETE = {
    "nothing": SlowClient(b"", seconds=120),
    "a letter": SlowClient(b"P"),
    "three letters": SlowClient(b"PRI"),
    "a preface": SlowClient(h2.PREFACE),
    "half a preface": SlowClient(h2.PREFACE[:10]),
    "half a frame's head": SlowClient(HELLO + bytes(4), seconds=46, max_seconds=47),
    "half a ping": SlowClient(
        HELLO + frame(h2.PING, 0, 0, bytes(8))[:-1], seconds=46, max_seconds=47
    ),
    "half a head by HTTP/2": SlowClient(CALL[:-5]),
    "a head without its end": SlowClient(
        HELLO + frame(h2.HEADERS, 0, 1, h2.request_headers(PUT)),
        each_second=frame(h2.CONTINUATION, 0, 1),
    ),
    # The connection stays open, since it may have other calls.
    "a call without a message": SlowClient(CALL, ending="reset"),
    "a message by bytes": SlowClient(
        CALL + frame(h2.DATA, 0, 1, message(b"", length=9999)),
        each_second=frame(h2.DATA, 0, 1, b"x"),
        ending="reset",
        max_seconds=31.1,
    ),
    "a long frame by bytes": SlowClient(
        CALL + frame(h2.DATA, 0, 1, message(b"", length=9994), length=9999),
        each_second=b"x",
        ending="reset",
        max_seconds=31.1,
    ),
    "a request line by bytes": SlowClient(b"GET / HT", each_second=b" "),
    "a head by bytes": SlowClient(GET[:-4], each_second=b"x"),
    "a body by bytes": SlowClient(POST + b"Content-Length: 9999\r\n\r\n{", each_second=b" "),
    "a body by chunks": SlowClient(
        POST + b"Transfer-Encoding: chunked\r\n\r\n", each_second=b"1\r\n \r\n"
    ),
    "no second request": SlowClient(GET, seconds=300),
}


def run_client(s, client):
    """Returns how the server has ended the request, and after how many seconds."""
    sock = socket.create_connection((s.address, PORT), timeout=1)
    began = time.monotonic()
    sock.sendall(client.first)

    received = b""
    while RESET not in received and time.monotonic() < began + 400:
        try:
            data = sock.recv(65536)
        except TimeoutError:
            sock.sendall(client.each_second)
            continue
        except ConnectionError:
            data = b""
        if not data:
            return "closed", time.monotonic() - began
        received += data
    return "reset", time.monotonic() - began


def expect_ends(s, clients):
    pool = ThreadPoolExecutor(len(clients))
    runs = {name: pool.submit(run_client, s, client) for name, client in clients.items()}
    for name, client in clients.items():
        ending, seconds = runs[name].result()
        max_seconds = client.max_seconds or client.seconds
        is_on_time = client.seconds - 0.01 < seconds < max_seconds + 0.05
        assert ending == client.ending and is_on_time, (name, ending, seconds)


def upload(s, head, body, in_frames=False):
    """Sends 2 KB of the body each second. Returns the socket."""
    sock = socket.create_connection((s.address, PORT))
    sock.sendall(head)
    for start in range(0, len(body), 2000):
        time.sleep(1)
        end = start + 2000
        part = body[start:end]
        if in_frames:
            flags = h2.END_STREAM if end >= len(body) else 0
            part = frame(h2.DATA, flags, 1, part)
        sock.sendall(part)
    return sock


def initial_window(size):
    return frame(h2.SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, size))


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
    head = POST + b"Content-Length: %d\r\n\r\n" % len(json)
    put = message(field(1, "up") + field(2, "x" * 120000))
    uploads = [
        pool.submit(upload, s, head, json),
        pool.submit(upload, s, CALL, put, in_frames=True),
    ]
    expect_ends(s, INCOMPLETE)

    assert b"200 OK" in uploads[0].result().recv(9999)
    equal("2", ok(s.range("up"))["kvs"][0]["version"])
    equal("0", idle.call(PUT, field(1, "k")).result[0])
    check_watch()


@simulated.test
def test_half_a_handshake_ends_in_time():
    out = ssl.MemoryBIO()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), out, server_hostname="x").do_handshake()
    hello = out.read()

    s = Server(*FEW_TICKS, "--auto-tls", f"--listen-client-urls=https://0.0.0.0:{PORT}")
    clients = {
        "nothing": SlowClient(b""),
        "half": SlowClient(hello[:50]),
        "by bytes": SlowClient(hello[:50], each_second=b"x"),
        "no answer": SlowClient(hello),
    }
    expect_ends(s, clients)


def ask_and_read_nothing(s, answers):
    """Each answer has almost a MiB. Returns: the connection and its streams."""
    for n in range(16):
        ok(s.put(f"k{n}", "v" * 60000))
    c = s.grpc(hello=False)
    c.send(h2.PREFACE + initial_window(0))
    request = message(field(1, "k") + field(2, "l"))
    streams = [c.open(RANGE, request) for _ in range(answers)]
    return c, streams


@simulated.test
def test_many_unread_answers_are_dropped():
    s = Server(*FEW_TICKS)
    check_watch = open_watch(s)
    unread, _ = ask_and_read_nothing(s, 400)
    with takes(5, 6.05):
        equal("0", s.grpc().call(PUT, field(1, "a")).result[0])
        until(lambda: "were not read" in s.log_text())

    time.sleep(6)  # the server trims its heap every five seconds
    with open(f"/proc/{s.pid}/status", encoding="ascii") as file:
        resident_mb = int(file.read().split("VmRSS:")[1].split()[0]) // 1024
    assert testlib.SANITIZED or resident_mb < 350, resident_mb  # a sanitizer keeps freed memory
    check_watch()
    unread.sock.close()


@simulated.test
def test_few_unread_answers_are_kept():
    c, calls = ask_and_read_nothing(Server(*FEW_TICKS), 5)
    time.sleep(60)
    c.send(initial_window(0x7FFFFFFF) + frame(h2.WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30)))
    for call in calls:
        equal("0", c.wait(call).result[0])


def cancel(stream):
    return frame(h2.RST_STREAM, 0, stream, struct.pack(">I", CANCEL))


def begin_call(stream, path):
    return frame(h2.HEADERS, h2.END_HEADERS, stream, h2.request_headers(path))


@simulated.test
def test_a_put_after_too_many_resets_is_refused_and_not_applied():
    """The put arrives together with the last resets, before the server can send its GOAWAY."""
    s = Server(*FEW_TICKS)
    c = s.grpc()
    *early, last, extra, put = range(1, 2 * (RESETS_MAX + 2), 2)
    c.send(b"".join(begin_call(stream, PUT) + cancel(stream) for stream in early))
    time.sleep(0.01)
    out = b"".join(begin_call(stream, PUT) + cancel(stream) for stream in (last, extra))
    out += begin_call(put, PUT) + frame(h2.DATA, h2.END_STREAM, put, message(field(1, "k")))
    c.send(out)
    while not c.closing:
        c.step()
    assert c.last_stream < put
    ok(s.put("later"))
    equal(None, s.get("k"))


@simulated.test
def test_requests_after_goaway_are_not_started():
    """A GOAWAY names the last request that is served. Clients retry later ones, even writes."""
    leader, follower = members(names="ab")
    c = leader.grpc()

    def expect_frame(kind):
        while True:
            head = c._bytes(9)
            payload = c._bytes(int.from_bytes(head[:3], "big"))
            if head[3] == kind:
                return payload

    # This put waits for the follower, and so keeps the leader running.
    follower.pause()
    waiting = c.open(PUT, message(field(1, "early") + field(2, "v")))
    time.sleep(0.01)
    leader.signal(signal.SIGTERM)
    ping = expect_frame(h2.PING)
    equal((1 << 31) - 1, int.from_bytes(expect_frame(h2.GOAWAY)[:4], "big"))

    late = c.next
    c.send(
        frame(h2.PING, h2.ACK, 0, ping)  # the server waits for this
        + begin_call(late, PUT)
        + frame(h2.DATA, h2.END_STREAM, late, message(field(1, "late")))
    )
    equal(waiting, int.from_bytes(expect_frame(h2.GOAWAY)[:4], "big"))
    time.sleep(0.01)  # enough to propose the late put
    follower.pause(False)
    equal(0, leader.wait())

    leader.launch()
    until(lambda: leader.put("after")[0] == 200)
    equal(("v", None), (leader.get("early"), leader.get("late")))


@simulated.test
def test_answered_streams_can_be_cancelled_without_limit():
    """Go's KeepAliveOnce cancels a stream for each renewal."""
    c = Server(*FEW_TICKS).grpc()
    for _ in range(24):
        streams = [c.open(KEEP_ALIVE, message(field(1, 7)), end=False) for _ in range(500)]
        for stream in streams:
            while not c.streams[stream].data:
                c.step()
        c.send(b"".join(map(cancel, streams)))
    assert len(c.streams) > RESETS_MAX
    equal("0", c.call(PUT, field(1, "k")).result[0])
    assert not c.closing


@simulated.test
def test_a_call_can_be_cancelled_before_its_headers():
    """gRPC's C core does this. The frame may arrive in two parts."""
    c = Server(*FEW_TICKS).grpc()
    for cut in range(len(cancel(1))):
        other = c.open(PUT, message(field(1, "k")), end=False)
        reset = cancel(c.next)
        c.next += 2
        c.send(reset[:cut])
        time.sleep(0.01)
        c.send(reset[cut:] + frame(h2.DATA, h2.END_STREAM, other))
        equal("0", c.wait(other).result[0])
    assert not c.closing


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

    def get_answer():
        equal("0", c.call(RANGE, field(1, "k")).result[0])

    equal((8, False), pongs(c, 0, between=get_answer))


@simulated.test
def test_pings_of_the_server():
    s = Server(*FEW_TICKS, "--grpc-keepalive-interval=10s", "--grpc-keepalive-timeout=3s")
    expect_ends(s, {"no answer to a ping": SlowClient(HELLO, seconds=13)})
    c = s.grpc()
    with takes(45):  # this client answers
        call = c.open(HEALTH, message(b""), extra=[("grpc-timeout", "45S")])
        equal("4", c.wait(call).result[0])


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
