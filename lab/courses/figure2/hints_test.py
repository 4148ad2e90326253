# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: figure2
# reads: tree
"""The failures of the wrong answers have hints."""

import unittest

from lab.base import suite
from lab.courses.figure2.hints_testing import check_bank
from lab.grader import courses
from lab.grader.whole_file import tester
from lab.mutants.answers import Answer, read_answers
from lab.mutants.entries import read_folder
from lab.mutants.mutation import changes_of, patched

COURSE = tester.called("figure2").course


def with_threads():
    solution = (COURSE / "figure2_threads.c").read_text(encoding="utf-8")
    for entry in read_folder(COURSE / "answers/threads"):
        if "caught by" in entry.fields:
            text = patched(solution, changes_of(entry.text), "the solution")
            yield Answer(entry.name, entry.fields, text)


class Hints(unittest.TestCase):
    def test_the_wrong_answers(self):
        answers = [one for one in read_answers(courses.make("figure2")) if one.is_wrong]
        check_bank(self, "figure2", answers)

    def test_the_wrong_answers_with_threads(self):
        topics = check_bank(self, "figure2", list(with_threads()))
        self.assertLessEqual({"data race", "deadlock", "overlap", "late threads"}, topics)


if __name__ == "__main__":
    suite.main()
