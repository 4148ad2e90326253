# SPDX-License-Identifier: Apache-2.0
"""build_step.py STEP: does what `./raftLab_test.sh gdb STEP` does before it starts gdb, for
launch.json.

It writes the test program to build/editor/test, and gdb's commands to build/editor/test.gdb. These
choose the step's first failing test, and stop it in the student's code and at the failed
expectation."""

import os
import shutil
import sys
from pathlib import Path

if not __package__:  # the editor starts this file, and .vscode cannot be a package
    sys.path[0] = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))

from lab.base import temporary, words
from lab.base.commands import UsageError
from lab.grader import courses
from lab.grader.blanks import SourceError
from lab.grader.build import BuildError
from lab.grader.reference import RAFT_C, NoReference
from lab.grader.steps import TOP
from lab.student import debugger
from lab.student.command_line import CommandLine
from lab.student.local import Local

OUT = Path(TOP, "build", "editor")
# lab-gdb.py stops silently, and an editor needs to know the reason for a stop. So its commands are
# replaced.
COMMANDS = """\
set breakpoint pending on
source {top}/raft/raft-gdb.py
source {top}/lab/labkit/lab-gdb.py
commands $bpnum
lab-failure
end
{stop}
set args --no-fork ={test}
"""


def install(program: str, commands: str, env: dict[str, str]) -> None:
    """Puts the test program and gdb's commands where launch.json expects them."""
    OUT.mkdir(parents=True, exist_ok=True)
    (OUT / "test").unlink(missing_ok=True)  # it may still be running
    shutil.copy(program, OUT / "test")
    for name, value in env.items():
        commands += f"set environment {name}={value}\n"
    (OUT / "test.gdb").write_text(commands, encoding="utf-8")


def build_step(name: str, lang: str) -> str:
    """Returns: the error message, or "" if the program was built."""
    argv = ["gdb", *name.split()]
    local = Local(lang, argv)
    course = local.course
    ids = CommandLine(local).parse(argv).ids
    if len(ids) != 1:
        return words.say(lang, "gdb-which")
    step = ids[0]

    reference = course.reference(own=True)
    build = courses.build(course, "", lambda: print(words.say(lang, "waiting")))
    with course.case(course.read(), RAFT_C, reference, lang, ids, build, own_outside=True) as case:
        case.verdict_for_debugging(step)
        result = case.result.steps[step]
        if case.program is None or result.diagnostics:
            return "\n".join(line for line in (result.reason, result.diagnostics, "FAIL") if line)

        test, fails = debugger.choose_test(case, step)
        blank = case.source.blanks[step]
        place, stop = debugger.breakpoint_of(case, step)
        commands = COMMANDS.format(top=TOP, stop=stop, test=test)
        env = {k: v for k, v in case.program.env.items() if os.environ.get(k) != v}
        env["RAFTLAB_STUDENT"] = step
        install(case.program.path, commands, env)

    key = "gdb-fails" if fails else "gdb-passes"
    print(words.say(lang, key, name=blank.name, test=test, place=place))
    return ""


def main(argv: list[str]) -> str:
    """Returns: the error message, or ""."""
    lang = words.choose_language()
    try:
        temporary.choose_folder(lang)
        return build_step(" ".join(argv), lang)
    except BuildError as error:
        return str(error.say(lang, "    "))
    except (UsageError, SourceError, NoReference, OSError) as error:
        return str(error)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) or 0)
