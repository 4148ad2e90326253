# SPDX-License-Identifier: Apache-2.0
"""The files of a course that reach its students, even if git does not track them.

A handout of raft/ is a copy of the tree, and can leave out any file. The other handouts and the
site can't, because their tests would not link."""

import functools
import glob
import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from lab.base import tree_files
from lab.base.description import TOP, Description
from lab.base.git import says
from lab.grader.handed_out import TEACHER, is_handout, stays, teachers
from lab.grader.source_text import decode

OF_ALL = ("README*.md", "hints.*.md", "parts.tsv", "empty.c")
OF_STANDALONE = ("*.h", "*.inc", "*.py", "hooks*.c", "reasons.*.md", "runs.txt")
OUR_TESTS = ("_test.py", "_testing.py")
# A test with such a name is hidden, even if the teacher has forgotten to list it.
NAMED_HIDDEN = [
    "lab/courses/*/*[Hh]idden*.c",
    "lab/courses/*/*/*[Hh]idden*.c",
    "lab/courses/*/*[Hh]idden*/*.c",
]
# A teacher may keep answers here. RaftLab lacks these folders, so lab/teacher.txt can't list them.
OWN_ANSWERS = ["lab/bank", "lab/mistakes", "lab/alternatives", "lab/mutations"]
# The endings of the gradebook's files that outlast a run (lab/teacher/gradebook/outputs.py).
RECORDS = ("-assignments.json", "-by-hand.csv", "-written.json", "-unmatched.csv")
TEST_NAME = re.compile(r'(?:\bLAB_TEST\(|\{\s*(?:\.name\s*=\s*)?")\s*(\w+)')
UNTRACKED = "students also get {}, which git does not track. If it is secret, move it and try again"


def _matching(course: Description, patterns: Iterable[str]) -> set[str]:
    folder = Path(TOP, course.folder)
    return {os.path.relpath(path, TOP) for pattern in patterns for path in folder.glob(pattern)}


def in_handout(course: Description) -> list[str]:
    """The sources of a handout that has its own layout; [] for a copy of the tree."""
    if course.is_in_raft:
        return []
    names = _matching(course, OF_ALL)
    if course.standalone:
        names |= _matching(course, OF_STANDALONE)
    elif course.run and hasattr(course.handout_module(), "files"):
        for name, _ in course.handout_module().files(course):
            if name.startswith(("lab/courses/", f"{course.folder}/")) or name.endswith(
                (".c", ".h")
            ):
                names.add(name)
    modules = {f"{course.folder}/{name}.py" for name in ("handout", "site")}
    return sorted(name for name in names - modules if not name.endswith(OUR_TESTS))


def in_site(course: Description) -> list[str]:
    """The sources of a course's tests and texts in the site."""
    if not course.is_in_raft:
        return in_handout(course)
    tests = "**/*_test.c" if course.first else "**/*.c"  # as in the course's course.mk
    return sorted(_matching(course, (tests, "*.h", "*/hints.*.md", "texts.*.md")))


def patterns_of(course: Description) -> list[str]:
    """The files that the teacher keeps back. `out *` only says that a handout has its own
    layout."""
    of_course = [pattern for pattern in course.out if pattern != "*"]
    return teachers() + NAMED_HIDDEN + OWN_ANSWERS + of_course


def kept_back(names: Iterable[str], course: Description) -> str:
    """A message if students need a file that the teacher keeps back; "" otherwise."""
    patterns = patterns_of(course)
    kept = [name for name in names if stays(name, patterns)]
    if not kept:
        return ""
    return (
        f"students would get {', '.join(kept)}, which you keep back, by {TEACHER} or by the word "
        f'"hidden" in its name. The course {course.name} can\'t leave such a file out here. Commit '
        "your hidden tests on a git branch that you use only for grading, and type this command "
        "on a branch without them"
    )


def check(names: Iterable[str], course: Description) -> None:
    """Raises ValueError if the teacher has kept back one of these files, or may have meant to."""
    if problems := list(filter(None, [kept_back(names, course), *idle_lines(course)])):
        raise ValueError("\n".join(problems))


def idle_lines(course: Description) -> Iterator[str]:
    """A message for each line that should keep files back, but matches none. Its file may be on
    another branch, or untracked."""
    lines = dict.fromkeys(teachers(), TEACHER)
    lines |= dict.fromkeys(course.out, f"{course.folder}/course.txt")
    idle = [line for line in lines if not glob.glob(line, root_dir=TOP)]
    for line in idle:
        if not any(stays(name, [line]) for name in _known_files()):
            yield (
                f'the line "{line}" of {lines[line]} matches no file. Correct it, or delete it. A '
                'line is a whole path from the top directory, and "*" stands for one name'
            )


@functools.cache
def _known_files() -> set[str]:
    """RaftLab's files, even if the teacher has deleted them, and the files of all branches."""
    names = set(tree_files.listed())
    if tree_files.tracked():
        branches = says("for-each-ref", "--format=%(objectname)", "refs/heads", "refs/remotes")
        for commit in set(branches.split()):
            names.update(says("ls-tree", "-r", "-z", "--name-only", commit).split("\0"))
    return names


def hidden_files(course: Description) -> list[str]:
    """The C files that this tree's grader has, and its handout lacks."""
    if is_handout():
        return []
    patterns = patterns_of(course)
    return [name for name in in_site(course) if name.endswith(".c") and stays(name, patterns)]


def hidden_tests(course: Description) -> set[str]:
    """The names of the tests in hidden_files()."""
    texts = [decode(Path(TOP, name).read_bytes()) for name in hidden_files(course)]
    return set(TEST_NAME.findall("\n".join(texts)))


def untracked(names: Iterable[str]) -> list[str]:
    """Those files that git does not track, or that were added to a downloaded archive."""
    return sorted(set(names) - set(tree_files.names()))
