# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: tree
"""Each course accepts its solution in the words of C23. In the courses of raft/, no code of a
student's runs outside the sandbox."""

import itertools
import re
import tempfile
import unittest
from pathlib import Path

from lab.base import ctokens, lookalikes, suite, testing
from lab.base.suite import TOP
from lab.base.toolchain import native
from lab.courses.functions.source import bundle, unbundle
from lab.grader import courses
from lab.grader.cfile import CFile
from lab.grader.decisions.table import only_code
from lab.grader.steps import RAFT_C
from lab.grader.verdict import PASSED, TAMPERED

DECLARATION = re.compile(
    r"^(\t+)(bool |int |int64_t |size_t |raft_(?:id|term|index) |struct \w+ \*)"
    r"(\w+) = (?![^;]*\b\3\b)([^,;{\n]*);",  # with auto, a value can't mention its variable
    re.M,
)
# A quote and a brace follow the separator, in its line.
STATEMENTS = "constexpr int big = 1'000; if (big == '}') { unreachable(); }\n"
HELPER = f"""#include <stddef.h>
[[maybe_unused]] static typeof(1) helper(void *)
{{
{STATEMENTS}return nullptr == NULL;
}}
"""


def in_c23(text):
    """The same program. Its declarations have auto and typeof by turns."""
    forms = itertools.cycle(("{0}auto {2} = ({1})({3});", "{0}typeof({1}) {2} = {3};"))
    text = DECLARATION.sub(lambda found: next(forms).format(*found.groups()), text)
    return text.replace("NULL", "nullptr").replace("= {0}", "= {}")


def not_passed(verdict):
    steps = verdict.steps.values()
    return {step.id: (step.status, step.reason) for step in steps if step.status != PASSED}


def judged(name, text, only=None):
    """The verdict of a course in raft/."""
    course = courses.make(name)
    with course.case(text, RAFT_C, course.reference(), "en", only, course.build()) as case:
        return case.verdict()


class Readers(unittest.TestCase):
    def test_a_digit_separator_is_no_quote(self):
        line = "n = 1'000 + 0xf'f； c = u8'a'; /* it's */"
        self.assertEqual(["n", "=", "1'000", "+", "0xf'f", "；"], ctokens.code(line)[:6])
        self.assertEqual({0: ["；"]}, lookalikes.foreign(line))
        self.assertEqual("n = 1'000 + 0xf'f； c = ;", " ".join(only_code(line).split()))

    def test_a_type_or_an_attribute_is_no_name_of_a_function(self):
        text = HELPER + '[[deprecated("why")]] alignas(8) int other(void) { return 0; }'
        self.assertEqual(["helper", "other"], list(CFile(text).functions()))


class Solutions(unittest.TestCase):
    def check_in_raft(self, name):
        reference = courses.make(name).reference()
        texts = {id_: f"\n{STATEMENTS}{in_c23(text)}" for id_, text in reference.texts.items()}
        texts = {id_: text.replace("big", f"big_{id_}") for id_, text in texts.items()}
        self.assertEqual({}, not_passed(judged(name, reference.source.graft(texts))))

    def check_file(self, name, solution=""):
        course = courses.make(name)
        file = course.files[0]
        text = (TOP / course.folder / (solution or file)).read_text(encoding="utf-8")
        course.prepare("en")
        self.assertEqual({}, not_passed(course.judge({file: in_c23(text) + HELPER}, file, "en")))

    def test_blanks(self):
        self.check_in_raft("blanks")

    def test_rules(self):
        self.check_file("rules")

    @suite.thorough("it grades a whole solution")
    def test_functions(self):
        self.check_in_raft("functions")

    @suite.thorough("it grades four whole solutions")
    def test_the_other_files(self):
        for name in ("clients", "figure2", "store"):
            self.check_file(name)
        self.check_file("figure2", "figure2_threads.c")


class EarlyCode(unittest.TestCase):
    def setUp(self):
        self.mark = Path(testing.enter(self, tempfile.TemporaryDirectory()), "mark")
        self.leave_mark = f'FILE *f = fopen("{self.mark}", "w"); if (f) fclose(f);'

    def with_helper(self, helper):
        """The verdict on one right function, in a file that has this code, too."""
        files = unbundle(courses.make("functions").reference().source.text)
        files["raft/log.c"] += helper
        verdict = judged("functions", bundle(files), {"raft_log_last_index"})
        self.assertFalse(self.mark.exists())
        return verdict

    def test_a_blank_cannot_name_a_constructor(self):
        reference = courses.make("blanks").reference()
        is_clang = "__clang__" in native.cc("-dM", "-E", "-x", "c", "/dev/null")
        for attribute in ("[[gnu::constructor]]", "__attribute__((destructor))"):
            text = f"{attribute} void raft_become_leader(struct raft *);\n" + reference.texts["e1"]
            source = reference.source.graft(reference.texts | {"e1": text})
            verdict = judged("blanks", source, {"e1", "e2"})
            if is_clang:  # it ignores these attributes inside a function
                self.assertEqual(PASSED, verdict.steps["e1"].status)
            else:
                self.assertEqual(TAMPERED, verdict.steps["e1"].status)
                self.assertIn("before or after the tests", verdict.steps["e1"].reason)
            self.assertEqual(PASSED, verdict.steps["e2"].status)

    def test_a_helper_is_no_constructor(self):
        verdict = self.with_helper(f"[[gnu::constructor]] void f(void) {{ {self.leave_mark} }}\n")
        self.assertIn("before or after the tests", verdict.outside_failure.seen)

    def test_a_helper_replaces_no_function_of_libc(self):
        verdict = self.with_helper(
            f"char *getenv(const char *) {{ {self.leave_mark} return 0; }}\n"
        )
        self.assertEqual({}, not_passed(verdict))


if __name__ == "__main__":
    suite.main()
