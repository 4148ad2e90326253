# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: Commands
# reads: tree
"""A student's way from a new folder to a passed test."""

import shutil
from pathlib import Path

from lab.base import suite
from lab.quality.commands_testing import InCourse

# Without optimisation, the tester builds in half the time.
CHECK = "./raftLab_test.sh TestClerk SEED=1 CFLAGS=-O0"


class Commands(InCourse):
    start = ("store",)

    def test_from_the_empty_file_to_a_pass(self):
        self.expect(CHECK, r"store\.c has no \w+\(\) yet", status=1)
        self.expect_hints("./raftLab_test.sh hint 4B", "4B")
        self.expect(CHECK.replace("Clerk", "Clrek"), r"Did you mean TestClerk\?", status=2)
        shutil.copy(Path(__file__).with_name("store.c"), self.folder)
        self.expect(CHECK, "1 passed, 0 failed")


if __name__ == "__main__":
    suite.main()
