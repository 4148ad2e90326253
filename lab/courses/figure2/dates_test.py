# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
"""The content of a student's file decides, and never its date."""

from lab.base import suite
from lab.courses.figure2.dates_testing import Dates

ELECTION = "TestInitialElection3A SEED=1 CFLAGS=-O0"


class InC(Dates):
    start = ("figure2",)

    def test_a_check(self):
        self.check("figure2.c", "figure2/figure2.c", ELECTION)
        header = self.read("figure2.h")
        self.addCleanup(self.move_in, "figure2.h", header)
        self.move_in("figure2.h", header + "struct mine;")
        self.expect(f"./raftLab_test.sh {ELECTION}", r"figure2\.h was changed", status=1)

    def test_threads(self):
        self.check("figure2.c", "figure2/figure2_threads.c", ELECTION)

    def test_sanitize(self):
        self.check("figure2.c", "figure2/figure2.c", f"sanitize {ELECTION}")


class InPython(Dates):
    start = ("figure2", "--python")

    def test_the_debugger(self):
        self.check("figure2.py", "figure2/figure2.py", f"gdb {ELECTION}", status=2)


if __name__ == "__main__":
    suite.main()
