# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: figure2
# reads: tree
"""The failures of the wrong answers have hints."""

import unittest

from lab.base import suite
from lab.base.toolchain import native
from lab.courses.figure2.answers_testing import SOLUTION, TESTER, Program
from lab.courses.figure2.hints_testing import check_bank
from lab.grader import courses
from lab.grader.whole_file import tester
from lab.mutants.answers import Answer, read_answers
from lab.mutants.entries import read_folder
from lab.mutants.mutation import changes_of, patched
from lab.student.whole_file.make import read_fields

COURSE = tester.called("figure2").course


def with_threads():
    solution = (COURSE / "figure2_threads.c").read_text(encoding="utf-8")
    for entry in read_folder(COURSE / "answers/threads"):
        if "caught by" in entry.fields:
            text = patched(solution, changes_of(entry.text), "the solution")
            yield Answer(entry.name, entry.fields, text)


class Hints(unittest.TestCase):
    def test_the_wrong_answers(self):
        answers = [one for one in read_answers(courses.make("figure2")) if one.is_wrong]
        check_bank(self, "figure2", answers)

    def test_the_wrong_answers_with_threads(self):
        topics = check_bank(self, "figure2", list(with_threads()))
        self.assertLessEqual({"data race", "deadlock", "overlap", "late threads"}, topics)


class MemoryErrors(Program):
    def topics(self, text, test, lang):
        """Those of a student's run, which repeats a failure with sanitizers."""
        program = self.build(text, "-w")
        try:
            sanitized = tester.link_sanitized(self.folder / "figure2.c", TESTER)
            tester.memory_error(sanitized, "--list")
        except native.NotBuilt:
            suite.skip("the sanitizers do not work here")
        remembered = self.folder / "failure"
        arguments = (test, "--seed", "1", "--sanitized", sanitized, "--remember", remembered)
        native.run(program, *arguments, RAFTLAB_LANG=lang, ASAN_OPTIONS="detect_leaks=0")
        return read_fields(remembered)["Topics"]

    def test_a_broken_rule_keeps_its_hints_in_both_languages(self):
        text = SOLUTION.replace(
            "note_match(r, peer, args->prev_log_index + args->n_entries)",
            "note_match(r, peer, r->next_index[peer] - 1 + args->n_entries)",
        )
        for lang in ("en", "zh"):
            with self.subTest(lang):
                topics = self.topics(text, "TestConcurrentStarts3B", lang)
                self.assertEqual("Leaders 3, 4; memory error", topics)


if __name__ == "__main__":
    suite.main()
