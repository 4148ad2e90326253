# SPDX-License-Identifier: Apache-2.0
# reads: manual testers
"""The check tells a beginner what to write and where, and explains the first slips."""

import io
import os
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from lab.base import lookalikes, suite, testing
from lab.base.description import read_all
from lab.base.toolchain import native
from lab.grader import courses
from lab.grader import verdict as v
from lab.grader.hints import read_task
from lab.grader.in_raft.blanks import Source
from lab.grader.in_raft.judge import Case
from lab.grader.in_raft.notice import code_in_comment
from lab.grader.in_raft.report import SCREEN_ROWS, Report
from lab.grader.source_text import read_source
from lab.grader.steps import FIRST

SOLVED = Source(read_source(suite.TOP / "raft/raft.c"))
EMPTY = Source(SOLVED.emptied())


def typed_below(number, code):
    lines = EMPTY.text.split("\n")
    lines.insert(number, code)
    return Source("\n".join(lines))


class EmptyStep(unittest.TestCase):
    @mock.patch.dict(os.environ, COLUMNS="80")
    def test_the_task_and_its_line_fit_the_screen(self):
        for step in EMPTY.table:
            found = v.all_alike(EMPTY.table, v.PASSED) | v.all_alike([step], v.EMPTY)
            verdict = v.Verdict("raft/raft.c", EMPTY.table, found)
            blank = EMPTY.blanks[step.id]
            for lang in ("en", "zh"):
                lines = Report(verdict, EMPTY, lang, io.StringIO()).lines()
                screen = "".join(lines[-SCREEN_ROWS:]).replace(" ", "")
                task = "".join(read_task(step, lang)).replace(" ", "")
                self.assertRegex(task, r"^[^`*]+[.。;]$")
                self.assertIn(task, screen)
                self.assertIn(f"raft/raft.c:{blank.ends - 1}", screen)

    def test_code_inside_a_comment(self):
        begins = EMPTY.blanks["e1"].begins
        for code, line in (
            ("r->election_elapsed++;", begins + 1),
            ("r->election_elapsed++; // one tick", begins + 1),
            (" * see f(), then x", 0),
        ):
            source = typed_below(begins, code)
            self.assertEqual(line, code_in_comment(source, source.blanks["e1"]))
        for blank in EMPTY.blanks.values():
            self.assertEqual(0, code_in_comment(EMPTY, blank))

    def test_code_in_a_comment_is_not_sent_to_its_own_line(self):
        reference = courses.make(FIRST).reference()
        for comments, names_line in (("", False), ("// one tick\n", True)):
            text = EMPTY.graft({"e1": comments + "// r->election_elapsed++;"})
            with Case(text, "raft/raft.c", reference, "en") as case:
                (slip,) = case.verdict().outside
            self.assertEqual(names_line, "in line" in slip.text, slip)

    @suite.slow
    def test_the_commands_of_the_server(self):
        done = native.run("sh", suite.TOP / "raftLab_test.sh", "build")
        self.assertEqual(2, done.returncode)
        self.assertIn("./bin/etcdctl put", done.stdout)


class FullWidth(unittest.TestCase):
    def setUp(self):
        self.folder = Path(testing.enter(self, tempfile.TemporaryDirectory()))

    def test_comments_and_strings_may_have_them(self):
        for name, text in (
            ("a.c", '\ufeff/* ；\n； */ f("\\"；"); // it\'s ；\n#if 0\n；\n#endif\n'),
            ("a.py", '"""；\n；"""\nｘ = f(\'；\') // 2  # ；\n'),
        ):
            self.assertEqual([], lookalikes.in_file(name, text, "en"))

    def test_a_whole_file_in_c(self):
        source = self.folder / "a.c"
        source.write_text("/* ， */\nint f(void) { return 1； }\n", encoding="utf-8")
        script = suite.TOP / "lab/tester/compile.sh"
        done = native.run("sh", script, source, self.folder / "a.o", "", "f", *native.compiler())
        self.assertEqual(1, done.returncode)
        self.assertIn("line 2: C does not know '；'; write ';'", done.stdout)

    def test_a_whole_file_in_python(self):
        source = self.folder / "a.py"
        source.write_text("if 4 // 2：\n    pass\n", encoding="utf-8")
        course = next(course for course in read_all().values() if course.python)
        script = suite.TOP / course.folder / "python/main.py"
        done = native.run(sys.executable, "-B", script, "unused.so", source, "unused")
        self.assertIn("line 1: Python does not know '：'; write ':'", done.stdout)


if __name__ == "__main__":
    suite.main()
