# SPDX-License-Identifier: Apache-2.0
"""`./raftLab_test.sh sim [OPTION...]`: whole clusters of the student's raft.c in the simulator,
build/sim, which is built first and reads its options itself."""

import os
import subprocess
import sys

from lab.base import screen
from lab.grader.blanks import Source, SourceError, read_source
from lab.grader.build import Build, BuildError, Compiled
from lab.grader.steps import TOP
from lab.base.words import say
from lab.toolchain.native import jobs, run_limited

PROGRAM = os.path.join("build", "sim")
# make must not use the settings of another build.
SETTINGS = ("BUILD=build", "SAN=", "WERROR=")


def make(build):
    """Builds the program. BuildError says why that cannot be done."""
    build.check_tools()
    status, log = run_limited(["make", "-s", f"-j{jobs()}", *SETTINGS, PROGRAM], build.top, env=build.env)
    if status == 0:
        return
    if "python3: not found" in log:
        raise BuildError("tools-missing", tools="python3", packages="python3")
    raise BuildError("sim-fails", Compiled(False, log).errors)


def unfilled(text, read=Source):
    """The empty steps of a raft.c. read: the function that turns the text into a Source."""
    source = read(text)
    return [step.id for step in source.table if step.id in source.blanks and not source.blanks[step.id].filled]


def warn(lang, read=Source, files=(os.path.join("raft", "raft.c"),)):
    """Names the empty steps first, because a cluster without them can fail in any way."""
    try:
        steps = [step for name in files for step in unfilled(read_source(os.path.join(TOP, name)), read)]
    except SourceError:
        return
    if steps:
        screen.show(say(lang, "sim-unfilled", steps=", ".join(steps)))


def main(argv, lang, course):
    """Replaces this process with the simulator. Returns: the exit status, if the simulator cannot be built."""
    program = os.path.relpath(os.path.join(TOP, PROGRAM))
    if sys.stdout.isatty():
        screen.show(say(lang, "sim-builds"))
    try:
        make(Build())
    except BuildError as error:
        screen.show(error.say(lang, "    "))
        return 2
    if argv in (["-h"], ["--help"]):
        screen.show_help(subprocess.check_output([program, "--lang", lang, *argv], encoding="utf-8").rstrip())
        return 0
    if "--help" not in argv:
        warn(lang, course.source, course.files)
    sys.stdout.flush()
    # Its own name goes into the commands that it prints, so that they work from here.
    os.execv(program, [program, "--lang", lang, *argv])
