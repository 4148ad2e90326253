# SPDX-License-Identifier: Apache-2.0
"""Keeps the passes and the times of suites in ~/.cache/raftlab/tests/, for all clones of a user.

    passes/DIGEST     the counts of a suite that has passed with these inputs
    times/LIST/NAME   how long a suite took when it last passed

You can delete any of these files. A damaged file counts as a missing one."""

import contextlib
import dataclasses
import json
import os
import tempfile
import time
from pathlib import Path
from typing import Any

from runner import environment
from runner.inputs import Inputs
from runner.output import Counts
from runner.suite import Suite

PASS_MAX_AGE_SECONDS = 90 * 24 * 3600


@dataclasses.dataclass(frozen=True)
class Time:
    seconds: float
    cpu_seconds: float


@dataclasses.dataclass(frozen=True)
class Pass:
    counts: Counts
    skip_reasons: list[str]


def read(path: Path) -> Any:
    """Returns: None if the file is missing, or is no JSON."""
    try:
        return json.loads(path.read_bytes())
    except (OSError, ValueError):
        return None


def write(path: Path, record: Time | Pass) -> None:
    """Another runner never sees a part of the file. Raises OSError."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", dir=path.parent, delete=False) as file:
        json.dump(dataclasses.asdict(record), file)
    os.replace(file.name, path)


class History:
    def __init__(self, list_name: str, inputs: Inputs | None) -> None:
        """Without inputs, it keeps only times."""
        folder = Path(environment.user_cache(), "raftlab/tests")
        self.passes = folder / "passes"
        self.times = folder / "times" / list_name
        self.inputs = inputs
        self.problems: set[str] = set()  # why some results were not kept

    def time_of(self, suite: Suite) -> Time | None:
        fields = read(self.times / suite.file_name)
        try:
            return Time(float(fields["seconds"]), float(fields["cpu_seconds"]))
        except (TypeError, KeyError, ValueError):
            return None

    def pass_of(self, suite: Suite) -> Pass | None:
        """The suite's pass with the current inputs."""
        if not self.inputs:
            return None
        fields = read(self.passes / self.inputs.digest(suite))
        try:
            return Pass(Counts(**fields["counts"]), fields["skip_reasons"])
        except (TypeError, KeyError):
            return None

    def keep(self, suite: Suite, result: Pass, took: Time) -> None:
        self._write(self.times / suite.file_name, took)
        if not self.inputs:
            return
        changed = self.inputs.changed_file(suite)
        if changed:
            self.problems.add(f"{changed} changed during the run")
        else:
            self._write(self.passes / self.inputs.digest(suite), result)

    def forget(self, suite: Suite) -> None:
        """A failure outweighs an earlier pass with the same inputs."""
        if self.inputs:
            with contextlib.suppress(OSError):
                (self.passes / self.inputs.digest(suite)).unlink()

    def remove_old_passes(self) -> None:
        oldest = time.time() - PASS_MAX_AGE_SECONDS
        for path in self.passes.glob("*"):
            with contextlib.suppress(OSError):
                if path.stat().st_mtime < oldest:
                    path.unlink()

    def _write(self, path: Path, record: Time | Pass) -> None:
        try:
            write(path, record)
        except OSError as error:
            self.problems.add(f"can't write to {path.parent}: {error.strerror}")
