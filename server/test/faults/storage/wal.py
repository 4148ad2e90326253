# SPDX-License-Identifier: Apache-2.0
"""Reads a member's write-ahead log.

In etcd's format, a frame has a header with the length, a protobuf record, and padding."""

import dataclasses
import glob
import struct
import zlib
from typing import Iterator

from server.test.wire import varint

# The top byte of a frame's header describes the padding. The other bytes are the length.
HEADER = struct.Struct("<Q")
LENGTH_BITS = 56
IS_PADDED = 0x80
PADDING_MASK = 0x07

# Types of records.
ENTRY = 2
STATE = 3
SNAPSHOT = 5

# Protobuf's wire types.
VARINT = 0
BYTES = 2

Message = dict[int, int | bytes]  # by field number


@dataclasses.dataclass
class Log:
    """A member's entries and hard state."""

    # The term and the checksum of each entry, by ascending index.
    entries: dict[int, str] = dataclasses.field(default_factory=dict)
    commit: int = 0
    # Each term and vote, in the order in which they were saved.
    votes: list[tuple[int, int]] = dataclasses.field(default_factory=list)


def read(folder: str) -> Log:
    """Reads a folder of segments. The member may have purged the oldest ones."""
    log = Log()
    for path in sorted(glob.glob(f"{folder}/*.wal")):
        with open(path, "rb") as segment:
            for record in records(segment.read()):
                replay(log, record)
    return log


def replay(log: Log, record: Message) -> None:
    kind = record.get(1, 0)
    data = record.get(3, b"")
    assert isinstance(data, bytes)
    if kind == ENTRY:
        replay_entry(log, data)
    elif kind == STATE:
        replay_state(log, data)
    elif kind == SNAPSHOT:
        replay_snapshot(log, data)


def replay_entry(log: Log, data: bytes) -> None:
    entry = decode(data)
    term = number(entry, field=2)
    index = number(entry, field=3)

    # A new leader's entries replace uncommitted ones.
    last_index = next(reversed(log.entries), 0)
    for later in range(index, last_index + 1):
        log.entries.pop(later, None)
    log.entries[index] = f"{term} {zlib.crc32(data)}"


def replay_state(log: Log, data: bytes) -> None:
    state = decode(data)
    term = number(state, field=1)
    vote = number(state, field=2)
    log.commit = number(state, field=3)
    if not log.votes or log.votes[-1] != (term, vote):
        log.votes.append((term, vote))


def replay_snapshot(log: Log, data: bytes) -> None:
    snapshot = decode(data)
    index = number(snapshot, field=1)
    term = number(snapshot, field=2)

    # A snapshot that does not match the log came from a leader, and replaces the log.
    first_index = next(iter(log.entries), 0)
    matches_log = log.entries.get(index, "").startswith(f"{term} ")
    if index >= first_index and not matches_log:
        log.entries.clear()


def number(message: Message, field: int) -> int:
    found = message.get(field, 0)
    assert isinstance(found, int)
    return found


def records(segment: bytes) -> Iterator[Message]:
    """The records of a segment, up to its unused space or to a torn record."""
    return (record for record, _ in frames(segment))


def frames(segment: bytes) -> Iterator[tuple[Message, int]]:
    """Like records(), with the offset at which each frame ends."""
    at = 0
    while at + HEADER.size <= len(segment):
        (header,) = HEADER.unpack_from(segment, at)
        top_byte, length = divmod(header, 1 << LENGTH_BITS)
        start = at + HEADER.size
        end = start + length
        if not length or end > len(segment):
            return

        try:
            record = decode(segment[start:end])
        except (IndexError, ValueError):
            return

        at = end
        if top_byte & IS_PADDED:
            at += top_byte & PADDING_MASK
        yield record, at


def decode(data: bytes) -> Message:
    """The numbers and the byte strings of a message. Raises IndexError, ValueError."""
    return dict(fields(data))


def fields(data: bytes) -> Iterator[tuple[int, int | bytes]]:
    """Like decode(), with all values of a repeated field."""
    at = 0
    while at < len(data):
        tag, at = varint(data, at)
        field, wire_type = divmod(tag, 8)
        value, at = varint(data, at)
        if wire_type == BYTES:
            if at + value > len(data):
                raise ValueError("a field is longer than its message")
            yield field, data[at : at + value]
            at += value
        elif wire_type == VARINT:
            yield field, value
        else:
            raise ValueError(f"a log has no fields of wire type {wire_type}")
