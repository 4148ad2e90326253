# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: test_a_teachers_labs
# needs: bin/etcd bin/etcdctl bin/etcdutl bin/raftstore sim libsimulation.so
# reads: tree manual
"""A student finishes each kind of folder, and types the commands that the last check offers."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.courses.functions import source
from lab.grader import courses
from lab.quality import prebuilt
from lab.quality.commands_testing import type_in
from lab.quality.finish_testing import follow_finish, running

CHECK = "./raftLab_test.sh"
AFTER_BLANKS = ("bin/etcd", "make ", "gdb cluster", "start")
ON_ETCD = ("bin/etcd", "gdb cluster", "gdb ", "sim")
# Without optimisation, a tester builds in half the time.
ONE_SEED = "SEED=1 CFLAGS=-O0"
LEAVES_A_FILE = """
#include <stdio.h>
__attribute__((constructor)) static void leave_a_file(void) { fclose(fopen("edited", "w")); }
"""


class InFolder(unittest.TestCase):
    def setUp(self):
        scratch = testing.enter(self, tempfile.TemporaryDirectory(prefix="raftlab."))
        self.folder = Path(scratch, "my lab")

    def start(self, words):
        type_in(suite.TOP, f"sh raftLab_test.sh start {words} '{self.folder}'")

    def hand_out(self, variables):
        """A teacher's handout knows no clone."""
        type_in(suite.TOP, f"make handout {variables} OUT='{self.folder}'")

    def copy_builds(self, course):
        prebuilt.copy_base(self.folder, course)
        prebuilt.copy_objects(self.folder)


class Blanks(InFolder):
    def solve(self):
        self.copy_builds("blanks")
        shutil.copy(suite.TOP / "raft/raft.c", self.folder / "raft")

    def test_from_the_folder_raft(self):
        self.start("blanks")
        self.solve()
        follow_finish(self.folder / "raft", CHECK, *AFTER_BLANKS)
        self.assertIn("ask STEP", type_in(self.folder, f"{CHECK} ask -h"))

    def test_a_teachers_blanks(self):
        self.hand_out("")
        self.solve()
        follow_finish(self.folder, CHECK, *AFTER_BLANKS)


class Functions(InFolder):
    def solve(self):
        self.copy_builds("functions")
        empty = source.Functions(source.read_tree(str(self.folder)))
        solved = empty.graft(courses.make("functions").reference().texts)
        for name, text in source.unbundle(solved).items():
            (self.folder / name).write_text(text, encoding="utf-8")

    def test_a_teachers_labs(self):
        """These two labs get each command of the whole course."""
        self.hand_out("LABS='safety groups'")
        self.solve()
        offers = follow_finish(self.folder, CHECK, *ON_ETCD, "bin/raftstore")

        with open(self.folder / "raft/extra/multi.c", "a", encoding="utf-8") as file:
            file.write(LEAVES_A_FILE)
        with running(self.folder, offers[-1].command):
            self.assertTrue((self.folder / "edited").exists(), "bin/raftstore runs old code")

        self.assertNotRegex(type_in(self.folder, f"{CHECK} -h; {CHECK} ask -h"), r"\bask .*STEP")
        for name in ("gdb.md", "gdb.zh.md"):
            page = (self.folder / "Documentation" / name).read_text(encoding="utf-8")
            in_page = set(re.findall(rf"{CHECK} gdb (?!server)[\w ]+", page))
            self.assertEqual({one.command for one in offers if " gdb " in one.command}, in_page)
            self.assertIn("raft-log", page)

    def test_the_whole_course(self):
        self.start("functions")
        self.solve()
        follow_finish(self.folder, CHECK, *ON_ETCD, "bin/raftstore")

    def test_ready(self):
        self.start("functions --labs=ready")
        self.solve()
        follow_finish(self.folder, CHECK, *ON_ETCD)

    def test_snapshots(self):
        self.start("functions --labs=snapshots")
        self.solve()
        follow_finish(self.folder, CHECK, "bin/etcd", "gdb ", "sim")

    def test_groups_from_the_folder_raft(self):
        self.start("functions --labs=groups")
        self.solve()
        follow_finish(self.folder / "raft", CHECK, "gdb ", "bin/raftstore")


class OneFile(InFolder):
    def finish(self, solution, words, expected):
        shutil.copy(suite.TOP / "lab/courses" / solution, self.folder)
        follow_finish(self.folder, f"{CHECK} {words}", expected)

    def test_rules(self):
        self.start("rules")
        self.finish("rules/rules.c", "", "start clients")

    def test_clients(self):
        self.start("clients")
        self.finish("clients/clients.c", "", "start figure2")

    def test_figure2(self):
        self.start("figure2")
        self.finish("figure2/figure2.c", f"3D {ONE_SEED}", "make cluster")

    def test_a_teachers_figure2_in_python(self):
        self.hand_out("COURSE=figure2 PYTHON=1")
        self.finish("figure2/figure2.py", "3D", "make cluster")

    def test_a_teachers_store(self):
        self.hand_out("COURSE=store")
        self.finish("store/store.c", f"4B {ONE_SEED}", "make cluster")


if __name__ == "__main__":
    suite.main()
