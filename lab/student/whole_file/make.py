# SPDX-License-Identifier: Apache-2.0
"""Calls the Makefile of a student's folder (students.mk), and reads what the tester tells."""

import os
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path

from lab.base.description import TOP

MAKE = ("make", "--no-print-directory")
LAST_FAILURE = Path(TOP, "build/last-failure")  # see explain_remember() in lab/tester/explain.c
STOP_LINE = re.compile(rb"make\S*: \*\*\* \[.* [1-4]$")  # it follows a better message


def read_fields(path: Path = LAST_FAILURE) -> dict[str, str]:
    """The lines "Name: value" of a file. A missing one is ""."""
    text = os.fsdecode(path.read_bytes()) if path.exists() else ""
    return defaultdict(str, re.findall(r"^(\w+): (.*?)\r?$", text, re.M))


def list_tests(variables: Sequence[str]) -> dict[str, str]:
    """The part of each test. The first call builds the tester, or exits after make's message."""
    command = [*MAKE, "-s", "list", *variables]
    done = subprocess.run(command, cwd=TOP, stdout=subprocess.PIPE, check=False)
    if done.returncode:
        sys.exit(2)
    rows = [line.split("\t") for line in os.fsdecode(done.stdout).splitlines()]
    return {test: part for part, test, _ in rows}


def run(arguments: Sequence[str], flags: str = "", stdin: int | None = None) -> tuple[int, str]:
    """flags: for MAKEFLAGS. Returns: the exit status of a check, and what make, the compiler and
    the linker have printed."""
    env = os.environ | {"MAKEFLAGS": flags}
    messages = b""
    command = [*MAKE, *arguments]
    with subprocess.Popen(command, cwd=TOP, env=env, stdin=stdin, stderr=subprocess.PIPE) as make:
        assert make.stderr
        for line in make.stderr:
            if not STOP_LINE.match(line):
                messages += line
                sys.stderr.buffer.write(line)
                sys.stderr.flush()
    status = _status_of_error(arguments, env) if make.returncode else 0
    return status, os.fsdecode(messages)


def _status_of_error(arguments: Sequence[str], env: dict[str, str]) -> int:
    """make's own status is 2 for every error. But that of `make --question` is 1 if the file has
    not compiled. If it has, the tester stores each failure."""
    variables = [word for word in arguments if "=" in word]
    question = [*MAKE, "--question", "program", *variables]
    done = subprocess.run(question, cwd=TOP, env=env, capture_output=True, check=False)
    return done.returncode or (1 if LAST_FAILURE.exists() else 2)
