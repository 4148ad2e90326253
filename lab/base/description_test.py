# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""A course.txt that a teacher has stored still finds its modules and files."""

import tempfile
import unittest
from pathlib import Path

from lab.base import description, suite

WITH_TESTER = """\
file toy.c
calls toy_*
with raft/json.c lab/timeline/page.c lab/judge/linearizable.c
with lab/cluster/lists.c lab/process/filter.c
run lab.courses.handout
"""
WITH_DECISIONS = """\
file toy.c
standalone
shares lab/decisions
run lab.decisions.handout
"""


def described(text):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "course.txt").write_text(text, encoding="utf-8")
        return description.read(folder)


class Stored(unittest.TestCase):
    def test_a_course_with_a_tester(self):
        course = described(WITH_TESTER)
        found = [name for name in course.parts_of_tester if (suite.TOP / name).is_file()]
        self.assertEqual(5, len(found))
        self.assertEqual("lab.handout.whole_file", course.handout_module().__name__)
        self.assertEqual("lab/grader/whole_file", course.folder_with("course"))

    def test_a_course_of_decisions(self):
        course = described(WITH_DECISIONS)
        self.assertEqual("lab.handout.decisions", course.handout_module().__name__)
        self.assertEqual(
            ["lab/grader/decisions", "lab/student/decisions", "lab/pages/site/decisions"],
            [course.folder_with(module) for module in ("course", "local", "site")],
        )


if __name__ == "__main__":
    suite.main()
