# SPDX-License-Identifier: Apache-2.0
"""The format of answers and mutations: plain text with many entries, each of which has a name,
fields and a text.

    === e1-always-one
    wrong: sets the clock to one in place of adding one
    met: "=+ 1" written for "+= 1"
    verdict: fail

    r->election_elapsed =+ 1;

    === e1-both-clocks
    ...

A field continues in lines that begin with a space. The text begins after the first empty line, and
is kept unchanged up to the next heading, except for one empty line before that heading. A heading
"=== in raft/log.c" names the file that the following entries are about. Text above the first
heading is a comment."""

import pathlib
import re
from dataclasses import dataclass
from itertools import pairwise

FIELD = re.compile(r"([A-Za-z][a-z]*(?: [a-z]+)*): *(.*)")


class BadEntry(Exception):
    """An invalid entry. The message gives the place and the reason."""


@dataclass(frozen=True)
class Entry:
    """A named text with its fields."""

    name: str
    path: pathlib.Path
    line: int  # of its heading
    about: str  # the file that it is about
    fields: dict[str, str]
    text: str

    @property
    def place(self) -> str:
        return f"{self.path}:{self.line}"


def read_entries(path: pathlib.Path) -> list[Entry]:
    """The entries of a file, in its order."""
    entries: list[Entry] = []
    about = ""
    lines = read_lines(path)
    headings = [at for at, line in enumerate(lines) if line.startswith("=== ")]
    for at, end in pairwise([*headings, len(lines)]):
        words = lines[at].split()[1:]
        if len(words) == 2 and words[0] == "in":
            about = words[1]
            continue
        if len(words) != 1:
            raise BadEntry(f"{path}:{at + 1}: a heading is === NAME or === in FILE")
        if end < len(lines) and not lines[end - 1].strip():
            end -= 1
        entries.append(read_entry(words[0], path, at + 1, lines[at + 1 : end], about))
    return entries


def read_lines(path: pathlib.Path) -> list[str]:
    """The lines of a file, with their line ends unchanged."""
    with path.open(encoding="utf-8", newline="\n") as file:
        return list(file)


def read_entry(
    name: str, path: pathlib.Path, line: int, lines: list[str], about: str = ""
) -> Entry:
    """Parses an entry from the lines below its heading. line: the number of the heading's line."""
    blank = next((at for at, text in enumerate(lines) if not text.strip()), len(lines))
    fields: dict[str, str] = {}
    for at, text in enumerate(lines[:blank], line + 1):
        begins = FIELD.match(text.rstrip())
        if begins:
            fields[begins[1].lower()] = begins[2]
        elif fields and text.startswith((" ", "\t")):
            last_field = list(fields)[-1]
            fields[last_field] += " " + text.strip()
        else:
            raise BadEntry(f"{path}:{at}: this is not a field; put an empty line before the text")

    body = "".join(lines[blank + 1 :])
    return Entry(name=name, path=path, line=line, about=about, fields=fields, text=body)


def read_folder(folder: pathlib.Path) -> list[Entry]:
    """The entries of all files in a folder. No two may have the same name."""
    entries: dict[str, Entry] = {}
    for path in sorted(folder.glob("*.txt")):
        for entry in read_entries(path):
            other = entries.setdefault(entry.name, entry)
            if other is not entry:
                raise BadEntry(f"{entry.place}: {entry.name} is already defined in {other.place}")
    return list(entries.values())


def write_field(entry: Entry, key: str, value: str) -> None:
    """Adds a one-line field to the file, after the entry's other fields."""
    lines = read_lines(entry.path)
    heading = f"=== {entry.name}\n"
    # An entry in its own file has no heading.
    first = lines.index(heading) + 1 if heading in lines else 0
    end = first
    while end < len(lines) and (FIELD.match(lines[end]) or re.match(r"[ \t]+\S", lines[end])):
        end += 1

    others = [line for line in lines[first:end] if not line.lower().startswith(key + ":")]
    lines[first:end] = [*others, f"{key}: {value}\n"]
    entry.path.write_text("".join(lines), encoding="utf-8")
