# SPDX-License-Identifier: Apache-2.0
"""Counts checks, and prints those that fail."""

import contextlib
import os
import shlex
import threading
from collections.abc import Iterator

from lab.base import suite, testing

LAST_LINES = 25  # of what a failed command printed


class Tally:
    """The numbers of passed, failed and skipped checks. Several threads may share a Tally."""

    def __init__(self) -> None:
        self.passed = 0
        self.failed = 0
        self.skipped = 0
        self._announces = os.environ.pop("ANNOUNCE_TESTS", "") == "1"
        self._lock = threading.Lock()
        self._part = threading.local()

    @contextlib.contextmanager
    def part(self, name: str) -> Iterator[None]:
        """Names the checks that this thread makes in the block, so that you can repeat them."""
        self._part.name = name
        if self._announces:
            self.note(f"run  {name}")
        try:
            yield
        finally:
            self._part.name = ""

    def line(self, text: str) -> None:
        """Reports a failed check in one line."""
        with self._lock:
            self.failed += 1
            if suite.GATE:
                testing.tell(text, [], "make check-lab")
            else:
                print(text, flush=True)

    def check(self, holds: object, what: str, output: str = "") -> bool:
        """Counts a check. A failure prints the expectation `what` and the end of the output.
        Returns: whether the check passed."""
        with self._lock:
            if holds:
                self.passed += 1
                return True
            self.failed += 1
            lines = output.rstrip("\n").split("\n") if output.strip() else []
            testing.tell(what, lines[-LAST_LINES:], self._command_to_repeat())
            return False

    def _command_to_repeat(self) -> str:
        command = ["python3", "lab/quality/check.py"]
        part_name = getattr(self._part, "name", "")
        if part_name:
            command.append("=" + part_name)
        return shlex.join(command)

    def skip(self, name: str, reason: str) -> None:
        """Counts a check that does not run."""
        with self._lock:
            self.skipped += 1
            # The first ": " of the line ends the name.
            print(f"skip {name.replace(': ', ', ')}: {reason}", flush=True)

    def leave_to_test_all(self, name: str) -> None:
        self.skip(name, "left to make test-all (all checks of the lab take minutes)")

    def note(self, text: str) -> None:
        with self._lock:
            print(text, flush=True)

    def end(self) -> int:
        """Prints the totals. Returns: the exit status."""
        counts = f"{self.passed} passed, {self.failed} failed"
        if self.skipped:
            counts += f", {self.skipped} skipped"
        print(counts)
        return 1 if self.failed else 0
