# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: InC InPython
# reads: tree
"""The commands that explain a failure, each typed once in a student's folder."""

from pathlib import Path

from lab.base import suite
from lab.quality.commands_testing import InCourse, type_in

HERE = Path(__file__).parent
# Without optimisation, the tester builds in half the time.
ONE_RUN = "TestInitialElection3A SEED=1 CFLAGS=-O0"
OWN_VOTE = "r->voted_for = r->me;"


class InC(InCourse):
    start = ("figure2",)

    def write_with(self, solution, code):
        text = (HERE / solution).read_text(encoding="utf-8")
        self.write("figure2.c", text.replace(OWN_VOTE, OWN_VOTE + code))

    def check_failure(self):
        self.expect(f"./raftLab_test.sh {ONE_RUN}", "0 passed, 1 failed", status=1)
        self.expect_hints("./raftLab_test.sh hint", "3A")
        output = type_in(self.folder, "./raftLab_test.sh timeline")
        page = output.rpartition("browser: ")[2].strip()
        self.assertIn("TestInitialElection3A", self.read(page))
        suite.need_gdb()
        self.expect("./raftLab_test.sh gdb", r"( at figure2\.c:\d+.*?\(gdb\).*){2}", typed="run\n")

    def test_a_failure(self):
        self.write_with("figure2.c", "r->role = LEADER;")
        self.check_failure()

    def test_a_failure_with_threads(self):
        self.write_with("figure2_threads.c", "pthread_mutex_lock(&r->mu);")
        self.check_failure()

    def test_sanitize(self):
        self.write_with("figure2.c", "char two[2], *volatile p = two; p[2] = 0;")
        self.expect(f"./raftLab_test.sh sanitize {ONE_RUN}", "stack-buffer-overflow", status=1)


class InPython(InCourse):
    start = ("figure2", "--python")

    def test_the_debugger(self):
        solution = (HERE / "figure2.py").read_text(encoding="utf-8")
        self.write("figure2.py", solution + "Raft.tick = lambda self: 1 / 0\n")
        line = f"./raftLab_test.sh gdb {ONE_RUN}"
        self.expect(line, r"ZeroDivisionError.*\(Pdb\)", typed="quit\n")


if __name__ == "__main__":
    suite.main()
