# SPDX-License-Identifier: Apache-2.0
"""Runs the parts of a suite at the same time, for suites that mostly wait for their servers."""

import os
import re
import subprocess
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import NoReturn

COUNTS = re.compile(
    rb"^(?P<passed>\d+) passed, (?P<failed>\d+) failed(?:, (?P<skipped>\d+) skipped)?\n", re.M
)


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


def last_counts(output: bytes) -> Counter[str]:
    found = list(COUNTS.finditer(output))
    if not found:
        return Counter()
    return Counter({word: int(count) for word, count in found[-1].groupdict(b"0").items()})


def run_part(argument: str) -> Counter[str]:
    """Runs this program again with one argument, or with NAME=VALUE in its environment.

    Returns how many tests passed, failed and were skipped."""
    again = [sys.executable, "-B", *sys.orig_argv[1:]]
    command = ["env", argument, *again] if "=" in argument else [*again, argument]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as part:
        assert part.stdout
        output = relay_output(part.stdout.fileno())

    counts = last_counts(output)
    ran = counts.total()
    ended_badly = part.returncode != 0 or ran == 0
    if ended_badly and not counts["failed"]:
        print(f"FAIL {argument}: ended with status {part.returncode} after {ran} tests", flush=True)
        counts["failed"] = 1
    return counts


def main(arguments: list[str]) -> NoReturn:
    """Runs a part for each argument, and exits with the sum of their results."""
    assert arguments, "this suite has no test"
    sys.stdout.flush()
    total: Counter[str] = Counter()
    with ThreadPoolExecutor(len(arguments)) as pool:
        for counts in pool.map(run_part, arguments):
            total += counts
    line = f"{total['passed']} passed, {total['failed']} failed"
    if total["skipped"]:
        line += f", {total['skipped']} skipped"
    print(line)
    sys.exit(1 if total["failed"] else 0)
