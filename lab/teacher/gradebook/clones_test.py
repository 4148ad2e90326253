# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: tree
"""The page on the class shows the date of the work in each clone."""

import os
import re
import shutil
import subprocess
import time
from pathlib import Path
from unittest import mock

from lab.base import suite, testing
from lab.grader.steps import read_steps
from lab.teacher.gradebook.gradebook_test import CODE, Class, code

FILE_SECONDS = 1_800_000_000
FILE_DATE = "commit is unknown; the file is from 2027-01-15 08:00 +0000"


def git(folder, *arguments, date="2027-01-01 10:00 +0000"):
    env = os.environ | {"GIT_COMMITTER_DATE": date, "GIT_CONFIG_GLOBAL": os.devnull}
    author = ["-c", "user.name=A", "-c", "user.email=a@localhost"]
    command = ["git", *author, "-C", folder, *arguments]
    return subprocess.check_output(command, env=env, text=True, stderr=subprocess.STDOUT).strip()


def write(folder, text):
    path = Path(folder, "raft/raft.c")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")
    os.utime(path, (FILE_SECONDS, FILE_SECONDS))


def commit(folder, text, date):
    """Returns: the line that the page must have."""
    write(folder, text)
    git(folder, "init")
    git(folder, "add", ".")
    git(folder, "commit", "-m", "Work", date=f"{date} +0000")
    return f"commit {git(folder, 'rev-parse', 'HEAD')[:8]} of {date} +0000"


class Clones(Class):
    def setUp(self):
        super().setUp()
        self.addCleanup(time.tzset)
        testing.enter(self, mock.patch.dict(os.environ, TZ="UTC"))
        time.tzset()
        self.enrol("Name", "Ada", "Bo")
        self.of_ada = commit("clones/ada", code(), "2027-01-10 09:30")
        self.of_bo = commit("clones/bo", code("e5"), "2027-02-20 18:00")

    def dates(self, *arguments):
        """The lines with a date, in the rows of Ada and Bo."""
        self.grade("--class", "names.txt", *(arguments or ["clones"]))
        rows = Path("grades.html").read_text(encoding="utf-8").split("<tr>")[-2:]
        return ["".join(re.findall(r"commit [^<]* \+0000", row)) for row in rows]

    def test_work_that_is_not_checked_out_is_no_zero(self):
        nothing = code(*(step.id for step in read_steps()))
        commit("clones/ada", nothing, "2027-01-11 09:30")
        git("clones/ada", "branch", "same")
        git("clones/bo", "branch", "old")
        commit("clones/bo", code("e1"), "2027-02-21 18:00")
        self.grade("--class", "names.txt", "clones")
        self.assertEqual({"Ada": "0", "Bo": "95"}, self.imported(CODE, "name"))

        git("clones/ada", "switch", "-c", "solution")
        commit("clones/ada", (suite.TOP / "raft/raft.c").read_text(), "2027-01-12 09:30")
        git("clones/ada", "switch", "same")
        for _ in ("loose", "packed"):
            printed = self.grade("--class", "names.txt", "clones", status=1)
            self.assertEqual({"Ada": "", "Bo": "95"}, self.imported(CODE, "name"))
            git("clones/ada", "pack-refs", "--all")
        self.assertRegex(self.grade("clones"), "(?s)not judged.*the branch solution")
        git("clones/ada", "switch", re.search(r"the branch (\w+) has", printed)[1])
        self.grade("--class", "names.txt", "clones")

    def test_each_student_has_the_date_of_the_own_commit(self):
        self.assertEqual(self.dates(), [self.of_ada, self.of_bo])
        files = ["clones/ada/raft/raft.c", "clones/bo/raft/raft.c"]
        self.assertEqual(self.dates(*files), [self.of_ada, self.of_bo])

    def test_the_date_makes_nobody_late(self):
        self.assertEqual(self.dates("clones", "--due", "2027-01-31")[1], self.of_bo)
        self.assertEqual(self.imported("RaftLab late", "name"), {"Ada": "", "Bo": ""})

    def test_a_clone_before_and_after_a_pull(self):
        shutil.move("clones/ada", "origin")
        git(".", "clone", "--no-local", "origin", "clones/ada")  # it has packed objects
        git("clones/ada", "pack-refs", "--all")
        newer = commit("origin", code("e5", "e6"), "2027-01-30 23:00")
        self.assertEqual(self.dates()[0], self.of_ada)
        git("clones/ada", "pull", "--ff-only")
        self.assertEqual(self.dates()[0], newer)
        self.assertEqual(self.imported(CODE, "name"), {"Ada": "80", "Bo": "90"})
        git("clones/ada", "checkout", "HEAD~")
        self.assertEqual(self.dates()[0], self.of_ada)

    def test_in_doubt_the_page_has_the_date_of_the_file(self):
        write("clones/ada", code("e6"))
        Path("clones/bo/.git/HEAD").unlink()
        os.mkfifo("clones/bo/.git/HEAD")
        self.assertEqual(self.dates(), [FILE_DATE, FILE_DATE])

    def test_an_archive_in_a_clone_has_the_date_of_the_archive(self):
        archive = shutil.make_archive("clones/ada/lab", "zip", "clones/ada/raft")
        os.utime(archive, (FILE_SECONDS, FILE_SECONDS))
        shutil.rmtree("clones/ada/raft")
        self.assertEqual(self.dates(), [FILE_DATE, self.of_bo])

    def test_the_teachers_repository_is_no_clone(self):
        for name in ("ada", "bo"):
            shutil.rmtree(f"clones/{name}/.git")
        commit(".", code(), "2027-03-01 12:00")
        self.assertEqual(self.dates(), ["", ""])
        shutil.make_archive("download", "zip", "clones")
        self.assertEqual(self.dates("download.zip"), ["", ""])

    def test_no_program_of_a_clones_settings_runs(self):
        """With these settings, git fetches a missing object by a command of the student."""
        blob = git("clones/bo", "rev-parse", "HEAD:raft/raft.c")
        Path("clones/bo/.git/objects", blob[:2], blob[2:]).unlink()
        trace = Path("ran").absolute()
        for name, value in {
            "remote.origin.url": ".",
            "remote.origin.promisor": "true",
            "remote.origin.uploadpack": f"touch '{trace}'; false",
            "core.fsmonitor": f"touch '{trace}'; false",
        }.items():
            git("clones/bo", "config", name, value)
        self.assertEqual(self.dates(), [self.of_ada, FILE_DATE])
        self.assertFalse(trace.exists())

        with self.assertRaises(subprocess.CalledProcessError):
            git("clones/bo", "cat-file", "blob", blob)
        self.assertTrue(trace.exists(), "these settings run no program, so the test shows nothing")


if __name__ == "__main__":
    suite.main()
