# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""Grades work from a teacher's own handout, and in a tree with an optional step or hidden test."""

import json
import os
import re
import shlex
from dataclasses import replace
from functools import partial
from pathlib import Path
from unittest import mock

from lab.base import suite, testing, tree_files
from lab.base.git import Repository, says
from lab.courses.functions.labs import functions_of, labs_named
from lab.courses.functions.source import Functions
from lab.grader import courses, given, published, stamp, steps
from lab.grader import verdict as v
from lab.hunts import seeds
from lab.teacher import grade, other_tree, students
from lab.teacher.gradebook.gradebook_test import CODE, Class, answer, code, fake_verdict

TABLE = Path(steps.TABLE).read_text(encoding="utf-8")
OTHER_POINTS = TABLE.replace("Step1\t5", "Step1\t7")


def folder(table, handed_out=None):
    """The files of Ann's folder. handed_out: the table that her handout had, if it was another."""
    sums = given.as_list({given.digest((handed_out or table).encode())})
    files = {"raft/raft.c": code(), f"{steps.FOLDER}/steps.tsv": table, f"lab/{given.LIST}": sums}
    return {f"Ann/{name}": content for name, content in files.items()}


class Adapted(Class):
    def printed(self, files):
        """The output with a class list, and without one."""
        self.enrol("Name", "Ann", "Bo")
        self.pack("code.zip", files | {"Bo/raft.c": code("e5")})
        return self.grade("--class", "names.txt", "code.zip"), self.grade("code.zip")

    def test_other_points_are_named_and_change_no_grade(self):
        for printed in self.printed(folder(OTHER_POINTS)):
            self.assertRegex(
                printed, r"(?m)other points.*: 7 for step e1 \(here 5\)\. .*Ann/raft/raft.c$"
            )
        self.assertEqual(["100", "90"], list(self.imported(CODE, "name").values()))

    def test_only_a_teachers_points_get_the_warning(self):
        retitled = TABLE.replace("A tick passes", "Time")
        for files in (folder(TABLE), folder(retitled), folder(OTHER_POINTS, handed_out=TABLE)):
            self.assertNotRegex("".join(self.printed(files)), "other points|lacks")

    def test_an_optional_step_is_no_problem(self):
        course = type(courses.make(steps.FIRST))
        table = [replace(step, points=0) if step.id == "e5" else step for step in course.table]
        with mock.patch.object(course, "table", table):
            _, text = self.printed({"Ann/raft.c": code()})
            junit = self.grade("--format", "junit", "code.zip")
        self.assertRegex(text, r"Bo/raft.c +pass +90 (?s:.*)\(optional\): failed")
        self.assertEqual(["skipped"], re.findall("<(skipped|failure) ", junit))
        feedback = "".join(path.read_text() for path in Path().glob("*feedback*/*Bo*"))
        self.assertRegex(feedback, r"(?s)failed \(optional\).*All required steps passed")


class Held(Class):
    """Ann's work gets no grade, until the teacher follows the advice."""

    def setUp(self):
        super().setUp()
        self.enrol("Name", "Ann")

    def points(self, *options):
        self.output = self.grade("--class", "names.txt", *options, "code.zip", status=None)
        return self.rows()[1][2]

    def assert_held(self, cause, *options):
        """Returns: the options that the message advises first."""
        self.assertEqual("", self.points(*options))
        self.assertRegex(self.output, f"No grade for .*{cause}")
        self.assertNotIn("if you accept", self.output)
        report = self.grade("--json", "--output", "report.json", *options, "code.zip", status=2)
        self.assertEqual(0, json.loads(Path("report.json").read_bytes())["points"])
        return shlex.split(re.search(r'--labs ".*?"|--any-handout', report)[0])


class OtherTree(Held):
    def test_a_blank_that_the_tree_lacks(self):
        text = code() + "/* RaftLab Election Step7: beat. */ /* RaftLab Election Step7 end */"
        self.pack("code.zip", {"Ann/raft.c": text})
        self.assertEqual("100", self.points(*self.assert_held("lacks Election Step7")))
        self.assert_held("lacks Election Step7")  # the verdict is in the cache now

    def test_a_teachers_points_in_each_course(self):
        for name in courses.ALL:
            course = courses.make(name)
            if courses.ALL[name].is_in_raft:
                text = course.handed_out()[course.files[0]].decode()
            else:
                text = (suite.TOP / course.folder / course.files[0]).read_text(encoding="utf-8")
            text = stamp.replaced(text, course.files[0], stamp.Stamp(name, 77, "0123abcd"))
            self.pack("code.zip", {f"Ann/{course.files[0]}": text})
            self.assert_held(r"a teacher's points \(77 in all\)")

    def test_a_tree_with_corrected_points_grades_and_says_so(self):
        text = stamp.replaced(code(), "raft.c", stamp.Stamp("blanks", 77, "0123abcd"))
        self.pack("code.zip", {"Ann/raft.c": text})
        with mock.patch.dict(stamp.OURS, blanks="another"):
            self.assertEqual("100", self.points())
        self.assertIn("77 in all (here 100)", self.output)
        line = f"{tree_files.state()}: blanks, with a maximum of 100"
        self.assertIn(line, self.output)
        self.assertIn(line, Path("grades.html").read_text(encoding="utf-8"))

    def test_a_hunt_without_a_seed_in_a_tree_with_one(self):
        self.pack("code.zip", {"Ann/answer.txt": answer("Ann")})
        self.assertEqual("1", self.points())
        seeds.store("a seed of this teacher")
        self.assertEqual("1", self.points(*self.assert_held("may be forged")))

    def test_hidden_tests_on_another_branch(self):
        tree = self.top / "tree"
        tree.mkdir()
        repository = Repository(tree)
        repository.run("init", "-q")
        repository.run("commit", "--allow-empty", "-m", "The class")
        added = {"ours": "e1/more_test.c", "grading": "e1/hidden_test.c"}
        testing.enter(self, mock.patch.object(other_tree, "TOP", tree))
        testing.enter(self, mock.patch.object(other_tree, "says", partial(says, folder=tree)))
        testing.enter(self, mock.patch.object(tree_files, "has_repository", return_value=True))
        self.addCleanup(other_tree.hidden_elsewhere.cache_clear)
        self.pack("code.zip", {"Ann/raft.c": code()})

        for branch, name in added.items():
            other_tree.hidden_elsewhere.cache_clear()
            self.assertEqual("100", self.points())
            repository.run("switch", "-c", branch)
            path = tree / steps.FOLDER / name
            path.parent.mkdir(parents=True)
            path.write_text("LAB_TEST(e1_more)", encoding="utf-8")
            repository.run("add", ".")
            repository.run("commit", "-m", "A test")
            repository.run("switch", "main")
        other_tree.hidden_elsewhere.cache_clear()
        self.assertEqual("100", self.points(*self.assert_held("grading has hidden tests")))
        repository.run("switch", re.search(r"branch (\w+)", self.grade("code.zip", status=2))[1])
        other_tree.hidden_elsewhere.cache_clear()
        self.assertEqual("100", self.points())

    def test_a_machine_without_the_sandbox(self):
        grade.filters_system_calls.return_value = False
        self.pack("code.zip", {"Ann/raft.c": code()})
        printed = self.grade("--class", "names.txt", "code.zip", status=2)
        self.assertEqual([], self.graded)
        self.type_letters(0)
        self.grade("--class", "names.txt", "out")
        with mock.patch.dict(os.environ, re.findall(r"(RAFTLAB_\w+)=(\w+)", printed)):
            self.assertEqual("100", self.points())


@suite.slow
class Labs(Held):
    def setUp(self):
        super().setUp()
        self.course = courses.make("functions")
        self.table = self.course.table
        self.addCleanup(students.is_worked.cache_clear)
        for name in ("table", "labs"):  # --labs changes the class
            testing.enter(
                self, mock.patch.object(type(self.course), name, getattr(self.course, name))
            )

    def grade(self, *arguments, **options):
        students.is_worked.cache_clear()
        return super().grade(*arguments, **options)

    def hand_in(self, empty):
        table = [function for function in self.table if function.id in empty]
        files = self.course.handed_out(table)
        self.pack("code.zip", {f"Ann/{name}": files[name] for name in self.course.files})

    def pretend(self, submissions):
        for one in submissions:
            bodies = Functions(one.course.as_text(one.files), one.course.table).blanks
            found = {
                id_: v.StepVerdict(id_, v.PASSED if body.filled else v.EMPTY)
                for id_, body in bodies.items()
            }
            verdict = v.Verdict(one.name, one.course.table, found, course="functions")
            yield grade.Outcome(one.name, verdict)

    def test_an_untouched_lab_earns_nothing(self):
        self.hand_in(functions_of(labs_named(["safety"])))
        self.assertEqual("0", self.points(*self.assert_held("its handout has given")))
        self.assertIn("functions safety, with a maximum of 16", self.output)

    def test_a_lab_whose_written_functions_equal_ours(self):
        self.hand_in(["raft_log_maybe_commit"])
        self.assertEqual(["--labs", "safety"], self.assert_held("its handout has given"))

    def test_the_one_file_of_a_lab(self):
        for lab, name in ("ready", "raft/rawnode.c"), ("groups", "raft/extra/multi.c"):
            empty = functions_of(labs_named([lab]))
            files = self.course.handed_out([one for one in self.table if one.id in empty])
            self.pack("code.zip", {f"Ann/{name}": files[name]})
            self.assertEqual(["--labs", lab], self.assert_held("its handout has given"))

    def test_the_wrong_lab(self):
        self.hand_in(functions_of(labs_named(["safety"])))
        advice = self.assert_held("its handout has given", "--labs", "ready")
        self.assertEqual(["--labs", "safety"], advice)

    def test_the_whole_course_needs_no_option(self):
        ids = [function.id for function in self.table]
        for empty in (ids, ids[-20:], ["raft_tick_election"]):
            self.hand_in(empty)
            points = sum(function.points for function in self.table if function.id not in empty)
            self.assertEqual(str(points), self.points())


class HiddenTest(Class):
    def setUp(self):
        super().setUp()
        hidden = self.top / "hidden_test.c"
        hidden.write_text("LAB_TEST(e1_high_term)\n{\n}\n", encoding="utf-8")
        self.files = mock.patch.object(published, "hidden_files", return_value=[str(hidden)])
        self.enrol("Name", "Ann")
        self.pack("code.zip", {"Ann/raft.c": code("e1")})
        self.test = "e1_high_term"

    def pretend(self, submissions):
        for one in submissions:
            verdict = fake_verdict(one)
            verdict.steps["e1"].failures = [v.Failure(self.test, "fail", seen="term 2027")]
            verdict.steps["e2"].warning = f"a slip in {self.test}"
            yield grade.Outcome(one.name, verdict)

    def on_gradescope(self, *options, status=0):
        """Returns: all results, and those that the student sees at once."""
        output = ("--format", "gradescope", "--output", "results.json")
        self.grade(*options, *output, "code.zip", status=status)
        results = json.loads(Path("results.json").read_bytes())
        visible = [test for test in results["tests"] if test["visibility"] == "visible"]
        return results, results["output"] + str(visible)

    def test_gradescope_needs_the_course(self):
        results, shown = self.on_gradescope(status=2)
        self.assertEqual(0, results["score"])
        results, _ = self.on_gradescope(re.search(r"--\w+", shown)[0], "blanks")
        self.assertEqual(95, results["score"])

    def test_gradescope_shows_it_after_the_due_date(self):
        self.assertIn("term 2027", self.on_gradescope("--course", "blanks")[1])
        with self.files:
            results, shown = self.on_gradescope("--course", "blanks")
        self.assertNotRegex(shown, "e1_high_term|term 2027")
        self.assertRegex(results["tests"][0]["output"], "term 2027.*\nOnly the grader .*$")

    def test_the_feedback_gives_a_command_only_for_a_test_that_she_has(self):
        for number, (self.test, is_hidden) in enumerate((("e1_high_term", True), ("e1_a", False))):
            self.pack("code.zip", {"Ann/raft.c": code("e1", str(number))})
            with self.files:
                self.grade("--class", "names.txt", "code.zip")
            text = Path("grades-feedback/Ann.txt").read_text(encoding="utf-8")
            self.assertEqual(is_hidden, "Only the grader has this test" in text)
            self.assertEqual(not is_hidden, bool(re.search(r"raftLab_test\.sh|web page", text)))


if __name__ == "__main__":
    suite.main()
