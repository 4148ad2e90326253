# SPDX-License-Identifier: Apache-2.0
"""Tests that a new handout replaces only an unchanged one.
The last line is "N passed, M failed"."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from lab import handout
from lab.base import testing
from lab.grader import courses

GIT = (
    "git -c user.name=T -c user.email=t@example.org "
    "-c commit.gpgSign=false -c core.hooksPath=/dev/null"
)


class Replacing(unittest.TestCase):
    def setUp(self):
        self.top = Path(testing.enter(self, tempfile.TemporaryDirectory()))
        self.new = self.top / "new"
        self.out = self.top / "out"
        (self.new / "lab").mkdir(parents=True)
        (self.new / handout.HANDOUT).write_text("a handout")
        (self.new / ".gitignore").write_text("build/\n*.tar.gz\n")
        handout.commit(str(self.new), courses.ALL[courses.FIRST])

    def after(self, command):
        """Runs a command in a new handout, and checks whether the handout may be replaced."""
        shutil.rmtree(self.out, ignore_errors=True)
        shutil.copytree(self.new, self.out)
        env = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
        subprocess.run(command, shell=True, cwd=self.out, env=env, check=True)
        handout.check_unused(str(self.out))

    def test_an_unchanged_handout_and_its_archive(self):
        self.after("")
        shutil.make_archive(self.out, "gztar", self.top, "out")
        handout.check_unused(str(self.out))

    def test_work_that_git_status_does_not_show(self):
        for command, reason in (
            (": >submissions.tar.gz", "submissions.tar.gz"),
            ("mkdir build; : >build/notes", "build/"),
            (f"echo x >>.gitignore; {GIT} commit -qa --amend -m mine", "other commits"),
            (f"{GIT} branch mine", "branches"),
            (f"{GIT} remote add origin ../elsewhere", "remote"),
            ("mkdir -p .git/hooks; : >.git/hooks/mine", "hook"),
            (
                f"{GIT} update-index --assume-unchanged .gitignore; echo x >>.gitignore",
                ".gitignore",
            ),
        ):
            with (
                self.subTest(command),
                self.assertRaisesRegex(ValueError, f"out is in use .*{reason}"),
            ):
                self.after(command)

    def test_another_archive(self):
        (self.new / "slides.pdf").write_text("the teacher's")
        shutil.make_archive(self.out, "gztar", self.top, "new")
        with self.assertRaisesRegex(ValueError, "out.tar.gz is in use .*slides.pdf"):
            handout.check_unused(str(self.out))
        (self.top / "out.tar.gz").write_text("no archive")
        with self.assertRaisesRegex(ValueError, "out.tar.gz is in use"):
            handout.check_unused(str(self.out))


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
