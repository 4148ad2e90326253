# SPDX-License-Identifier: Apache-2.0
"""Describes where a member has stopped, so that a second run with the same seed can stop there
again.

The simulated clock advances at each switch of threads, so the time names a turn. Within the turn,
the stack and the values of variables name the place. Neither depends on breakpoints, nor on the
addresses that Linux has chosen."""

from collections.abc import Iterator
from dataclasses import dataclass

import gdb

from lab.student.in_gdb.processes import Member, frames, source_of

PAGE_BYTES = 4096  # Linux moves code by whole pages
NUMBER_TYPES = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_ENUM, gdb.TYPE_CODE_BOOL)


@dataclass
class Position:
    now_ns: int
    file: str  # the program or library that has the instruction
    offset: int  # from the beginning of its first mapping
    stack: list[int]
    variables: list[list[int]]  # these distinguish the rounds of a loop


def mappings(pid: int) -> Iterator[tuple[int, int, str]]:
    with open(f"/proc/{pid}/maps", encoding="utf-8", errors="surrogateescape") as file:
        for line in file:
            addresses, *_, name = line.rstrip("\n").split(maxsplit=5)
            low, high = (int(address, 16) for address in addresses.split("-"))
            yield low, high, name.rpartition("/")[2].removesuffix(" (deleted)")


def base_of(member: Member, file: str) -> int:
    return next((low for low, _, name in mappings(member.inferior.pid) if name == file), 0)


def stack() -> list[int]:
    return [int(frame.pc()) % PAGE_BYTES for frame in frames() if frame.type() != gdb.INLINE_FRAME]


def numbers(value: gdb.Value) -> Iterator[int]:
    """The integers in a value. Pointers are followed only by the caller."""
    kind = value.type.strip_typedefs()
    if value.is_optimized_out:
        return
    if kind.code in NUMBER_TYPES:
        yield int(value)
    elif kind.code == gdb.TYPE_CODE_STRUCT:
        for field in kind.fields():
            yield from numbers(value[field])


def variables_of(frame: gdb.Frame, arguments: bool) -> Iterator[int]:
    """The arguments, or the local variables that are declared above the current line."""
    block = frame.block()
    line = frame.find_sal().line
    while block is not None and not block.is_static:
        for symbol in block:
            if arguments and symbol.is_argument and symbol.name == "m":
                yield from numbers(symbol.value(frame).dereference())
            elif symbol.is_argument if arguments else symbol.is_variable and symbol.line < line:
                if symbol.type.strip_typedefs().code in NUMBER_TYPES:
                    yield from numbers(symbol.value(frame))
        block = None if block.function else block.superblock


def variables(member: Member) -> list[list[int]]:
    """Two lists: the struct raft and the arguments in raft.c; the local variables in raft.c."""
    found: list[list[int]] = [
        list(numbers(member.raft().dereference())) if member.has_raft() else [],
        [],
    ]
    for frame in frames(most=12):
        try:
            if source_of(frame) == "raft/raft.c":
                found[0] += variables_of(frame, arguments=True)
                found[1] += variables_of(frame, arguments=False)
        except (gdb.error, RuntimeError):
            pass  # for example, m is not set before the function's first line
    return found


def position_of(member: Member, now_ns: int) -> Position:
    """Requires: the thread that has stopped is selected."""
    pc = int(gdb.newest_frame().pc())
    file = next((name for low, high, name in mappings(member.inferior.pid) if low <= pc < high), "")
    return Position(now_ns, file, pc - base_of(member, file), stack(), variables(member))
