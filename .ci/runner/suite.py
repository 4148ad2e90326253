# SPDX-License-Identifier: Apache-2.0
"""The description of a test suite."""

import re
from dataclasses import dataclass
from pathlib import Path

LOGS = Path("build/test")


@dataclass(frozen=True)
class Suite:
    """A command whose last line is "N passed, N failed[, N skipped]"."""

    name: str
    command: str
    targets: tuple[str, ...] = ()  # make builds these first
    area: str = "tree"  # of areas.py: it gives the suite its inputs, and its budget
    reads: tuple[str, ...] = ()  # further inputs: areas, files, or folders with a final /
    packages: tuple[str, ...] = ()  # groups of build.sh, besides those of its area (packages.py)
    part: str = ""  # of make test-all
    exclusive: bool = False  # no other suite runs meanwhile

    @property
    def file_name(self) -> str:
        return re.sub(r"[^\w.]+", "-", self.name).lstrip(".")

    @property
    def log(self) -> Path:
        return LOGS / f"{self.file_name}.log"


def from_line(line: str) -> Suite:
    """Reads a line of TEST_SUITES: NAME, COMMAND, TARGETS and MARKS, with tabs between them. The
    last two are optional. An example of MARKS: `area=raft reads=NOTICE part=clock exclusive`."""
    name, command, targets, marks = (line.split("\t") + ["", ""])[:4]
    values = dict(mark.partition("=")[::2] for mark in marks.split())
    return Suite(
        name=name,
        command=command,
        targets=tuple(targets.split()),
        area=values.get("area", Suite.area),
        reads=tuple(values.get("reads", "").split()),
        part=values.get("part", ""),
        exclusive="exclusive" in values,
    )
