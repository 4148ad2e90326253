#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The end-to-end tests that etcd's authors run before a release, run with our programs.

    python3 -B -m server.test.etcd_tests.run [TEST...]

prepare.sh downloads them. Each runs once, in a network of its own. One that fails is run with the
programs that it was written for, too: it counts if it passes there. exceptions.txt says which are
left out, and why; known.txt has the names of all, so that those that a newer release brings can be
told: they are run and named, and fail nothing. With names (patterns such as 'TestCtlV3Lease*') only
these run, exceptions, too."""

import argparse
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from server.test.releases import UNSTABLE, by_minor, version_of

HERE = os.path.dirname(os.path.abspath(__file__))
BIN = os.path.abspath(os.environ.get("BIN_DIR", "bin"))
THEIR_BIN = os.path.dirname(UNSTABLE)
TESTS = os.path.join(os.path.dirname(THEIR_BIN), "tests")  # made by prepare.sh
FOLDER = os.path.abspath("build/etcd-tests")
# whose programs: folders in FOLDER, and the tests for them in TESTS
OURS = "ours"
THEIRS = "theirs"
SECONDS = 600  # ends a test that hangs; the slowest takes a minute
# The network and the processes of a test end with its first process, and that with us.
UNSHARE = [
    "setpriv",
    "--pdeathsig",
    "KILL",
    "unshare",
    "--net",
    "--pid",
    "--fork",
    "--kill-child",
    "--mount-proc",
    "sh",
    "-c",
    'ip link set lo up; exec "$@"',
    "sh",
]
# What says nothing about why a test failed: what its servers log, and where Go was.
NOISE = re.compile(
    r"\s*($|logger\.go|\{\"level|/|---|===|Error Trace|Test:|goroutine |created by |PASS|FAIL)|"
    r".*\(0x|.*\(\.\.\.\)$"
)


stopped = threading.Event()  # by a signal: what runs ends, and no more is begun


class Outcome(NamedTuple):
    """How a test ended: PASS, FAIL, SKIP or SHARED, and the file with all that was said."""

    word: str
    log: str

    def reasons(self) -> list[str]:
        """The last lines about what went wrong."""
        with open(self.log, encoding="utf-8", errors="replace") as file:
            return [line.strip()[:300] for line in file if not NOISE.match(line)][-12:]


def read_list(name: str) -> dict[str, str]:
    """What the lines of a list begin with, and the rest of each."""
    with open(os.path.join(HERE, name), encoding="utf-8") as file:
        lines = (line.strip() for line in file if line.strip() and not line.startswith("#"))
        return {head: reason.strip() for head, _, reason in (line.partition(":") for line in lines)}


def reason_for(test: str, exceptions: dict[str, str]) -> str:
    """Why a test is left out; nothing if it is not."""
    return next(
        (reason for pattern, reason in exceptions.items() if fnmatchcase(test, pattern)), ""
    )


def run(test: str, whose: str) -> Outcome:
    """Runs one test with our programs, or with theirs."""
    log = f"{FOLDER}/logs/{whose}/{test}.log"
    if stopped.is_set():
        return Outcome("SKIP", log)
    os.makedirs(os.path.dirname(log), exist_ok=True)
    with (
        tempfile.TemporaryDirectory(prefix="etcd-test.") as scratch,
        open(log, "w", encoding="utf-8") as out,
    ):
        # What it reads is at ../fixtures, and what it leaves where it stands must not meet the next
        # one.
        os.makedirs(f"{scratch}/tests/e2e")
        os.symlink(f"{TESTS}/fixtures", f"{scratch}/tests/fixtures")
        command = [
            *UNSHARE,
            f"{TESTS}/{whose}.test",
            f"-test.run=^{test}$",
            "-test.v",
            f"-test.timeout={SECONDS}s",
            f"-bin-dir={FOLDER}/{whose}",
        ]
        # With the usual cost, a busy machine can't hash the passwords of some tests within their
        # time limits.
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": scratch,
            "TMPDIR": scratch,
            "ETCD_BCRYPT_COST": "4",
        }
        with subprocess.Popen(
            command,
            cwd=f"{scratch}/tests/e2e",
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
        ) as process:
            while process.poll() is None and not stopped.wait(0.1):
                pass
            process.kill()
    with open(log, encoding="utf-8", errors="replace") as file:
        output = file.read()
    verdict = re.search(rf"^--- (PASS|FAIL|SKIP): {test} ", output, re.M)
    if (
        verdict
        and verdict[1] == "PASS"
        and set(re.findall(rf"--- (\w+): {test}/", output)) == {"SKIP"}
    ):
        return Outcome("SKIP", log)  # Go lets a test pass whose subtests were all skipped
    return Outcome(verdict[1] if verdict else "FAIL", log)


def judge(test: str) -> Outcome:
    """Runs a test with ours. Returns: SHARED instead of FAIL if it does not pass with theirs
    either."""
    ours = run(test, OURS)
    if ours.word == "FAIL" and run(test, THEIRS).word != "PASS":
        return Outcome("SHARED", ours.log)
    return ours


def gather_programs() -> None:
    """Puts ours and theirs in a folder each, with the release before them for tests of mixed
    clusters."""
    shutil.rmtree(FOLDER, ignore_errors=True)
    real = by_minor()
    for whose, folder in (OURS, BIN), (THEIRS, THEIR_BIN):
        os.makedirs(f"{FOLDER}/{whose}")
        for program in "etcd", "etcdctl", "etcdutl":
            os.symlink(f"{folder}/{program}", f"{FOLDER}/{whose}/{program}")
        major, minor = version_of(f"{folder}/etcd").split(".")[:2]
        if before := real.get(f"{major}.{int(minor) - 1}"):
            for program in "etcd", "etcdctl":
                os.symlink(
                    f"{os.path.dirname(before)}/{program}",
                    f"{FOLDER}/{whose}/{program}-last-release",
                )


def skip_reason() -> str:
    """Brings the tests. Returns: why they can't be run here; nothing if they can."""
    tried = subprocess.run([*UNSHARE, "true"], capture_output=True, text=True, check=False)
    if tried.returncode:
        return f"no network of their own is to be had: {tried.stderr.strip()}"
    prepare = ["sh", f"{HERE}/prepare.sh", version_of(f"{BIN}/etcd")]
    brought = subprocess.run(prepare, capture_output=True, text=True, check=False)
    return (
        " ".join(brought.stderr.split())[-300:] or "prepare.sh failed" if brought.returncode else ""
    )


def choose(patterns: list[str]) -> list[str]:
    """The tests to run: those that are named, or all but the exceptions."""
    # Its status is no news: some releases end with 1 for a goroutine that a library leaves behind.
    listed = subprocess.run(
        [f"{TESTS}/{OURS}.test", "-test.list", "^Test"],
        cwd=FOLDER,
        capture_output=True,
        text=True,
        check=False,
    )
    tests = re.findall(r"^Test\w+$", listed.stdout, re.M)
    if not tests:
        sys.exit(f"the tests can't be listed: {listed.stderr[-300:]}")
    if patterns:
        return [test for test in tests if any(fnmatchcase(test, pattern) for pattern in patterns)]
    exceptions = read_list("exceptions.txt")
    return [test for test in tests if not reason_for(test, exceptions)]


def stop(number: int, frame: Any) -> None:
    stopped.set()


def main() -> int:
    """Returns: the exit status."""
    parser = argparse.ArgumentParser(description="etcd's own end-to-end tests with our programs.")
    parser.add_argument(
        "-j", type=int, default=6, metavar="N", help="so many at a time (6: they mostly wait)"
    )
    parser.add_argument(
        "tests", nargs="*", metavar="TEST", help="only these, such as 'TestCtlV3Lease*'"
    )
    options = parser.parse_args()
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, stop)
    if not version_of(f"{BIN}/etcd"):
        sys.exit(f"there is no {BIN}/etcd: run make first")
    reason = skip_reason()
    if reason:
        print(f"skip etcd's own tests: {reason}\n0 passed, 0 failed")
        return 0
    gather_programs()
    tests = choose(options.tests)
    known = read_list("known.txt")
    results: dict[str, list[str]] = {"PASS": [], "FAIL": [], "SKIP": [], "SHARED": []}
    with ThreadPoolExecutor(options.j) as pool:
        for test, outcome in zip(tests, pool.map(judge, tests)):
            if stopped.is_set():
                sys.exit("stopped")
            if test not in known:
                print(f"new  {test}: {outcome.word}", flush=True)
                continue
            results[outcome.word].append(test)
            print(f"{outcome.word} {test}", flush=True)
            if outcome.word == "FAIL":
                again = f"again: python3 -B -m server.test.etcd_tests.run {test}"
                print(
                    "     " + "\n     ".join([*outcome.reasons(), f"see {outcome.log}", again]),
                    flush=True,
                )
    for word, tests_that in ("SKIP", "skip themselves"), ("SHARED", "fail with etcd, too"):
        if results[word]:
            print(f"skipped, because they {tests_that}: {' '.join(results[word])}")
    print(f"{len(results['PASS'])} passed, {len(results['FAIL'])} failed")
    return 1 if results["FAIL"] else 0


if __name__ == "__main__":
    sys.exit(main())
