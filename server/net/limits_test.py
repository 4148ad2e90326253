# SPDX-License-Identifier: Apache-2.0
# make test-ci
# exclusive: clock
"""Limits on the descriptors and memory that clients use. timeouts_test.py tests time limits.

python3 -B -m server.net.limits_test [NAME...]"""

import os
import resource
import socket
import struct
import time

from server.test import h2, testlib
from server.test.h2 import Connection, field, frame, message
from server.test.testlib import GATE, PATIENCE, Server, b64, equal, thorough, until

PUT = "/etcdserverpb.KV/Put"
RANGE = "/etcdserverpb.KV/Range"
GET = b"GET /version HTTP/1.1\r\nHost: x\r\n\r\n"
INITIAL_WINDOW_SIZE = 4  # a setting of HTTP/2


def dial(port):
    return socket.create_connection(("127.0.0.1", port), timeout=PATIENCE)


def window_update(stream, size):
    return frame(h2.WINDOW_UPDATE, 0, stream, struct.pack(">I", size))


def processor_ticks(server):
    with open(f"/proc/{server.proc.pid}/stat", encoding="ascii") as f:
        after_name = f.read().rsplit(")", 1)[1]
    user_ticks, system_ticks = after_name.split()[11:13]
    return int(user_ticks) + int(system_ticks)


def test_no_file_for_another_connection():
    """New clients wait, connected clients are served, and the server logs the reason."""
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

        for c in clients:  # each close frees a descriptor for the next client
            assert c.recv(12) == b"HTTP/1.1 200"
            c.close()
        equal(200, s.put("a", "b")[0])


# --- memory -------------------------------------------------------------------------------------


def peak_mb(s):
    with open(f"/proc/{s.proc.pid}/status", encoding="ascii") as f:
        return int(f.read().split("VmHWM:")[1].split()[0]) // 1024


def fill(s, megabytes):
    value = b64(os.urandom(750000))
    for i in range(megabytes):
        equal(200, s.post("/v3/kv/put", {"key": b64(f"k{i:05d}"), "value": value})[0])


@thorough("reads for half a minute")
def test_slow_download():
    """A response beyond the limit for unread data arrives whole, although the client reads only 100
    KB a second at first."""
    with Server(args=["--quota-backend-bytes", "4000000000"]) as s, dial(s.port) as c:
        fill(s, 380)
        body = b'{"key":"aw==","range_end":"bA=="}'
        c.sendall(b"POST /v3/kv/range HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

        end = time.time() + 40
        n = 0
        while time.time() < end:
            n += len(c.recv(10000))
            time.sleep(0.1)
        while piece := c.recv(1 << 20):
            n += len(piece)
        assert n > 380 * 1000000, n


@thorough("takes a gigabyte")
def test_answers_have_a_limit():
    """Slow readers get only a share of the memory, and short responses are still sent."""
    with Server(args=["--quota-backend-bytes", "4000000000"]) as s:
        fill(s, 100)
        clients = [Connection(s.port, hello=False) for _ in range(8)]
        no_window = frame(h2.SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, 0))
        for c in clients:
            c.send(h2.PREFACE + no_window + window_update(0, 1 << 30))
            for _ in range(10):
                c.open(RANGE, message(field(1, "k") + field(2, "l")))

        with Connection(s.port) as other:
            for _ in range(25):
                for c in clients:
                    c.send(b"".join(window_update(stream, 20000) for stream in c.streams))
                equal("0", other.call(PUT, field(1, "a")).result[0])
                time.sleep(1)

        refused = 0
        for c in clients:
            while not all(stream.headers for stream in c.streams.values()):
                c.step()
            errors = [stream.result[1] for stream in c.streams.values()]
            refused += errors.count("etcdserver: too many requests")
            c.sock.close()
        assert refused >= 10, refused
        assert testlib.SANITIZED or peak_mb(s) < 2000, peak_mb(s)


if __name__ == "__main__":
    testlib.main(globals())
