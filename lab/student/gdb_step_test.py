# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests the recipe of gdb.md for going backwards, at a failed check of every step."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite
from lab.base.suite import TOP
from lab.grader.steps import read_steps

MISTAKE = "r->vote += 70;"
RECIPE = "disable 1\ncontinue\nwatch -l r->vote\nreverse-continue\nquit\n"


class Backwards(unittest.TestCase):
    def test_a_watchpoint_leads_to_the_mistake(self):
        top = Path(tempfile.mkdtemp(prefix="raftlab-gdb."))
        self.addCleanup(shutil.rmtree, top)
        for name in ("raft", "lab"):
            shutil.copytree(TOP / name, top / name)
        for name in ("Makefile", "raftLab_test.sh", "server"):
            (top / name).symlink_to(TOP / name)

        text = (TOP / "raft/raft.c").read_text()
        for step in read_steps():
            begin = text.index("*/", text.index(f"/* RaftLab {step.name}:"))
            end = text.index(f"/* RaftLab {step.name} end")
            (top / "raft/raft.c").write_text(f"{text[:begin]}*/\n{MISTAKE}\n{text[end:]}")
            command = ["sh", "raftLab_test.sh", "gdb", step.id]
            output = subprocess.check_output(
                command, cwd=top, input=RECIPE, stderr=subprocess.STDOUT, text=True, timeout=600
            )
            with self.subTest(step.id):
                self.assertIn(MISTAKE, output.partition("Old value")[2], output)


if __name__ == "__main__":
    suite.main()
