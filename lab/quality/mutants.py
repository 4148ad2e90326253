# SPDX-License-Identifier: Apache-2.0
"""Makes the mutants of a C file: versions with one small change in one function.

A change drops a statement, flips a comparison, adds or subtracts one, or uses another field of the
same type. The file must have the layout of `make format`. Some mutants don't compile."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass

COMMENT = re.compile(r"/\*.*?\*/", re.S)
QUOTED = re.compile(r""""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])'""")
FUNCTION = re.compile(r"^(\w[^\n;{}(]*?(\w+)\(([^;{}]*)\))\n\{\n(.*?)^\}$", re.M | re.S)
STRUCT = re.compile(r"^struct \w+ \{\n(.*?)^\};", re.M | re.S)
FIELDS = re.compile(r"^\t((?:const )?(?:struct |enum )?\w+) ([^;(){}]+);", re.M)
# An assignment, a call or a jump. The `return` at the end of a function is needed.
STATEMENT = re.compile(
    r"[;{}):e]\s*\n\t+(?=((?:(?<=\t\t)return\b|break\b|continue\b"
    r"|[*+-]*\w+(?:[(.\[]|->|\+\+|--| [-+|&*/]?=\s))[^;]*;))"
)
COMPARISON = re.compile(r"(?<= )(?:[=!]=|[<>]=?)(?=\s)")
NUMBER = re.compile(r"(?<!calloc\()\b\d+\b")
FIELD_USE = re.compile(r"(?:->|\.)(\w+)")
VARIABLE = re.compile(r"(?<![\w.>])\w+(?:(?:->|\.)(\w+)|\[[^][]*\])+")
FLIPS = {
    "==": ["!="],
    "!=": ["=="],
    "<": ["<=", ">="],
    "<=": ["<", ">"],
    ">": [">=", "<="],
    ">=": [">", "<"],
}

Change = tuple[tuple[int, int], str]  # a span in a function's body, and its new text


@dataclass(frozen=True)
class Function:
    """The definition of a function, without comments."""

    head: str
    name: str
    parameters: str
    body: str


@dataclass(frozen=True)
class Mutant:
    """A function with one change."""

    name: str  # as in "find: if (i {< => <=} count)"
    function: Function
    body: str


class Fields:
    """The fields of all structs in a text."""

    def __init__(self, text: str) -> None:
        self.integers: set[str] = set()
        self.integer_arrays: set[str] = set()
        # For each struct with the field: the next field of the same type.
        self.others: dict[str, set[str]] = defaultdict(set)
        for struct in STRUCT.findall(COMMENT.sub("", text)):
            for kind, names in _names_by_type(struct).items():
                if kind == "int":
                    self.integers.update(names)
                if kind in ("int*", "int["):
                    self.integer_arrays.update(names)
                for name, other in zip(names, names[1:] + names[:1], strict=True):
                    self.others[name] |= {other} - {name}


def _names_by_type(struct: str) -> dict[str, list[str]]:
    names = defaultdict(list)
    for base, declarators in FIELDS.findall(struct):
        for stars, name, bracket in re.findall(r"(?:^|, )(\**)(\w+)(\[?)", declarators):
            names[base + stars + bracket].append(name)
    return names


def functions_of(source: str) -> list[Function]:
    return [Function(*found) for found in FUNCTION.findall(COMMENT.sub("", source))]


def _changes(body: str, fields: Fields) -> Iterator[Change]:
    code = QUOTED.sub(lambda found: '"' * len(found[0]), body)
    opening = "{\n"
    for found in STATEMENT.finditer(opening + code):
        yield (found.start(1) - len(opening), found.end(1) - len(opening)), ";"
    for found in COMPARISON.finditer(code):
        for flipped in FLIPS[found[0]]:
            yield found.span(), flipped
    for found in NUMBER.finditer(code):
        yield found.span(), str(int(found[0]) + 1)
        yield found.span(), str(int(found[0]) - 1)
    for found in VARIABLE.finditer(code):
        names = fields.integer_arrays if found[0].endswith("]") else fields.integers
        if found[1] in names:
            yield found.span(), f"({found[0]} + 1)"
            yield found.span(), f"({found[0]} - 1)"
    for found in FIELD_USE.finditer(code):
        for other in sorted(fields.others[found[1]]):
            yield found.span(1), other


def mutants_of(source: str, header: str) -> Iterator[Mutant]:
    """A mutant's name changes only with its line, or with equal lines in its function."""
    fields = Fields(header + source)
    seen: Counter[str] = Counter()
    for function in functions_of(source):
        body = function.body
        for (start, end), new in sorted(_changes(body, fields)):
            before = body[:start].rpartition("\n")[2]
            after = body[end:].partition("\n")[0]
            line = f"{function.name}: {before}{{{body[start:end]} => {new}}}{after}"
            name = " ".join(line.split())
            seen[name] += 1
            if seen[name] > 1:
                name += f" #{seen[name]}"
            yield Mutant(name, function, body[:start] + new + body[end:])
