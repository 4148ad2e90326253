# SPDX-License-Identifier: Apache-2.0
"""Checks that the failures of wrong answers lead to hints."""

import tempfile
import unittest
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from lab.base.toolchain import native
from lab.grader import hints
from lab.grader.whole_file import tester
from lab.mutants.answers import Answer
from lab.student.whole_file.make import read_fields


def topics_of(name: str, answer: Answer) -> list[str]:
    """The topics of the first failure or warning in the answer's tests; [] if there is none."""
    its_tester = tester.called(name)
    with tempfile.TemporaryDirectory(prefix="raftlab.") as scratch:
        source = Path(scratch, f"{name}.c")
        program = Path(scratch, "test")
        remembered = Path(scratch, "failure")
        source.write_text(answer.text, encoding="utf-8")
        tester.link(source, program, its_tester, "-w", "-O0", "-g0")
        for test in answer.caught_by:
            native.run(program, test, "--jobs", "1", "--seeds", "20", "--remember", remembered)
            if remembered.exists():
                return read_fields(remembered)["Topics"].split("; ")
    return []


def check_bank(case: unittest.TestCase, name: str, answers: Sequence[Answer]) -> set[str]:
    """Each topic has its three hints, and at most one answer in ten gets only the list.
    Returns: the topics."""
    case.assertTrue(answers, "the bank has no wrong answers")
    native.make(name)
    with ThreadPoolExecutor(2) as pool:
        found = list(pool.map(lambda answer: topics_of(name, answer), answers))
    topics = {topic for its_topics in found for topic in its_topics if topic}
    known = hints.by_topic(hints.topic_folders(name, has_threads=True), "en")
    case.assertEqual(set(), topics - set(known))

    pairs = zip(answers, found, strict=True)
    listed = [answer.name for answer, its_topics in pairs if not any(its_topics[:1])]
    print(f"{len(listed)} of {len(answers)} get only the list:", *listed)
    case.assertLessEqual(10 * len(listed), len(answers))
    return topics
