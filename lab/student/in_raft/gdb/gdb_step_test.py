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
# Where gdb cannot record, you go back first. A watchpoint then stops after the line.
WITHOUT_RECORDING = "disable 1\ncontinue\nreverse-continue\nwatch -l r->vote\ncontinue\nquit\n"


def session(top, step, typed):
    command = ["sh", "raftLab_test.sh", "gdb", step]
    return subprocess.check_output(
        command, cwd=top, input=typed, stderr=subprocess.STDOUT, text=True, timeout=600
    )


class Backwards(unittest.TestCase):
    def test_a_watchpoint_leads_to_the_mistake(self):
        top = Path(tempfile.mkdtemp(prefix="raftlab-gdb."))
        self.addCleanup(shutil.rmtree, top)
        for name in ("raft", "lab"):
            shutil.copytree(TOP / name, top / name)
        for name in ("Makefile", ".make", "raftLab_test.sh", "server"):
            (top / name).symlink_to(TOP / name)

        text = (TOP / "raft/raft.c").read_text()
        names = re.findall(r"RaftLab (\w+ Step\d) end", text)
        self.assertEqual(10, len(names))
        for name in names:
            step = name[0].lower() + name[-1]
            begin = text.index("*/", text.index(f"/* RaftLab {name}:"))
            end = text.index(f"/* RaftLab {name} end")
            (top / "raft/raft.c").write_text(f"{text[:begin]}*/\n{MISTAKE}\n{text[end:]}")
            output = session(top, step, RECIPE)
            with self.subTest(step):
                if "cannot record on this processor" in output:
                    self.check_repeated_run(session(top, step, WITHOUT_RECORDING))
                else:
                    self.assertIn(MISTAKE, output.partition("Old value")[2], output)

    def check_repeated_run(self, output):
        self.assertIn(MISTAKE, output.partition("The test ran again")[2], output)
        old, new = re.findall(r"(?:Old|New) value = (\d+)", output)
        self.assertEqual(int(old) + 70, int(new), output)


if __name__ == "__main__":
    suite.main()
