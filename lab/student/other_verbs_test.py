# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: tree
"""The verbs that no course's own tests type in .ci/run. .ci/test/verbs_test.py has the list."""

import os
import subprocess
from pathlib import Path

from lab.base import suite
from lab.base.version import version
from lab.quality.commands_testing import ENV, InCourse, type_in


def expect_next_course(test):
    type_in(test.folder, "./raftLab_test.sh start figure2 ../next")
    empty = (suite.TOP / "lab/courses/figure2/empty.c").read_text(encoding="utf-8")
    test.assertEqual(test.read("../next/figure2.c"), empty)


def next_report(watch):
    report = ""
    for line in watch.stdout:
        report += line
        if "Ctrl-C" in line:
            break
    return report


class Standalone(InCourse):
    start = ("clients",)

    def test_start(self):
        expect_next_course(self)

    def test_version(self):
        number = version().split()[0]
        self.expect("./raftLab_test.sh --version", f"^RaftLab {number}")


class WithTester(InCourse):
    start = ("store",)

    def test_start(self):
        expect_next_course(self)

    def test_without_python_the_script_names_make(self):
        tools = self.folder.with_name("tools")
        tools.mkdir()
        for folder in reversed(ENV["PATH"].split(os.pathsep)):
            for path in Path(folder).glob("*"):
                if not path.name.startswith("python"):
                    (tools / path.name).unlink(missing_ok=True)
                    (tools / path.name).symlink_to(path)
        setting = f"PATH='{tools}' RAFTLAB_PACKAGES="

        self.write("store.c", "int number = first_error;")
        advice = type_in(self.folder, f"{setting} ./raftLab_test.sh", 2).rpartition("type: ")[2]
        self.expect(f"{setting} {advice}", "store.c:1:.* error: .*first_error", status=2)

    def test_a_students_module_hides_none_of_ours(self):
        self.write("difflib.py", "raise SystemExit(3)")
        self.addCleanup((self.folder / "difflib.py").unlink)
        self.expect("./raftLab_test.sh hnit", "Did you mean hint", status=2)

    def test_watch(self):
        """The macro shows that the check gets the arguments."""
        self.write("store.c", "int number = MACRO;")
        command = ["./raftLab_test.sh", "--watch", "2", "CFLAGS=-O0 -DMACRO=first_error"]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "encoding": "utf-8"}
        with subprocess.Popen(command, cwd=self.folder, env=ENV, **pipes) as watch:
            try:
                self.assertIn("first_error", next_report(watch))
                self.write("saved", "second_error")
                (self.folder / "saved").replace(self.folder / "store.c")
                self.assertIn("second_error", next_report(watch))
            finally:
                watch.terminate()


if __name__ == "__main__":
    suite.main()
