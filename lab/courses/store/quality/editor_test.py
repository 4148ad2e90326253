# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
"""clangd and VS Code in this course's handout."""

from lab.base import suite
from lab.quality import editor_testing


class Editor(editor_testing.WithTester):
    course = "store"
    files = ("store.c",)
    test = "TestBasic4A"
    statement = "rsm->applied = index;"
    mistake = (statement, "rsm->applied = *(volatile int *)NULL;")
    function = "rsm_apply"
    cause = "(?i)null"


if __name__ == "__main__":
    suite.main()
