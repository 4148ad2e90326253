# SPDX-License-Identifier: Apache-2.0
"""What a member has in its write-ahead log. etcd's format: frames of a length and a record, which
is a message of protobuf as everything in it."""

import dataclasses
import glob
import struct
import zlib
from typing import Iterator

ENTRY, STATE, SNAPSHOT = 2, 3, 5  # types of records
LENGTH = (1 << 56) - 1
Message = dict[int, int | bytes]


@dataclasses.dataclass
class Log:
    """Its entries, and what the member has promised."""

    # terms and checksums by index
    entries: dict[int, str] = dataclasses.field(default_factory=dict)
    commit: int = 0
    # terms, and for whom, as they were saved
    votes: list[tuple[int, int]] = dataclasses.field(default_factory=list)


def read(folder: str) -> Log:
    """The log in a folder of segments; those that are no longer needed may be gone."""
    log = Log()
    for path in sorted(glob.glob(f"{folder}/*.wal")):
        with open(path, "rb") as segment:
            for record in records(segment.read()):
                take(log, record)
    return log


def take(log: Log, record: Message) -> None:
    kind = record.get(1, 0)
    data = record.get(3, b"")
    assert isinstance(data, bytes)
    message = decode(data) if kind in (ENTRY, STATE, SNAPSHOT) else {}
    if kind == ENTRY:
        index = number(message, 3)
        # A new leader's entries replace what was never committed.
        for later in range(index, next(reversed(log.entries), 0) + 1):
            log.entries.pop(later, None)
        log.entries[index] = f"{number(message, 2)} {zlib.crc32(data)}"
    elif kind == STATE:
        log.commit = number(message, 3)
        vote = number(message, 1), number(message, 2)
        if log.votes[-1:] != [vote]:
            log.votes.append(vote)
    elif kind == SNAPSHOT:
        at = number(message, 1)
        term = number(message, 2)
        # One that a leader has sent replaces what came before.
        if at >= next(iter(log.entries), 0) and not log.entries.get(at, "").startswith(f"{term} "):
            log.entries.clear()


def number(message: Message, field: int) -> int:
    found = message.get(field, 0)
    assert isinstance(found, int)
    return found


def records(segment: bytes) -> Iterator[Message]:
    """Until zeros follow, or a record whose end is missing."""
    at = 0
    while at + 8 <= len(segment):
        (head,) = struct.unpack_from("<Q", segment, at)
        length = head & LENGTH
        if not length or at + 8 + length > len(segment):
            return
        try:
            yield decode(segment[at + 8 : at + 8 + length])
        except (IndexError, ValueError):
            return
        at += 8 + length + (head >> 56 & 7 if head >> 63 else 0)


def decode(data: bytes) -> Message:
    """The numbers and the byte strings of a message. Raises IndexError, ValueError."""
    message: Message = {}
    at = 0
    while at < len(data):
        key, at = varint(data, at)
        value, at = varint(data, at)
        if key & 7 == 2:
            if at + value > len(data):
                raise ValueError("a field is longer than its message")
            message[key >> 3] = data[at : at + value]
            at += value
        elif key & 7 == 0:
            message[key >> 3] = value
        else:
            raise ValueError("no such field is in a log")
    return message


def varint(data: bytes, at: int) -> tuple[int, int]:
    """Returns: the number there, and the place behind it."""
    value = shift = 0
    while data[at] & 128:
        value |= (data[at] & 127) << shift
        at = at + 1
        shift = shift + 7
    return value | data[at] << shift, at + 1
