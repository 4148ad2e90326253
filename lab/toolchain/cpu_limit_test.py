# SPDX-License-Identifier: Apache-2.0
"""Tests of commands that run with a limit of processor time. The last line is "N passed, M
failed"."""

import os
import signal
import sys
import tempfile
import unittest

from lab.base import testing
from lab.toolchain import cpu_limit


class CpuLimit(unittest.TestCase):
    def test_the_time_is_the_processors(self):
        """A command loses no time while it waits, but only while it computes."""
        self.assertEqual(0, cpu_limit.run(["sleep", "1"], testing.TOP, seconds=0.3)[0])
        status, printed = cpu_limit.run(
            ["sh", "-c", "echo on; (while :; do :; done)"], testing.TOP, seconds=0.3
        )
        self.assertEqual((-signal.SIGKILL, "on\n"), (status, printed))

    def test_it_ends_when_it_has_printed_enough(self):
        done = cpu_limit.run(
            ["sh", "-c", "echo fail; sleep 1000"], testing.TOP, enough=lambda out: b"fail" in out
        )
        self.assertEqual((-signal.SIGKILL, "fail\n"), done)

    def test_a_command_that_reads_late_gets_all_of_its_input(self):
        done = cpu_limit.run(
            ["sh", "-c", f"sleep {2 * cpu_limit.POLL_SECONDS}; wc -c"], testing.TOP, b"x" * 1000000
        )
        self.assertEqual((0, "1000000\n"), done)

    def test_nothing_is_left_behind(self):
        with tempfile.TemporaryDirectory(prefix="raftlab-limit.") as scratch:
            env = os.environ | {"TMPDIR": scratch}
            done = cpu_limit.run(["sh", "-c", "sleep 1000 >/dev/null 2>&1 &"], scratch, env=env)
            self.assertEqual(((0, ""), []), (done, testing.left_of(scratch)))


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
