#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Builds and runs test suites: a list of runner/lists.py, or those in $TEST_SUITES.

    .ci/suites.py --list test [OPTION...] [WORD...]
    TEST_SUITES="name<tab>command<tab>targets..." .ci/suites.py [OPTION...] [WORD...]

A suite is a command whose last line is "N passed, N failed[, N skipped]". make builds its targets
first, and runner/environment.py gives it a known environment. A suite also fails if it prints a
failure, lacks that last line, has no test, exits with an error, or exceeds its time limit. Failures
are shown at once. build/test/ has the whole output of each suite."""

import argparse
import compileall
import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections import defaultdict

from runner import declared, environment, lists, packages, summary
from runner.history import History
from runner.inputs import Inputs, Unknown
from runner.output import Counts
from runner.run import Run
from runner.suite import LOGS, Suite, from_line

SANITIZED = re.compile(r"/(address|thread)/")  # in the path of a target


class Refused(Exception):
    """No suite can run. The text says why."""


def listed_suites(options: argparse.Namespace) -> list[Suite]:
    if not options.list:
        lines = os.environ.pop("TEST_SUITES", "").splitlines()
        return [from_line(line) for line in lines if line.strip()]
    build = lists.Build(
        folder=options.build,
        programs=options.bin,
        plain_folder=options.plain_build,
        measured=tuple(options.measured.split()),
    )
    return lists.LISTS[options.list](build)


def select(suites: list[Suite], parts: list[str], words: list[str]) -> list[Suite]:
    """Raises Refused."""
    known = sorted({suite.part for suite in suites if suite.part})
    if parts and not known:
        raise Refused("only make test-all has parts")
    for part in parts:
        if part not in known:
            raise Refused(f"there is no part {part}. The parts are: {' '.join(known)}")
    if parts:
        suites = [suite for suite in suites if suite.part in parts]

    for word in words:
        if not any(word in suite.name for suite in suites):
            where = " of this part" if parts else ""
            raise Refused(f"no suite{where} has this word in its name: {word}")
    if words:
        suites = [suite for suite in suites if any(word in suite.name for word in words)]
    return suites


def open_history(options: argparse.Namespace) -> History:
    history = History(options.list or "own", inputs=None)
    if options.forgets:
        return history
    try:
        history.inputs = Inputs(options.plain_build, options.packages.split(), options.downloads)
    except Unknown as error:
        history.problems.add(str(error))
    history.remove_old_passes()
    return history


def build(make: str, suites: list[Suite]) -> None:
    """Builds the suites' targets, with one make for each sanitizer. Raises Refused."""
    goals = defaultdict(list)
    for target in dict.fromkeys(target for suite in suites for target in suite.targets):
        sanitizer = SANITIZED.search(target)
        setting = f"SAN={sanitizer[1]}" if sanitizer else ""
        goals[setting].append(target)
    for setting in sorted(goals):
        command = [*shlex.split(make), "-s", *setting.split(), *goals[setting]]
        # An outer make hands down its job slots as file descriptors.
        if subprocess.call(command, close_fds=False) != 0:
            raise Refused("the build")


def compile_python() -> None:
    """Writes the folders __pycache__. Suites start Python hundreds of times, always with -B, and
    each start would compile our modules again."""
    for folder in ("server", "client", "lab", ".ci"):
        compileall.compile_dir(folder, quiet=2)


def build_and_run(options: argparse.Namespace) -> bool:
    """Returns: whether all suites have passed. Raises Refused."""
    try:
        timeout_seconds = float(os.environ.get("TEST_TIMEOUT") or options.timeout)
    except ValueError:
        raise Refused("TEST_TIMEOUT must be a number of seconds") from None

    listed = listed_suites(options)
    suites = select(listed, options.part.split(), options.words)
    # New packages outdate the remembered passes. So a run of whole parts gets those of all parts.
    if options.installs and not packages.install(suites if options.words else listed):
        raise Refused("the packages")
    history = open_history(options)
    if options.status:
        return summary.print_status(suites, history)

    run = Run(history, timeout_seconds, options.downloads, options.strict)
    remaining = []
    for suite in suites:
        earlier = history.pass_of(suite) if options.resumes else None
        if earlier:
            run.recall(suite, earlier)
        else:
            remaining.append(suite)

    if options.list and remaining:
        compile_python()
    build(options.make, remaining)
    LOGS.mkdir(parents=True, exist_ok=True)
    run.run_all(remaining, options.jobs)

    result = run.summary
    if not result.total.passed and not result.total.failed:
        result.total.failed = 1
        result.failed.append("no test has run")
    if result.times and options.times:
        result.print_areas(listed, history, options.budgets)
        result.print_slowest()
    result.print_results(history.problems)
    return not result.total.failed and not run.interrupted.is_set()


def budgets(text: str) -> dict[str, int]:
    pairs = [word.split("=") for word in text.split()]
    return {area: int(seconds) for area, seconds in pairs}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Builds and runs test suites.")
    parser.add_argument("--list", choices=lists.LISTS, help="without it, $TEST_SUITES has them")
    parser.add_argument("--part", default="", metavar="NAMES", help="only these parts of the list")
    parser.add_argument(
        "-j",
        dest="jobs",
        type=int,
        default=os.environ.get("TEST_JOBS") or 3 + environment.CORES,
        help="so many at a time ($TEST_JOBS, or 3 more than there are cores: suites wait)",
    )
    memory = parser.add_mutually_exclusive_group()
    memory.add_argument(
        "--continue",
        dest="resumes",
        action="store_true",
        help="don't repeat a suite that has passed with the same inputs",
    )
    memory.add_argument(
        "--forget", dest="forgets", action="store_true", help="don't remember the passes"
    )
    memory.add_argument(
        "--status", action="store_true", help="run nothing, and list the suites that lack a pass"
    )
    parser.add_argument(
        "--packages", default="", metavar="GROUPS", help="the groups of build.sh that suites use"
    )
    parser.add_argument(
        "--install", dest="installs", action="store_true", help="install what the suites need"
    )
    parser.add_argument(
        "--downloads",
        action="store_true",
        help="pass on the user's programs, proxy, certificates, registries and cache. Without it, "
        "a suite on Debian sees only the programs of --packages",
    )
    parser.add_argument(
        "--timeout",
        default=600,
        metavar="SECONDS",
        help="end a suite after this time, unless $TEST_TIMEOUT gives another",
    )
    parser.add_argument(
        "--strict",
        action="store_true",
        help="a skipped test fails, unless its reason is in MACHINE_LIMITS of runner/output.py",
    )
    parser.add_argument(
        "--times", action="store_true", help="show each area's time, and the slowest suites"
    )
    parser.add_argument(
        "--budgets",
        type=budgets,
        default={},
        metavar="'AREA=SECONDS...'",
        help="--times shows these beside each area's processor time",
    )
    parser.add_argument("words", nargs="*", help="only suites with such a word in their names")

    makefile = parser.add_argument_group("the Makefile's variables")
    makefile.add_argument("--make", default="make", help="the command that builds the targets")
    makefile.add_argument("--build", default="build", metavar="B")
    makefile.add_argument("--plain-build", default="build", metavar="BUILD")
    makefile.add_argument("--bin", default="bin", metavar="BIN")
    makefile.add_argument("--measured", default="", metavar="MEASURED")
    return parser.parse_args()


def main() -> int:
    options = parse()
    root = environment.temporary_root()
    with tempfile.TemporaryDirectory(prefix="raftlab-path.", dir=root) as path:
        hides_programs = options.packages and not options.downloads
        if hides_programs and declared.make_path(path, options.packages.split()):
            os.chmod(path, 0o755)  # some tests become another user
            os.environ["PATH"] = path
        try:
            return 0 if build_and_run(options) else 1
        except Refused as reason:
            print(f"FAIL {reason}\n{Counts(failed=1)}")
            return 1


if __name__ == "__main__":
    sys.exit(main())
