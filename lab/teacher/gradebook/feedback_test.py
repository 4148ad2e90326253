# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
"""A student's feedback has the explanation or the error of the check at home, in each course in
which students own the whole file. These tests use the real graders."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite


class Explanations(unittest.TestCase):
    def feedback(self, file, right, wrong, lang="en"):
        """The text on our solution with one mistake, in one line."""
        solution = (suite.TOP / "lab/courses" / Path(file).stem / file).read_text(encoding="utf-8")
        self.assertIn(right, solution)
        with tempfile.TemporaryDirectory() as scratch:
            Path(scratch, "names.txt").write_text("Name\nAda\n", encoding="utf-8")
            Path(scratch, "Ada").mkdir()
            Path(scratch, "Ada", file).write_text(solution.replace(right, wrong), encoding="utf-8")
            command = ["sh", suite.TOP / "raftLab_test.sh", "--grade", "--lang", lang]
            command += ["--class", "names.txt", "Ada"]
            subprocess.run(command, cwd=scratch, check=True, capture_output=True)
            text = Path(scratch, "grades-feedback/Ada.txt").read_text(encoding="utf-8")
        self.assertNotIn(tempfile.gettempdir(), text)
        return " ".join(text.split())

    def test_the_harm_of_a_rule(self):
        mistake = ("rules.c", "entry_term == my_term;", "true;")
        self.assertRegex(self.feedback(*mistake), r"your may_commit\(.*confirmed, and is lost")
        self.assertIn("你的 may_commit(", self.feedback(*mistake, lang="zh"))

    def test_a_safe_rule_that_differs(self):
        text = self.feedback("rules.c", "copies > n / 2", "2 * copies >= n")
        self.assertIn("Raft says 0, and you say 1", text)

    def test_a_rule_that_cannot_run(self):
        text = self.feedback("rules.c", "return best;", "int least(void);\nreturn least();")
        self.assertRegex(text, r"rules.c:\d+: `least` is unknown")

    def test_the_broken_rule_of_figure_2(self):
        text = self.feedback("figure2.c", "r->voted_for = args->candidate_id;", "")
        self.assertIn("A server votes once per term", text)

    def test_a_failed_run_of_the_store(self):
        self.assertIn("FAILED with seed", self.feedback("store.c", "pair->version++;", ""))

    def test_all_errors_of_the_compiler(self):
        text = self.feedback("store.c", "pair->version++;", "unknown_a++;\nunknown_b++;")
        self.assertRegex(text, "unknown_a.*unknown_b")


if __name__ == "__main__":
    suite.main()
