# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""A handout that is a copy of the tree has all that its commands build, and none of our other
tests."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, tree_files
from lab.base.suite import TOP
from lab.base.toolchain import native
from lab.grader import courses
from lab.handout import oversights

OF_TESTS = re.compile(r"^(\.ci|lab/tester)/|(^|/)test/|_(test|testing|fuzz|bench)\.")
SCRIPT = "raftLab_test.sh"
# The targets that a student's commands build in each course.
TARGETS = ("all", "build/sim", "sim-base", "build/libsimulation.so")
INCLUDE = re.compile(r'^#include "(.*)"', re.M)


def plan(names, targets):
    """Runs `make -n` in a handout that has only these files."""
    with tempfile.TemporaryDirectory() as top:
        for name in names:
            path = Path(top, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.symlink_to(TOP / name)
        Path(top, "lab/HANDOUT").touch()
        command = ["make", "-n", "BUILD=build", *targets]
        return subprocess.run(
            command, cwd=top, env=native.ENV, capture_output=True, text=True, check=False
        )


def with_headers(sources):
    """These files of the tree, and all that they include, except generated headers."""
    ours = set(tree_files.names())
    found = set()
    waiting = list(sources)
    while waiting:
        name = waiting.pop()
        if name in ours and name not in found:
            found.add(name)
            waiting += INCLUDE.findall((TOP / name).read_text(encoding="utf-8"))
    return found


class Contents(unittest.TestCase):
    def check(self, course):
        names = set(oversights.copied(course))
        own_targets = ("lab-base", "harm-base") if course.first else (f"{course.name}-base",)
        done = plan(names, TARGETS + own_targets)
        self.assertEqual(0, done.returncode, done.stderr)

        used = with_headers(word for word in done.stdout.split() if word.endswith(".c"))
        self.assertIn("raft/test/runner.h", used)
        self.assertEqual(set(), used - names, "the handout lacks these files")

        tests = {name for name in names if OF_TESTS.search(name) and Path(name).name != SCRIPT}
        self.assertEqual(set(), tests - used, "list these files in lab/teacher.txt")

    def test_it_has_only_the_tests_that_its_commands_build(self):
        for course in courses.ALL.values():
            if course.is_in_raft:
                with self.subTest(course.name):
                    self.check(course)


if __name__ == "__main__":
    suite.main()
