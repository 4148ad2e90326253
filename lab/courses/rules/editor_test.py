# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
# packages: clangd
"""clangd and VS Code in this course's handout."""

from lab.base import suite
from lab.quality import editor_testing


class Editor(editor_testing.Handout):
    course = "rules"
    files = ("rules.c",)
    statement = "return voted_for == 0 || voted_for == candidate;"
    mistake = (statement, "return voted_for != candidate;")
    function = "may_vote"
    cause = "two leaders"


if __name__ == "__main__":
    suite.main()
