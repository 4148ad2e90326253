#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The report of `make coverage`: .ci/coverage.py DIR PROGRAM...

DIR/profiles/ has the counters of the programs, which clang has instrumented. This prints the share
of branches that ran in each folder of raft/ and server/, and lists the other branches in
DIR/unreached.txt. A branch is one outcome of a condition. Conditions inside macros, such as
assert(), don't count."""

import json
import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

MEASURED = re.compile(r"(raft|server)/(?!test/|example/|.*(_test|_testing|_fuzz)\.[ch]$)")
Branch = tuple[str, int, int, bool]  # file, line, column, outcome


def export(folder: Path, programs: list[str]) -> str:
    """llvm-cov's JSON for all programs together."""
    merged = folder / "merged.profdata"
    subprocess.run(["llvm-profdata", "merge", "-o", merged, folder / "profiles"], check=True)
    return subprocess.check_output(
        [
            "llvm-cov",
            "export",
            "-skip-expansions",
            f"-instr-profile={merged}",
            programs[0],
            *(f"-object={program}" for program in programs[1:]),
        ],
        text=True,
    )


def branches(exported: str) -> Counter[Branch]:
    """How often each branch ran. A function of a header counts once, in whichever file it was
    compiled."""
    counts: Counter[Branch] = Counter()
    for function in json.loads(exported)["data"][0]["functions"]:
        file = os.path.relpath(function["filenames"][0])
        for line, column, _, _, if_true, if_false, macro, *_ in (
            function["branches"] if MEASURED.match(file) else ()
        ):
            if not macro:
                counts.update(
                    {(file, line, column, True): if_true, (file, line, column, False): if_false}
                )
    return counts


def main(folder: Path, programs: list[str]) -> None:
    counts = branches(export(folder, programs))
    unreached = sorted(branch for branch, count in counts.items() if not count)
    lines = {
        file: Path(file).read_text(encoding="utf-8").split("\n") for file, *_ in set(unreached)
    }
    with open(folder / "unreached.txt", "w", encoding="utf-8") as out:
        for file, line, column, outcome in unreached:
            print(
                f"{file}:{line}:{column}: never {str(outcome).lower()}: {lines[file][line - 1].strip()}",
                file=out,
            )
    total, missed = (
        Counter(os.path.dirname(file) for file, *_ in some) for some in (counts, unreached)
    )
    print(f"{'folder':28} branches unreached  reached")
    for name, every, lacking in [
        *((name, total[name], missed[name]) for name in sorted(total)),
        ("all", len(counts), len(unreached)),
    ]:
        print(f"{name:28} {every:8} {lacking:9} {1 - lacking / every:8.1%}")
    print(f"{folder / 'unreached.txt'} lists the branches that no test reached.")


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
