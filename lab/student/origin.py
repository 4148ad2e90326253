# SPDX-License-Identifier: Apache-2.0
"""Decides whether `update` may replace the lab in a folder. Nothing in a folder shows all that a
teacher has changed, so these rules ask only where the folder comes from:

1. A teacher's folder takes only a teacher's handout that is not older.
2. A learner's folder takes any clone, unless git knows that the clone lacks the folder's commit.
3. No step may go.

The tree that made a folder counts as its teacher, or its clone. The folder's lab/HANDOUT names that
tree: `start` writes the line "Source:", and `make handout` writes "Origin:" and "Made:"."""

import os
import re
from pathlib import Path

from lab.base import tree_files
from lab.base.description import TOP, Description
from lab.base.git import git, says
from lab.base.words import say
from lab.grader import courses, handed_out, stamp
from lab.grader.handed_out import field
from lab.handout import handout


def is_teachers(folder: Path) -> bool:
    """Whether a folder comes from `make handout`, and not from `start` or the package."""
    return field("Origin", folder) != handout.PACKAGE and not field("Source", folder)


def is_own_handout(folder: Path) -> bool:
    """Whether `make handout` has made the folder in this tree."""
    return is_teachers(folder) and field("Origin", folder) == handout.origin()


def refusal(folder: Path, new: Path, course: Description, lang: str, is_package: bool) -> str:
    """The reason why the handout `new` must not replace the folder's; "" if it may.

    is_package: the command is that of the Debian package."""
    # A package's folder may lack an origin, like a teacher's. Then it has this line.
    is_packages_own = is_package and field("Adapted", folder) == "{}"
    if is_teachers(folder) and not is_packages_own:
        if not is_teachers(new):
            return say(lang, "refused-teacher")
        if field("Made", new) < field("Made", folder):
            return say(lang, "refused-older")
    elif is_package and field("Source", folder):
        return say(lang, "refused-package")
    elif commit := _lacking_commit(folder):
        return say(lang, "refused-commit", commit=commit)

    if lost := sorted(_steps_of(folder, course) - _steps_of(new, course)):
        return say(lang, "refused-steps", steps=", ".join(lost))
    return ""


def _lacking_commit(folder: Path) -> str:
    """The commit from which the folder was made, if git is sure that this clone lacks it."""
    source = field("Source", folder)
    is_started_here = source and os.path.realpath(folder / source) == os.path.realpath(TOP)
    commit = re.search(r"\((\w+)\)", handed_out.made_from(folder))
    if is_started_here or not commit or handed_out.is_handout() or not tree_files.tracked():
        return ""
    if says("rev-parse", "--is-shallow-repository") != "false\n":
        return ""
    is_in_history = git("merge-base", "--is-ancestor", commit[1], "HEAD").returncode == 0
    return "" if is_in_history else commit[1]


def _steps_of(folder: Path, described: Description) -> set[str]:
    """The steps whose answers are carried one by one. A whole file stays, even if a part goes."""
    if not described.is_in_raft:
        return set()
    course = courses.make(described.name)
    table = folder / stamp.table_of(course)
    rows = course.layout.rows(table, table.read_bytes()) if table.is_file() else []
    return {row.cells[course.layout.columns[0]] for row in rows}
