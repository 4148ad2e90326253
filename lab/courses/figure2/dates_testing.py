# SPDX-License-Identifier: Apache-2.0
"""Gives a student's files misleading dates, in a course with a tester."""

import os
import time
from pathlib import Path

from lab.base import suite
from lab.quality.commands_testing import InCourse

COURSES = suite.TOP / "lab/courses"
YEAR_SECONDS = 365 * 24 * 3600
NO_CODE = "this is no code at all\n"


class Dates(InCourse):
    def set_date(self, name: str, years: int) -> None:
        date = time.time() + years * YEAR_SECONDS
        os.utime(self.folder / name, (date, date))

    def move_in(self, name: str, text: str) -> None:
        self.write(name, text)
        self.set_date(name, -1)

    def built(self) -> dict[Path, int]:
        patterns = ("*.o", "*.so", "sanitized")
        paths = [path for pattern in patterns for path in self.folder.rglob(pattern)]
        return {path: path.stat().st_mtime_ns for path in paths}

    def check(self, name: str, solution: str, arguments: str, status: int = 1) -> None:
        line = f"./raftLab_test.sh {arguments}"
        text = (COURSES / solution).read_text(encoding="utf-8")
        self.move_in(name, text)
        self.write("notes.h", "")
        self.expect(line, "1 passed, 0 failed")

        before = self.built()
        for touched in (name, "notes.h", f"{self.start[0]}.h"):
            self.set_date(touched, 1)
        self.expect(line, "^(?!.*future).*1 passed, 0 failed")
        self.assertEqual(before, self.built())

        self.move_in(name, NO_CODE)
        for _ in range(2):
            self.expect(line, NO_CODE.strip(), status)
        self.expect("./raftLab_test.sh cluster", f"{name} does not compile", status=2)
        self.move_in(name, text)
        self.expect(line, "1 passed, 0 failed")
