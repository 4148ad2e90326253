# SPDX-License-Identifier: Apache-2.0
"""Describes where a member has stopped, so that a second run with the same seed can stop there
again.

The simulated clock advances at each switch of threads, so the time names a turn. Within the turn,
the stack and the values of variables name the place. Neither depends on breakpoints, nor on the
addresses that Linux has chosen."""

from collections.abc import Iterator
from dataclasses import dataclass

import gdb

from lab.student.in_raft.gdb.in_gdb.processes import Member, frames, source_of

PAGE_BYTES = 4096  # Linux moves code by whole pages
MAX_FRAMES = 12  # whose variables are compared
NUMBER_TYPES = (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_ENUM, gdb.TYPE_CODE_BOOL)


@dataclass
class Position:
    now_ns: int
    file: str  # the program or library that has the instruction
    offset: int  # from the beginning of its first mapping
    stack: list[int]
    variables: list[list[int]]  # these distinguish the rounds of a loop


def mappings(pid: int) -> Iterator[tuple[int, int, str]]:
    """Yields the first address, the end and the file's name of each mapping of a process."""
    with open(f"/proc/{pid}/maps", encoding="utf-8", errors="surrogateescape") as file:
        for line in file:
            addresses, *_, name = line.rstrip("\n").split(maxsplit=5)
            low, high = (int(address, 16) for address in addresses.split("-"))
            yield low, high, name.rpartition("/")[2].removesuffix(" (deleted)")


def base_of(member: Member, file: str) -> int:
    for low, _, name in mappings(member.inferior.pid):
        if name == file:
            return low
    return 0


def file_at(member: Member, address: int) -> str:
    for low, high, name in mappings(member.inferior.pid):
        if low <= address < high:
            return name
    return ""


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


def symbols_of(frame: gdb.Frame) -> Iterator[gdb.Symbol]:
    """The symbols in scope, from the innermost block to that of the function."""
    block = frame.block()
    while block is not None and not block.is_static:
        yield from block
        if block.function:
            return
        block = block.superblock


def is_number(symbol: gdb.Symbol) -> bool:
    return symbol.type.strip_typedefs().code in NUMBER_TYPES


def arguments_of(frame: gdb.Frame) -> Iterator[int]:
    """The integer arguments, and the integers in the message m."""
    for symbol in symbols_of(frame):
        if not symbol.is_argument:
            continue
        if symbol.name == "m":
            yield from numbers(symbol.value(frame).dereference())
        elif is_number(symbol):
            yield from numbers(symbol.value(frame))


def locals_of(frame: gdb.Frame) -> Iterator[int]:
    """The local integers that are declared above the current line."""
    line = frame.find_sal().line
    for symbol in symbols_of(frame):
        if symbol.is_variable and symbol.line < line and is_number(symbol):
            yield from numbers(symbol.value(frame))


def variables(member: Member) -> list[list[int]]:
    """Two lists: the struct raft and the arguments in raft.c; the local variables in raft.c."""
    state: list[int] = []
    local: list[int] = []
    if member.has_raft():
        state += numbers(member.raft().dereference())
    for frame in frames(most=MAX_FRAMES):
        try:
            if source_of(frame) == "raft/raft.c":
                state += arguments_of(frame)
                local += locals_of(frame)
        except (gdb.error, RuntimeError):
            pass  # for example, m is not set before the function's first line
    return [state, local]


def position_of(member: Member, now_ns: int) -> Position:
    """Requires: the thread that has stopped is selected."""
    pc = int(gdb.newest_frame().pc())
    file = file_at(member, pc)
    return Position(
        now_ns=now_ns,
        file=file,
        offset=pc - base_of(member, file),
        stack=stack(),
        variables=variables(member),
    )
