# SPDX-License-Identifier: Apache-2.0
"""Runs a suite of tests on unittest: python3 -m PATH.TO.suite [NAME...]

A suite is a module with TestCase classes, or with functions named test_..., and it ends with

    if __name__ == "__main__":
        suite.main()

A NAME is the name of a test or a class, or else any part of names. A NAME without a test fails, and
so does a run without a test. The output has a line for each test, which .ci/suites.py reads:

    ok   NAME (SECONDS s)
    skip NAME: REASON
    FAIL NAME, then indented details, and the command that repeats the test
    N passed, N failed[, N skipped]"""

import gc
import os
import re
import shlex
import shutil
import subprocess
import sys
import textwrap
import time
import unittest
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NoReturn

TOP = Path(__file__).resolve().parents[2]
# `make test` and `make test-ci` set this. They run only tests that are reliable on any machine.
GATE = os.environ.get("GATE") == "1"
# Only `make test` sets this.
SKIP_SLOW = os.environ.get("SKIP_SLOW") == "1"
# The command that repeats a test includes these variables.
SETTINGS = ("GATE", "BIN_DIR", "SEED", "REAL")
REPORT_MAX_LINES = 80
REPORT_MAX_COLUMNS = 500
INDENT = " " * 5


def thorough(reason: str) -> Callable[[Any], Any]:
    """Marks a test, or a class of tests, that only `make test-all` runs."""
    return unittest.skipIf(GATE, f"left to make test-all ({reason})")


def slow(test: Any) -> Any:
    """Marks a test, or a class of tests, that `make test` leaves to `make test-ci`. Write it as the
    first decorator, in the suite's own file: .ci/runner/suite_files.py finds the test there."""
    return unittest.skipIf(SKIP_SLOW, "left to make test-ci")(test)


def skip(reason: str) -> NoReturn:
    """Ends a test that cannot run here. It counts as skipped, never as passed."""
    raise unittest.SkipTest(reason)


def has_packages(group: str) -> bool:
    """Whether this machine has all that `./build.sh --deps GROUP` asks for."""
    return not subprocess.check_output(["sh", "build.sh", "--missing", group], cwd=TOP).strip()


def is_recent(compiler: str) -> bool:
    """Whether this machine has the compiler, in a version that the lab accepts."""
    command = ["sh", ".make/requirements.sh", "compiler"]
    env = os.environ | {"CC": compiler}
    return subprocess.call(command, cwd=TOP, env=env, stdout=subprocess.DEVNULL) == 0


def compilers() -> list[str]:
    """For tests that must pass with gcc and with clang. A machine may have only one of them."""
    return [name for name in ("gcc", "gcc-16", "clang-22") if is_recent(name)] or ["cc"]


def has_npm() -> bool:
    """Whether this machine has npm, and a Node.js that is new enough."""
    command = ["sh", ".make/requirements.sh", "npm"]
    return subprocess.call(command, cwd=TOP, stdout=subprocess.DEVNULL) == 0


def need_gdb() -> None:
    """Skips the test unless gdb can run a program, and our scripts."""
    if not shutil.which("gdb"):
        skip("gdb is not installed (./build.sh --deps gdb)")
    command = ["gdb", "-batch", "-nx", "-ex", "python gdb.execute('starti')", "/bin/sh"]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if b"not supported in this copy" in done.stderr:
        skip("this gdb has no Python")
    if done.returncode:
        skip("this machine does not let gdb trace a program")


class FunctionTest(unittest.FunctionTestCase):
    """A function as a test. A table of cases can give each of its rows a name in this way."""

    def __init__(self, name: str, function: Callable[[], Any]) -> None:
        super().__init__(function)
        self.name = name

    # unittest would use the function's __name__, which a functools.partial lacks.
    def id(self) -> str:
        return self.name

    def __str__(self) -> str:
        return self.name


def name_of(test: unittest.TestCase) -> str:
    if isinstance(test, FunctionTest):
        return test.name
    # If setUpClass or setUpModule fails, the id is "setUpClass (module.Class)".
    fixture = re.fullmatch(r"\w+ \((.*)\)", test.id())
    if fixture:
        return fixture[1].rpartition(".")[2].removeprefix("__main__")
    *_, class_name, method = test.id().split(".")
    return f"{class_name}.{method}"


def tests_in(namespace: Mapping[str, Any]) -> Iterator[unittest.TestCase]:
    for name, value in namespace.items():
        if isinstance(value, type) and issubclass(value, unittest.TestCase):
            if not issubclass(value, unittest.FunctionTestCase):
                yield from map(value, unittest.defaultTestLoader.getTestCaseNames(value))
        elif name.startswith("test_") and callable(value):
            yield FunctionTest(name, value)


def matching(names: Iterable[str], word: str) -> set[str]:
    """The names that a word of the command line selects."""
    partly = {name for name in names if word in name}
    exactly = {name for name in partly if word == name or word in name.split(".")}
    return exactly or partly


def command_for(name: str) -> str:
    """The command that runs one test of the running suite, in the top of the tree."""
    words = [f"{key}={shlex.quote(os.environ[key])}" for key in SETTINGS if key in os.environ]
    spec = sys.modules["__main__"].__spec__
    if spec:
        words.append(f"python3 -B -m {spec.name}")
    else:
        words.append("python3 -B " + shlex.quote(os.path.relpath(sys.argv[0], TOP)))
    if name:
        words.append(shlex.quote(name))
    return " ".join(words)


def shortened(report: str) -> str:
    lines = [line[:REPORT_MAX_COLUMNS] for line in report.splitlines()]
    left_out = len(lines) - REPORT_MAX_LINES
    if left_out > 0:
        kept = REPORT_MAX_LINES // 2
        lines[kept:-kept] = [f"... ({left_out} more lines)"]
    return "\n".join(lines)


class Result(unittest.TestResult):
    """Counts the tests, and reports each at once."""

    def __init__(self) -> None:
        super().__init__()
        self.out = sys.stdout  # a test may redirect sys.stdout while a subtest fails
        self.passed = 0
        self.failed_names: set[str] = set()
        self.started = 0.0
        # .ci/suites.py sets this, so that it can name a test that hangs.
        self.announces = os.environ.pop("ANNOUNCE_TESTS", "") == "1"

    def show(self, text: str) -> None:
        print(text, file=self.out, flush=True)

    def startTest(self, test: unittest.TestCase) -> None:
        super().startTest(test)
        self.started = time.monotonic()
        if self.announces:
            self.show(f"run  {name_of(test)}")

    def addSuccess(self, test: unittest.TestCase) -> None:
        self.passed += 1
        seconds = time.monotonic() - self.started
        self.show(f"ok   {name_of(test)} ({seconds:.1f} s)")

    def addSkip(self, test: unittest.TestCase, reason: str) -> None:
        super().addSkip(test, reason)
        whole = getattr(test, "test_case", test)  # of a subtest
        self.show(f"skip {name_of(whole)}: {reason}")

    def addError(self, test: unittest.TestCase, err: Any) -> None:
        super().addError(test, err)
        _, report = self.errors[-1]
        whole = getattr(test, "test_case", test)
        parameters = test.id().removeprefix(whole.id()) if whole is not test else ""
        self.fail(name_of(whole), report, parameters)

    def addFailure(self, test: unittest.TestCase, err: Any) -> None:
        self.addError(test, err)

    def addExpectedFailure(self, test: unittest.TestCase, err: Any) -> None:
        self.addSkip(test, "it is expected to fail")

    def addUnexpectedSuccess(self, test: unittest.TestCase) -> None:
        self.fail(name_of(test), "it passes: remove @expectedFailure")

    def addSubTest(self, test: unittest.TestCase, subtest: unittest.TestCase, err: Any) -> None:
        if err:
            self.addError(subtest, err)

    def fail(self, name: str, report: str, parameters: str = "") -> None:
        self.failed_names.add(name)
        details = f"{shortened(report)}\nagain: {command_for(name)}"
        self.show(f"FAIL {name}{parameters}")
        self.show(textwrap.indent(details, INDENT, lambda _: True))

    def finish(self) -> int:
        """Prints the last line. Returns: the exit status."""
        counts = f"{self.passed} passed, {len(self.failed_names)} failed"
        if self.skipped:
            counts += f", {len(self.skipped)} skipped"
        self.show(counts)
        return 1 if self.failed_names else 0


def run(tests: Iterable[unittest.TestCase], words: Sequence[str] = ()) -> Result:
    """Runs the tests that the words select, or all."""
    tests = list(tests)
    names = [name_of(test) for test in tests]
    result = Result()
    if not tests:
        result.fail("", "this suite has no test")

    selected = set() if words else set(names)
    for word in words:
        found = matching(names, word)
        if not found:
            result.fail(word, "\n".join(["no test has this name. There are:", *names]))
            return result
        selected |= found

    unittest.TestSuite(test for test in tests if name_of(test) in selected).run(result)
    return result


def main(more: Iterable[unittest.TestCase] = ()) -> NoReturn:
    """Runs the tests of the main module, and more, as the command line selects them."""
    module = sys.modules["__main__"]
    words = sys.argv[1:]
    if "-h" in words or "--help" in words:
        print(module.__doc__)
        sys.exit()
    gc.set_threshold(20_000)  # by default, Python looks for cycles after 700 new objects
    tests = [*tests_in(vars(module)), *more]
    sys.exit(run(tests, words).finish())
