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

    def check_hints(self, repair):
        *levels, symptoms = self.follow_hints("./raftLab_test.sh hint")
        self.assertEqual(["Hint 1", "Hint 2", "Hint 3"], [text[:6] for text in levels])
        self.assertEqual([False, False, True], [repair in text for text in levels])
        self.assertIn("a log takes too many bytes:", symptoms)
        self.expect("./raftLab_test.sh hint 3a", "^Hint 1 of 3 for TestInitialElection3A")
        self.expect("./raftLab_test.sh --lang zh hint 3A 2", "提示 2/3")
        self.expect_hints("./raftLab_test.sh hint 3B", "3B")

    def check_failure(self, repair):
        self.expect(f"./raftLab_test.sh {ONE_RUN}", "0 passed, 1 failed", status=1)
        self.check_hints(repair)
        output = type_in(self.folder, "./raftLab_test.sh timeline")
        page = output.rpartition("browser: ")[2].strip()
        self.assertIn("TestInitialElection3A", self.read(page))
        suite.need_gdb()
        self.expect("./raftLab_test.sh gdb", r"( at figure2\.c:\d+.*?\(gdb\).*){2}", typed="run\n")

    def test_a_failure(self):
        self.write_with("figure2.c", "r->role = LEADER;")
        self.check_failure("Count each server once")

    def test_a_failure_with_threads(self):
        self.write_with("figure2_threads.c", "pthread_mutex_lock(&r->mu);")
        self.check_failure("lock only on one side")

    def test_sanitize(self):
        self.write_with("figure2.c", "char two[2], *volatile p = two; p[2] = 0;")
        self.expect(f"./raftLab_test.sh sanitize {ONE_RUN}", "stack-buffer-overflow", status=1)


class WithoutHints(InCourse):
    start = ("figure2",)

    def test_such_a_failure_gets_the_list(self):
        text = (HERE / "figure2.c").read_text(encoding="utf-8")
        self.write("figure2.c", text.replace(OWN_VOTE, OWN_VOTE + "random_between(2, 1);"))
        self.expect(f"./raftLab_test.sh {ONE_RUN}", "low is greater than high", status=1)
        self.expect("./raftLab_test.sh hint", "has no hint of its own")
        self.expect_hints("./raftLab_test.sh hint", "3A")


class InPython(InCourse):
    start = ("figure2", "--python")

    def test_the_debugger(self):
        solution = (HERE / "figure2.py").read_text(encoding="utf-8")
        self.write("figure2.py", solution + "Raft.tick = lambda self: 1 / 0\n")
        line = f"./raftLab_test.sh gdb {ONE_RUN}"
        self.expect(line, r"ZeroDivisionError.*\(Pdb\)", typed="quit\n")
        self.expect("./raftLab_test.sh hint", "^Hint 1 .* traceback")


if __name__ == "__main__":
    suite.main()
