#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""clangd and VS Code in this course's handout. The last line is "N passed, M failed"."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[4]))

from lab.grader import testing  # noqa: E402 (the path comes first)
from lab.quality import editor_testing  # noqa: E402


class Editor(editor_testing.WithTester):
    course, files, test = "store", ("store.c",), "TestBasic4A"
    statement = "rsm->applied = index;"


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
