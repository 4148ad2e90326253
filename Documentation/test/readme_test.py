# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""The README stays short, and the examples in it and in a student's README are real output."""

import os
import re
import subprocess
import tempfile
import textwrap
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.base.suite import TOP
from lab.grader.blanks import Source

PAGES = {"en": "README.md", "zh": "README.zh.md"}
VOTES_BEFORE_THE_RESET = """\
\tr->step = raft_step_candidate;
\tr->vote = r->id;
\traft_reset(r, r->term + 1);
\tr->tick = raft_tick_election;
\tr->state = RAFT_STATE_CANDIDATE;
"""


def example(page, word):
    """The page's only indented block with this word."""
    blocks = re.findall(r"(?:^    .*\n)+", page.read_text(encoding="utf-8"), re.M)
    (block,) = (block for block in blocks if word in block)
    return textwrap.dedent(block)


def script(folder, *args):
    env = os.environ | {"COLUMNS": "100", "LC_ALL": "C.UTF-8"}
    command = ["sh", "raftLab_test.sh", *args]
    done = subprocess.run(command, cwd=folder, env=env, capture_output=True, check=False)
    return (done.stderr + done.stdout).decode()


class Readme(unittest.TestCase):
    def start(self, course):
        folder = Path(testing.enter(self, tempfile.TemporaryDirectory()), "mine")
        printed = script(TOP, "start", course, folder)
        self.assertTrue(folder.exists(), printed)
        return folder

    def test_it_has_at_most_90_lines(self):
        for name in PAGES.values():
            self.assertLessEqual((TOP / name).read_bytes().count(b"\n"), 90, name)

    @suite.thorough("it makes a student's folder")
    def test_the_explanation_is_that_of_the_first_naive_rule(self):
        folder = self.start("rules")
        for lang, name in PAGES.items():
            self.assertIn(example(TOP / name, "may_vote"), script(folder, "--lang", lang))

    @suite.thorough("it makes a student's folder")
    def test_a_students_readme_shows_a_real_failure(self):
        folder = self.start("blanks")
        path = folder / "raft/raft.c"
        source = Source(path.read_text(encoding="utf-8"))
        path.write_text(source.graft({"e3": VOTES_BEFORE_THE_RESET}), encoding="utf-8")
        for lang, name in PAGES.items():
            # An empty line follows, so the example has the whole report.
            report = example(folder / name, "Election Step3") + "\n"
            self.assertIn(report, script(folder, "e3", "--lang", lang))

    @suite.thorough("it makes two folders")
    def test_a_students_manual_links_only_to_files_of_the_folder(self):
        for course in ("blanks", "functions"):
            folder = self.start(course)
            for page in [*folder.glob("*.md"), *folder.glob("Documentation/*.md")]:
                for link in re.findall(r"\]\(([^)#:\s]+)[)#]", page.read_text(encoding="utf-8")):
                    self.assertTrue((page.parent / link).exists(), f"{page.name}: {link}")


if __name__ == "__main__":
    suite.main()
