# SPDX-License-Identifier: Apache-2.0
"""Chooses the members' ports on 127.0.0.1."""

import contextlib
import os
import pathlib
import socket
import sys
from collections.abc import Iterator

from lab.local_cluster.terminal import Terminal

DEFAULT_PORT = 2379


def is_free(port: int) -> bool:
    with socket.socket() as s:
        s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            s.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def reserve(port: int, locks: contextlib.ExitStack) -> bool:
    """Keeps other clusters from a free port, also while its member is down. The lock is the name of
    an abstract Unix socket, so it ends with this process."""
    lock = locks.enter_context(socket.socket(socket.AF_UNIX))
    try:
        lock.bind(f"\0raftlab-cluster-{port}")
    except OSError:
        return False
    return is_free(port)


@contextlib.contextmanager
def reserved_ports(
    folder: pathlib.Path, wanted: int | str, count: int, terminal: Terminal
) -> Iterator[int]:
    """The first of `count` ports. In order of preference: the ports of the existing data, the
    requested ports, etcd's default ports, any free ports."""
    first_ports = range(1, 65537 - count)
    kept = folder / "port"
    known = str(wanted or "")
    if kept.exists():
        known = kept.read_text(encoding="ascii", errors="replace").strip()
    if not known:
        # Clusters that start at the same time begin their search at different ports.
        lowest = 20000 + os.getpid() % 10000
        candidates = [DEFAULT_PORT, *range(lowest, 32000, count)]
    elif known.isdecimal() and int(known) in first_ports:
        candidates = [int(known)]
    else:
        sys.exit(terminal.text("bad-port", known, first_ports[-1]))

    for port in candidates:
        with contextlib.ExitStack() as locks:
            for each in range(port, port + count):
                if not reserve(each, locks):
                    break
            else:
                kept.write_text(f"{port}\n", encoding="ascii")
                yield port
                return
        if known:
            sys.exit(terminal.text("port-taken", each))
    sys.exit(terminal.text("no-ports", count))
