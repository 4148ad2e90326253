# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: store
# reads: tree
"""The failures of the wrong answers have hints."""

import unittest

from lab.base import suite
from lab.courses.figure2.hints_testing import check_bank
from lab.grader import courses
from lab.mutants.answers import read_answers


class Hints(unittest.TestCase):
    def test_the_wrong_answers(self):
        answers = [one for one in read_answers(courses.make("store")) if one.is_wrong]
        check_bank(self, "store", answers)


if __name__ == "__main__":
    suite.main()
