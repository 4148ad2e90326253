# SPDX-License-Identifier: Apache-2.0
"""Reads what the groups have saved in an entry of the WAL (server/raftstore/shared_log.h)."""

import contextlib
import functools
from typing import Iterator

from server.test.faults.storage import wal
from server.test.faults.storage.durable import Facts

# Fields of raftpb.Message, of raftpb.Entry, and of raftpb.Snapshot and its metadata.
TERM = 4
ENTRIES = 7
COMMIT = 8
SNAPSHOT = 9
VOTE = 13
ENTRY_INDEX = 3
ENTRY_DATA = 4
METADATA = 2
METADATA_INDEX = 2


def items(batch: bytes) -> Iterator[tuple[int, Facts]]:
    """The group and the facts of each item. The caller must not change the facts."""
    with contextlib.suppress(IndexError, ValueError, AssertionError):  # the batch is torn
        for field, value in wal.fields(batch):
            if field == ENTRIES:
                yield read_item(value)


@functools.lru_cache(maxsize=1000)  # each checkpoint repeats the items of idle groups
def read_item(data: bytes) -> tuple[int, Facts]:
    item = wal.decode(data)
    saved = nested(item, ENTRY_DATA)
    term = wal.number(saved, TERM)
    metadata = nested(nested(saved, SNAPSHOT), METADATA)
    snapshot = wal.number(metadata, METADATA_INDEX)
    last_entry = wal.number(nested(saved, ENTRIES), ENTRY_INDEX)
    facts = Facts(
        index=max(snapshot, last_entry),
        term=term,
        commit=max(snapshot, wal.number(saved, COMMIT)),
        votes={(term, wal.number(saved, VOTE))},
    )
    return wal.number(item, ENTRY_INDEX), facts


def nested(message: wal.Message, field: int) -> wal.Message:
    """Of a repeated field, this is the last message."""
    data = message.get(field, b"")
    assert isinstance(data, bytes)
    return wal.decode(data)
