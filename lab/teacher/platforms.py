# SPDX-License-Identifier: Apache-2.0
"""Parses the prefix that a course platform puts before the name of a student's file or folder.
platforms_test.py has a table of examples for each platform."""

import contextlib
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

MOODLE = "Moodle"
BLACKBOARD = "Blackboard"
GRADESCOPE = "Gradescope"
CANVAS = "Canvas"

TIME = r"\d{4}(?:-\d\d){5}"
CANVAS_USER = r"(?P<owner>(?:late_)?(?:(?P<name>.+?)(?:[-_]late)?_)??(?P<number>\d+))"
CANVAS_ANONYMOUS = r"(?P<owner>(?:late_)?anon_(?:late_)?[a-z0-9]+)"
CANVAS_FILE = r"_(?:late_)?(?:(?P<upload>\d{2,})_(?=.)|(?=(?:text|link)\.html$))"
# The first pattern that matches decides. The groups are fields of Prefix.
PATTERNS = (
    (MOODLE, r"(?P<owner>(?P<name>.*?)(?:_(?P<number>\d+))?)_assignsubmission(?:_[a-z]+)?_?"),
    (BLACKBOARD, r"(?P<owner>(?P<name>.+?)_attempt_(?P<time>\d{4}[-\d]+))_?"),
    # Other languages have another word for "attempt".
    (BLACKBOARD, rf"(?P<owner>(?P<name>.+?)(?:_[^_]+)?_(?P<time>{TIME}))(?:_|$|(?=\.txt$))"),
    (GRADESCOPE, r"(?P<owner>submission_\d+)$"),
    (CANVAS, CANVAS_ANONYMOUS + CANVAS_FILE),
    (CANVAS, CANVAS_USER + CANVAS_FILE),
)
LATE = re.compile(r"(?<![^-_])late_", re.I)


@dataclass(frozen=True)
class Prefix:
    """The parts of a name that a platform has made. A part that is missing is empty."""

    platform: str
    owner: str  # the same for all files of one attempt
    rest: str  # the name that the student gave the file
    name: str  # of the student; Blackboard has TITLE_USERNAME
    number: str  # Moodle's participant, or Canvas's user
    upload: str  # Canvas's number of the file
    time: datetime | None
    is_late: bool  # by Canvas's mark


def prefix_of(name: str) -> Prefix | None:
    for platform, pattern in PATTERNS:
        if match := re.match(pattern, name, re.I | re.S):
            return _prefix(platform, match)
    return None


def _prefix(platform: str, match: re.Match[str]) -> Prefix:
    parts = match.groupdict("")
    time = None
    with contextlib.suppress(ValueError):
        time = datetime.strptime(parts.get("time", ""), "%Y-%m-%d-%H-%M-%S")
    is_late = platform == CANVAS and bool(LATE.search(match[0]))
    return Prefix(
        platform=platform,
        owner=LATE.sub("", parts["owner"]) if is_late else parts["owner"],
        rest=match.string[match.end() :],
        name=parts.get("name", ""),
        number=parts.get("number", ""),
        upload=parts.get("upload", ""),
        time=time,
        is_late=is_late,
    )


def without_prefixes(names: Sequence[str]) -> list[tuple[str, str]]:
    """Splits each name in a folder into its owner and the rest. Without a prefix, the owner is
    empty."""
    prefixes = [prefix_of(name) for name in names]

    # Names such as lab_01_2027001_raft.c look like Canvas's. But with Canvas, the files of a
    # student all have different numbers and different names.
    counts: Counter[tuple[str, str]] = Counter()
    for prefix in prefixes:
        if prefix and prefix.upload:
            counts[prefix.owner, prefix.upload] += 1
            counts[prefix.owner, prefix.rest] += 1
    lookalikes = {owner for (owner, _), count in counts.items() if count > 1}

    parts = []
    for name, prefix in zip(names, prefixes, strict=True):
        if prefix and prefix.owner not in lookalikes:
            parts.append((prefix.owner, prefix.rest))
        else:
            parts.append(("", name))
    return parts


def without_attempt(path: str) -> str:
    """A path without the time that Blackboard adds, and without the file's own name after it."""
    return re.sub(rf"_{TIME}(?:_[^/]*)?$", "", path)
