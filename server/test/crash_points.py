# SPDX-License-Identifier: Apache-2.0
"""Ends a server at a named place of its code (server/base/crash_point.h): where two steps belong
together, or where something is saved and nobody has been told. Only test builds have these
places."""

import functools
import glob
import os
import re
import struct
from typing import Dict, List, Sequence, Set

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
# What crash_point.c has as struct record: name, how often it was passed, how many times are left,
# milliseconds.
RECORD = struct.Struct("48sQQQ")
PLACE = re.compile(r"^[ \t]*CRASH_POINT(?:_IF)?\((?:.*, )?(\w+)\);", re.M)


@functools.cache
def names(raftstore: bool = False) -> List[str]:
    """All there are in the code of bin/etcd, or in server/raftstore/."""
    found: Set[str] = set()
    for path in glob.glob(ROOT + "/server/**/*.c", recursive=True):
        if path.startswith(ROOT + "/server/raftstore/") != raftstore:
            continue
        with open(path, encoding="utf-8") as file:
            found.update(PLACE.findall(file.read()))
    return sorted(found)


class CrashPoints:
    """What a test and the server that is started with env share. It outlives the server."""

    def __init__(self, path: str, more: Sequence[str] = ()) -> None:
        """path: a new file. more: places that bin/etcd does not have."""
        self.path = path
        self.names = [*names(), *more]
        self.env = {"CRASH_POINTS": path}
        with open(path, "wb") as file:
            for name in self.names:
                file.write(RECORD.pack(name.encode(), 0, 0, 0))

    def arm(self, name: str, times: int = 1) -> None:
        """The server is killed when it passes the place for so many times more. 0: it goes on."""
        self.write(name, RECORD.size - 16, times)

    def stall(self, name: str, milliseconds: int) -> None:
        """Each thread that passes the place stands still for so long."""
        self.write(name, RECORD.size - 8, milliseconds)

    def write(self, name: str, field: int, number: int) -> None:
        with open(self.path, "r+b") as file:
            file.seek(self.names.index(name) * RECORD.size + field)
            file.write(struct.pack("Q", number))

    def passed(self) -> Dict[str, int]:
        """How often each place was passed."""
        with open(self.path, "rb") as file:
            return {
                name.rstrip(b"\0").decode(): passed
                for name, passed, _, _ in RECORD.iter_unpack(file.read())
            }
