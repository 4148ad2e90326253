# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Tests of .ci/suites.py, which runs all suites, and of the modules that it uses."""

import os
import runpy
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path[0] = os.path.abspath(f"{__file__}/../../..")  # .ci is no name of a package

from lab.base import suite, testing
from lab.base.suite import TOP

PASS = "echo '1 passed, 0 failed'"
PYTHON = f"PYTHONPATH={shlex.quote(str(TOP))} {shlex.quote(sys.executable)}"
HANG_SECONDS = 120
BUSY = """
import time
while time.process_time() < 0.5:
    pass
"""
HANGING = """
import subprocess
from lab.base import suite

def test_first():
    pass

def test_hangs():
    subprocess.run("trap '' INT; sleep 600 & echo waiting; wait", shell=True)

suite.main()
"""


class Case(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="raftlab suites.")
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def python(self, code):
        """Returns: a command that runs the code. testing.left_of() finds its processes."""
        (self.folder / "script.py").write_text(code, encoding="utf-8")
        return f"MARK={shlex.quote(str(self.folder))} {PYTHON} script.py"

    def start(self, suites, *arguments, **variables):
        """suites: tuples of a name, a command, and optionally targets."""
        lines = ["\t".join(fields) for fields in suites]
        runner = subprocess.Popen(
            [sys.executable, "-B", TOP / ".ci/suites.py", *arguments],
            cwd=self.folder,
            env={**os.environ, "TEST_SUITES": "\n".join(lines), **variables},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self.addCleanup(runner.terminate)
        return runner

    def finish(self, runner, status):
        output, _ = runner.communicate(timeout=HANG_SECONDS)
        self.assertEqual(status, runner.returncode, output)
        return output

    def passes(self, suites, *arguments, **variables):
        return self.finish(self.start(suites, *arguments, **variables), status=0)

    def fails(self, suites, *arguments, **variables):
        return self.finish(self.start(suites, *arguments, **variables), status=1)

    def assert_last_line(self, expected, output):
        self.assertEqual(expected, output.splitlines()[-1], output)


class Selection(Case):
    def test_only_the_targets_of_the_chosen_suites_are_built(self):
        suites = [
            ("lease", PASS, "bin/etcd"),
            ("lease, ASan", PASS, "build/address/x"),
            ("other", PASS, "build/sim"),
        ]
        output = self.passes(suites, "--make", "echo make", "lease")
        builds = ["make -s bin/etcd", "make -s SAN=address build/address/x"]
        self.assertEqual(builds, output.splitlines()[:2])
        self.assert_last_line("2 passed, 0 failed", output)

    def test_a_mistyped_word_fails(self):
        output = self.fails([("lease", PASS)], "lease", "wacth")
        self.assertIn("no suite has this word in its name: wacth", output)
        self.assert_last_line("0 passed, 1 failed", output)

    def test_continue_repeats_only_the_failed_suites(self):
        counted = ("a", f"echo run >>runs; echo 'skip x: no gdb'; {PASS}")
        self.fails([counted, ("b", "false")])
        output = self.passes([counted, ("b", PASS)], "--continue")
        self.assert_last_line("2 passed, 0 failed, 1 skipped", output)
        self.assertEqual("run\n", (self.folder / "runs").read_text())

        self.passes([counted], "--continue")  # the last run was complete, so this one starts anew
        self.assertEqual("run\nrun\n", (self.folder / "runs").read_text())

    def test_continue_does_not_count_a_shorter_run(self):
        self.fails([("a", PASS), ("b", "false")], GATE="1")
        self.fails([("a", "false"), ("b", PASS)], "--continue", GATE="")

    def test_continue_repeats_a_suite_whose_log_is_gone(self):
        self.fails([("a", PASS), ("b", "false")])
        (self.folder / "build/test/a.log").unlink()
        self.passes([("a", PASS)], "--continue")


class Results(Case):
    def test_a_failed_build_is_a_failure(self):
        output = self.fails([("a", PASS, "x")], "--make", "false")
        self.assert_last_line("0 passed, 1 failed", output)

    def test_a_failure_that_is_shown_counts(self):
        output = self.fails([("a", f"echo 'SURVIVED  a-mutation'; {PASS}")])
        self.assert_last_line("1 passed, 1 failed", output)

    def test_silence_is_a_failure(self):
        self.assert_last_line("0 passed, 1 failed", self.fails([("a", "true")]))

    def test_a_suite_without_a_test_fails(self):
        output = self.fails([("a", "echo '0 passed, 0 failed'"), ("b", PASS)])
        self.assertIn("it ran no test", output)

    def test_a_run_of_only_skips_fails_with_a_reason(self):
        output = self.fails([("a", "echo '0 passed, 0 failed, 1 skipped'")])
        self.assertIn("no test has run", output)
        self.assert_last_line("0 passed, 1 failed, 1 skipped", output)

    def test_the_summary_gives_the_reasons_of_skips(self):
        suites = [
            ("a", f"echo 'skip x: no gdb: install it'; {PASS}"),
            ("b", f"echo 'skip y: left to make test-all (slow)'; {PASS}"),
            ("c", f"echo 'skip z: left to make test-all (large)'; {PASS}"),
        ]
        output = self.passes(suites)
        self.assertIn(" 1 no gdb: install it [a]\n", output)
        self.assertIn(" 2 left to make test-all [b; c]\n", output)
        self.assert_last_line("3 passed, 0 failed, 3 skipped", output)

    def test_the_five_slowest_suites_are_named(self):
        suites = [(f"idle {number}", PASS) for number in range(6)]
        suites.append(("busy", f"{self.python(BUSY)}; {PASS}"))
        summary = self.passes(suites).partition("processor time")[2]
        slowest = summary.splitlines()[1:-1]
        self.assertEqual(5, len(slowest))
        self.assertRegex(slowest[0], " busy$")


class Hangs(Case):
    def interrupt(self, command):
        """Presses Ctrl-C when the command has printed "waiting". Returns: the output."""
        runner = self.start([("a", command), ("b", "touch started")], "-j", "1")
        log = self.folder / "build/test/a.log"

        def is_waiting():
            self.assertIsNone(runner.poll())
            return log.exists() and b"waiting\n" in log.read_bytes()

        testing.until(is_waiting, "the command prints its line", HANG_SECONDS)
        runner.send_signal(signal.SIGINT)
        return self.finish(runner, status=1)

    def test_the_time_limit_names_the_test_and_leaves_no_process(self):
        for limit in ("0.5", "4", "60"):  # a busy machine needs longer to reach the test
            output = self.fails([("a", self.python(HANGING))], TEST_TIMEOUT=limit)
            if "while it ran test_hangs" in output and " waiting\n" in output:
                break
        self.assertIn(f"within {limit} s (TEST_TIMEOUT), while it ran test_hangs", output)
        self.assertIn(" waiting\n", output)
        self.assertEqual([], testing.left_of(str(self.folder)))

    def test_a_wrong_time_limit_is_refused(self):
        output = self.fails([("a", PASS)], TEST_TIMEOUT="10m")
        self.assertIn("TEST_TIMEOUT must be a number of seconds", output)

    def test_ctrl_c_ends_the_run_and_leaves_no_process(self):
        output = self.interrupt(self.python(HANGING))
        self.assertIn("it was interrupted, while it ran test_hangs", output)
        self.assertFalse((self.folder / "started").exists())
        self.assertEqual([], testing.left_of(str(self.folder)))

    def test_a_finished_test_is_not_blamed(self):
        output = self.interrupt(r"printf 'run  x\nok   x (0.0 s)\nwaiting\n'; exec sleep 600")
        self.assertNotIn("while it ran", output)


class Environment(Case):
    def variables_of_suite(self, *arguments, **variables):
        self.passes([("a", f"env -0 >env; {PASS}")], *arguments, **variables)
        entries = os.fsdecode((self.folder / "env").read_bytes()).split("\0")
        return dict(entry.split("=", 1) for entry in entries if entry)

    def test_only_listed_variables_are_inherited(self):
        hidden = dict.fromkeys(["https_proxy", "ETCDCTL_ENDPOINTS", "GIT_DIR", "LANGUAGE"], "x")
        seen = self.variables_of_suite(SEED="7", CFLAGS="-O1 -g", **hidden)
        self.assertEqual(set(), set(hidden) & set(seen))
        self.assertEqual("7", seen["SEED"])
        self.assertEqual("-O1 -g", seen["CFLAGS"])

    def test_a_suite_has_its_own_folders_which_are_removed(self):
        seen = self.variables_of_suite(HOME=str(self.folder), TMPDIR=str(self.folder))
        for name in ("HOME", "TMPDIR"):
            self.assertFalse(os.path.exists(seen[name]), name)

    def test_downloads_get_the_proxy_except_for_loopback(self):
        seen = self.variables_of_suite("--downloads", https_proxy="x", no_proxy="mine")
        self.assertEqual("x", seen["https_proxy"])
        self.assertLessEqual({"mine", "127.0.0.1"}, set(seen["no_proxy"].split(",")))

    def test_nice_suites_run_beside_the_others(self):
        os.mkfifo(self.folder / "niceness")
        expected = min(os.nice(0) + 5, 19)
        reader = f'[ "$(cat niceness)" = {expected} ] && {PASS}'
        writer = f"nice >niceness && {PASS}"
        self.passes([("a", reader)], "-j", "1", NICE_SUITES=f"b\t{writer}")

    def test_serial_suites_end_before_the_next_suite_starts(self):
        first = f"sleep 0.2 && mkdir first && {PASS}"
        second = f"mkdir first/second && {PASS}"
        later = f"[ -d first/second ] && {PASS}"
        serial = f"c\t{first}\nd\t{second}"
        output = self.passes([("a", later)], NICE_SUITES=f"b\t{later}", SERIAL_SUITES=serial)
        self.assertIn("4 passed, 0 failed", output)

    @unittest.skipUnless(shutil.which("dpkg-query"), "this system is not Debian")
    def test_suites_see_only_declared_programs(self):
        (self.folder / "undeclared").symlink_to(shutil.which("true"))
        path = f"{self.folder}:{os.environ['PATH']}"
        conditions = {
            "": "command -v undeclared",
            "lab": "command -v cc && command -v awk && ! command -v protoc",
            "test": "command -v protoc && ! command -v undeclared",
        }
        for groups, condition in conditions.items():
            with self.subTest(groups=groups):
                suites = [("a", f"{condition} && {PASS}")]
                self.passes(suites, "--packages", groups, PATH=path, CC="")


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
        declared = runpy.run_path(str(TOP / ".ci/runner/declared.py"))
        found = declared["with_dependencies"](["a"], table)
        self.assertEqual({"a", "b:amd64", "c", "e", "base"}, found)


if __name__ == "__main__":
    suite.main()
