# SPDX-License-Identifier: Apache-2.0
"""The lab as it was handed out. Whoever changes another file than raft/raft.c, a header say, is
graded without that; so the student's own run does without it as well."""

import io
import os
import shutil
import tarfile
from collections.abc import Sequence

from lab.grader.git import git, says
from lab.grader.reference import RAFT_C
from lab.grader.steps import TOP

TREE = os.path.join("build", "handed-out")
HANDOUT = "lab/HANDOUT"  # that the teacher makes, and nobody changes
MATTERS = ("raft", "lab", "Makefile")  # what the tests are built of


def _commit() -> str:
    """The last commit that the teacher has made: a handout may be followed by a better one."""
    return says("log", "-1", "--format=%H", "--", HANDOUT).strip()


def changed_files(own: Sequence[str] = (RAFT_C,)) -> list[str]:
    """What of the lab differs from what was handed out, but for the student's own files; [] where nothing was
    handed out."""
    commit = _commit()
    if not commit:
        return []
    names = says("diff", "--name-only", "-z", commit, "--", *MATTERS) + \
        says("ls-files", "--others", "--exclude-standard", "-z", "--", *MATTERS)
    return [name for name in names.split("\0") if name and name not in own]


def tree() -> str:
    """A directory that has all files as they were handed out; TOP if that cannot be had."""
    commit = _commit()
    there = os.path.join(TOP, TREE, commit)
    if os.path.isdir(there):
        return there
    aside = f"{there}.{os.getpid()}"
    try:
        os.makedirs(aside)
        with tarfile.open(fileobj=io.BytesIO(git("archive", commit).stdout)) as archive:
            archive.extractall(aside)  # from the student's own repository
        os.rename(aside, there)
    except (OSError, tarfile.TarError):
        shutil.rmtree(aside, ignore_errors=True)
    return there if os.path.isdir(there) else TOP
