# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clock
# reads: server
"""`make cluster DATA=` on a mock of a Windows drive, in this course and in the one below: new
segments, a snapshot that is made and sent, and a second start."""

import os
import re
import subprocess
import unittest
from pathlib import Path
from unittest import mock

from lab.base import suite
from lab.base.testing import enter, until
from lab.base.toolchain import native
from lab.courses.figure2.cluster import testing as below

from .testing import SOLUTION, start

MOCK = suite.TOP / "server/test/faults/machines/windows_drive.c"


class OnWindowsDrive(unittest.TestCase):
    def setUp(self):
        self.folder = enter(self, below.scratch()).resolve()
        self.library = str(self.folder / "drive.so")
        subprocess.run(
            [*native.compiler(), "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", self.library, MOCK],
            check=True,
        )
        variables = {"LD_PRELOAD": self.library, "WINDOWS_DRIVE": str(self.folder)}
        enter(self, mock.patch.dict(os.environ, variables))

    def check_return_of_c(self, console):
        pid = re.search(r"c \| starts, process (\d+)", console.type("restart"))[1]
        console.wait_for(r"c \| applies the snapshot")
        self.assertIn(self.library, os.fsdecode(Path(f"/proc/{pid}/maps").read_bytes()))
        self.assertEqual(1, console.text().count("has ended"))

    def test_a_raft(self):
        def writes_and_has_released():
            console.put("ab", b"large", bytes(1 << 19))
            return not any(console.data.glob("[ab]/1.wal"))

        with below.start(self.folder, below.IN_C, below.IN_PYTHON) as console:
            console.type("kill c")
            console.put("ab", b"x", b"1")
            until(writes_and_has_released, "snapshots", below.LIMIT_SECONDS)
            self.check_return_of_c(console)
        with below.Console(console.process.args, console.ports["a"], self.folder) as console:
            self.assertEqual(b"1", console.get("c", b"x"))

    def test_a_store(self):
        with start(self.folder, SOLUTION) as console:
            console.kill("c")
            console.create("x", "1")
            console.fill_logs("ab", "x")
            self.check_return_of_c(console)
            console.change("join 2")
        with start(self.folder, SOLUTION) as console:
            self.assertEqual("1", console.read("x"))


if __name__ == "__main__":
    suite.main()
