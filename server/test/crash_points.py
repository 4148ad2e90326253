# SPDX-License-Identifier: Apache-2.0
"""Kills or stalls a server at a crash point (server/base/crash_point.h): between two steps that
belong together, or between saving and acknowledging. Only test builds have crash points."""

import functools
import glob
import os
import re
import struct
from collections.abc import Sequence

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
# The struct record of crash_point.c: name, passes so far, passes until the crash, stall in ms.
RECORD = struct.Struct("48sQQQ")
PASSES_LEFT_OFFSET = RECORD.size - 16
STALL_MS_OFFSET = RECORD.size - 8
HANG = 2**64 - 1  # a stall that lasts until the next call of stall()
PLACE = re.compile(r"^[ \t]*CRASH_POINT(?:_IF)?\((?:.*, )?(\w+)\);", re.M)


@functools.cache
def names(raftstore: bool = False) -> list[str]:
    """The crash points of bin/etcd, or those in server/raftstore/."""
    found: set[str] = set()
    for path in glob.glob(ROOT + "/server/**/*.c", recursive=True):
        if path.startswith(ROOT + "/server/raftstore/") != raftstore:
            continue
        with open(path, encoding="utf-8") as file:
            found.update(PLACE.findall(file.read()))
    return sorted(found)


class CrashPoints:
    """A file that a test shares with each server that is started with `env`."""

    def __init__(self, path: str, more: Sequence[str] = ()) -> None:
        """path: a new file. more: places that bin/etcd does not have."""
        self.path = path
        self.names = [*names(), *more]
        self.env = {"CRASH_POINTS": path}
        with open(path, "wb") as file:
            for name in self.names:
                file.write(RECORD.pack(name.encode(), 0, 0, 0))

    def arm(self, name: str, times: int = 1) -> None:
        """Kills the server when it has reached the point `times` more times. 0 disarms it."""
        self.write(name, PASSES_LEFT_OFFSET, times)

    def stall(self, name: str, milliseconds: int) -> None:
        """Makes each thread that reaches the point sleep."""
        self.write(name, STALL_MS_OFFSET, milliseconds)

    def write(self, name: str, offset: int, number: int) -> None:
        with open(self.path, "r+b") as file:
            file.seek(self.names.index(name) * RECORD.size + offset)
            file.write(struct.pack("Q", number))

    def passed(self) -> dict[str, int]:
        """How often each place was passed."""
        with open(self.path, "rb") as file:
            records = RECORD.iter_unpack(file.read())
        return {name.rstrip(b"\0").decode(): passes for name, passes, _, _ in records}
