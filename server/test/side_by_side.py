# SPDX-License-Identifier: Apache-2.0
"""Runs the parts of a suite at the same time, for suites that mostly wait for their servers."""

import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import NoReturn

COUNTS = re.compile(rb"^(\d+) passed, (\d+) failed\n", re.M)


def relay_output(fd: int) -> bytes:
    """Copies a part's output to ours, without its line of counts. Returns all of the output."""
    output = b""
    partial_line = b""
    # Large reads keep the lines of one failure together.
    while chunk := os.read(fd, 1 << 16):
        output += chunk
        lines, newline, partial_line = (partial_line + chunk).rpartition(b"\n")
        os.write(sys.stdout.fileno(), COUNTS.sub(b"", lines + newline))
    return output


def last_counts(output: bytes) -> tuple[int, int]:
    found = COUNTS.findall(output)
    if not found:
        return 0, 0
    passed, failed = found[-1]
    return int(passed), int(failed)


def run_part(argument: str) -> tuple[int, int]:
    """Runs this program again with one argument, or with NAME=VALUE in its environment.

    Returns how many tests passed, and how many failed."""
    again = [sys.executable, "-B", sys.argv[0]]
    command = ["env", argument, *again] if "=" in argument else [*again, argument]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as part:
        assert part.stdout
        output = relay_output(part.stdout.fileno())

    passed, failed = last_counts(output)
    ended_badly = part.returncode != 0 or passed == 0
    if ended_badly and not failed:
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
    total_passed = sum(passed for passed, _ in counts)
    total_failed = sum(failed for _, failed in counts)
    print(f"{total_passed} passed, {total_failed} failed")
    sys.exit(1 if total_failed else 0)
