# SPDX-License-Identifier: Apache-2.0
"""The protocol between the prompt and a server. The server gets its settings in the environment.
It reports events in its log, between the lines that the Raft prints."""

import dataclasses
import json
import os
import time
from typing import Any, NoReturn

# A JSON list follows: the time, a key of words.py, and its values. adapter.c writes it, too.
MARK = "@cluster-event "
SETTINGS_VARIABLE = "RAFTLAB_SERVER"  # JSON; other users could read the token in a command line


@dataclasses.dataclass
class Settings:
    me: int
    ports: list[int]  # of all servers, for clients; the next port is for peers
    folder: str
    raft: str  # a Python file, or a library of compiler.py
    foreign_peers: list[int]  # the servers that run another file
    token: str  # a peer must know it
    lang: str


class Fault(Exception):
    """The server can't continue. The arguments are those of report()."""


def report(key: str, *values: object) -> None:
    line = MARK + json.dumps([time.monotonic(), key, *map(str, values)]) + "\n"
    os.write(1, line.encode())


def parse(line: str) -> tuple[str, list[Any]]:
    """A line's printed text and its event. It has both after a print without a line end."""
    printed, mark, event = line.partition(MARK)
    if not mark:
        return line, []
    try:
        return printed, json.loads(event)
    except ValueError:  # a full disk has cut it
        return line, []


def stop(key: str, *values: object) -> NoReturn:
    """Ends the server at once. That is always safe, as kill -9 is."""
    try:
        report(key, *values)
    finally:
        os._exit(1)
