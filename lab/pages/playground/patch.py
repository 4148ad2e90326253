# SPDX-License-Identifier: Apache-2.0
"""Patches between similar modules. page/code/bugs.js applies them.

A patch is a sequence of steps. Each has three 32-bit little-endian numbers: how many bytes to copy,
from where in the base, and how many new bytes follow. Then come the new bytes."""

import struct

STEP = struct.Struct("<III")
SAME = 24  # fewer equal bytes than that are not worth a step


class Base:
    """The module that all patches begin with."""

    def __init__(self, data: bytes) -> None:
        self.data = data
        # The first offset of each block of SAME bytes.
        self.places = {data[at : at + SAME]: at for at in range(len(data) - SAME, -1, -1)}

    def _has(self, block: bytes, at: int) -> bool:
        return self.data[at : at + SAME] == block

    def _find(self, block: bytes, expected: int) -> int | None:
        """Returns the block's offset in the base, and prefers the expected offset."""
        if self._has(block, expected):
            return expected
        return self.places.get(block)

    def _same(self, start: int, new: bytes, at: int) -> int:
        """Returns how many bytes are equal, starting at these offsets."""
        size = 0
        most = min(len(self.data) - start, len(new) - at)
        # Compare whole blocks first, and then single bytes.
        while size < most and self._has(new[at + size : at + size + SAME], start + size):
            size += SAME
        while size < most and self.data[start + size] == new[at + size]:
            size += 1
        return min(size, most)

    def patch_to(self, new: bytes) -> bytes:
        """The patch that turns the base into new."""
        steps = []
        start = 0
        size = 0
        fresh = bytearray()
        at = 0
        while at < len(new):
            follows = start + size + len(fresh)  # the next match usually continues here in the base
            found = self._find(new[at : at + SAME], follows)
            if found is None:
                fresh.append(new[at])
                at += 1
                continue

            steps.append(STEP.pack(size, start, len(fresh)) + fresh)
            start = found
            size = self._same(found, new, at)
            fresh = bytearray()
            at += size
        return b"".join([*steps, STEP.pack(size, start, len(fresh)), fresh])


def apply_patch(base: bytes, patch: bytes) -> bytes:
    """Applies a patch, as page/code/bugs.js does."""
    new = bytearray()
    at = 0
    while at < len(patch):
        size, start, fresh = STEP.unpack_from(patch, at)
        at += STEP.size
        new += base[start : start + size] + patch[at : at + fresh]
        at += fresh
    return bytes(new)
