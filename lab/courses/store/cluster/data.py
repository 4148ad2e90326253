# SPDX-License-Identifier: Apache-2.0
"""Makes a `const struct data *` work in every process, and after a restart.

The pointer is a handle: a hash of the data's bytes, and TAG. So data_of() gives the same handle on
all servers. Students copy it into their own commands and snapshots, whose layout we don't know. So
we search all bytes that leave a process for handles, as a conservative garbage collector does, and
attach the data of each. A message, a log entry and a snapshot thus need nothing outside themselves.
A false match only attaches too much.

A process never frees data, because store.h promises that the pointer stays valid."""

import ctypes
import hashlib
import itertools
import re
import secrets
import sys
from collections.abc import Iterator

from lab.courses.figure2.cluster.events import Fault

from .header import Bytes

HASH_BYTES = 6
TAG = b"\xda\x7a"
POINTER_ALIGNMENT = 16  # as of malloc()

Packed = tuple[bytes, list[bytes]]  # some bytes, and the data that they refer to


def unique_pointers() -> Iterator[int]:
    """Values for opaque pointers, such as `struct caller *`. The tests run in one process, where
    such a pointer works as an id. So these begin at random, and differ from those of other servers
    and of earlier starts."""
    first = (1 + secrets.randbits(56)) * POINTER_ALIGNMENT
    return itertools.count(first, POINTER_ALIGNMENT)


def in_c(content: bytes) -> Bytes:
    """An aligned copy, which is valid as long as the result exists."""
    buffer = ctypes.create_string_buffer(content)
    result = Bytes(ctypes.addressof(buffer), len(content))
    result.buffer = buffer
    return result


def from_c(address: int) -> bytes:
    """A copy of the content of the `struct bytes` at an address."""
    given = Bytes.from_address(address)
    if given.size < 0 or (given.size > 0 and not given.at):
        raise Fault("bad-bytes", given.size)
    return ctypes.string_at(given.at, given.size)


class DataTable:
    def __init__(self) -> None:
        self.by_handle: dict[int, Bytes] = {}

    def add(self, content: bytes) -> int:
        """Returns: the handle."""
        digest = hashlib.sha256(content).digest()
        handle = int.from_bytes(digest[:HASH_BYTES] + TAG, sys.byteorder)
        if handle not in self.by_handle:
            self.by_handle[handle] = in_c(content)
        assert self.content_of(handle) == content, "two data have the same hash"
        return handle

    def address_of(self, handle: int) -> int:
        """The address of the data's `struct bytes`."""
        if handle not in self.by_handle:
            raise Fault("bad-data")
        return ctypes.addressof(self.by_handle[handle])

    def content_of(self, handle: int) -> bytes:
        return from_c(self.address_of(handle))

    def _handles_in(self, content: bytes) -> Iterator[int]:
        for tag in re.compile(TAG).finditer(content, HASH_BYTES):
            handle = int.from_bytes(content[tag.start() - HASH_BYTES : tag.end()], sys.byteorder)
            if handle in self.by_handle:
                yield handle

    def pack(self, content: bytes, original: bytes = b"") -> Packed:
        """original: bytes that the content may have in another encoding."""
        attached: dict[int, bytes] = {}
        unsearched = [content, original]
        while unsearched:
            for handle in self._handles_in(unsearched.pop()):
                if handle not in attached:
                    attached[handle] = self.content_of(handle)
                    unsearched.append(attached[handle])
        return content, list(attached.values())

    def unpack(self, packed: Packed) -> bytes:
        content, attached = packed
        for each in attached:
            self.add(each)
        return content
