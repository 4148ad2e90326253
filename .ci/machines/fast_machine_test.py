# SPDX-License-Identifier: Apache-2.0
# make test-all
"""`make test` on a machine that seems 30 times as fast, because slow_timers.c slows all timers.

A test fails here if it relies on a timer that fires only because the test's work takes time. The
machine must be idle: other work slows the tests down again, and hides such faults."""

import os
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, os.path.abspath(f"{__file__}/../../.."))  # .ci is no name of a package

from lab.base import suite, tree_files
from lab.base.toolchain import native

SOURCE = Path(__file__).with_name("slow_timers.c")
FACTOR = 30  # of that file
SUITE_TIMEOUT_SECONDS = 1800
OF_THE_OUTER_MAKE = ("MAKEFLAGS", "MAKELEVEL", "BUILD", "SIMULATION_BUILD")
# The date is not slowed, so it shows how long a wait really takes.
PROBE = """import time
date, clock = time.time(), time.monotonic()
time.sleep(0.1)
print(time.time() - date, time.monotonic() - clock)
print("1 passed, 0 failed")"""


class FastMachine(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory(prefix="raftlab-fast.")
        cls.addClassCleanup(scratch.cleanup)
        cls.tree = Path(scratch.name, "tree")
        tree_files.copy(tree_files.names(), cls.tree)

        library = f"{scratch.name}/slow_timers.so"
        flags = ["-D_GNU_SOURCE", "-shared", "-fPIC", "-O2"]
        subprocess.run([*native.compiler(), *flags, "-o", library, SOURCE], check=True)
        cls.env = {name: text for name, text in os.environ.items() if name not in OF_THE_OUTER_MAKE}
        cls.env.update(TEST_PRELOAD=library, TEST_TIMEOUT=str(SUITE_TIMEOUT_SECONDS))

    def output_of(self, command, **variables):
        done = subprocess.run(
            shlex.split(command),
            cwd=self.tree,
            env=self.env | variables,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        lines = done.stdout.splitlines()
        report = "\n".join(line for line in lines if not line.startswith("ok "))
        self.assertEqual(0, done.returncode, report)
        return done.stdout

    def test_the_timers_of_a_suite_are_slow(self):
        (self.tree / "build").mkdir(exist_ok=True)
        (self.tree / "build/probe.py").write_text(PROBE, encoding="utf-8")
        self.output_of("python3 -B .ci/suites.py", TEST_SUITES="probe\tpython3 build/probe.py")
        log = (self.tree / "build/test/probe.log").read_text(encoding="utf-8")
        real_seconds, slow_seconds = map(float, log.split()[:2])
        self.assertGreater(real_seconds, 0.09 * FACTOR)
        self.assertLess(slow_seconds, 2 * real_seconds / FACTOR)

    def test_make_test(self):
        output = self.output_of("make test CONTINUE=never")
        self.assertRegex(output, r"\n[1-9]\d* passed, 0 failed.*\n\Z")


if __name__ == "__main__":
    suite.main()
