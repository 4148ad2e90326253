# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcd
"""gdb stops in a blank, and prints the node. Documentation/test/gdb_test.py has whole sessions."""

import os
import re
import subprocess
import sys
import unittest

from lab.base import suite

ETCD = os.path.join(os.environ.get("BIN_DIR", "bin"), "etcd")
# ./raftLab_test.sh without its build of the server, which other suites are using.
WITHOUT_BUILD = f"""
import sys
from lab.student.in_raft.gdb import gdb_server
from lab.student import main
gdb_server.PROGRAM = {ETCD!r}
gdb_server.build = lambda lang: True
sys.exit(main.main(sys.argv[1:]))
"""


def has_users_flags():
    """Whether the user's settings may have optimised raft.c, or removed its variables."""
    on_command_line = re.search(r"\b(C|LD)FLAGS=", os.environ.get("MAKEFLAGS", ""))
    is_sanitized = re.search(r"/(address|thread)/", ETCD)
    return bool(os.environ.get("OPT") or on_command_line or is_sanitized)


def session(*command):
    return subprocess.check_output(
        command,
        cwd=suite.TOP,
        input="raft-node\nprint r->term > 0\nquit\n",
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        timeout=600,
    )


class Blank(unittest.TestCase):
    def setUp(self):
        suite.need_gdb()

    def test_in_the_real_server(self):
        if has_users_flags():
            suite.skip("left to a build for gdb (without OPT, SAN or your flags)")
        output = session(sys.executable, "-Bc", WITHOUT_BUILD, "gdb", "server", "r4")
        self.assertRegex(output, r"(?s)raft/raft\.c:\d+.*\[Replication Step4\]")
        self.assertRegex(output, r"(?s)node \w+: StateLeader at term \d.*\$1 = 1\n")

    @suite.slow
    def test_in_the_test_of_a_step(self):
        output = session("sh", "raftLab_test.sh", "gdb", "e5")
        self.assertRegex(output, r"Breakpoint 1, .*step_vote .* at raft/raft\.c:\d+")
        self.assertRegex(output, r"(?s)node \d: StateFollower at term \d.*\$1 = 1\n")


if __name__ == "__main__":
    suite.main()
