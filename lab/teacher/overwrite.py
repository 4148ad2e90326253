# SPDX-License-Identifier: Apache-2.0
"""Decides whether --output may replace a file. A report has no room for a checksum, so it is
recognised by its form."""

import json
import os
import re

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
    return (
        not text.strip()
        or bool(JSON.match(text) or JUNIT.match(text))
        or is_table(text)
        or is_csv(text)
        or is_gradescope(text)
    )


def is_table(text: str) -> bool:
    return any(
        re.match("  +".join(say(lang, word) for word in ("file", "verdict", "points")) + "  ", text)
        for lang in ("en", "zh")
    )


def is_csv(text: str) -> bool:
    """A table to which a teacher has added a column is the teacher's."""
    found = CSV.match(text)
    ours = {
        "",
        *LABELS,
        *(step.name for course in [*courses.known(), *HUNTS] for step in course.table),
    }
    return bool(found and ours.issuperset(",".join(found.groups("")).split(",")))


def is_gradescope(text: str) -> bool:
    """An autograder may first write a result with no points, in case the grader fails."""
    try:
        found = json.loads(text)
    except (ValueError, RecursionError):
        return False
    return isinstance(found, dict) and (
        found.get("score") == 0 or {"score", "stdout_visibility"} <= set(found)
    )
