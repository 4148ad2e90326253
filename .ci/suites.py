#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the test suites that suites.mk lists.

    TEST_SUITES="name<tab>command<tab>targets..." .ci/suites.py [-j N] [--continue] [--packages GROUPS] [WORD...]

A suite is a command whose last line is "N passed, M failed". make builds its targets first. A suite
that ends without this line, or with an error that its numbers don't show, counts as one failure. A
check that fails is shown at once: a line that begins with FAIL (or with a word of
raft/test/runner.h), and the indented lines below it. A suite that prints such a line has failed,
whatever its numbers say. build/test/ has the whole output of each suite.

NICE_SUITES lists more suites in the same form: those that compute, and don't depend on the clock.
They run beside the others at a lower priority, and so use the processors while the others wait.

With WORDs, only the suites with one of them in their names are built and run. Suites that have
passed are noted until all have passed: --continue leaves them out."""

import argparse
import os
import re
import shlex
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Dict, List, NamedTuple, Tuple

import declared

LOGS = os.path.join("build", "test")
PASSED = os.path.join(LOGS, "passed")
FAILURE = re.compile(
    r"(FAIL|fail|timeout|crash|panic|exit|leak|memory|forbidden|reference|SURVIVED|ERROR) "
)
COUNTS = re.compile(r"^(\d+) passed, (\d+) failed", re.M)
SANITIZED = re.compile(r"/(address|thread)/")  # in the path of a target
SLOWEST = 5  # so many suites are named at the end
CORES = len(os.sched_getaffinity(0))
NICE = ["nice", "-n", "5"]


class Suite(NamedTuple):
    """One line of TEST_SUITES or NICE_SUITES."""

    name: str
    command: str
    targets: str = ""  # of make
    nice: bool = False

    @property
    def log(self) -> str:
        """The file that has all it says."""
        return os.path.join(LOGS, re.sub(r"[^\w.]+", "-", self.name) + ".log")


class Failures:
    """Picks what failed out of what a suite says while it says it."""

    def __init__(self) -> None:
        self.inside = False
        self.rest = b""
        self.names: List[str] = []  # the first line of each

    def take(self, output: bytes) -> str:
        """The lines about failures among these."""
        *lines, self.rest = (self.rest + output).split(b"\n")
        shown = ""
        for line in lines:
            text = line.decode(errors="replace")
            if FAILURE.match(text):
                self.names.append(text)
                self.inside = True
            elif not text.startswith((" ", "\t")):
                self.inside = False
            shown += text + "\n" if self.inside else ""
        return shown


class Run:
    """Suites on their way, and what has come of them."""

    def __init__(self) -> None:
        self.speaking = threading.Lock()
        self.counts: Dict[str, Tuple[int, int]] = {}
        self.failed: List[str] = []
        self.cpu_seconds: Dict[str, float] = {}

    def say(self, text: str) -> None:
        """One suite speaks at a time."""
        with self.speaking:
            print(text, end="", flush=True)

    def run(self, suite: Suite) -> None:
        """Runs one suite to its end, and counts."""
        start = time.monotonic()
        failures = Failures()
        with (
            open(suite.log, "wb") as log,
            subprocess.Popen(
                [*(NICE if suite.nice else []), "sh", "-c", suite.command],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
            ) as process,
        ):
            assert process.stdout
            while output := os.read(process.stdout.fileno(), 1 << 16):
                log.write(output)
                shown = failures.take(output)
                if shown:
                    self.say("--- %s\n%s" % (suite.name, shown))
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
        self.cpu_seconds[suite.name] = usage.ru_utime + usage.ru_stime
        self.judge(suite, process.returncode, time.monotonic() - start, failures.names)

    def judge(self, suite: Suite, status: int, seconds: float, shown: List[str]) -> None:
        """Says how it went; shown: the checks whose failure has been shown."""
        with open(suite.log, encoding="utf-8", errors="replace") as log:
            output = log.read()
        counts = COUNTS.findall(output)
        passed, failed = map(int, counts[-1]) if counts else (0, 0)
        if not counts or status and not failed:
            failed = failed + 1
            shown = []
        failed = failed or len(shown)
        if failed and not shown:
            self.say(
                "--- %s\nFAIL it ended with status %d and said last:\n     %s\n     again: %s\n"
                % (suite.name, status, "\n     ".join(output.splitlines()[-25:]), suite.command)
            )
        skipped = "".join(
            "     %s\n" % line for line in output.splitlines() if re.match("skip", line, re.I)
        )
        with self.speaking:
            self.counts[suite.name] = passed, failed
            if failed:
                self.failed.append("%s: %d failed, see %s" % (suite.name, failed, suite.log))
                self.failed += ["     " + name for name in shown[:10]]
            else:
                with open(PASSED, "a", encoding="utf-8") as file:
                    file.write("%s\t%d\n" % (suite.name, passed))
        self.say(
            "%s %s: %d passed, %d failed, %.0f s\n%s"
            % ("FAILED" if failed else "ok    ", suite.name, passed, failed, seconds, skipped)
        )

    def sum(self) -> int:
        """The end of it all, and the exit status."""
        used = self.cpu_seconds
        if used:
            print(
                "\nThe slowest suites, in seconds of processor time (all suites: %.0f):"
                % sum(used.values())
            )
            for name in sorted(used, key=used.__getitem__, reverse=True)[:SLOWEST]:
                print("%6.1f %s" % (used[name], name))
        if self.failed:
            print("\n".join(["", "What failed:", *self.failed]))
        passed, failed = (sum(c[i] for c in self.counts.values()) for i in (0, 1))
        print("%d passed, %d failed" % (passed, failed), flush=True)
        return 1 if failed or not passed else 0


def write_to_memory() -> None:
    """Has tests put their files where no other program keeps the disk busy, if there is room:
    a server whose disk is slow rightly answers that a request took too long."""
    memory = "/dev/shm"
    if "TMPDIR" in os.environ or not os.access(memory, os.W_OK):
        return
    there = os.statvfs(memory)
    if there.f_bavail * there.f_frsize >= 4 << 30 and not there.f_flag & os.ST_NOEXEC:
        os.environ["TMPDIR"] = memory


def table(words: List[str]) -> List[Suite]:
    """The suites that are wanted."""
    suites = []
    for variable in "TEST_SUITES", "NICE_SUITES":
        for line in filter(str.strip, os.environ.pop(variable, "").splitlines()):
            name, command, *targets = map(str.strip, line.strip().split("\t"))
            suites.append(Suite(name, command, " ".join(targets), nice=variable == "NICE_SUITES"))
    return [suite for suite in suites if not words or any(word in suite.name for word in words)]


def build(make: str, suites: List[Suite]) -> bool:
    """Builds the targets of these suites, with one make for each sanitizer. Returns: whether that
    succeeded."""
    goals: Dict[str, Dict[str, None]] = {}
    for target in (target for suite in suites for target in suite.targets.split()):
        sanitizer = SANITIZED.search(target)
        goals.setdefault("SAN=" + sanitizer[1] if sanitizer else "", {})[target] = None
    for setting, targets in sorted(goals.items()):
        # Not close_fds: an outer make hands down its job slots as file descriptors.
        if subprocess.run(
            [*shlex.split(make), "-s", *setting.split(), *targets], close_fds=False
        ).returncode:
            return False
    return True


def passed_before() -> Dict[str, Tuple[int, int]]:
    """What a stopped run has got through."""
    if not os.path.exists(PASSED):
        return {}
    with open(PASSED, encoding="utf-8") as file:
        rows = (line.rstrip("\n").split("\t") for line in file)
        return {name: (int(passed), 0) for name, passed in rows}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Runs the test suites in TEST_SUITES.")
    parser.add_argument(
        "-j",
        type=int,
        default=int(os.environ.get("TEST_JOBS") or 3 + CORES),
        metavar="N",
        help="so many at a time ($TEST_JOBS, or 3 more than there are cores: suites wait)",
    )
    parser.add_argument(
        "--continue",
        dest="go_on",
        action="store_true",
        help="without those that passed in a run that was stopped or failed",
    )
    parser.add_argument(
        "--make", default="make", metavar="COMMAND", help="the command that builds the targets"
    )
    parser.add_argument(
        "--packages",
        default="",
        metavar="GROUPS",
        help="on Debian, hide all programs except those of these groups of build.sh",
    )
    parser.add_argument(
        "words", nargs="*", metavar="WORD", help="only suites with such a word in their names"
    )
    return parser.parse_args()


def build_and_run(options: argparse.Namespace) -> int:
    """Returns: the exit status."""
    suites = table(options.words)
    run = Run()
    if not suites:
        print("no suite has any of these words in its name: " + " ".join(options.words))
        return run.sum()
    os.makedirs(LOGS, exist_ok=True)
    if options.go_on:
        names = {s.name for s in suites}
        run.counts = {name: counts for name, counts in passed_before().items() if name in names}
    elif os.path.exists(PASSED):
        os.unlink(PASSED)
    suites = [s for s in suites if s.name not in run.counts]
    if not build(options.make, suites):
        print("FAIL the build\n0 passed, 1 failed")
        return 1
    with (
        ThreadPoolExecutor(options.j) as pool,
        ThreadPoolExecutor(min(options.j, CORES)) as nice_pool,
    ):
        for started in [
            (nice_pool if suite.nice else pool).submit(run.run, suite) for suite in suites
        ]:
            started.result()
    if os.path.exists(PASSED) and not run.failed:
        os.unlink(PASSED)
    return run.sum()


def main() -> int:
    """Returns: the exit status."""
    options = parse()
    write_to_memory()
    with tempfile.TemporaryDirectory(prefix="raftlab-path.") as path:
        if options.packages and declared.make_path(path, options.packages.split()):
            os.chmod(path, 0o755)  # some tests become another user
            os.environ["PATH"] = path
        return build_and_run(options)


if __name__ == "__main__":
    sys.exit(main())
