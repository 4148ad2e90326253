# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: tree
"""A print and a failing assert in a rule."""

from lab.base import suite
from lab.courses.rules.course_testing import BANK, RULE_SET
from lab.decisions import folder_testing


class Tools(folder_testing.InFolder):
    rule_set = RULE_SET

    def test_each_gets_its_line(self):
        text = "#include <assert.h>\n#include <stdio.h>\n"
        text += BANK.solution_with(1, 'puts("hello");\nassert(candidate < 0);\nreturn true;')
        self.write(text)
        output = self.script("1", status=1)
        line = text.partition("assert(")[0].count("\n") + 1
        self.assertSays(output, "A check hides your prints")
        self.assertSays(output, f"rules.c:{line}: ")
        self.assertSays(output, "an `assert` fails")


if __name__ == "__main__":
    suite.main()
