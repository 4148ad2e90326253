# SPDX-License-Identifier: Apache-2.0
"""Reads the line table of a WebAssembly module (DWARF 4, in the section .debug_line) and converts
it for the page. For a crash, a browser reports only the offset in the module.

The code under test reports each of its steps with a call that has no arguments
(-fsanitize-coverage). In the files of students, these calls are changed to identify the step. So
the page can ask which lines have run."""

import itertools
import json
import re
from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence, Set

LINES = "raft.lines"  # the section that the page reads (engine.js)
CODE = 10
CUSTOM = 0
EXPORTS = 7
STEP, STEP_AT = "steps", "steps_at"  # the functions of exports.c that each step calls
UNKNOWN = -1  # in place of a line: code that the compiler has added
MOST_PLACES = 8192  # numbers below it take two bytes; exports.c has room for as many
HEADER = b"\0asm\1\0\0\0"


class Reader:
    """Reads numbers and names in sequence."""

    def __init__(self, data: bytes, at: int = 0) -> None:
        self.data = data
        self.at = at

    def fixed(self, size: int, signed: bool = False) -> int:
        self.at += size
        return int.from_bytes(self.data[self.at - size : self.at], "little", signed=signed)

    def leb(self, signed: bool = False) -> int:
        """Reads a LEB128 number: seven bits in each byte."""
        value = shift = 0
        while True:
            byte = self.fixed(1)
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value - (1 << shift) if signed and byte & 64 else value

    def text(self) -> str:
        """Reads a string that ends with a zero byte."""
        end = self.data.index(0, self.at)
        text = self.data[self.at : end].decode()
        self.at = end + 1
        return text


def leb(value: int, size: int = 1) -> bytes:
    """Encodes a number for Reader.leb(), in at least size bytes."""
    out = bytearray()
    while value >= 128 or len(out) + 1 < size:
        out.append(value & 127 | 128)
        value >>= 7
    return bytes(out) + bytes([value])


def sections(module: bytes) -> Iterator[tuple[int, str, int, int, int]]:
    """Yields (id, name, start, start of content, end) for each section. Only custom sections have
    names."""
    reader = Reader(module, len(HEADER))
    while reader.at < len(module):
        begin = reader.at
        kind = reader.fixed(1)
        size = reader.leb()
        end = reader.at + size
        name = ""
        if kind == CUSTOM:
            length = reader.leb()
            name = module[reader.at : reader.at + length].decode()
            reader.at += length
        yield kind, name, begin, reader.at, end
        reader.at = end


def exports(module: bytes, at: int, end: int) -> dict[str, int]:
    """Returns the numbers of the exported functions, by name. The list of exports begins at offset
    at."""
    reader = Reader(module[:end], at)
    found = {}
    for _ in range(reader.leb()):
        length = reader.leb()
        name = module[reader.at : reader.at + length].decode()
        reader.at += length
        kind = reader.fixed(1)
        number = reader.leb()
        if kind == 0:
            found[name] = number
    return found


def table(debug: bytes, files: Sequence[str]) -> list[tuple[int, int, int]]:
    """Returns (address, line, file) for each change of line or file, by ascending address. file is
    an index into files. Line 0 means code outside these files; UNKNOWN means code inside them that
    has no line."""
    reader = Reader(debug)
    found = {}
    while reader.at < len(debug):
        end = reader.fixed(4) + reader.at
        for address, name, line in unit(reader, end):
            found[address] = (line or UNKNOWN, files.index(name)) if name in files else (0, 0)
        reader.at = end
    rows: list[tuple[int, int, int]] = []
    for address, place in sorted(found.items()):
        if not rows or rows[-1][1:] != place:
            rows.append((address, *place))
    return rows


def unit(reader: Reader, end: int) -> Iterator[tuple[int, str, int]]:
    """Yields (address, file, line) from one unit's line program. The end of a function has no
    file."""
    if reader.fixed(2) != 4:
        return
    program = reader.fixed(4) + reader.at
    reader.at += 3  # skip the instruction lengths, which are 1, and default_is_stmt
    line_base = reader.fixed(1, signed=True)
    line_range = reader.fixed(1)
    opcode_base = reader.fixed(1)
    lengths = [reader.fixed(1) for _ in range(opcode_base - 1)]
    folders = [""]
    files = [""]
    while folder := reader.text():
        folders.append(folder)
    while name := reader.text():
        files.append("/".join(filter(None, (folders[reader.leb()], name))))
        reader.leb(), reader.leb()
    reader.at = program
    address = 0
    file = 1
    line = 1
    while reader.at < end:
        opcode = reader.fixed(1)
        if opcode >= opcode_base:
            address += (opcode - opcode_base) // line_range
            line += line_base + (opcode - opcode_base) % line_range
            yield address, files[file], line
        elif opcode == 0:  # an extended opcode
            size = reader.leb()
            behind = reader.at + size
            opcode = reader.fixed(1)
            if opcode == 1:  # the end of a sequence
                yield address, "", 0
                address = 0
                file = 1
                line = 1
            elif opcode == 2:
                address = reader.fixed(size - 1)
            reader.at = behind
        elif opcode == 1:
            yield address, files[file], line
        elif opcode == 2:
            address += reader.leb()
        elif opcode == 3:
            line += reader.leb(signed=True)
        elif opcode == 4:
            file = reader.leb()
        elif opcode == 8:
            address += (255 - opcode_base) // line_range
        elif opcode == 9:
            address += reader.fixed(2)
        else:
            for _ in range(lengths[opcode - 1]):
                reader.leb()


def places(
    code: bytes, step: bytes, rows: Sequence[tuple[int, int, int]], ends: Set[tuple[int, int]]
) -> dict[int, list[int]]:
    """Returns {address of the call: [file, line, ...]} for each step in students' files: the lines
    up to the next step. ends comes from braces(): a step that ends in such a line does not run the
    rest of that line."""
    found = {}
    starts = [at for at, *_ in rows]
    steps = [one.start() for one in re.finditer(re.escape(step), code)]
    for at, following in itertools.pairwise([*steps, len(code)]):
        here = rows[max(0, bisect_right(starts, at) - 1) : bisect_right(starts, following - 1)]
        lines = [
            row[1:] for row in itertools.takewhile(lambda row: row[1], here) if row[1] != UNKNOWN
        ]
        if lines:
            first, file = lines[0]
            found[at] = [
                file,
                *dict.fromkeys(
                    [first, *(line for line, of in lines if of == file and (line, of) not in ends)]
                ),
            ]
    return dict(itertools.islice(found.items(), MOST_PLACES))


def call(function: int) -> bytes:
    """Encodes a call as the linker does, with room for any function number."""
    return b"\x10" + leb(function, 5)


def call_with(place: int, function: int) -> bytes:
    """Encodes a call with one number as its argument, in as many bytes as call()."""
    return b"\x41" + leb(place, 2) + b"\x10" + leb(function, 2)


def braces(texts: Iterable[str]) -> set[tuple[int, int]]:
    """Returns (line, file) for each line that begins with a brace."""
    return {
        (line, file)
        for file, text in enumerate(texts)
        for line, one in enumerate(text.split("\n"), 1)
        if one.lstrip().startswith("}")
    }


def with_places(
    code: bytes,
    functions: dict[str, int],
    rows: Sequence[tuple[int, int, int]],
    ends: Set[tuple[int, int]],
) -> tuple[bytes, list[list[int]]]:
    """Rewrites students' steps to pass their number to STEP_AT. Returns the code, and the lines of
    each step. A small number and a short call take as many bytes as the old call, so no code
    moves."""
    if STEP_AT not in functions:
        return code, []
    step = call(functions[STEP])
    changed = bytearray(code)
    found = places(code, step, rows, ends)
    for number, at in enumerate(found):
        changed[at : at + len(step)] = call_with(number, functions[STEP_AT])
    return bytes(changed), list(found.values())


def with_lines(module: bytes, texts: dict[str, str], more: dict[str, object]) -> bytes:
    """Returns the module with its debug sections replaced by one section, which holds `more` and
    maps the module's bytes to lines of the files."""
    files = list(texts)
    parts = {
        name or kind: (begin, content, end) for kind, name, begin, content, end in sections(module)
    }
    _, code, behind = parts[CODE]
    _, debug, last = parts.get(".debug_line", (0, 0, 0))
    rows = table(module[debug:last], files)
    steps, found = with_places(
        module[code:behind], exports(module, *parts[EXPORTS][1:]), rows, braces(texts.values())
    )
    module = module[:code] + steps + module[behind:]
    kept = [
        module[begin:end]
        for name, (begin, _, end) in parts.items()
        if not str(name).startswith(".debug_")
    ]
    rows = [row for row in rows if row[1] != UNKNOWN]
    # Differences pack better, and the first file needs no number.
    lines = [
        [at - before, line, file][: 3 if file else 2]
        for (at, line, file), (before, *_) in zip(rows, [(-code, 0, 0), *rows])
    ]
    payload = json.dumps(
        {"files": files, "lines": lines, "places": found, **more}, separators=(",", ":")
    ).encode()
    section = leb(len(LINES)) + LINES.encode() + payload
    return b"".join([HEADER, *kept, bytes([CUSTOM]), leb(len(section)), section])
