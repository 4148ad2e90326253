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
from dataclasses import dataclass
from typing import NamedTuple

LINES = "raft.lines"  # the section that the page reads (engine.js)
STEP = "steps"  # the function of exports.c that each step calls
STEP_AT = "steps_at"  # the same, with the number of the step
UNKNOWN = -1  # in place of a line: code that the compiler has added
MOST_PLACES = 8192  # numbers below it take two bytes; exports.c has room for as many

# From the binary format of WebAssembly.
HEADER = b"\0asm\1\0\0\0"
CUSTOM = 0  # this and the next two are ids of sections
EXPORTS = 7
CODE = 10
FUNCTION_EXPORT = 0
CALL = b"\x10"
I32_CONST = b"\x41"

# The opcodes of a line program: DWARF 4, section 6.2.5.
DWARF_VERSION = 4
EXTENDED_OPCODE = 0
DW_LNS_COPY = 1
DW_LNS_ADVANCE_PC = 2
DW_LNS_ADVANCE_LINE = 3
DW_LNS_SET_FILE = 4
DW_LNS_CONST_ADD_PC = 8
DW_LNS_FIXED_ADVANCE_PC = 9
DW_LNE_END_SEQUENCE = 1
DW_LNE_SET_ADDRESS = 2
LAST_OPCODE = 255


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
        value = 0
        shift = 0
        while True:
            byte = self.fixed(1)
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                break
        is_negative = signed and byte & 64
        return value - (1 << shift) if is_negative else value

    def name(self) -> str:
        """Reads a string that begins with its length."""
        length = self.leb()
        name = self.data[self.at : self.at + length].decode()
        self.at += length
        return name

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


class Section(NamedTuple):
    """A section, with its offsets in the module."""

    kind: int
    name: str  # only custom sections have names
    begin: int
    content: int
    end: int


def sections(module: bytes) -> Iterator[Section]:
    reader = Reader(module, len(HEADER))
    while reader.at < len(module):
        begin = reader.at
        kind = reader.fixed(1)
        size = reader.leb()
        end = reader.at + size
        name = reader.name() if kind == CUSTOM else ""
        yield Section(kind=kind, name=name, begin=begin, content=reader.at, end=end)
        reader.at = end


def exports(module: bytes, at: int, end: int) -> dict[str, int]:
    """Returns the numbers of the exported functions, by name. `at` is the offset of their list."""
    reader = Reader(module[:end], at)
    found = {}
    for _ in range(reader.leb()):
        name = reader.name()
        kind = reader.fixed(1)
        number = reader.leb()
        if kind == FUNCTION_EXPORT:
            found[name] = number
    return found


def table(debug: bytes, files: Sequence[str]) -> list[tuple[int, int, int]]:
    """Returns (address, line, file) for each change of line or file, by ascending address. file is
    an index into files. Line 0 means code outside these files; UNKNOWN means code inside them that
    has no line."""
    reader = Reader(debug)
    found = {}
    while reader.at < len(debug):
        size = reader.fixed(4)
        end = reader.at + size
        for address, name, line in unit(reader, end):
            if name in files:
                found[address] = (line or UNKNOWN, files.index(name))
            else:
                found[address] = (0, 0)
        reader.at = end

    rows: list[tuple[int, int, int]] = []
    for address, place in sorted(found.items()):
        if not rows or rows[-1][1:] != place:
            rows.append((address, *place))
    return rows


@dataclass(frozen=True)
class LineHeader:
    """The header of a unit's line program."""

    line_base: int
    line_range: int
    opcode_base: int
    operand_counts: list[int]  # of the standard opcodes, which begin at 1
    files: list[str]  # by their numbers, which begin at 1


def read_file_names(reader: Reader) -> list[str]:
    """Reads a header's lists of folders and files. An empty name ends each list."""
    folders = ["", *iter(reader.text, "")]
    files = [""]
    for name in iter(reader.text, ""):
        folder = folders[reader.leb()]
        files.append(f"{folder}/{name}" if folder else name)
        reader.leb()  # skip the file's time
        reader.leb()  # and its size
    return files


def read_line_header(reader: Reader) -> LineHeader:
    """Reads the header after its version, and moves the reader to the program."""
    size = reader.fixed(4)
    program = reader.at + size
    reader.at += 3  # skip the instruction lengths, which are 1, and default_is_stmt
    line_base = reader.fixed(1, signed=True)
    line_range = reader.fixed(1)
    opcode_base = reader.fixed(1)
    operand_counts = [reader.fixed(1) for _ in range(opcode_base - 1)]
    files = read_file_names(reader)
    reader.at = program
    return LineHeader(
        line_base=line_base,
        line_range=line_range,
        opcode_base=opcode_base,
        operand_counts=operand_counts,
        files=files,
    )


def unit(reader: Reader, end: int) -> Iterator[tuple[int, str, int]]:
    """Yields (address, file, line) from one unit's line program. The end of a function has no
    file."""
    if reader.fixed(2) != DWARF_VERSION:
        return
    header = read_line_header(reader)

    address = 0
    file = 1
    line = 1
    while reader.at < end:
        opcode = reader.fixed(1)
        if opcode >= header.opcode_base:  # a special opcode advances both the address and the line
            address_step, line_step = divmod(opcode - header.opcode_base, header.line_range)
            address += address_step
            line += header.line_base + line_step
            yield address, header.files[file], line
        elif opcode == EXTENDED_OPCODE:
            size = reader.leb()
            behind = reader.at + size
            opcode = reader.fixed(1)
            if opcode == DW_LNE_END_SEQUENCE:
                yield address, "", 0
                address = 0
                file = 1
                line = 1
            elif opcode == DW_LNE_SET_ADDRESS:
                address = reader.fixed(size - 1)
            reader.at = behind
        elif opcode == DW_LNS_COPY:
            yield address, header.files[file], line
        elif opcode == DW_LNS_ADVANCE_PC:
            address += reader.leb()
        elif opcode == DW_LNS_ADVANCE_LINE:
            line += reader.leb(signed=True)
        elif opcode == DW_LNS_SET_FILE:
            file = reader.leb()
        elif opcode == DW_LNS_CONST_ADD_PC:
            address += (LAST_OPCODE - header.opcode_base) // header.line_range
        elif opcode == DW_LNS_FIXED_ADVANCE_PC:
            address += reader.fixed(2)
        else:
            for _ in range(header.operand_counts[opcode - 1]):
                reader.leb()


def known_lines(rows: Sequence[tuple[int, int, int]]) -> list[tuple[int, int]]:
    """Returns (line, file) for the rows of table(), until they leave the students' files."""
    lines = []
    for _, line, file in rows:
        if line == 0:
            break
        if line != UNKNOWN:
            lines.append((line, file))
    return lines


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
        first_row = max(0, bisect_right(starts, at) - 1)
        end_row = bisect_right(starts, following - 1)
        lines = known_lines(rows[first_row:end_row])
        if not lines:
            continue

        first, file = lines[0]
        numbers = [first]
        for line, its_file in lines:
            has_run = its_file == file and (line, file) not in ends
            if has_run and line not in numbers:
                numbers.append(line)
        found[at] = [file, *numbers]
    return dict(itertools.islice(found.items(), MOST_PLACES))


def call(function: int) -> bytes:
    """Encodes a call as the linker does, with room for any function number."""
    return CALL + leb(function, 5)


def call_with(place: int, function: int) -> bytes:
    """Encodes a call with one number as its argument, in as many bytes as call()."""
    return I32_CONST + leb(place, 2) + CALL + leb(function, 2)


def braces(texts: Iterable[str]) -> set[tuple[int, int]]:
    """Returns (line, file) for each line that begins with a brace."""
    found = set()
    for file, text in enumerate(texts):
        for number, line in enumerate(text.split("\n"), 1):
            if line.lstrip().startswith("}"):
                found.add((number, file))
    return found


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


def compact_rows(rows: Sequence[tuple[int, int, int]], code_offset: int) -> list[list[int]]:
    """Returns [distance, line, file] for each row with a known line. Distances pack better than
    addresses; the first one counts from the start of the module. File number 0 is left out."""
    compact = []
    before = -code_offset
    for address, line, file in rows:
        if line == UNKNOWN:
            continue
        row = [address - before, line]
        if file:
            row.append(file)
        compact.append(row)
        before = address
    return compact


def custom_section(name: str, payload: bytes) -> bytes:
    content = leb(len(name)) + name.encode() + payload
    return bytes([CUSTOM]) + leb(len(content)) + content


def with_lines(module: bytes, texts: dict[str, str], more: dict[str, object]) -> bytes:
    """Returns the module with its debug sections replaced by one section, which holds `more` and
    maps the module's bytes to lines of the files."""
    files = list(texts)
    parts = {section.name or section.kind: section for section in sections(module)}
    debug = parts.get(".debug_line")
    rows = table(module[debug.content : debug.end], files) if debug else []

    code = parts[CODE]
    functions = exports(module, parts[EXPORTS].content, parts[EXPORTS].end)
    old_code = module[code.content : code.end]
    new_code, found = with_places(old_code, functions, rows, braces(texts.values()))
    module = module[: code.content] + new_code + module[code.end :]

    result = [HEADER]
    for section in parts.values():
        if not section.name.startswith(".debug_"):
            result.append(module[section.begin : section.end])
    content = {"files": files, "lines": compact_rows(rows, code.content), "places": found, **more}
    payload = json.dumps(content, separators=(",", ":")).encode()
    result.append(custom_section(LINES, payload))
    return b"".join(result)
