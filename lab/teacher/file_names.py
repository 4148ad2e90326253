# SPDX-License-Identifier: Apache-2.0
"""Reads the name that a student gave a file: the course's file that it stands for, and the
student's name in it."""

import functools
import importlib
import os
import re
from itertools import chain
from typing import Any, NamedTuple

from lab.grader import courses
from lab.grader.steps import TOP

# Only the teacher's tree has hunts.
HUNTS: list[Any] = []
if os.path.isdir(f"{TOP}/lab/hunts"):
    HUNTS.append(importlib.import_module("lab.hunts.grade").HUNTS)

COURSES = [*courses.ALL.values(), *HUNTS]
PATHS: set[str] = set(chain.from_iterable(course.files for course in COURSES))
FIRST_FILES = {os.path.basename(course.files[0]) for course in COURSES}
# {"raft": "raft.c", ...}
ROLES = {os.path.splitext(os.path.basename(path))[0]: os.path.basename(path) for path in PATHS}
FOLDERS = set(chain.from_iterable(path.split("/")[:-1] for path in PATHS))

ANY_FOLDER = "|".join(FOLDERS)
ANY_ROLE = "|".join(sorted(ROLES, key=len, reverse=True))
# A course's file in a name. Its folders may precede it, as in li_raft_log.c.
ROLE = re.compile(rf"(?<![a-z])(?:(?:{ANY_FOLDER})[-_ ])*({ANY_ROLE})(?![a-z])(-\d\d?$)?")
EXTENSIONS = re.compile(r"(?:\.(?:c|py|tar|txt))?\.[a-z0-9]{1,4}~?$")
# Marks of a copy or a version, such as "(1)", "Copy of" and "final".
COPY = re.compile(
    r"\(\d+\)|副本|"
    r"(?<![^\W_])"
    r"(?:copy(?: of| \d+)?|kopie|v\d+|(?:old|new|final|backups?|bak|orig|original)\d?)"
    r"(?![^\W_])"
)
DOCUMENTS = ("report", "readme", "notes", "writeup")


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

    role = ""
    number = ""  # Canvas adds it to a later upload: raft-1.c
    if found:
        last = found[-1]
        role = ROLES[last[1]]
        number = last[2] or ""
        stem = stem[: last.start()] + " " + stem[last.end() :]

    words = re.findall(r"[^\W_]+", COPY.sub(" ", stem))
    student = " ".join(word for word in words if word not in DOCUMENTS)
    copy = " ".join(COPY.findall(stem)) + number
    return Name(role, student, copy)
