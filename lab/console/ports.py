# SPDX-License-Identifier: Apache-2.0
"""Chooses the members' ports on 127.0.0.1."""

import os
import pathlib
import socket
import sys

from lab.console.member import NAMES
from lab.console.terminal import Terminal

DEFAULT_PORT = 2379
PORT_COUNT = 2 * len(NAMES)  # each member has one for clients and one for peers


def is_free(port: int) -> bool:
    with socket.socket() as s:
        s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            s.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def choose_port(folder: pathlib.Path, wanted: int, terminal: Terminal) -> int:
    """The first of six ports. In order of preference: the ports of the existing data, the requested
    ports, etcd's default ports, any free ports."""
    kept = folder / "port"
    known = int(kept.read_text(encoding="ascii")) if kept.exists() else wanted
    if known:
        candidates = [known]
    else:
        # The process id keeps clusters apart that start at the same time.
        lowest = 20000 + os.getpid() % 10000
        candidates = [DEFAULT_PORT, *range(lowest, 32000, PORT_COUNT)]

    for port in candidates:
        taken = [each for each in range(port, port + PORT_COUNT) if not is_free(each)]
        if not taken:
            kept.write_text(f"{port}\n", encoding="ascii")
            return port
        if known:
            sys.exit(terminal.text("port-taken", taken[0]))
    sys.exit(terminal.text("no-ports"))
