# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
"""A teacher saves every file of every course with a byte order mark and Windows line ends. The
handouts, the lab guide and the page's texts stay the same."""

import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, tree_files
from lab.base.toolchain.components import TOP
from lab.base.toolchain.native import ENV
from lab.grader import courses

# Prints a digest for each thing that students get. The page gets its Markdown as it is.
SCRIPT = """
import hashlib, json, pathlib, tempfile
from lab.handout import handout
from lab.base import tree_files
from lab.courses.blanks import guide
from lab.grader.courses import ALL
from lab.grader.handed_out import stays, teachers
from lab.pages.site import courses, markdown

markdown.blocks = lambda text: [text]
courses.make_base = lambda: None
courses.missions.bugs = dict

made = {"guide": guide.guide("en", None).encode()}
for course in ALL.values():
    hidden = teachers() + course.out + [other.folder for other in ALL.values() if other != course]
    names = [name for name in tree_files.names() if name.startswith(("lab/courses/", "raft/"))]
    names = [name for name in names if not stays(name, hidden)]
    with tempfile.TemporaryDirectory() as out:
        pathlib.Path(out, "Documentation").mkdir()
        handout.fill(out, "1", names, course, {})
        for path in filter(pathlib.Path.is_file, pathlib.Path(out).rglob("*")):
            made[f"{course.name}: {path.relative_to(out)}"] = path.read_bytes()
    if not course.standalone:  # those would compile their checker
        texts, tree = courses.texts_and_tree(course.name)
        made[f"{course.name}.json"] = texts
        made[f"{course.name}.zip"] = tree
print(json.dumps({name: hashlib.sha256(data).hexdigest() for name, data in made.items()}))
"""


def save_as_on_windows(path):
    path.write_bytes(b"\xef\xbb\xbf" + path.read_bytes().replace(b"\n", b"\r\n"))


class WindowsFiles(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="raftlab-windows.")
        self.addCleanup(scratch.cleanup)
        self.tree = Path(scratch.name)
        for name in tree_files.names():
            (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(TOP / name, self.tree / name)

    def for_students(self):
        command = [sys.executable, "-B", "-c", SCRIPT]
        return json.loads(subprocess.check_output(command, cwd=self.tree, env=ENV))

    def test_students_get_the_same(self):
        before = self.for_students()
        self.assertIn("store: README.md", before)

        paths = {self.tree / "lab/teacher.txt"}
        for course in courses.ALL.values():
            paths.update(filter(Path.is_file, (self.tree / course.folder).rglob("*")))
            if course.is_in_raft:
                paths.update(self.tree / name for name in course.files)
        for path in paths:
            save_as_on_windows(path)

        after = self.for_students()
        self.assertEqual([], [name for name in before if before[name] != after.get(name)])


if __name__ == "__main__":
    suite.main()
