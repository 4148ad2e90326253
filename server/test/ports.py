# SPDX-License-Identifier: Apache-2.0
"""Ports for the servers that tests start."""

import random
import socket
import threading

# Below those that Linux gives to outgoing connections: a test may hold ten thousand of them,
# and one could take a port before its server listens, or while it is started again.
PORTS = range(10000, 32700)
# Tests that run beside each other must not meet, either. So each takes a block of ports for
# itself, and shows that by holding the first one: the kernel gives it back, however we end.
BLOCK = 100

_held = []
_left = []
_lock = threading.Lock()
_dice = random.SystemRandom()  # tests that run beside each other may have the same seed


def _bound(port):
    """A socket that holds a port, or None if another does."""
    s = socket.socket()
    try:
        s.bind(("127.0.0.1", port))
        return s
    except OSError:
        s.close()
        return None


def _take_block():
    while True:
        first = _dice.choice(PORTS[::BLOCK])
        holder = _bound(first)
        if holder:
            _held.append(holder)
            _left.extend(range(first + 1, first + BLOCK))
            return


def free_port():
    """A port of five digits on which nobody listens, and which no test was given before."""
    while True:
        with _lock:
            if not _left:
                _take_block()
            port = _left.pop(0)
        probe = _bound(port)
        if probe:
            probe.close()
            return port


def free_ports(count: int = 6) -> int:
    """The first of some free ports that follow each other."""
    while True:
        ports = [free_port() for _ in range(count)]
        if ports == list(range(ports[0], ports[0] + count)):
            return ports[0]
