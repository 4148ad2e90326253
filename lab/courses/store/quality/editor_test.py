# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
# packages: clangd
"""clangd and VS Code in this course's handout."""

from lab.base import suite
from lab.quality import editor_testing


class Editor(editor_testing.WithTester):
    course = "store"
    files = ("store.c",)
    test = "TestBasic4A"
    statement = "rsm->applied = index;"
    mistake = (statement, "rsm->applied = *(volatile int *)NULL;")
    function = "rsm_apply"
    cause = "(?i)null"

    def test_the_students_own_raft_gets_its_mark(self):
        self.solve()
        raft = self.top / "figure2.c"
        before, start, rest = raft.read_text(encoding="utf-8").partition("bool raft_start(")
        head, body = rest.split("{", 1)
        line = (before + head).count("\n") + 1
        for wrong in ("*(volatile int *)NULL = 1;", "void missing(void); missing();"):
            raft.write_text(f"{before}{start}{head}{{{wrong}{body}", encoding="utf-8")
            _, output, _ = self.task("Check")
            self.assertIn(f"\nfigure2.c:{line}: error: ", output)


if __name__ == "__main__":
    suite.main()
