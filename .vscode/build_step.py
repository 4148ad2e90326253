# SPDX-License-Identifier: Apache-2.0
"""build_step.py [--open=FILE] STEP|--server prepares a configuration of launch.json.

For a step, it does what `./raftLab_test.sh gdb STEP` does before it starts gdb. It writes the test
program to build/editor/test, and gdb's commands to build/editor/test.gdb. These choose the step's
first failing test, and stop it in the student's code and at the failed expectation. The server goes
to build/editor/etcd.

A clone has the solutions, and contains the student's folders. So there, the program comes from the
folder of the file that is open in the editor."""

import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path

if not __package__:  # the editor starts this file, and .vscode cannot be a package
    sys.path[0] = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))

from lab.base import temporary, words
from lab.base.commands import UsageError
from lab.grader import courses, handed_out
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


def install_program(program: str | Path, name: str) -> None:
    OUT.mkdir(parents=True, exist_ok=True)
    (OUT / name).unlink(missing_ok=True)  # it may still be running
    shutil.copy(program, OUT / name)


def install(program: str | Path, commands: str, env: dict[str, str]) -> None:
    """Puts the test program and gdb's commands where launch.json expects them."""
    install_program(program, "test")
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

    key = debugger.opening_message(result.status, fails)
    print(words.say(lang, key, name=blank.name, test=test, place=place))
    return ""


def build_step_in(folder: Path, name: str) -> None:
    """Lets a student's folder build the test. It may be of an earlier release."""
    subprocess.run([sys.executable, "-B", ".vscode/build_step.py", name], cwd=folder, check=True)
    made = folder / OUT.relative_to(TOP)
    install(made / "test", (made / "test.gdb").read_text(encoding="utf-8"), {})


def build_server(folder: Path) -> None:
    subprocess.run(["sh", "build.sh"], cwd=folder, check=True)
    install_program(folder / "bin/etcd", "etcd")
    shutil.rmtree(OUT / "data", ignore_errors=True)


def folder_to_debug(open_file: str, lang: str) -> Path:
    """Raises UsageError, which says what to open."""
    if handed_out.is_handout():
        return Path(TOP)
    file = Path(open_file).resolve()
    for folder in file.parents:
        if (folder / handed_out.HANDOUT).is_file():
            if not (folder / ".vscode/build_step.py").is_file():
                raise UsageError(words.say(lang, "editor-other-course", folder=folder))
            return folder
    if file.suffix != ".c" or not file.is_relative_to(Path(TOP).resolve()):
        raise UsageError(words.say(lang, "editor-open"))
    print(words.say(lang, "editor-solution"), words.say(lang, "editor-open"), sep="\n", flush=True)
    return Path(TOP)


def main(argv: list[str]) -> str:
    """Returns: the error message, or ""."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--open", default="")
    parser.add_argument("--server", action="store_true")
    options, rest = parser.parse_known_args(argv)
    step = " ".join(rest)

    lang = words.choose_language()
    try:
        temporary.choose_folder(lang)
        folder = folder_to_debug(options.open, lang)
        if options.server:
            build_server(folder)
        elif folder != Path(TOP):
            build_step_in(folder, step)
        else:
            return build_step(step, lang)
        return ""
    except subprocess.CalledProcessError as error:  # that program has printed the reason
        sys.exit(error.returncode)
    except BuildError as error:
        return str(error.say(lang, "    "))
    except (UsageError, SourceError, NoReference, OSError) as error:
        return str(error)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) or 0)
