# SPDX-License-Identifier: Apache-2.0
"""A course's side of .vscode/lab.sh: the marks of a check, and a run for the editor's debugger."""

import os
import re
import subprocess
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from lab.base.description import TOP
from lab.base.layout import GLUE, visible

DIAGNOSTIC = re.compile(r"^ *([\w./]+:\d+(?::\d+)?): (?:fatal )?(error|warning): (.*)", re.M)


@dataclass(frozen=True)
class Mark:
    """A line that the editor underlines."""

    place: str  # FILE:LINE, or FILE:LINE:COLUMN
    severity: str  # "error", "warning" or "info"
    text: str


def wants_marks() -> bool:
    return bool(os.environ.get("RAFTLAB_EDITOR"))


def of_compiler(output: str) -> list[Mark]:
    return [Mark(*found) for found in DIAGNOSTIC.findall(output)]


def error_in(file: str, line: int, text: str) -> Mark:
    """An error at the line of this file that the text names, or else at `line`."""
    named = re.search(rf"\b{re.escape(file)}:\d+", text)
    place = named[0] if named else f"{file}:{line}"
    return Mark(place, "error", text.removeprefix(f"{place}: "))


def show(marks: Iterable[Mark]) -> None:
    """Prints each mark once, and in one line, if an editor has asked for them."""
    if not wants_marks():
        return
    for mark in dict.fromkeys(marks):
        text = " ".join(mark.text.replace(GLUE, " ").split())
        print(f"{mark.place}: {mark.severity}: {visible(text)}", flush=True)


def wants_launch() -> bool:
    """Whether the editor starts gdb itself. Then call prepare() in place of gdb."""
    return bool(os.environ.get("RAFTLAB_LAUNCH"))


def prepare(commands: Sequence[str], program: Sequence[str], compiled_in: str) -> int:
    """Runs .vscode/prepare.sh. compiled_in: the folder of the sources, which may be copies."""
    lines = [f"set substitute-path {_quoted(compiled_in)} {_quoted(TOP)}", *commands, ""]
    script = os.fsencode("\n".join(lines))
    command = ["sh", ".vscode/prepare.sh", *program]
    return subprocess.run(command, cwd=TOP, input=script, check=False).returncode


def _quoted(path: str) -> str:
    return '"' + re.sub(r'["\\]', r"\\\g<0>", path) + '"'
