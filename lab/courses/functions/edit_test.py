#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of carrying functions into a newer handout, and of resetting one. The last line is "N passed, M failed"."""

import os
import sys
import tempfile
import unittest
from pathlib import Path

sys.path[0] = os.path.abspath(__file__).rsplit("/", 4)[0]

from lab.courses.functions import edit  # noqa: E402 (the path comes first)
from lab.courses.functions.source import FILES, Functions, unbundle  # noqa: E402
from lab.grader import courses, testing  # noqa: E402
from lab.grader.reference import SEALED, seal  # noqa: E402

SOLVED = Functions(courses.make("functions").reference().solved())
EMPTY = Functions(SOLVED.emptied())
HELPER = "/* Mine. */\nstatic int helper(void)\n{\n\treturn 1;\n}\n"


def write(folder, files):
    for name, text in {edit.TABLE: Path(testing.TOP, edit.TABLE).read_text(), **files}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


class Edit(unittest.TestCase):
    def test_carry(self):
        scratch = Path(testing.enter(self, tempfile.TemporaryDirectory()))
        mine = unbundle(EMPTY.graft({"raft_new": "\treturn helper(); /* unfinished */\n\tRAFT_TODO(c);"}))
        at = mine[FILES[0]].index("\n}\n", mine[FILES[0]].index("\n{\n")) + 3
        mine[FILES[0]] = mine[FILES[0]][:at] + "\n" + HELPER + mine[FILES[0]][at:]
        wanted = {name: text.replace("Your code here", "Write this") for name, text in mine.items()}
        given = "void raft_free(struct raft *r)\n{"
        mine[FILES[0]] = mine[FILES[0]].replace(given, given + "changed();")
        old = write(scratch / "old", mine | {SEALED: seal(SOLVED.text)})
        new = write(scratch / "new", unbundle(EMPTY.text.replace("Your code here", "Write this")) | {SEALED: "newer"})
        carried = edit.carry(old, new, "en")
        self.assertEqual(wanted, carried.files)
        self.assertEqual(["raft/raft.c: raft_free()"], carried.left)

    def test_reset(self):
        mine = EMPTY.graft({"raft_new": "\tmine();", "raft_log_term": "\tmine();"})
        self.assertEqual(EMPTY.graft({"raft_new": "\tmine();"}), edit.reset(mine, EMPTY.text, ["raft_log_term"], "en"))


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
