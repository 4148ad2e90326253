# SPDX-License-Identifier: Apache-2.0
"""Builds the library for a student's C file, and finds the lines of a crash in it."""

import os
import re
import shlex
import subprocess
from pathlib import Path

from .events import Fault

ADAPTER = Path(__file__).resolve().with_name("adapter.c")
FLAGS = [
    "-std=c11",
    "-fsigned-char",
    "-D_GNU_SOURCE",
    "-O0",  # for exact lines
    "-gdwarf-4",  # an old addr2line can't read version 5
    "-fstack-protector-strong",
    "-fPIC",
    "-shared",
    "-Wl,-Bsymbolic",  # a student's function may have the name of one in libc
    "-Wl,-z,defs",
    f"-I{ADAPTER.parent.parent}",
]


def words_in(variable: str) -> list[str]:
    return shlex.split(os.environ.get(variable, ""))


class Compiler:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.libraries: dict[tuple[str, bytes], str] = {}  # by the file's name and text

    def library_of(self, source: str) -> str:
        """Compiles the file, if it has changed. Raises Fault or OSError."""
        version = (source, Path(source).read_bytes())
        if version not in self.libraries:
            library = str(self.folder / f"{len(self.libraries)}.so")
            command = words_in("CC") or ["cc"]
            command += [*words_in("CPPFLAGS"), *words_in("CFLAGS"), *FLAGS, "-o", library]
            command += [source, str(ADAPTER), *words_in("LDFLAGS"), "-lm"]
            done = subprocess.run(command, capture_output=True, errors="replace", check=False)
            if done.returncode:
                raise Fault("does-not-compile", source, done.stderr.rstrip())
            self.libraries[version] = library
        return self.libraries[version]


def place_of(library: str, offset: str) -> tuple[str, str, str] | None:
    """(file, line, function) of an offset in the student's code. addr2line is installed together
    with the linker."""
    try:
        output = subprocess.check_output(["addr2line", "-f", "-e", library, offset])
    except (OSError, subprocess.CalledProcessError):
        return None
    found = re.match(r"(\w+)\n(.*):([1-9]\d*)", os.fsdecode(output))
    if not found or Path(found[2]).name == ADAPTER.name:
        return None
    return found[2], found[3], found[1]
