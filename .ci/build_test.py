#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: datadriven raft_test
"""The build on other people's machines: their flags, their compilers' warnings, and systems on
which the lab can't work. The last line is "N passed, M failed"."""

import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import unittest

TOP = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TOP))

from lab.base import testing  # noqa: E402 (the path comes first)

OUTER = (
    "MAKEFLAGS",
    "MFLAGS",
    "MAKELEVEL",
    "WERROR",
    "OPT",
    "CC",
    "CFLAGS",
    "CPPFLAGS",
    "LDFLAGS",
    "RAFTLAB_LANG",
)


class Case(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="raftlab-build.")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.object = f"{self.folder}/obj/raft/ids.o"

    def says(self, status, *command, before=None, **env):
        env = {k: v for k, v in os.environ.items() if k not in OUTER} | {"LC_ALL": "C.UTF-8"} | env
        done = subprocess.run(
            command,
            cwd=TOP,
            env=env,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            preexec_fn=before,
            timeout=600,
            check=False,
        )
        self.assertEqual(status, done.returncode, done.stdout)
        return done.stdout

    def make(self, *arguments, status=0, **env):
        return self.says(status, "make", "V=1", f"BUILD={self.folder}", *arguments, **env)


class Flags(Case):
    def test_each_change_rebuilds_once(self):
        settings = []
        for setting in (
            "CC=cc",
            "CC=cc -pipe",
            "OPT=-O2",
            "OPT=-O0",
            "CFLAGS=-DA='\"a  #b\"'",
            "CPPFLAGS=-DB",
            "LDFLAGS=-s",
        ):
            settings.append(setting)
            self.assertIn(" raft/ids.c", self.make(self.object, *settings), setting)
            self.assertNotIn(" raft/ids.c", self.make(self.object, *settings), setting)
        self.make("-n", self.object)
        self.make("-q", self.object, *settings)  # a dry run has changed nothing

    def test_they_follow_ours(self):
        flags = {"CPPFLAGS": "-DMINE", "CFLAGS": "-O3", "LDFLAGS": "-Wl,-z,now"}
        goal = ("-n", f"{self.folder}/libraft.so")
        for output in (self.make(*goal, **flags), self.make(*goal, *map("=".join, flags.items()))):
            self.assertRegex(output, r"-I\. .*-DMINE .*-O2 .*-O3 .* raft/ids\.c")
            self.assertRegex(output, r"-O3 -Wl,-z,now -shared")

    def test_only_bin_etcd_is_made_for_gdb(self):
        def plan(goal, *settings):
            return self.make("-n", f"{self.folder}/{goal}", *settings)

        def unoptimised(output):
            lines = [
                line.split() for line in output.splitlines() if " -c " in line and " -O" in line
            ]
            return [
                line[-1]
                for line in lines
                if [word for word in line if word.startswith("-O")][-1] == "-O0"
            ]

        self.assertIn("raft/raft.c", unoptimised(plan("bin/etcd")))
        for goal in ("optimised/etcd", "libraft.a", "libraft.so"):
            self.assertEqual([], unoptimised(plan(goal)), goal)
        for setting in ("OPT=-O2", "CFLAGS=-O2"):
            self.assertEqual([], unoptimised(plan("bin/etcd", setting)), setting)

    def test_a_warning_stops_only_ci(self):
        warns = "CPPFLAGS=-DTWICE=1 -DTWICE=2"
        self.make(self.object, warns, status=2, WERROR="1")
        self.assertIn("warning", self.make(self.object, warns))


class Help(Case):
    def test_it_fits_and_names_the_lab(self):
        output = self.make("-s", "help")
        self.assertEqual([], [line for line in output.splitlines() if len(line) > 100])
        self.assertIn("\n  ./raftLab_test.sh  ", output)
        for word in ("./raftLab_test.sh start", "\n  handout "):
            self.assertEqual(not (TOP / "lab/HANDOUT").exists(), word in output, word)

    def test_a_handout_lists_only_what_works_there(self):
        output = self.make("-s", "help", "HANDOUT=lab/HANDOUT")
        listed = set(re.findall(r"^  (\S+)", output, re.M))
        self.assertLessEqual({"./raftLab_test.sh", "demo", "cluster", "sim", "clean"}, listed)
        makefiles = "".join(path.read_text(encoding="utf-8") for path in TOP.glob("lab/**/*.mk"))
        refused = {
            "handout",
            "deb",
            "test-all",
            *re.findall(r'"([\w-]+): this is a handout', makefiles),
        }
        self.assertEqual(set(), refused & listed)
        self.assertNotRegex(output, r"COURSE=|\.sh start")


class Systems(Case):
    def expect_refusal(self, program, script, words):
        """With this program in the PATH, each way in prints one sentence."""
        (self.folder / program).write_text("#!/bin/sh\n" + script, encoding="utf-8")
        (self.folder / program).chmod(0o755)
        path = f"{self.folder}:{os.environ['PATH']}"
        for command in (["./raftLab_test.sh"], ["./build.sh"], ["make", "test"], ["make"]):
            self.assertRegex(
                self.says(2, *command, PATH=path), rf"\A.*RaftLab needs {words}.*container.*\n\Z"
            )
        self.assertRegex(
            self.says(2, "./raftLab_test.sh", PATH=path, LC_ALL="zh_CN.UTF-8"), "需要.*容器"
        )
        self.make("-n", "install-libraft", PATH=path)

    def test_a_mac(self):
        self.expect_refusal("uname", "echo Darwin", "Linux, but this is Darwin")

    def test_musl(self):
        self.expect_refusal("cc", "sed 1d", r"glibc 2\.34.*musl")

    def test_an_old_glibc(self):
        self.expect_refusal(
            "cc", "sed 's/__GLIBC__/2/; s/__GLIBC_MINOR__/31/'", r"glibc 2\.34.* 2\.31"
        )

    def test_an_old_python(self):
        self.expect_refusal("python3", "echo Python 3.9.2", r"Python 3\.10.* 3\.9\.2")


class IgnoredSigchld(Case):
    """A program inherits this from its parent, and then wait() tells nothing about its children."""

    def ignoring(self, status, *command):
        return self.says(
            status, *command, before=lambda: signal.signal(signal.SIGCHLD, signal.SIG_IGN)
        )

    def test_unit_tests_end(self):
        self.assertIn("1 passed, 0 failed", self.ignoring(0, "build/raft_test", "=find_conflict"))

    def test_a_wrong_script_fails(self):
        (self.folder / "wrong.txt").write_text(
            "add-nodes 1\n----\nsomething else\n", encoding="utf-8"
        )
        self.assertIn(
            "0 passed, 1 failed", self.ignoring(1, "build/datadriven", self.folder / "wrong.txt")
        )


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
