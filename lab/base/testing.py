# SPDX-License-Identifier: Apache-2.0
"""Shared parts of the lab's tests: a small course for the grader's tests, and helpers. suite.py runs the tests."""

import contextlib
import os
import subprocess
import sys
import textwrap
import time
import unittest
from collections.abc import Callable, Iterable
from typing import Any

from lab.base import suite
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


TOP = str(suite.TOP)
GATE = suite.GATE
slow = suite.slow
thorough = suite.thorough


def enter(case: unittest.TestCase, context: Any) -> Any:
    """TestCase.enterContext(), which Python 3.10 lacks."""
    stack = contextlib.ExitStack()
    case.addCleanup(stack.close)
    return stack.enter_context(context)


def tell(name: str, details: Iterable[str], again: str) -> None:
    """Prints a failed check at once: the expected and the actual result, and the command that runs it alone."""
    report = suite.shortened("\n".join(text.rstrip() for text in details))
    lines = [f"FAIL {name}", *report.splitlines(), f"again: {again}"]
    print(f"\n{suite.INDENT}".join(lines), flush=True)


def until(condition: Callable[[], object], what: str, seconds: float = 60) -> None:
    """Waits for a condition. Raises TimeoutError. The limit only ends a test that hangs."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() >= deadline:
            raise TimeoutError(f"waited {seconds:g} s for this: {what}")
        time.sleep(0.05)


def left_of(scratch: str) -> list[int]:
    """Ids of the running processes that have this directory in their environment. It waits, because a killed process
    may need a moment to disappear."""
    with contextlib.suppress(TimeoutError):
        until(lambda: not _processes_of(scratch), "the processes end")
    return _processes_of(scratch)


def _processes_of(scratch: str) -> list[int]:
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            with open(f"/proc/{pid}/environ", "rb") as file:
                if os.fsencode(scratch) in file.read():
                    found.append(int(pid))
    return found


def main(module: Any) -> int:
    """Runs the tests that the command line names, or all, and prints the last line. Returns the exit status."""
    return suite.run(suite.tests_in(vars(module)), sys.argv[1:]).finish()


def on_terminal(*command: Any, cwd: Any = suite.TOP, **env: str) -> str:
    """Returns: what the command prints to a terminal, also on standard error."""
    ours, theirs = os.openpty()
    output = b""
    with subprocess.Popen(command, stdout=theirs, stderr=theirs, cwd=cwd, env=os.environ | env):
        os.close(theirs)
        with open(ours, "rb") as terminal, contextlib.suppress(OSError):  # EIO at the end
            for line in terminal:
                output += line
    return output.decode()
