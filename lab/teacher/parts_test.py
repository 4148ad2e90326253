# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: tree
"""--parts with the real graders, in each kind of course."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from lab.base import suite, testing
from lab.grader import courses
from lab.grader.whole_file import tester
from lab.grader.whole_file.points import penalty


def solution(path):
    return (suite.TOP / path).read_text(encoding="utf-8")


class Parts(unittest.TestCase):
    def setUp(self):
        self.top = Path(testing.enter(self, tempfile.TemporaryDirectory()))

    def on_gradescope(self, course, parts, files):
        """Returns: the score and the maximum."""
        for name, text in files.items():
            (self.top / Path(name).name).write_text(text, encoding="utf-8")
        command = ["sh", suite.TOP / "raftLab_test.sh", "--grade", "--format", "gradescope"]
        output = subprocess.check_output([*command, "--course", course, "--parts", parts, self.top])
        results = json.loads(output)
        return results["score"], sum(test["max_score"] for test in results["tests"])

    def with_only(self, name, written):
        """Our solution, in which only these steps are filled in."""
        course = courses.make(name)
        files = course.handed_out([step for step in course.table if not written(step)])
        return {name: files[name].decode() for name in course.files}

    def test_blanks(self):
        files = self.with_only("blanks", lambda step: step.id in ("e1", "r4"))
        self.assertEqual((15, 45), self.on_gradescope("blanks", "replication", files))

    def test_rules(self):
        wrong = solution("lab/courses/rules/rules.c").replace("entry_term == my_term;", "true;")
        self.assertEqual((10, 25), self.on_gradescope("rules", "1,may_commit", {"rules.c": wrong}))

    @suite.thorough("it builds the tests of functions")
    def test_functions(self):
        files = self.with_only("functions", lambda step: step.part == "2ac")
        self.assertEqual((9, 9), self.on_gradescope("functions", "2AC", files))
        self.assertEqual((9, 21), self.on_gradescope("functions", "2ac,2b,raft_new", files))

    @suite.thorough("it runs all seeds of a part")
    def test_figure2(self):
        files = {"figure2.c": solution("lab/courses/figure2/figure2.c")}
        self.assertEqual((20, 20), self.on_gradescope("figure2", "3A", files))


class PartsThatRun(unittest.TestCase):
    def judged(self, unsafe, slow=""):
        """Grades 3B with a tester whose parts have a failing test if they are unsafe.
        Returns: the points, and the parts that have run."""
        course = courses.make("figure2")
        ran = []

        def table(_program, marker, *_flags, **_options):
            ran.append(marker)
            if marker == slow:
                raise tester.TooLong([])
            passed = tester.Row(f"TestA{marker}", "passed", 1, "", "", points=2)
            failed = tester.Row(f"TestB{marker}", "failed", 1, "", "", points=1, is_unsafe=True)
            return [passed, failed] if marker in unsafe else [passed]

        with (
            mock.patch.multiple(tester, table=table, not_run=lambda *_: []),
            mock.patch.multiple(course, _link=mock.DEFAULT, _add_memory_error=mock.DEFAULT),
            mock.patch("lab.grader.whole_file.course.add_explanation"),
        ):
            verdict = course.judge({"figure2.c": ""}, "figure2.c", "en", 60, ["3b"])
        self.assertEqual(["3b"], list(verdict.steps))
        return verdict.points, set(ran)

    def test_other_parts_do_not_run(self):
        self.assertEqual((30, {"3B"}), self.judged(unsafe=["3A", "3C"]))

    def test_the_first_unsafe_part_pays_as_in_the_whole_course(self):
        paid = 20 - penalty(courses.make("figure2").table)
        self.assertEqual((20, {"3A", "3B"}), self.judged(unsafe=["3A", "3B"]))
        self.assertEqual((paid, {"3A", "3B"}), self.judged(unsafe=["3B"], slow="3A"))


if __name__ == "__main__":
    suite.main()
