# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: simulation
"""Both servers reuse the buffers of large requests, and return the memory of a burst."""

import os
import pathlib
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.grpc_api import GrpcConnection
from server.test.faults.api.json_api import PORT
from server.test.h2 import field, message
from server.test.simulated_server import Server, peer_url

PUT = "/etcdserverpb.KV/Put"
RANGE = "/etcdserverpb.KV/Range"
MB = 1_000_000
WARM_UP_PUTS = 12
MEASURED_PUTS = 8
BURST_ANSWERS = 60


class Raftstore(Server):
    def launch(self):
        self.start(
            [
                os.path.join(simulated.POINTS_BIN, "raftstore"),
                f"--name={self.name}",
                f"--data-dir={self.disk}/data",
                f"--initial-cluster={self.name}={peer_url(self.name)}",
                f"--listen-client-urls=http://{self.address}:{PORT}",
            ],
            {},
        )
        time.sleep(3)  # for the election


def put(s, key, size):
    c = GrpcConnection(s.address, 60)
    c.connect()
    c.open(PUT, None)
    c.send(field(1, key) + field(2, b"v" * size), last=True)
    c.wait_for_end()
    c.close()


def faulted_bytes(s):
    stat = pathlib.Path(f"/proc/{s.pid}/stat").read_text(encoding="utf-8")
    minor_faults = int(stat.rsplit(")", 1)[1].split()[7])
    return minor_faults * os.sysconf("SC_PAGESIZE")


def heap_bytes(s):
    status = pathlib.Path(f"/proc/{s.pid}/status").read_text(encoding="utf-8")
    return int(status.split("RssAnon:")[1].split()[0]) * 1024


@simulated.test_each(Server, Raftstore)
def test_large_puts_reuse_their_buffers(program):
    """With a mapping for each buffer, a put needs at least six times its size in fresh pages."""
    s = program()
    for _ in range(WARM_UP_PUTS):
        put(s, "k", MB)
    before = faulted_bytes(s)
    for _ in range(MEASURED_PUTS):
        put(s, "k", MB)
    fresh = (faulted_bytes(s) - before) / MEASURED_PUTS
    assert testlib.SANITIZED or fresh < 3 * MB, fresh  # a sanitizer has its own malloc


@simulated.test_each(Server, Raftstore)
def test_the_memory_of_a_burst_returns(program):
    """A connection stays open behind each answer, so that free() cannot shrink the heap."""
    s = program()
    put(s, "k", MB)
    before = heap_bytes(s)
    unread = s.grpc()
    idle = []
    for _ in range(BURST_ANSWERS):
        unread.open(RANGE, message(field(1, "k")))
        idle.append(s.grpc())
        idle[-1].call(RANGE, field(1, "none"))
    burst = heap_bytes(s) - before
    assert burst > BURST_ANSWERS * MB / 2, burst

    unread.sock.close()
    time.sleep(5.1)
    kept = heap_bytes(s) - before
    assert testlib.SANITIZED or kept < burst / 2, (kept, burst)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
