# SPDX-License-Identifier: Apache-2.0
# reads: server
"""libraft builds and installs in a copy of the tree that has no lab/."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.base.suite import TOP
from lab.base.toolchain import native

NEEDED = ("Makefile", ".make", "raft")


class WithoutLab(unittest.TestCase):
    def setUp(self):
        self.top = Path(testing.enter(self, tempfile.TemporaryDirectory()))
        self.add(*NEEDED)

    def add(self, *names):
        for name in names:
            copy = shutil.copytree if (TOP / name).is_dir() else shutil.copy
            copy(TOP / name, self.top / name)

    def make(self, *arguments):
        """Returns make's output, which has no error messages."""
        command = ["make", "-s", "BUILD=build", "SAN=", *arguments]
        done = subprocess.run(
            command, cwd=self.top, env=native.ENV, capture_output=True, text=True, check=False
        )
        self.assertEqual((0, ""), (done.returncode, done.stderr))
        return done.stdout

    def test_make_has_all_rules(self):
        self.assertIn("raft/raft.c", self.make("-n", "raft", "build/raft_test"))
        self.assertIn("only libraft", self.make("help", "help-all"))

    @suite.slow
    def test_it_builds_and_installs(self):
        self.add("server", "client", "build.sh")
        prefix = self.top / "prefix"
        self.make("OPT=-O0", "install-libraft", f"DESTDIR={prefix}", "PREFIX=/usr")
        for name in ("lib/libraft.a", "lib/libraft.so", "include/raft/raft.h"):
            self.assertTrue((prefix / "usr" / name).is_file(), name)


if __name__ == "__main__":
    suite.main()
