# SPDX-License-Identifier: Apache-2.0
"""The date of the work in a git clone, and work that is not checked out. They show the teacher a
clone that is out of date. A student can choose the date of a commit, so it never decides lateness.

A .git that a student has made can name programs for git to run: hooks, filters, a monitor, or a
remote that supplies missing objects. So git never opens it as a repository. It runs in an empty one
of ours, and reads only the objects of the clone."""

import contextlib
import os
import re
import subprocess
import tempfile
from datetime import datetime
from pathlib import Path

from lab.base.words import say
from lab.grader.source_text import decode
from lab.teacher.files import CannotRead, File, read_submission
from lab.teacher.submissions import Submission, ends_with

COMMIT_ID = "[0-9a-f]{40}"
BRANCH = re.compile(r"ref: (refs/heads(?:/\w[\w.+-]*)+)")
COMMITTED = re.compile(r"^committer .*> (\d{1,11}) [-+]\d{4}$", re.M)
GIT_MAX_SECONDS = 60  # an object may be a pipe that never ends
MOST_BRANCHES = 100  # that are searched for work
SHORT_ID = 8  # digits


class Doubt(Exception):
    """The commit of the graded files is not known for certain."""


def clone_of(submission: Submission) -> Path | None:
    """The student's clone that has the judged file. A repository further up is the teacher's."""
    file = Path(submission.judged[0].path)
    folders = [folder for folder in file.parents if folder.is_relative_to(submission.student)]
    in_handout = submission.course.files[0]
    if ends_with(str(file), in_handout):  # the teacher may have named the file itself
        folders.append(Path(str(file).removesuffix(in_handout)))
    return next((folder for folder in folders if os.path.lexists(folder / ".git")), None)


def text_of(path: Path) -> str:
    """Returns "" unless this is an ordinary file."""
    try:
        return decode(read_submission(str(path), "en")).strip()
    except CannotRead:
        return ""


def head_of(clone: Path) -> str:
    """The id of the commit that is checked out. Raises Doubt."""
    head = text_of(clone / ".git/HEAD")
    if branch := BRANCH.fullmatch(head):
        row = rf"^({COMMIT_ID}) {re.escape(branch[1])}$"
        packed = re.findall(row, text_of(clone / ".git/packed-refs"), re.M)
        head = text_of(clone / ".git" / branch[1]) or "".join(packed)
    if not re.fullmatch(COMMIT_ID, head):
        raise Doubt
    return head


def read_object(clone: Path, kind: str, name: str) -> str:
    """Raises Doubt."""
    with tempfile.TemporaryDirectory(prefix="raftlab.") as empty:
        Path(empty, "refs").mkdir()
        Path(empty, "HEAD").write_text("ref: refs/heads/main\n", encoding="ascii")
        env = {
            "PATH": os.environ.get("PATH", os.defpath),
            "GIT_DIR": empty,
            "GIT_OBJECT_DIRECTORY": os.path.abspath(clone / ".git/objects"),
            "GIT_CONFIG_NOSYSTEM": "1",
        }
        try:
            output = subprocess.check_output(
                ["git", "cat-file", kind, name],
                cwd=empty,
                env=env,
                stdin=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                timeout=GIT_MAX_SECONDS,
            )
        except (OSError, subprocess.SubprocessError) as error:
            raise Doubt from error
    return decode(output)


def commit_time(clone: Path, commit: str, files: list[File]) -> int:
    """Raises Doubt unless the commit has these files as they were graded."""
    for file in files:
        path = os.path.relpath(file.path, clone)
        committed = read_object(clone, "blob", f"{commit}:{path}")
        if committed.splitlines() != file.text.splitlines():
            raise Doubt
    found = COMMITTED.search(read_object(clone, "commit", commit))
    if not found:
        raise Doubt
    return int(found[1])


def branches_of(clone: Path) -> dict[str, str]:
    """The local and the fetched branches: a name for each of their commits."""
    row = rf"^({COMMIT_ID}) refs/((?:heads|remotes)/\S+)$"
    packed = re.findall(row, text_of(clone / ".git/packed-refs"), re.M)
    commits = {name: commit for commit, name in packed}
    refs = clone / ".git/refs"
    for kind in ("heads", "remotes"):
        for folder, _, names in os.walk(refs / kind):
            for name in names:
                path = Path(folder, name)
                commits[str(path.relative_to(refs))] = text_of(path)
    return {
        commit: name.partition("/")[2]
        for name, commit in sorted(commits.items(), reverse=True)
        if re.fullmatch(COMMIT_ID, commit)
    }


def branch_with_work(submission: Submission) -> str:
    """A branch of the student's clone with other work than the judged files; else ""."""
    clone = clone_of(submission)
    if not clone:
        return ""
    course = submission.course
    judged = {os.path.relpath(file.path, clone): file.text for file in submission.judged}
    if getattr(course, "python", ""):  # the student may have changed the language
        judged = dict.fromkeys((course.files[0], course.python), "") | judged

    for commit, name in list(branches_of(clone).items())[:MOST_BRANCHES]:
        for path, checked_out in judged.items():
            with contextlib.suppress(Doubt):
                text = read_object(clone, "blob", f"{commit}:{path}")
                if text.split() != checked_out.split() and course.worked(text):
                    return name
    return ""


def file_time(file: File) -> float:
    """A file in an archive has the time of the archive. Raises OSError."""
    path = Path(file.path)
    on_disk = next(filter(os.path.isfile, path.parents), path)
    return on_disk.stat().st_mtime


def local_time(seconds: float) -> str:
    return datetime.fromtimestamp(seconds).astimezone().strftime("%Y-%m-%d %H:%M %z")


def date_line(submission: Submission, lang: str) -> str:
    """The line for the teacher's page; "" unless the submission is in a clone."""
    clone = clone_of(submission) if submission.judged else None
    if not clone:
        return ""

    with contextlib.suppress(Doubt):
        commit = head_of(clone)
        date = local_time(commit_time(clone, commit, submission.judged))
        return say(lang, "page-commit", commit=commit[:SHORT_ID], date=date)

    with contextlib.suppress(OSError, OverflowError, ValueError):
        changed = max(map(file_time, submission.judged))
        return say(lang, "page-file-date", date=local_time(changed))
    return ""
