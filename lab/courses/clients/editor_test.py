# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
# packages: clangd
"""clangd and VS Code in this course's handout."""

from lab.base import suite
from lab.quality import editor_testing


class Editor(editor_testing.Handout):
    course = "clients"
    files = ("clients.c",)
    statement = "return number <= last_applied;"
    mistake = (statement, "return number < last_applied;")
    function = "is_repeat"
    cause = "twice"


if __name__ == "__main__":
    suite.main()
