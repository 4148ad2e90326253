# SPDX-License-Identifier: Apache-2.0
"""Reads the names of files that were handed in: the prefix of a course platform, the course's file
that a name stands for, and the student's name in it."""

import functools
import importlib
import os
import re
from collections import Counter
from collections.abc import Sequence
from typing import Any, NamedTuple

from lab.grader import courses
from lab.grader.steps import TOP

# Only the teacher's tree has hunts.
HUNTS: list[Any] = (
    [importlib.import_module("lab.hunts.grade").HUNTS] if os.path.isdir(f"{TOP}/lab/hunts") else []
)
PATHS: set[str] = {path for course in [*courses.ALL.values(), *HUNTS] for path in course.files}
FIRST_FILES = {os.path.basename(course.files[0]) for course in [*courses.ALL.values(), *HUNTS]}
# {"raft": "raft.c", ...}
ROLES = {os.path.splitext(os.path.basename(path))[0]: os.path.basename(path) for path in PATHS}
FOLDERS = {folder for path in PATHS for folder in path.split("/")[:-1]}
# A course's file in a name. Its folders may precede it, as in li_raft_log.c.
ROLE = re.compile(
    rf"(?<![a-z])(?:(?:{'|'.join(FOLDERS)})[-_ ])*({'|'.join(sorted(ROLES, key=len, reverse=True))})"
    r"(?![a-z])(-\d\d?$)?"
)
EXTENSIONS = re.compile(r"(?:\.(?:c|tar|txt))?\.[a-z0-9]{1,4}~?$")
COPY = re.compile(
    r"\(\d+\)|副本|(?<![^\W_])(?:copy(?: of| \d+)?|kopie|v\d+|(?:old|new|final|backups?|bak|orig|original)"
    r"\d?)(?![^\W_])"
)
DOCUMENTS = ("report", "readme", "notes", "writeup")

# The first group of each pattern is the student.
PREFIXES = [
    re.compile(pattern, re.I | re.S)
    for pattern in (
        r"(.+?)_assignsubmission(?:_[a-z]+)?_?",  # Moodle
        r"(.+?_attempt_\d{4}[-\d]+)_?",  # Blackboard
        r"(.+?_\d{4}(?:-\d\d){5})(?:_|(?=\.txt$))",  # Blackboard in other languages
        r"(submission_\d+)$",  # Gradescope
        r"(.+_\d+)_(?=(?:text|link)\.html$)",
    )
]  # Canvas, for a text or a link
CANVAS = re.compile(
    r"((?:late_)?anon_(?:late_)?[a-z0-9]+|(?:.+?_)??\d+)_(?:late_)?(\d{2,})_(.+)", re.I | re.S
)
LATE = re.compile(r"(?<![^_])late_", re.I)


class Name(NamedTuple):
    """The parts of a name such as "Li_raft (1).c"."""

    role: str  # the course's file that the name stands for: "raft.c"
    student: str  # the remaining words: "li"
    copy: str  # the words that mark a copy or a version: "(1)"


@functools.lru_cache(maxsize=1 << 16)
def parse(name: str) -> Name:
    """The parts of a file's name that has no prefix of a platform."""
    stem = EXTENSIONS.sub("", name.lower())
    is_c = name.lower().endswith(".c")
    found = [match for match in ROLE.finditer(stem) if not is_c or ROLES[match[1]].endswith(".c")]
    role, number = (ROLES[found[-1][1]], found[-1][2] or "") if found else ("", "")
    if found:
        stem = f"{stem[: found[-1].start()]} {stem[found[-1].end() :]}"
    words = [word for word in re.findall(r"[^\W_]+", COPY.sub(" ", stem)) if word not in DOCUMENTS]
    return Name(role, " ".join(words), " ".join(COPY.findall(stem)) + number)


def without_prefixes(names: Sequence[str]) -> list[tuple[str, str]]:
    """For each name in a folder: (the student that a platform has put before it or "", the rest).

    Names such as lab_01_2027001_raft.c look like those of Canvas. But Canvas gives each file
    another number, and each file of a student another name."""
    known = [
        next(filter(None, (prefix.match(name) for prefix in PREFIXES)), None) for name in names
    ]
    canvas = [None if match else CANVAS.fullmatch(name) for name, match in zip(names, known)]
    counts = Counter((match[1], part) for match in canvas if match for part in (match[2], match[3]))
    false = {student for (student, _), count in counts.items() if count > 1}
    return [
        (LATE.sub("", match[1]), name[match.end() :])
        if match
        else (LATE.sub("", other[1]), other[3])
        if other and other[1] not in false
        else ("", name)
        for name, match, other in zip(names, known, canvas)
    ]
