# SPDX-License-Identifier: Apache-2.0
"""The files of a course that reach its students, even if git does not track them.

A handout of raft/ is a copy of the tree, and can leave out any file. The other handouts and the
site can't, because their tests would not link."""

import os
from collections.abc import Iterable
from pathlib import Path

from lab.base import tree_files
from lab.base.description import TOP, Description
from lab.grader.handed_out import TEACHER, stays, teachers

OF_ALL = ("README*.md", "hints.*.md", "parts.tsv", "empty.c")
OF_STANDALONE = ("*.h", "*.inc", "*.py", "hooks*.c", "reasons.*.md", "runs.txt")
OUR_TESTS = ("_test.py", "_testing.py")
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
    return teachers() + [pattern for pattern in course.out if pattern != "*"]


def check(names: Iterable[str], course: Description) -> None:
    """Raises ValueError if the teacher has kept back one of these files."""
    patterns = patterns_of(course)
    if kept := [name for name in names if stays(name, patterns)]:
        raise ValueError(
            f"students would get {', '.join(kept)}, which you keep back (see {TEACHER}). "
            f"The course {course.name} can't leave such a file out here. Commit your hidden tests "
            "on a git branch that you use only for grading, and type this command on a branch "
            "without them"
        )


def untracked(names: Iterable[str]) -> list[str]:
    """Those files that git does not track, or that were added to a downloaded archive."""
    return sorted(set(names) - set(tree_files.names()))
