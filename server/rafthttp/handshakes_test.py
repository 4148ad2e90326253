# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""A member does not overload a peer whose TLS handshakes are slow.

python3 -B -m server.rafthttp.handshakes_test"""

import contextlib
import socket
import time
from concurrent.futures import ThreadPoolExecutor

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.machines.cluster import PEER_PORT
from server.test.simulated_server import Server, peer_url
from server.test.testlib import equal

SLOW_PEER = ("127.99.0.0", PEER_PORT)  # the test itself
HANDSHAKES_MAX = 4
PERIODIC_REQUESTS = 2  # for the version and for the round trip, one of each at a time
HANDSHAKE_SECONDS = 10


def lifetime(connection):
    """Never answers. Returns: the seconds until the member closes the connection."""
    began = time.monotonic()
    with connection, contextlib.suppress(ConnectionResetError):
        while connection.recv(4096):
            pass
    return time.monotonic() - began


@simulated.test
def test_few_handshakes_get_much_time():
    """The member asks for votes five times a second, and has no stream for that."""
    cluster = f"--initial-cluster=a={peer_url('a')},b=https://{SLOW_PEER[0]}:{PEER_PORT}"
    Server(cluster, "--heartbeat-interval=20", "--election-timeout=100")
    lifetimes = []
    with socket.create_server(SLOW_PEER) as listener, ThreadPoolExecutor(64) as pool:
        listener.settimeout(0.1)
        end = time.monotonic() + HANDSHAKE_SECONDS / 2
        while time.monotonic() < end:
            with contextlib.suppress(TimeoutError):
                connection, _ = listener.accept()
                lifetimes.append(pool.submit(lifetime, connection))
    assert len(lifetimes) <= HANDSHAKES_MAX + PERIODIC_REQUESTS, len(lifetimes)
    equal({HANDSHAKE_SECONDS}, {round(each.result()) for each in lifetimes})


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
