# SPDX-License-Identifier: Apache-2.0
"""The end-to-end tests that etcd's authors run before a release, run with our programs.

    python3 -B -m server.test.etcd_tests.run [TEST...]

prepare.sh downloads the tests. Each runs once, in a network namespace of its own. A failure counts
only if the test passes with the real etcd. exceptions.txt lists the tests that are left out, with
the reasons. A test that is not in known.txt comes from a newer release: it is run and reported, but
cannot fail the run.

With patterns such as 'TestCtlV3Lease*', only the matching tests run, including exceptions."""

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
# Each set of programs has a folder with this name in FOLDER, and a test binary in TESTS.
OURS = "ours"
THEIRS = "theirs"
SECONDS = 600  # ends a test that hangs; the slowest takes a minute
# The network and the processes of a test end with its first process, which ends with ours.
DIE_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"]
NAMESPACES = ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
WITH_LOOPBACK = ["sh", "-c", 'ip link set lo up; exec "$@"', "sh"]
UNSHARE = DIE_WITH_PARENT + NAMESPACES + WITH_LOOPBACK
# Variables for single tests.
VARIABLES = {
    # This test kills a member, and waits for it to compact after the restart. Our compaction ends
    # before the kill, and runs again only if the database has not committed it.
    "TestCompactHashCheckDetectCorruptionInterrupt": {"ETCD_BACKEND_BATCH_INTERVAL": "1h"},
}
# Lines that do not explain a failure: the logs of servers, and Go's stack traces.
NOISE = re.compile(
    r"\s*($|logger\.go|\{\"level|/|---|===|Error Trace|Test:|goroutine |created by |PASS|FAIL)|"
    r".*\(0x|.*\(\.\.\.\)$"
)


stopped = threading.Event()  # a signal sets it; then running tests end, and no new ones start


class Outcome(NamedTuple):
    """How a test ended: PASS, FAIL, SKIP or SHARED, and the file with its output."""

    word: str
    log: str

    def reasons(self) -> list[str]:
        """The last lines about what went wrong."""
        with open(self.log, encoding="utf-8", errors="replace") as file:
            lines = [line.strip() for line in file if not NOISE.match(line)]
        return [line[:300] for line in lines[-12:]]


def read_list(name: str) -> dict[str, str]:
    """Reads lines of the form "test: reason". The reason is optional."""
    reasons = {}
    with open(os.path.join(HERE, name), encoding="utf-8") as file:
        for line in file:
            if line.strip() and not line.startswith("#"):
                test, _, reason = line.strip().partition(":")
                reasons[test] = reason.strip()
    return reasons


def reason_for(test: str, exceptions: dict[str, str]) -> str:
    """Returns: why a test is left out, or ""."""
    for pattern, reason in exceptions.items():
        if fnmatchcase(test, pattern):
            return reason
    return ""


def run(test: str, whose: str) -> Outcome:
    """Runs one test with our programs, or with theirs."""
    log = f"{FOLDER}/logs/{whose}/{test}.log"
    if stopped.is_set():
        return Outcome("SKIP", log)

    os.makedirs(os.path.dirname(log), exist_ok=True)
    execute(test, whose, log)
    with open(log, encoding="utf-8", errors="replace") as file:
        return Outcome(verdict_in(file.read(), test), log)


def execute(test: str, whose: str, log: str) -> None:
    with (
        tempfile.TemporaryDirectory(prefix="etcd-test.") as scratch,
        open(log, "w", encoding="utf-8") as out,
    ):
        # A test reads ../fixtures, and leaves files in its working directory.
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
            # The log gets the output of the programs, which a test that hangs would not show.
            "EXPECT_DEBUG": "1",
            # The tests' pty library passes a stack address as a number. If Go moves the stack
            # then, a program gets the wrong terminal, and the test never sees its output.
            "GODEBUG": "gcshrinkstackoff=1",
            **VARIABLES.get(test, {}),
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


def verdict_in(output: str, test: str) -> str:
    # The verdict may follow a program's output on the same line.
    found = re.search(rf"--- (PASS|FAIL|SKIP): {test} ", output)
    if not found:
        return "FAIL"
    subtests = set(re.findall(rf"--- (\w+): {test}/", output))
    if found[1] == "PASS" and subtests == {"SKIP"}:
        return "SKIP"  # Go lets a test pass whose subtests were all skipped
    return found[1]


def judge(test: str) -> Outcome:
    """Runs a test with our programs. A failure is SHARED if the real etcd does not pass either."""
    ours = run(test, OURS)
    if ours.word == "FAIL" and run(test, THEIRS).word != "PASS":
        return Outcome("SHARED", ours.log)
    return ours


def gather_programs() -> None:
    """Links each set of programs into a folder, with the previous release for mixed clusters."""
    shutil.rmtree(FOLDER, ignore_errors=True)
    real = by_minor()
    for whose, folder in (OURS, BIN), (THEIRS, THEIR_BIN):
        os.makedirs(f"{FOLDER}/{whose}")
        for program in "etcd", "etcdctl", "etcdutl":
            os.symlink(f"{folder}/{program}", f"{FOLDER}/{whose}/{program}")

        major, minor = version_of(f"{folder}/etcd").split(".")[:2]
        previous_minor = int(minor) - 1
        previous = real.get(f"{major}.{previous_minor}")
        if previous:
            for program in "etcd", "etcdctl":
                target = os.path.join(os.path.dirname(previous), program)
                os.symlink(target, f"{FOLDER}/{whose}/{program}-last-release")


def skip_reason() -> str:
    """Prepares the tests. Returns: why they cannot run here, or ""."""
    tried = subprocess.run([*UNSHARE, "true"], capture_output=True, text=True, check=False)
    if tried.returncode:
        return f"cannot create a network namespace: {tried.stderr.strip()}"

    prepare = ["sh", f"{HERE}/prepare.sh", version_of(f"{BIN}/etcd")]
    prepared = subprocess.run(prepare, capture_output=True, text=True, check=False)
    if prepared.returncode:
        error = " ".join(prepared.stderr.split())
        return error[-300:] or "prepare.sh failed"
    return ""


def choose(patterns: list[str]) -> list[str]:
    """The tests to run: those that are named, or all but the exceptions."""
    # Ignore the status: some releases exit with 1 because a library leaks a goroutine.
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


def explain(test: str, outcome: Outcome) -> None:
    for reason in outcome.reasons():
        print(f"     {reason}")
    print(f"     see {outcome.log}")
    print(f"     again: python3 -B -m server.test.etcd_tests.run {test}", flush=True)


def run_all(tests: list[str], jobs: int) -> dict[str, list[str]]:
    """Prints a line for each test. Returns: the known tests, by their outcome."""
    known = read_list("known.txt")
    results: dict[str, list[str]] = {"PASS": [], "FAIL": [], "SKIP": [], "SHARED": []}
    with ThreadPoolExecutor(jobs) as pool:
        for test, outcome in zip(tests, pool.map(judge, tests), strict=True):
            if stopped.is_set():
                sys.exit("stopped")
            if test not in known:
                print(f"new  {test}: {outcome.word}", flush=True)
                continue

            results[outcome.word].append(test)
            if outcome.word in ("PASS", "FAIL"):
                print(f"{outcome.word} {test}", flush=True)
            if outcome.word == "FAIL":
                explain(test, outcome)
    return results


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
        print(f"skip etcd's own tests: {reason}\n0 passed, 0 failed, 1 skipped")
        return 0

    gather_programs()
    results = run_all(choose(options.tests), options.j)

    skipped = 0
    for word, reason in ("SKIP", "the test skips itself"), ("SHARED", "it fails with etcd, too"):
        for test in results[word]:
            print(f"skip {test}: {reason}")
            skipped += 1
    print(f"{len(results['PASS'])} passed, {len(results['FAIL'])} failed, {skipped} skipped")
    return 1 if results["FAIL"] else 0


if __name__ == "__main__":
    sys.exit(main())
