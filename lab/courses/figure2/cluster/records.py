# SPDX-License-Identifier: Apache-2.0
"""The format of files and of messages: a series of records with checksums.

A record is MAGIC, the payload's length and CRC-32, a CRC-32 of these three, and the payload. The
payload is a pickle of plain data: numbers, bytes, strings, tuples, lists and dicts."""

import asyncio
import io
import os
import pickle
import struct
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any, BinaryIO, NoReturn

from . import events
from .events import Fault

MAGIC = b"\xf2RL1"  # the digit is the format's number
FIELDS = struct.Struct("<4sII")
HEADER_BYTES = FIELDS.size + 4


class PlainUnpickler(pickle.Unpickler):
    """Refuses classes and functions, so a record can't run code."""

    def find_class(self, module: str, name: str) -> NoReturn:
        raise ValueError(f"a record names {module}.{name}")


def _with_checksum(fields: bytes) -> bytes:
    return fields + zlib.crc32(fields).to_bytes(4, "little")


def encode(value: object) -> bytes:
    payload = pickle.dumps(value, protocol=4)
    fields = FIELDS.pack(MAGIC, len(payload), zlib.crc32(payload))
    return _with_checksum(fields) + payload


def _is_header(header: bytes) -> bool:
    return header.startswith(MAGIC) and header == _with_checksum(header[: FIELDS.size])


def _length(header: bytes) -> int:
    if not _is_header(header):
        raise ValueError("a record's header is damaged")
    return FIELDS.unpack_from(header)[1]


def _decode(header: bytes, payload: bytes) -> Any:
    if FIELDS.unpack_from(header) != (MAGIC, len(payload), zlib.crc32(payload)):
        raise ValueError("a record's payload is damaged")
    return PlainUnpickler(io.BytesIO(payload)).load()


async def receive(reader: asyncio.StreamReader) -> Any:
    header = await reader.readexactly(HEADER_BYTES)
    payload = await reader.readexactly(_length(header))
    return _decode(header, payload)


def read_one(file: BinaryIO) -> Any:
    """Raises ValueError if the next record is damaged or incomplete."""
    header = file.read(HEADER_BYTES)
    payload = file.read(_length(header))
    return _decode(header, payload)


def _is_last(rest: bytes) -> bool:
    """Whether no record follows the damaged one at the start of `rest`."""
    header = rest[:HEADER_BYTES]
    if _is_header(header):
        return HEADER_BYTES + _length(header) >= len(rest)
    parts = rest.split(MAGIC)[1:]
    return not any(_is_header((MAGIC + part)[:HEADER_BYTES]) for part in parts)


def read(path: Path, may_be_torn: bool = False) -> Iterator[Any]:
    """A file's records. With may_be_torn, a damaged last record is cut off: its write was
    interrupted, so it was never acknowledged. Other damage raises Fault, and changes nothing.
    A file gets its name by rename(), so its first record is never torn or missing."""
    size = path.stat().st_size
    with open(path, "rb") as file:
        while file.tell() < max(size, HEADER_BYTES):
            offset = file.tell()
            try:
                yield read_one(file)
            except ValueError:
                file.seek(offset)
                rest = file.read()
                if not may_be_torn or offset == 0 or not _is_last(rest):
                    raise Fault("damaged", path) from None
                os.truncate(path, offset)
                events.report("torn", path.name)
                return


def append(path: Path, value: object) -> None:
    """Adds a record durably. A new file also needs rename()."""
    with open(path, "ab") as file:
        file.write(encode(value))
        file.flush()
        os.fsync(file.fileno())


def rename(old: Path, new: Path) -> None:
    old.replace(new)
    sync_folder(new.parent)


def sync_folder(folder: Path) -> None:
    fd = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(fd)
    finally:
        os.close(fd)
