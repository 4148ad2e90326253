# SPDX-License-Identifier: Apache-2.0
# make test-all
"""In every course, the explained failure is on a screen of 80 by 24 when the command ends."""

import math
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.base.layout import width
from lab.base.suite import TOP
from lab.grader import courses
from lab.mutants.answers import read_answers, rounds
from lab.mutants.blank_answers import read_blank_answers
from lab.quality import prebuilt

COLUMNS = 80
ROWS = 23  # the shell's prompt takes the last one
COLOUR = re.compile(r"\x1b\[[0-9;]*[mK]")
# The first line of an explanation, in English or Chinese.
OF_A_STEP = re.compile(r"^\S.* (?:failed|未通过) .*\n {6}\S", re.M)
OF_A_TESTER = re.compile(r"^ *(?:FAILED|失败|warning: with seed|警告：种子)", re.M)
OF_A_RULE = re.compile(r"^(?:Rule|规则) \d", re.M)
ANSWERS_OF_A_TESTER = 4


def screen_after(output):
    """The last lines. A long line takes several rows."""
    shown = []
    rows = 0
    for written in reversed(COLOUR.sub("", output).rstrip().split("\r\n")):
        line = written.rpartition("\r")[2]  # the rest has been overwritten
        rows += max(1, math.ceil(width(line) / COLUMNS))
        if rows > ROWS:
            break
        shown.insert(0, line)
    return "\n".join(shown)


class Screen(unittest.TestCase):
    def start(self, name):
        self.folder = Path(testing.enter(self, tempfile.TemporaryDirectory()), name)
        command = ["sh", "raftLab_test.sh", "start", name, self.folder]
        subprocess.run(command, cwd=TOP, check=True, stdout=subprocess.DEVNULL)
        return courses.make(name)

    def expect_on_screen(self, command, explanation, what):
        for lang in ("en", "zh"):
            env = {"COLUMNS": str(COLUMNS), "RAFTLAB_LANG": lang}
            output = testing.on_terminal(*command, cwd=self.folder, **env)
            with self.subTest(answer=what, lang=lang):
                self.assertRegex(screen_after(output), explanation)

    def check_steps(self, course, answers, *args):
        """One wrong step among empty ones, and then several wrong steps."""
        prebuilt.copy_base(self.folder, course.name)
        files = {name: (self.folder / name).read_text(encoding="utf-8") for name in course.files}
        empty = course.source(course.as_text(files), course.table)
        several = next(rounds(answers, lambda answer: answer.step, most=4))
        for chosen in (several[:1], several):
            text = empty.graft({answer.step: answer.text for answer in chosen})
            for name, part in course.gather(text, lambda _: "").items():
                (self.folder / name).write_text(part, encoding="utf-8")
            self.expect_on_screen(["sh", "raftLab_test.sh", *args], OF_A_STEP, len(chosen))

    def test_the_first_course(self):
        course = self.start(courses.FIRST)
        answers = read_blank_answers(TOP, course.table)
        self.check_steps(course, [one for one in answers if one.verdict == "fail"])

    def test_other_courses_in_raft(self):
        for name, described in courses.ALL.items():
            if described.is_in_raft and name != courses.FIRST:
                course = self.start(name)
                wrong = [one for one in read_answers(course) if one.is_wrong]
                self.check_steps(course, [one for one in wrong if one.step != "raft_new"], "2aa")

    def test_courses_with_a_tester(self):
        for name in courses.WITH_TESTERS:
            course = self.start(name)
            wrong = [one for one in read_answers(course) if one.is_wrong]
            for answer in wrong[:: math.ceil(len(wrong) / ANSWERS_OF_A_TESTER)]:
                (self.folder / course.files[0]).write_text(answer.text, encoding="utf-8")
                command = ["make", "-s", f"ARGS={answer.caught_by[0]}"]
                self.expect_on_screen(command, OF_A_TESTER, answer.name)

    def test_courses_that_begin_with_a_wrong_answer(self):
        for name, described in courses.ALL.items():
            if not described.is_in_raft and not described.has_tester:
                course = self.start(name)
                for step in course.table:
                    self.expect_on_screen(["sh", "raftLab_test.sh", step.id], OF_A_RULE, step.id)


if __name__ == "__main__":
    suite.main()
