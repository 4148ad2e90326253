# SPDX-License-Identifier: Apache-2.0
"""The site has all that its scripts import, and all that a course's grader imports in Python."""

import io
import pathlib
import posixpath
import re
import subprocess
import sys
import tempfile
import unittest
import zipfile
from unittest import mock

from lab.base import suite
from lab.pages.site import build, courses


class Tree(unittest.TestCase):
    # The playground's bugs are data, and only clang can make them. site_test.py plays them.
    @suite.thorough("solutions_test.py runs each course in the gate")
    @mock.patch.object(courses, "make_base", lambda: None)
    @mock.patch.object(courses.missions, "bugs", dict)
    def test_each_course_finds_what_it_imports(self):
        common = build.students_tree()
        for course in courses.chosen():
            needs = courses.described(course)
            with tempfile.TemporaryDirectory() as folder, self.subTest(course):
                for packed in (common, courses.texts_and_tree(course)[1]):
                    zipfile.ZipFile(io.BytesIO(packed)).extractall(folder)
                # In the page, grader.js provides this module.
                host = pathlib.Path(folder, "raftlab_host.py")
                host.write_text("GIVEN = None\n", encoding="utf-8")

                program = f"import {needs['python']}\n"
                if needs["playground"]:
                    program += "from lab.pages import bundle; bundle.page()"
                done = subprocess.run(
                    [sys.executable, "-B", "-c", program],
                    cwd=folder,
                    capture_output=True,
                    text=True,
                    check=False,
                )
                self.assertEqual((0, ""), (done.returncode, done.stderr))

    def test_python_has_what_the_page_calls(self):
        script = pathlib.Path(build.PAGE, "check/grader.js").read_text(encoding="utf-8")
        python = pathlib.Path(build.HERE, "in_page.py").read_text(encoding="utf-8")
        called = set(re.findall(r"#lab\.(\w+)\(", script))
        defined = re.findall(r"^def (\w+)", python, re.M)
        self.assertIn("check", called)
        self.assertEqual(set(), called - set(defined))

    def test_the_page_finds_what_it_imports(self):
        shipped = build.page_files()
        wanted = set()
        for name, text in shipped.items():
            folder = posixpath.dirname(name)
            for other in build.IMPORTED.findall(text.decode()):
                wanted.add(posixpath.normpath(posixpath.join(folder, other)))

        # build.files() adds these.
        made = {
            "editor.js",
            "clang/clang.js",
            "python/pyodide.js",
            "viewer/event_words.js",
            "parts/step_table.js",
        }
        self.assertEqual(made, wanted - set(shipped))
        self.assertLessEqual({"stage/engine.js", "stage/logs.css", "parts/words.js"}, wanted)


if __name__ == "__main__":
    suite.main()
