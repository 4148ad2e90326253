# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Tests of suite.py. Each test runs a small suite from the command line."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from lab.base import suite
from lab.base.suite import TOP

SAMPLE = """
import contextlib, io, unittest

def test_put(): pass
def test_put_twice(): pass
def test_gdb(): suite.skip("no gdb")

@suite.thorough("slow")
def test_slow(): pass

class Table(unittest.TestCase):
    def test_rows(self):
        for row in range(3):
            with contextlib.redirect_stdout(io.StringIO()), self.subTest(row=row):
                self.assertEqual(1, row)

class Broken(unittest.TestCase):
    @classmethod
    def setUpClass(cls): raise OSError("no server")
    def test_never(self): pass

class Known(unittest.TestCase):
    @unittest.expectedFailure
    def test_bug(self): self.fail()
    @unittest.expectedFailure
    def test_mended(self): pass
"""


class Runner(unittest.TestCase):
    def expect(self, last_line, *names, source=SAMPLE, **variables):
        """Runs a suite, and checks its last line and its exit status. Returns: its output."""
        module = f"from lab.base import suite\n{source}\nsuite.main()\n"
        command = [sys.executable, "-B", "-m", "sample", *names]
        env = {"PYTHONPATH": str(TOP), **variables}
        with tempfile.TemporaryDirectory(prefix="raftlab suite.") as folder:
            Path(folder, "sample.py").write_text(module, encoding="utf-8")
            done = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True)

        self.assertTrue(done.stdout.endswith(f"\n{last_line}\n"), done.stdout + done.stderr)
        status = 0 if " 0 failed" in last_line else 1
        self.assertEqual(status, done.returncode)
        return done.stdout

    def test_a_whole_name_selects_one_test_and_a_part_selects_several(self):
        self.expect("1 passed, 0 failed", "test_put")
        self.expect("2 passed, 0 failed", "put")

    def test_a_mistyped_name_fails_and_lists_the_tests(self):
        output = self.expect("0 passed, 1 failed", "test_put", "test_ptu")
        self.assertIn("FAIL test_ptu\n", output)
        self.assertIn("Table.test_rows\n", output)

    def test_a_suite_without_a_test_fails(self):
        self.assertIn("this suite has no test", self.expect("0 passed, 1 failed", source=""))

    def test_skips_are_counted_and_have_reasons(self):
        output = self.expect("0 passed, 0 failed, 2 skipped", "gdb", "slow", GATE="1")
        self.assertIn("skip test_gdb: no gdb\n", output)
        self.assertIn("skip test_slow: left to make test-all (slow)\n", output)

    def test_only_make_test_leaves_out_a_heavy_test(self):
        source = "@suite.slow\ndef test_heavy(): pass"
        output = self.expect("0 passed, 0 failed, 1 skipped", source=source, SKIP_SLOW="1")
        self.assertIn("skip test_heavy: left to make test-ci\n", output)
        self.expect("1 passed, 0 failed", source=source, GATE="1")

    def test_a_thorough_test_runs_outside_the_gate(self):
        self.expect("1 passed, 0 failed", "slow")

    def test_each_failed_subtest_is_shown_even_if_stdout_is_redirected(self):
        output = self.expect("0 passed, 1 failed", "Table", SEED="7")
        self.assertIn("FAIL Table.test_rows (row=0)\n", output)
        self.assertIn("FAIL Table.test_rows (row=2)\n", output)
        self.assertIn("again: SEED=7 python3 -B -m sample Table.test_rows\n", output)

    def test_a_failed_set_up_of_a_class_is_a_failure(self):
        output = self.expect("1 passed, 1 failed", "Broken", "test_put")
        self.assertIn("OSError: no server\n", output)
        self.assertIn("again: python3 -B -m sample Broken\n", output)

    def test_expected_failures_are_counted(self):
        output = self.expect("0 passed, 1 failed, 1 skipped", "Known")
        self.assertIn("FAIL Known.test_mended\n", output)


if __name__ == "__main__":
    suite.main()
