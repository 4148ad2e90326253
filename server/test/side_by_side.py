# SPDX-License-Identifier: Apache-2.0
"""Runs the parts of a suite at the same time, for suites that mostly wait for their servers."""

import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import NoReturn

COUNTS = re.compile(rb"^(\d+) passed, (\d+) failed\n", re.M)


def run_part(argument: str) -> tuple[int, int]:
    """Runs this program again with one argument, or with NAME=VALUE in its environment, and shows
    its output.
    Returns: the tests that passed, and failed."""
    again = [sys.executable, "-B", sys.argv[0]]
    command = ["env", argument, *again] if "=" in argument else [*again, argument]
    output = rest = b""
    with subprocess.Popen(command, stdout=subprocess.PIPE) as part:
        assert part.stdout
        # many lines at once: those of a failure stay together
        while more := os.read(part.stdout.fileno(), 1 << 16):
            output += more
            lines, newline, rest = (rest + more).rpartition(b"\n")
            os.write(sys.stdout.fileno(), COUNTS.sub(b"", lines + newline))
    passed, failed = map(int, (COUNTS.findall(output) or [(0, 0)])[-1])
    if not failed and (part.returncode or not passed):
        print(
            f"FAIL {argument}: ended with status {part.returncode} after {passed} tests", flush=True
        )
        failed = 1
    return passed, failed


def main(arguments: list[str]) -> NoReturn:
    """Runs a part for each argument, and exits with the sum of their results."""
    sys.stdout.flush()
    with ThreadPoolExecutor(len(arguments) or 1) as pool:
        counts = list(pool.map(run_part, arguments))
    passed, failed = (sum(count[i] for count in counts) for i in (0, 1))
    print(f"{passed} passed, {failed} failed")
    sys.exit(1 if failed else 0)
