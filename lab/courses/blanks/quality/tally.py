# SPDX-License-Identifier: Apache-2.0
"""Counts checks, and prints those that fail."""

import contextlib
import shlex
import threading
from collections.abc import Iterator

from lab.base import testing

LAST_LINES = 25  # of what a failed command printed


class Tally:
    """May be used by several threads."""

    def __init__(self) -> None:
        self.passed = 0
        self.failed = 0
        self._lock = threading.Lock()
        self._part = threading.local()

    @contextlib.contextmanager
    def part(self, name: str) -> Iterator[None]:
        """Sets the name that selects the checks that this thread makes in the block."""
        self._part.name = name
        try:
            yield
        finally:
            self._part.name = ""

    def line(self, text: str) -> None:
        """Reports a failed check in one line."""
        with self._lock:
            self.failed += 1
            if testing.GATE:
                testing.tell(text, [], "make check-lab")
            else:
                print(text, flush=True)

    def check(self, holds: object, what: str, output: str = "") -> bool:
        """what: the expectation; said: the output. Returns: holds, as a bool."""
        with self._lock:
            if holds:
                self.passed += 1
            else:
                self.failed += 1
                part_name = getattr(self._part, "name", "")
                again = "python3 lab/quality/check.py" + (
                    f" {shlex.quote('=' + part_name)}" if part_name else ""
                )
                testing.tell(
                    what,
                    output.rstrip("\n").split("\n")[-LAST_LINES:] if output.strip() else [],
                    again,
                )
        return bool(holds)

    def note(self, text: str) -> None:
        """Says that something was not checked, and why."""
        with self._lock:
            print(text, flush=True)

    def end(self) -> int:
        """The last line. Returns: the exit status."""
        print(f"{self.passed} passed, {self.failed} failed")
        return 1 if self.failed else 0
