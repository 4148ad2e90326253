#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of suites.py and declared.py. The last line is "N passed, M failed"."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import declared

sys.path.insert(0, declared.TOP)

from lab.base import testing

PASS = "echo '1 passed, 0 failed'"


class Runner(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="raftlab-suites.")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def says(self, status, suites, *arguments, **env):
        env = {**os.environ, "TEST_SUITES": "\n".join(map("\t".join, suites)), **env}
        done = subprocess.run(
            [sys.executable, "-B", f"{declared.TOP}/.ci/suites.py", *arguments],
            cwd=self.folder,
            env=env,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        self.assertEqual(status, done.returncode, done.stdout)
        return done.stdout

    def test_only_the_targets_of_the_chosen_suites_are_built(self):
        suites = [
            ("lease", PASS, "bin/etcd"),
            ("lease, ASan", PASS, "build/address/x"),
            ("other", PASS, "build/sim"),
        ]
        output = self.says(0, suites, "--make", "echo make", "lease")
        self.assertEqual(
            ["make -s bin/etcd", "make -s SAN=address build/address/x"], output.splitlines()[:2]
        )
        self.assertTrue(output.endswith("\n2 passed, 0 failed\n"), output)

    def test_a_failed_build_is_a_failure(self):
        self.assertTrue(
            self.says(1, [("a", PASS, "x")], "--make", "false").endswith("\n0 passed, 1 failed\n")
        )

    def test_a_failure_that_is_shown_counts(self):
        output = self.says(1, [("a", f"echo 'SURVIVED  a-mutation'; {PASS}")])
        self.assertTrue(output.endswith("\n1 passed, 1 failed\n"), output)

    def test_silence_is_a_failure(self):
        self.assertTrue(self.says(1, [("a", "true")]).endswith("\n0 passed, 1 failed\n"))

    def test_nice_suites_run_beside_the_others(self):
        os.mkfifo(self.folder / "niceness")
        reader = f'[ "$(timeout 120 cat niceness)" = {min(os.nice(0) + 5, 19)} ] && {PASS}'
        self.says(
            0,
            [("a", reader)],
            "-j",
            "1",
            NICE_SUITES=f"b\ttimeout 120 sh -c 'nice >niceness' && {PASS}",
        )

    def test_the_five_slowest_suites_are_named(self):
        busy = f"{sys.executable} -c 'import time; any(now > 0.5 for now in iter(time.process_time, None))'"
        suites = [(f"idle {number}", PASS) for number in range(6)] + [("busy", f"{busy}; {PASS}")]
        *slowest, _ = self.says(0, suites).partition("processor time")[2].splitlines()[1:]
        self.assertEqual((5, "busy"), (len(slowest), slowest[0].split()[1]))

    @unittest.skipUnless(shutil.which("dpkg-query"), "this is no Debian")
    def test_suites_see_only_declared_programs(self):
        (self.folder / "undeclared").symlink_to(shutil.which("true"))
        path = f"{self.folder}:{os.environ['PATH']}"
        for program, groups, status in (
            ("undeclared", "", 0),
            ("undeclared", "test", 1),
            ("cc", "lab", 0),
            ("awk", "lab", 0),
            ("protoc", "lab", 1),
            ("protoc", "test", 0),
        ):
            with self.subTest(program=program, groups=groups):
                self.says(
                    status,
                    [("a", f"command -v {program} && {PASS}")],
                    "--packages",
                    groups,
                    PATH=path,
                    CC="",
                )


class Dependencies(unittest.TestCase):
    def test_they_are_followed(self):
        table = (
            "installed\ta\ta\tno\t\tb (>= 1),gone | c:any | d, virtual\n"
            "installed\tb\tb:amd64\tno\t\t,a\n"
            "installed\tc\tc\tno\t\t,\n"
            "installed\td\td\tno\t\t,\n"
            "installed\te\te\tno\tvirtual (= 2)\t,\n"
            "installed\tbase\tbase\tyes\t\t,\n"
            "config-files\tgone\tgone\tno\t\t,\n"
        )
        self.assertEqual(
            {"a", "b:amd64", "c", "e", "base"}, declared.with_dependencies(["a"], table)
        )


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
