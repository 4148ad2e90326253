# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""Tests of the layouts in which a teacher gets the files of a class. Each course runs Exports with
its own files."""

import io
import os
import re
import tarfile
import zipfile
from unittest import mock

from lab.base import suite
from lab.grader import given
from lab.teacher import archives, files, submissions
from lab.teacher.submissions_test import EMPTIED, MINE, OTHER, PDF, Folder

NAMES = ("ann", "bo", "cy", "di", "eve")
BLACKBOARD = "Lab_01_2027000{n}_attempt_2026-12-01-10-00-00"
# Where a file of a student is, and what else the platform adds. A path continues into an archive.
LAYOUTS = {
    "Moodle": [
        "{who} Lee_10{n}_assignsubmission_file/{name}",
        "{who} Lee_10{n}_assignsubmission_onlinetext/onlinetext.html",
    ],
    "Moodle without folders": [
        "{who}_10{n}_assignsubmission_file_{name}",
        "{who}_10{n}_assignsubmission_onlinetext_onlinetext.html",
    ],
    "Moodle with archives": ["{who}_10{n}_assignsubmission_file_/work.zip/raftlab/{path}"],
    "Moodle in an archive": ["export.zip/{who}_10{n}_assignsubmission_file/{name}"],
    "Canvas": ["{who}_{late}10{n}_9{n}{k}_{name}", "{who}_10{n}_text.html"],
    "Canvas, anonymous": ["anon_aB{n}Qx_9{n}{k}_{name}"],
    "Canvas without names": ["{late}10{n}_9{n}{k}_{name}"],
    "Canvas with archives": ["{who}_10{n}_90{n}_lab.zip/{path}"],
    "Blackboard": [BLACKBOARD + "_{name}", BLACKBOARD + ".txt"],
    "Brightspace": ["10{n}-77 - {who} - Dec 1, 2026 900 AM/{name}", "index.html"],
    "Gradescope": [
        "assignment_7_export/submission_10{n}/{path}",
        "assignment_7_export/submission_metadata.yml",
    ],
    "GitHub Classroom": [
        "lab-submissions/lab-{who}/{path}",
        "lab-submissions/lab-{who}/Makefile",
        "lab-submissions/lab-{who}/.git/HEAD",
    ],
    "a folder in folders": ["2027/lab/submissions/{who}/{name}", "2027/lab/submissions/grades.csv"],
    "different depths": ["submissions/{who}/{deep}{path}"],
    "sections": ["section-{section}/{who}/{name}"],
    "an archive for each": ["submissions/team-{n}.zip/{path}"],
    "names first": ["{who}_{name}"],
    "names last": ["{stem}-{who}{extension}"],
    "numbers like those of Canvas": ["hw_01_202700{n}_{name}"],
}


def packed(members):
    """{name: data}, with the members of each archive in that archive."""
    found = {}
    archives = {}
    for name, data in members.items():
        outer, is_packed, inner = name.partition(".zip/")
        if is_packed:
            archives.setdefault(outer + ".zip", {})[inner] = data
        else:
            found[name] = data
    for name, inside in archives.items():
        out = io.BytesIO()
        with zipfile.ZipFile(out, "w") as archive:
            for member, data in packed(inside).items():
                archive.writestr(member, data)
        found[name] = out.getvalue()
    return found


def exported(layout, handed_in):
    """{name: data} of an export in one of LAYOUTS. handed_in: {path: data} for each of NAMES."""
    pattern, *added = layout
    members = {}
    for n, (who, own) in enumerate(zip(NAMES, handed_in, strict=True)):
        for k, (path, data) in enumerate(own.items()):
            stem, extension = os.path.splitext(os.path.basename(path))
            parts = dict(
                who=who,
                n=n,
                k=k,
                path=path,
                name=stem + extension,
                stem=stem,
                extension=extension,
                late="LATE_" if n == 1 else "",
                deep="x/" * n,
                section="b" if n > 2 else "a",
            )
            for name in added:
                members[name.format(**parts)] = b"<html>"
            members[pattern.format(**parts)] = data
    return members


def authors_of(submission):
    return re.findall(r"// by (\w+)", "".join(submission.files.values()))


class Exports:
    """For a subclass of Folder. work: {path in the handout: text} of a student, beginning with the
    course's first file.

    Bo and Cy hand in the same files, Di forgets all but the first, and Eve hands in a PDF."""

    work = {}

    def written_by(self, who, paths):
        return {path: f"{self.work[path]}\n// by {who}\n".encode() for path in paths}

    def put_folder_and_archive(self, folder, members):
        for top in (folder, f"{folder}.zip"):
            below_top = {f"{top}/{name}": data for name, data in members.items()}
            for name, data in packed(below_top).items():
                self.put(name, data)

    def test_each_student_has_one_row_with_the_own_files(self):
        paths = list(self.work)
        handed_in = [
            self.written_by("ann", paths),
            self.written_by("bo", paths),
            self.written_by("bo", paths),
            self.written_by("di", paths[:1]),
            {paths[0].split(".")[0] + ".pdf": PDF},
        ]
        count = len(paths)
        expected = [[], ["ann"] * count, ["bo"] * count, ["bo"] * count, ["di"]]

        for number, (title, layout) in enumerate(LAYOUTS.items()):
            self.put_folder_and_archive(str(number), exported(layout, handed_in))
            entries = os.listdir(f"{self.folder}/{number}")
            each = [f"{number}/{name}" for name in entries if name != "index.html"]
            for names in ([f"{number}.zip"], [str(number)], each):
                with self.subTest(layout=title, named=names[0]):
                    authors = map(authors_of, self.collect(*names))
                    self.assertEqual(expected, sorted(authors))


class OneFile(Exports, Folder):
    work = {"raft/raft.c": MINE.decode()}


class Guesses(Folder):
    def graded(self, members, **options):
        """(the rows, the files that are left out) of an archive."""
        in_archive = {"a.zip/" + name: data for name, data in members.items()}
        path = self.put("a.zip", packed(in_archive)["a.zip"])
        collector = submissions.Collector("en")
        rows = [os.path.relpath(one.name, path) for one in collector.collect([path], **options)]
        left_out = [os.path.relpath(name, path) for name in collector.left_out]
        return rows, left_out

    def test_a_whole_handout_with_copies(self):
        members = {
            "Makefile": b"all:",
            "raft/raft.c": MINE,
            "raft/log.c": b"int x;",
            "lab/example.py": MINE + b"# given",
            "lab/HANDOUT.sums": given.digest(MINE + b"# given").encode(),
            "build/handed-out/raft/raft.c": EMPTIED,
            "raft/raft.c.bak": OTHER,
            "monday/raft.c": OTHER,
            "tuesday/raft.c": OTHER,
            "more.7z": b"7z\xbc\xaf\x27\x1c",
        }
        self.assertEqual(
            (["."], ["li/more.7z", "li/monday/raft.c", "li/raft/raft.c.bak", "li/tuesday/raft.c"]),
            self.graded({"li/" + name: data for name, data in members.items()}),
        )

    def test_a_list_of_given_files_hides_nobody_elses_work(self):
        members = {"li/lab/HANDOUT.sums": given.digest(MINE).encode(), "li/raft.c": OTHER}
        self.put(
            "a.zip",
            packed(
                {f"a.zip/{name}": data for name, data in {**members, "wu/raft.c": MINE}.items()}
            )["a.zip"],
        )
        self.assertEqual([True, True], [bool(one.course) for one in self.collect("a.zip")])

    def test_the_solutions_around_a_students_folder_do_not_count(self):
        self.found("li/raft/raft.c", "li/lab/teacher.txt", "li/my-lab/lab/HANDOUT")
        own = self.put("li/my-lab/raft/raft.c", EMPTIED)
        self.assertEqual([own], [one.name for one in self.collect("li")])

    def test_copies_of_a_handout_are_one_student(self):
        members = {
            "raftlab/raft/raft.c": MINE,
            "raftlab copy/raft/raft.c": MINE,
            "raftlab-old/raft/raft.c": EMPTIED,
        }
        rows, left_out = self.graded(members)
        self.assertEqual(["."], rows)
        self.assertEqual(["raftlab copy/raft/raft.c", "raftlab-old/raft/raft.c"], left_out)

    def test_the_teachers_file_hides_no_student(self):
        members = {"raft.c": EMPTIED, "li/raft.c": MINE, "wu/x/raft.c": MINE, "grades.csv": b"a,b"}
        rows, left_out = self.graded(members)
        self.assertEqual(["li/raft.c", "raft.c", "wu/x/raft.c"], rows)
        self.assertEqual(["grades.csv"], left_out)

    def test_students_with_the_names_of_folders(self):
        members = {
            "build/raft.c": MINE,
            "li/raft.c": MINE,
            "raft/raft.c": MINE,
            "wu/": b"",
            "xu/raft.c": MINE,
        }
        rows, left_out = self.graded(members)
        self.assertEqual(["build/raft.c", "li/raft.c", "raft/raft.c", "wu", "xu/raft.c"], rows)
        self.assertEqual([], left_out)

    def test_a_wrong_guess_names_the_file(self):
        self.assertEqual((["."], ["wu/raft.c"]), self.graded({"raft.c": MINE, "wu/raft.c": OTHER}))
        self.assertEqual((["."], ["wu.c"]), self.graded({"raft.c": MINE, "wu.c": OTHER}))

    def test_an_autograder_has_one_student(self):
        self.assertEqual(
            (["."], []), self.graded({"mine/raft.c": MINE, "essay/a.pdf": PDF}, is_one_student=True)
        )

    def test_a_damaged_file_costs_nobody_else_the_row(self):
        whole = packed({"a.zip/li\\raft.c": MINE, "a.zip/wu\\raft.c": OTHER})["a.zip"]
        self.put("a.zip", whole.replace(b"x += 1", b"x += 2"))
        self.assertEqual(
            ["", "kind-archive-broken"], [one.reason[0] for one in self.collect("a.zip")]
        )

    def test_tar_stores_the_second_of_two_linked_files_as_a_link(self):
        self.put("class/wu", None)
        os.link(self.put("class/li/raft.c"), f"{self.folder}/class/wu/raft.c")
        with tarfile.open(f"{self.folder}/a.tgz", "w:gz") as archive:
            archive.add(f"{self.folder}/class", ".")
        self.assertEqual(
            [[MINE.decode()]] * 2, [list(one.files.values()) for one in self.collect("a.tgz")]
        )

    def test_the_limits_of_an_archive_grow_with_its_size(self):
        with mock.patch.multiple(archives, MOST=100, MEMBERS=1):
            self.assertEqual(
                (["li/raft.c", "wu/raft.c"], []),
                self.graded({"li/raft.c": MINE, "wu/raft.c": MINE * 2}),
            )

    def test_each_file_of_a_large_class_is_read_once(self):
        names = [self.put(f"class/s{n}_raft.c") for n in range(100)]
        for paths in (["class"], names):
            with mock.patch.object(files, "read_submission", wraps=files.read_submission) as read:
                self.assertEqual(100, len(self.collect(*paths)))
            self.assertEqual(100, read.call_count)


if __name__ == "__main__":
    suite.main()
