# SPDX-License-Identifier: Apache-2.0
"""A student's folder may have a table that her teacher saved in a code page."""

import tempfile
import unittest
from pathlib import Path

from lab.base import suite
from lab.grader import courses, steps
from lab.student import origin


class CodePage(unittest.TestCase):
    def test_update_finds_its_steps(self):
        text = Path(steps.TOP, steps.FOLDER, "steps.tsv").read_text(encoding="utf-8")
        with tempfile.TemporaryDirectory() as folder:
            table = Path(folder, steps.FOLDER, "steps.tsv")
            table.parent.mkdir(parents=True)
            table.write_text(text, encoding="gbk")
            found = origin._steps_of(Path(folder), courses.ALL[courses.FIRST])
        self.assertEqual({step.id for step in steps.read_steps()}, found)


if __name__ == "__main__":
    suite.main()
