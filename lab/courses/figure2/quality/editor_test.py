# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
"""clangd and VS Code in this course's handout."""

from lab.base import suite
from lab.quality import editor_testing


class Editor(editor_testing.WithTester):
    course = "figure2"
    files = ("figure2.c",)
    test = "TestInitialElection3A"
    statement = "reply->term = r->current_term;"


if __name__ == "__main__":
    suite.main()
