# SPDX-License-Identifier: Apache-2.0
"""Shared parts of the lab's suites: the selection of tests for the gate, the report of a failure, and a small course
for the grader's tests."""

import contextlib
import os
import re
import sys
import textwrap
import time
import traceback
import unittest
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from lab.grader.steps import Step

TABLE = [Step("e1", "Election Step1", 5, "", "", ""), Step("e2", "Election Step2", 10, "", "", ""),
         Step("r1", "Replication Step1", 10, "", "", "")]

# A small raft.c: two blanks in one function, and a blank with a stub in another.
TEXT = textwrap.dedent("""\
    #include <stdio.h>

    int first(int x)
    {
    \t/* RaftLab Election Step1: add one
    \t * to x. */
    \tx++;
    \t/* RaftLab Election Step1 end */

    \tif (x > 2) {
    \t\t/* RaftLab Election Step2: subtract one. */
    \t\tx--;
    \t\t/* RaftLab Election Step2 end */
    \t}
    \treturn x;
    }

    int second(int x)
    {
    \tint y;
    \t/* RaftLab Replication Step1: set y. */
    \ty = x;
    \t/* RaftLab Replication Step1 end: return 0; */
    \treturn y;
    }
    """)


TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
# Set by `make test`, which runs only quick tests that are reliable on any machine. `make test-all` runs everything.
GATE = os.environ.get("GATE") == "1"
LONGEST, WIDEST = 60, 500  # lines of a failure's report, and characters of each line


def thorough(why: str) -> Callable[[Any], Any]:
    """Decorates a test, or a class of tests, that the gate leaves out. why: the reason."""
    return unittest.skipIf(GATE, why)


def enter(case: unittest.TestCase, context: Any) -> Any:
    """TestCase.enterContext(), which Python 3.10 lacks."""
    stack = contextlib.ExitStack()
    case.addCleanup(stack.close)
    return stack.enter_context(context)


def tell(name: str, details: Iterable[str], again: str) -> None:
    """Prints a failed check at once: the expected and the actual result, and the command that runs it alone."""
    shown = [line[:WIDEST] for text in details for line in text.rstrip().split("\n")]
    left = len(shown) - LONGEST
    shown = shown[:LONGEST] + ([f"... ({left} lines more)"] if left > 0 else [])
    lines = [f"FAIL {name}"] + [f"     {line}" for line in shown]
    print("\n".join([*lines, f"     again: {again}"]), flush=True)


def command_of(file: str) -> str:
    """The command that runs a suite at the top of the tree. The lab's suites run as modules."""
    path = os.path.relpath(os.path.join(TOP, file), TOP)
    module = path.removesuffix(".py").replace("/", ".")
    return f"python3 -B -m {module}" if path.startswith("lab/") else f"python3 {path}"


class Result(unittest.TestResult):
    """Counts tests, and reports each failure at once."""

    def __init__(self, file: str):
        super().__init__()
        self.file = os.path.relpath(file, TOP)
        self.passed = 0

    def addSuccess(self, test: Any) -> None:
        self.passed += 1

    def addError(self, test: Any, err: Any) -> None:
        super().addError(test, err)
        self._tell(test, err)

    def addFailure(self, test: Any, err: Any) -> None:
        super().addFailure(test, err)
        self._tell(test, err)

    def addSubTest(self, test: Any, subtest: Any, err: Any) -> None:
        super().addSubTest(test, subtest, err)
        if err:
            self._tell(subtest, err)

    def _tell(self, test: Any, err: Any) -> None:
        kind, error, trace = err
        places = [f"at {os.path.relpath(at.filename, TOP)}:{at.lineno}, in {at.name}"
                  for at in reversed(traceback.extract_tb(trace)) if at.filename.startswith(TOP)]
        whole = getattr(test, "test_case", test)  # of a part of a test
        # A failure before the first test of a class has the name "setUpClass (module.Class)".
        set_up = re.search(r"\(\w+\.(\w+)\)$", whole.id())
        name = set_up[1] if set_up else ".".join(whole.id().split(".")[-2:])
        part = test.id().removeprefix(whole.id())
        tell(name + part, ["".join(traceback.format_exception_only(kind, error)), *places],
             f"{command_of(self.file)} {name}")


def left_of(scratch: str) -> list[int]:
    """Ids of the running processes that have this directory in their environment. It waits, because a killed process
    may need a moment to disappear."""
    until = time.monotonic() + 60
    while (found := _processes_of(scratch)) and time.monotonic() < until:
        time.sleep(0.1)
    return found


def _processes_of(scratch: str) -> list[int]:
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            with open(f"/proc/{pid}/environ", "rb") as file:
                if os.fsencode(scratch) in file.read():
                    found.append(int(pid))
    return found


def run(module: Any, names: Sequence[str] = ()) -> tuple[int, int]:
    """Runs the tests of a module, or those that are named: (passed, failed)."""
    loader = unittest.defaultTestLoader
    suite = loader.loadTestsFromNames(names, module) if names else loader.loadTestsFromModule(module)
    result = Result(module.__file__)
    suite.run(result)
    failed = {getattr(test, "test_case", test).id() for test, _ in result.failures + result.errors}
    for why in sorted({why for _, why in result.skipped}):
        print("left out:", why)
    return result.passed, len(failed)


def main(module: Any) -> int:
    """Runs the tests that the command line names, or all, and prints the last line. Returns the exit status."""
    passed, failed = run(module, sys.argv[1:])
    print(f"{passed} passed, {failed} failed")
    return 1 if failed or not passed and not GATE else 0
