# SPDX-License-Identifier: Apache-2.0
"""Reads the numbers of protobuf's wire format. h2.py writes them."""


def varint(data: bytes, at: int) -> tuple[int, int]:
    """Returns: the number at an offset, and the offset after it."""
    value = 0
    shift = 0
    while True:
        byte = data[at]
        at += 1
        value |= (byte & 0x7F) << shift
        if byte < 0x80:
            return value, at
        shift += 7
