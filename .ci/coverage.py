#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The report of `make coverage`: .ci/coverage.py DIR PROGRAM...

DIR/profiles/ has the counters of the programs, which clang has instrumented. This prints the share
of branches that ran in each folder of raft/ and server/, and lists the other branches in
DIR/unreached.txt. A branch is one outcome of a condition. Conditions inside macros, such as
assert(), don't count. It also prints how often the tests cross each limit of limits.txt."""

import json
import linecache
import os
import re
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

LIMITS = Path(".ci/limits.txt")
MEASURED = re.compile(r"(raft|server)/(?!test/|example/|.*(_test|_testing|_fuzz)\.[ch]$)")


@dataclass(frozen=True, order=True)
class Branch:
    file: str
    line: int
    column: int
    outcome: bool


def export(folder: Path, programs: list[str]) -> str:
    """llvm-cov's JSON for all programs together."""
    merged = folder / "merged.profdata"
    subprocess.run(["llvm-profdata-22", "merge", "-o", merged, folder / "profiles"], check=True)
    command = ["llvm-cov-22", "export", "-skip-expansions", f"-instr-profile={merged}", programs[0]]
    command += [f"-object={program}" for program in programs[1:]]
    return subprocess.check_output(command, text=True)


def branches(exported: str) -> Counter[Branch]:
    """How often each branch ran. A function of a header counts once, in whichever file it was
    compiled."""
    counts: Counter[Branch] = Counter()
    for function in json.loads(exported)["data"][0]["functions"]:
        file = os.path.relpath(function["filenames"][0])
        if not MEASURED.match(file):
            continue
        for line, column, _, _, if_true, if_false, macro, *_ in function["branches"]:
            if not macro:
                counts[Branch(file, line, column, True)] += if_true
                counts[Branch(file, line, column, False)] += if_false
    return counts


def read_probes(path: Path) -> dict[str, Branch]:
    """Reads a file like probes.txt. Returns: the branches by their events."""
    probes = {}
    for line in path.read_text(encoding="utf-8").splitlines():
        if not line or line.startswith("#"):
            continue
        event, name, outcome, text = line.split(" ; ")
        if outcome not in ("true", "false"):
            sys.exit(f"{path}: the outcome of `{text}` is `{outcome}`: write true or false")
        file = f"server/{name}"
        condition = text.encode().decode("unicode_escape")
        before, *after = Path(file).read_text(encoding="utf-8").split(condition)
        if len(after) != 1:
            sys.exit(f"{path}: {file} has `{text}` {len(after)} times: give a unique text")
        if re.fullmatch(r"\w\w", before[-1:] + condition[0]):
            sys.exit(f"{path}: `{text}` begins inside a name in {file}: give the whole name")
        lines = before.split("\n")
        probes[event] = Branch(file, len(lines), len(lines[-1]) + 1, outcome == "true")
    return probes


def require_counters(probes: dict[str, Branch], counts: Counter[Branch]) -> None:
    """A probe without a counter must not look like one that no run has reached."""
    if uncounted := [event for event, branch in probes.items() if branch not in counts]:
        sys.exit(f"llvm-cov knows no branch at these probes: {'; '.join(uncounted)}")


def print_probes(probes: dict[str, Branch], counts: Counter[Branch]) -> None:
    for event, branch in probes.items():
        print(f"{counts[branch]:8} times: {event}")


def describe(branch: Branch) -> str:
    outcome = "true" if branch.outcome else "false"
    code = linecache.getline(branch.file, branch.line).strip()
    return f"{branch.file}:{branch.line}:{branch.column}: never {outcome}: {code}\n"


def print_row(name: str, total: int, unreached: int) -> None:
    print(f"{name:28} {total:8} {unreached:9} {1 - unreached / total:8.1%}")


def write_report(folder: Path, counts: Counter[Branch]) -> None:
    unreached = sorted(branch for branch, count in counts.items() if not count)
    report = folder / "unreached.txt"
    report.write_text("".join(map(describe, unreached)), encoding="utf-8")

    total = Counter(os.path.dirname(branch.file) for branch in counts)
    missed = Counter(os.path.dirname(branch.file) for branch in unreached)
    print(f"{'folder':28} branches unreached  reached")
    for name in sorted(total):
        print_row(name, total[name], missed[name])
    print_row("all", len(counts), len(unreached))
    print(f"{report} lists the branches that no test reached.")


def main(folder: Path, programs: list[str]) -> None:
    counts = branches(export(folder, programs))
    write_report(folder, counts)
    limits = read_probes(LIMITS)
    require_counters(limits, counts)
    print_probes(limits, counts)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
