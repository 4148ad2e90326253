# SPDX-License-Identifier: Apache-2.0
"""Decides whether --output may replace a file. A report has no room for a checksum, so it is
recognised by its form."""

import json
import os
import re
from contextlib import suppress

from lab.base.words import say
from lab.grader import courses
from lab.grader.notes import LABELS
from lab.teacher.file_names import HUNTS

HEAD = 1 << 20  # bytes that are enough to recognise a report
JSON = re.compile(r'\{"file": ".*", "verdict": "[\w-]+", "blame": \[')
JUNIT = re.compile(r'<\?xml [^>]*>\s*<testsuites(?: />|>\s*<testsuite [^>]* package="raftlab")')
CSV = re.compile(r"file,verdict,blame,points,(?:(.*),)?seconds,message(?:,course)?(?:,(.*))?\n")


def may_replace(path: str) -> bool:
    """Whether writing to a path loses nothing but an earlier report."""
    if not os.path.isfile(path) or os.path.abspath(path).startswith(("/dev/stdout", "/dev/fd/")):
        return True
    with open(path, "rb") as file:
        text = file.read(HEAD).decode(errors="replace")
    if not text.strip() or JSON.match(text) or JUNIT.match(text):
        return True
    return is_table(text) or is_csv(text) or is_gradescope(text)


def is_table(text: str) -> bool:
    for lang in ("en", "zh"):
        titles = [say(lang, key) for key in ("file", "verdict", "points")]
        if re.match("  +".join(titles) + "  ", text):
            return True
    return False


def is_csv(text: str) -> bool:
    """Whether the text is a CSV report to which the teacher has added no column."""
    found = CSV.match(text)
    if not found:
        return False

    ours = {"", *LABELS}
    for course in [*courses.known(), *HUNTS]:
        with suppress(ValueError):  # a faulty table matters only to its own course
            ours.update(step.name for step in course.table)
    steps, notes = found.groups("")
    return ours.issuperset(steps.split(",") + notes.split(","))


def is_gradescope(text: str) -> bool:
    try:
        found = json.loads(text)
    except (ValueError, RecursionError):
        return False
    if not isinstance(found, dict):
        return False
    # An autograder may first write a result with no points, in case the grader fails.
    if found.get("score") == 0:
        return True
    return "score" in found and "stdout_visibility" in found
