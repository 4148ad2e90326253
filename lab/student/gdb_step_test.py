# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests the recipe of gdb.md for going backwards, at a failed check of every step."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite
from lab.base.suite import TOP

MISTAKE = "r->vote += 70;"
# After Election Step5, the given code changes the vote once more.
RECIPE = "disable 1\ncontinue\nwatch -l r->vote\nreverse-continue\nreverse-continue\nquit\n"


class Backwards(unittest.TestCase):
    def test_a_watchpoint_leads_to_the_mistake(self):
        top = Path(tempfile.mkdtemp(prefix="raftlab-gdb."))
        self.addCleanup(shutil.rmtree, top)
        for name in ("raft", "lab"):
            shutil.copytree(TOP / name, top / name)
        for name in ("Makefile", "raftLab_test.sh", "server"):
            (top / name).symlink_to(TOP / name)

        text = (TOP / "raft/raft.c").read_text()
        names = re.findall(r"RaftLab (\w+ Step\d) end", text)
        self.assertEqual(10, len(names))
        for name in names:
            step = name[0].lower() + name[-1]
            begin = text.index("*/", text.index(f"/* RaftLab {name}:"))
            end = text.index(f"/* RaftLab {name} end")
            (top / "raft/raft.c").write_text(f"{text[:begin]}*/\n{MISTAKE}\n{text[end:]}")
            command = ["sh", "raftLab_test.sh", "gdb", step]
            output = subprocess.check_output(
                command, cwd=top, input=RECIPE, stderr=subprocess.STDOUT, text=True, timeout=600
            )
            with self.subTest(step):
                self.assertIn(MISTAKE, output.partition("Old value")[2], output)


if __name__ == "__main__":
    suite.main()
