#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the test suites that suites.mk lists.

    TEST_SUITES="name<tab>command<tab>targets..." .ci/suites.py [OPTION...] [WORD...]

A suite is a command whose last line is "N passed, N failed[, N skipped]". make builds its targets
first, and environment.py gives it a known environment. A suite also fails if it prints a failure,
lacks that last line, has no test, exits with an error, or exceeds its time limit. Failures are
shown at once. build/test/ has the whole output of each suite.

NICE_SUITES lists more suites in the same form: those that compute, and don't depend on the clock.
They run beside the others at a lower priority, and so use the processors while the others wait.
SERIAL_SUITES lists those with time limits that we can't change. They run first, one at a time."""

import argparse
import contextlib
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from runner import declared, environment
from runner.output import Counts, Output

LOGS = Path("build/test")
PASSED = LOGS / "passed"  # the suites that have passed, until all have
SANITIZED = re.compile(r"/(address|thread)/")  # in the path of a target
THOROUGH = "left to make test-all"
CORES = len(os.sched_getaffinity(0))
SLOWEST_SHOWN = 5
FAILURES_SHOWN = 10
SUITES_SHOWN = 3  # for each reason of skips
POLL_SECONDS = 0.05
GRACE_SECONDS = 10  # from SIGINT to SIGKILL
NEXT_LINE = "\n     "


@dataclass(frozen=True)
class Suite:
    """One line of TEST_SUITES, NICE_SUITES or SERIAL_SUITES."""

    name: str
    command: str
    targets: str  # of make
    nice: bool
    serial: bool

    @property
    def log(self) -> Path:
        return LOGS / (re.sub(r"[^\w.]+", "-", self.name) + ".log")

    @property
    def entry(self) -> str:
        """The suite's line in PASSED. With GATE=1, a suite of the same name runs fewer tests."""
        gate = os.environ.get("GATE", "")
        return f"{self.name}\tGATE={gate}"


class Process:
    """A suite's command, in a process group of its own."""

    def __init__(self, suite: Suite, env: dict[str, str]) -> None:
        command = ["sh", "-c", suite.command]
        if suite.nice:
            command = ["nice", "-n", "5", *command]
        self.popen = subprocess.Popen(
            command,
            env=env,
            umask=0o022,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        self.cpu_seconds = 0.0

    def has_exited(self) -> bool:
        """The process stays a zombie, so no other process group can get its number."""
        return bool(os.waitid(os.P_PID, self.popen.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT))

    def wait(self, seconds: float, stop: threading.Event) -> None:
        deadline = time.monotonic() + seconds
        while not self.has_exited() and not stop.is_set() and time.monotonic() < deadline:
            stop.wait(POLL_SECONDS)

    def end(self) -> int:
        """Ends all processes of the group. Returns: the command's exit status."""
        if not self.has_exited():
            os.killpg(self.popen.pid, signal.SIGINT)  # Python then shows where it was
            self.wait(GRACE_SECONDS, threading.Event())
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.popen.pid, signal.SIGKILL)
        _, status, usage = os.wait4(self.popen.pid, 0)
        self.cpu_seconds = usage.ru_utime + usage.ru_stime
        self.popen.returncode = os.waitstatus_to_exitcode(status)
        return self.popen.returncode


class Run:
    """Runs suites, from several threads, and collects their results."""

    def __init__(self, timeout_seconds: float, downloads: bool) -> None:
        self.timeout_seconds = timeout_seconds
        self.downloads = downloads
        self.interrupted = threading.Event()
        self.lock = threading.RLock()  # for printing, and for the fields below
        self.last_shown: Suite | None = None
        self.total = Counts()
        self.failed: list[str] = []
        self.skipped: dict[str, list[str]] = defaultdict(list)  # by reason: each skip's suite
        self.cpu_seconds: dict[str, float] = {}

    def show_failure(self, suite: Suite, text: str) -> None:
        with self.lock:
            if suite != self.last_shown:
                print(f"--- {suite.name}")
            self.last_shown = suite
            print(text, flush=True)

    def follow(self, suite: Suite, pipe: IO[bytes], output: Output) -> None:
        with pipe, open(suite.log, "wb", buffering=0) as log:
            for data in pipe:
                log.write(data)
                line = data.decode(errors="replace").rstrip("\n")
                output.read(line)
                if output.in_failure:
                    self.show_failure(suite, line)

    def run(self, suite: Suite) -> None:
        if self.interrupted.is_set():
            return
        start = time.monotonic()
        output = Output()
        with environment.for_suite(self.downloads) as env:
            process = Process(suite, env)
            arguments = (suite, process.popen.stdout, output)
            reader = threading.Thread(target=self.follow, args=arguments, daemon=True)
            reader.start()
            process.wait(self.timeout_seconds, self.interrupted)
            is_complete = process.has_exited()
            running = output.running  # before the signal, which may end that test
            if not is_complete:
                output.extend_tail()
            status = process.end()
            reader.join(GRACE_SECONDS)  # a process that has left the group may hold the pipe open
        seconds = time.monotonic() - start

        if is_complete:
            problem = output.problem(status)
        elif self.interrupted.is_set():
            problem = "it was interrupted"
        else:
            problem = f"it did not end within {self.timeout_seconds:g} s (TEST_TIMEOUT)"
        if running and not is_complete:
            problem += f", while it ran {running}"
        with self.lock:
            self.cpu_seconds[suite.name] = process.cpu_seconds
            self.record(suite, output, problem, seconds)

    def record(self, suite: Suite, output: Output, problem: str, seconds: float) -> None:
        counts = output.totals()
        failures = output.failures[:FAILURES_SHOWN]
        if problem:
            counts.failed = max(counts.failed, 1)
            failures.append(problem)
            lines = [f"FAIL {problem}. Its last lines:", *output.tail, f"again: {suite.command}"]
            self.show_failure(suite, NEXT_LINE.join(lines))

        self.total.add(counts)
        for reason in output.skip_reasons:
            group = THOROUGH if reason.startswith(THOROUGH) else reason
            self.skipped[group].append(suite.name)
        if counts.failed:
            heading = f"{suite.name}: {counts.failed} failed, see {suite.log}"
            self.failed.append(NEXT_LINE.join([heading, *failures]))
        else:
            with open(PASSED, "a", encoding="utf-8") as file:
                print(suite.entry, file=file)

        verdict = "FAILED" if counts.failed else "ok"
        print(f"{verdict:6} {suite.name}: {counts}, {seconds:.0f} s", flush=True)
        self.last_shown = None

    def recall(self, suite: Suite) -> None:
        """Counts a suite that has passed in an earlier run."""
        output = Output()
        for line in suite.log.read_text(encoding="utf-8", errors="replace").split("\n"):
            output.read(line)
        self.record(suite, output, output.problem(0), seconds=0)

    def print_summary(self) -> None:
        if self.cpu_seconds:
            total = sum(self.cpu_seconds.values())
            print(f"\nThe slowest suites, in seconds of processor time (all suites: {total:.0f}):")
            for name, seconds in Counter(self.cpu_seconds).most_common(SLOWEST_SHOWN):
                print(f"{seconds:6.1f} {name}")
        if self.skipped:
            print(f"\nSkipped tests ({LOGS}/ has their names):")
            for reason, names in sorted(self.skipped.items()):
                print(f"{len(names):6} {reason} [{some_of(names)}]")
        if self.failed:
            print("\nWhat failed:", *self.failed, sep="\n")
        print(self.total, flush=True)


def some_of(names: list[str]) -> str:
    distinct = sorted(set(names))
    if len(distinct) > SUITES_SHOWN:
        return f"{len(distinct)} suites"
    return "; ".join(distinct)


def listed_suites() -> list[Suite]:
    suites = []
    for variable in "TEST_SUITES", "NICE_SUITES", "SERIAL_SUITES":
        nice = variable == "NICE_SUITES"
        serial = variable == "SERIAL_SUITES"
        lines = os.environ.pop(variable, "").splitlines()
        for line in filter(str.strip, lines):
            name, command, *targets = map(str.strip, line.strip().split("\t"))
            suites.append(Suite(name, command, " ".join(targets), nice, serial))
    return suites


def build(make: str, suites: list[Suite]) -> bool:
    """Builds the suites' targets, with one make for each sanitizer. Returns: whether it could."""
    targets = " ".join(suite.targets for suite in suites).split()
    goals = defaultdict(list)
    for target in dict.fromkeys(targets):
        sanitizer = SANITIZED.search(target)
        setting = f"SAN={sanitizer[1]}" if sanitizer else ""
        goals[setting].append(target)
    for setting in sorted(goals):
        command = [*shlex.split(make), "-s", *setting.split(), *goals[setting]]
        # An outer make hands down its job slots as file descriptors.
        if subprocess.call(command, close_fds=False) != 0:
            return False
    return True


def run_all(run: Run, suites: list[Suite], jobs: int) -> None:
    # The terminal's signals don't reach the suites' process groups.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        is_under_nohup = number == signal.SIGHUP and signal.getsignal(number) == signal.SIG_IGN
        if not is_under_nohup:
            signal.signal(number, lambda *_: run.interrupted.set())

    with ThreadPoolExecutor(jobs) as pool, ThreadPoolExecutor(min(jobs, CORES)) as nice_pool:
        # Not in this thread: it could hold the lock of `interrupted` when the signal handler runs.
        for suite in suites:
            if suite.serial:
                pool.submit(run.run, suite).result()

        parallel = [suite for suite in suites if not suite.serial]
        started = [pool.submit(run.run, suite) for suite in parallel if not suite.nice]
        started += [nice_pool.submit(run.run, suite) for suite in parallel if suite.nice]
        for future in started:
            future.result()


def refuse(reason: str) -> int:
    print(f"FAIL {reason}\n{Counts(failed=1)}")
    return 1


def build_and_run(options: argparse.Namespace) -> int:
    """Returns: the exit status."""
    try:
        timeout_seconds = float(os.environ.get("TEST_TIMEOUT") or options.timeout)
    except ValueError:
        return refuse("TEST_TIMEOUT must be a number of seconds")

    suites = listed_suites()
    for word in options.words:
        if not any(word in suite.name for suite in suites):
            return refuse(f"no suite has this word in its name: {word}")
    if options.words:
        suites = [suite for suite in suites if any(word in suite.name for word in options.words)]

    passed_before = []
    if options.resumes and PASSED.exists():
        entries = PASSED.read_text(encoding="utf-8").splitlines()
        passed_before = [suite for suite in suites if suite.entry in entries and suite.log.exists()]
    else:
        PASSED.unlink(missing_ok=True)
    remaining = [suite for suite in suites if suite not in passed_before]
    if not build(options.make, remaining):
        return refuse("the build")

    LOGS.mkdir(parents=True, exist_ok=True)
    run = Run(timeout_seconds, options.downloads)
    for suite in passed_before:
        run.recall(suite)
    run_all(run, remaining, options.jobs)
    if not run.total.passed and not run.total.failed:
        run.total.failed = 1
        run.failed.append("no test has run")
    run.print_summary()
    if run.total.failed or run.interrupted.is_set():
        return 1
    PASSED.unlink(missing_ok=True)
    return 0


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Runs the test suites in TEST_SUITES.")
    parser.add_argument(
        "-j",
        dest="jobs",
        type=int,
        default=os.environ.get("TEST_JOBS") or 3 + CORES,
        help="so many at a time ($TEST_JOBS, or 3 more than there are cores: suites wait)",
    )
    parser.add_argument(
        "--continue",
        dest="resumes",
        action="store_true",
        help="don't repeat the suites that passed in a run that was stopped or failed",
    )
    parser.add_argument("--make", default="make", help="the command that builds the targets")
    parser.add_argument(
        "--packages",
        default="",
        metavar="GROUPS",
        help="on Debian, hide all programs except those of these groups of build.sh",
    )
    parser.add_argument(
        "--downloads",
        action="store_true",
        help="pass on the user's proxy, certificates, registries and cache",
    )
    parser.add_argument(
        "--timeout",
        default=600,
        metavar="SECONDS",
        help="end a suite after this time, unless $TEST_TIMEOUT gives another",
    )
    parser.add_argument("words", nargs="*", help="only suites with such a word in their names")
    return parser.parse_args()


def main() -> int:
    options = parse()
    root = environment.temporary_root()
    with tempfile.TemporaryDirectory(prefix="raftlab-path.", dir=root) as path:
        if options.packages and declared.make_path(path, options.packages.split()):
            os.chmod(path, 0o755)  # some tests become another user
            os.environ["PATH"] = path
        return build_and_run(options)


if __name__ == "__main__":
    sys.exit(main())
