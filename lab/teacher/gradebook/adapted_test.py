# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""Grades work from a teacher's own handout, and in a tree with an optional step."""

import re
from dataclasses import replace
from pathlib import Path
from unittest import mock

from lab.base import suite
from lab.grader import courses, given, steps
from lab.teacher.gradebook.gradebook_test import CODE, Class, code

TABLE = Path(steps.TABLE).read_text(encoding="utf-8")
OTHER_POINTS = TABLE.replace("Step1\t5", "Step1\t7")


def folder(table, handed_out=None):
    """The files of Ann's folder. handed_out: the table that her handout had, if it was another."""
    sums = given.as_list({given.digest((handed_out or table).encode())})
    files = {"raft/raft.c": code(), f"{steps.FOLDER}/steps.tsv": table, f"lab/{given.LIST}": sums}
    return {f"Ann/{name}": content for name, content in files.items()}


class Adapted(Class):
    def printed(self, files):
        """The output with a class list, and without one."""
        self.enrol("Name", "Ann", "Bo")
        self.pack("code.zip", files | {"Bo/raft.c": code("e5")})
        return self.grade("--class", "names.txt", "code.zip"), self.grade("code.zip")

    def test_a_blank_that_the_tree_lacks_is_named(self):
        text = code() + "/* RaftLab Election Step7: beat. */ /* RaftLab Election Step7 end */"
        for _ in ("graded", "cached"):
            for printed in self.printed({"Ann/raft.c": text}):
                self.assertRegex(printed, r"(?m)This tree lacks Election Step7, .*Ann/raft.c$")

    def test_other_points_are_named_and_change_no_grade(self):
        for printed in self.printed(folder(OTHER_POINTS)):
            self.assertRegex(
                printed, r"(?m)other points.*: 7 for step e1 \(here 5\)\. .*Ann/raft/raft.c$"
            )
        self.assertEqual(["100", "90"], list(self.imported(CODE, "name").values()))

    def test_only_a_teachers_points_get_the_warning(self):
        retitled = TABLE.replace("A tick passes", "Time")
        for files in (folder(TABLE), folder(retitled), folder(OTHER_POINTS, handed_out=TABLE)):
            self.assertNotRegex("".join(self.printed(files)), "other points|lacks")

    def test_an_optional_step_is_no_problem(self):
        course = type(courses.make(steps.FIRST))
        table = [replace(step, points=0) if step.id == "e5" else step for step in course.table]
        with mock.patch.object(course, "table", table):
            _, text = self.printed({"Ann/raft.c": code()})
            junit = self.grade("--format", "junit", "code.zip")
        self.assertRegex(text, r"Bo/raft.c +pass +90 (?s:.*)\(optional\): failed")
        self.assertEqual(["skipped"], re.findall("<(skipped|failure) ", junit))
        feedback = "".join(path.read_text() for path in Path().glob("*feedback*/*Bo*"))
        self.assertRegex(feedback, r"(?s)failed \(optional\).*All required steps passed")


if __name__ == "__main__":
    suite.main()
