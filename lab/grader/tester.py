# SPDX-License-Identifier: Apache-2.0
"""The testers that courses have, linked to a student's file."""
import fcntl
import os
import pathlib
import re
import signal
import subprocess
from dataclasses import dataclass

from lab.courses import description
from lab.grader import apart

TOP = pathlib.Path(description.TOP)
BUILD = os.environ.get("BUILD", "build")
# Settings of an outer make must not affect this build.
ENV = {k: v for k, v in os.environ.items() if k not in ("MAKEFLAGS", "MFLAGS", "MAKELEVEL", "SAN", "RAFTLAB_LANG")}
MAIN = "obj/lab/tester/tester_main.o"  # below build/, as the parts of a Tester are
EDGES = ("lab/tester/edges/first", "lab/tester/edges/last")  # a student's code is linked between them: statics.h
HANGS = b"\thangs\t"  # a test, in the table that they print
FLAGS = ("-std=c11", "-O1", "-Wall", "-Wextra")  # of the compiler, for students' code
# In readelf's words: sections of functions that run before or after main(), and symbols that a function chooses.
EARLY = re.compile(r" (\.(?:preinit_array|init_array|fini_array|ctors|dtors|init|fini)\b\S*)| IFUNC ")


@dataclass(frozen=True)
class Tester:
    """The tester that a student's file is linked to."""

    course: pathlib.Path
    parts: tuple[str, ...]  # below build/: the others' archives come last
    functions: tuple[str, ...]  # that the student's file may export
    below: "Tester | None" = None  # of the course that this one builds on

    @property
    def name(self) -> str:
        return self.course.name


def of(described: description.Description) -> Tester:
    """The tester of a course. That of the course below it is linked to it, too."""
    folder, archive = TOP / described.folder, f"{described.name}.a"
    if not described.below:
        return Tester(folder, (archive, "tester.a"), described.calls)
    below = called(described.below)
    return Tester(folder, (archive, *below.parts), described.calls, below)


def called(name: str) -> Tester:
    """The tester of the course of that name."""
    return of(description.read_all()[name])


class NotBuilt(Exception):
    """The build failed. The text is the output of make or the compiler."""


class Early(NotBuilt):
    """The file has code that runs unconfined, before or after the tests. The text is its name."""


class TooLong(Exception):
    """Tests that were not over after their time."""


def run(*command: str | pathlib.Path, seconds: float = float("inf"), enough: bytes = b"\0",
        **env: str) -> subprocess.CompletedProcess[str]:
    """Runs a command at the top of the tree, with its output in stdout. The command is stopped after these seconds of
    processor time, or when it has printed `enough`."""
    done = apart.run(command, TOP, seconds=seconds, enough=lambda output: enough in output, env=ENV | env)
    return subprocess.CompletedProcess(command, *done)


def make(*names: str) -> None:
    """Builds files below build/, one caller after the other: suites that run side by side need the same archives."""
    folder = TOP / BUILD
    try:
        folder.mkdir(parents=True, exist_ok=True)
        lock = open(folder / "lock", "w", encoding="utf-8")  # pylint: disable=consider-using-with
    except OSError as error:
        raise NotBuilt(str(error)) from error
    with lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        jobs = f"-j{len(os.sched_getaffinity(0))}"
        built("make", "-s", jobs, f"BUILD={BUILD}", *(f"{BUILD}/{name}" for name in names))


def link(source: pathlib.Path, program: pathlib.Path, tester: Tester, *flags: str) -> str:
    """Makes a program that tests this source. For the course below, it uses the file beside the source, or else the
    solution. Returns: the compiler's output.

    Requires: make(tester.name) was called."""
    code = program.with_name(program.name + ".o")
    said, below = compiled(source, code, tester, *flags), []
    if tester.below:
        below = [TOP / BUILD / f"obj/{tester.below.course.relative_to(TOP)}/{tester.below.name}.o"]
        own = source.with_name(f"{tester.below.name}.c")
        if own.exists():
            below = [program.with_name(f"{program.name}.{tester.below.name}.o")]
            said += compiled(own, below[0], tester.below, *flags)
    first, last = (f"{BUILD}/obj/{edge}.o" for edge in EDGES)
    built(os.environ.get("CC", "cc"), "-o", program, first, code, *below, last, f"{BUILD}/{MAIN}",
          *(f"{BUILD}/{part}" for part in tester.parts))
    return said


def compiled(source: pathlib.Path, code: pathlib.Path, tester: Tester, *flags: str) -> str:
    """Compiles a student's file to an object that exports only the functions of its course. Returns: the compiler's
    output."""
    compiler = os.environ.get("CC", "cc")
    said = built(compiler, *FLAGS, "-g", *flags, "-I.", f"-I{tester.course}", "-c", "-o", code, source)
    found = EARLY.search(built("readelf", "-SsW", code))
    if found:
        raise Early((found[1] or "ifunc").strip())
    # The student's other symbols must not replace functions of the tester or of libc.
    built("objcopy", "--wildcard", *(f"--keep-global-symbol={name}" for name in tester.functions), code)
    return said


def built(*command: str | pathlib.Path) -> str:
    """Runs a command that must not fail. Returns: its output."""
    done = run(*command)
    if done.returncode:
        raise NotBuilt(done.stdout)
    return done.stdout


@dataclass(frozen=True)
class Row:
    """The result of a test."""

    test: str
    result: str  # "passed", "failed", "missing", "crashed", "hangs" or "ended"
    seed: int
    rule: str  # the broken rule; "" if it is unknown
    message: str


def table(program: pathlib.Path, *arguments: str, lang: str = "en", seconds: float = float("inf"),
          to_the_end: bool = True) -> list[Row]:
    """Runs tests. to_the_end: continue after a test that hangs. Raises TooLong if the tests exceed these seconds of
    processor time."""
    done = run(program, "--table", *arguments, seconds=seconds, enough=b"\0" if to_the_end else HANGS,
               RAFTLAB_LANG=lang)
    over = done.returncode == -signal.SIGKILL
    if over and HANGS.decode() not in done.stdout:
        raise TooLong
    rows = [line.split("\t", 4) for line in done.stdout.splitlines(keepends=True) if line.endswith("\n")]
    if done.returncode not in (0, 1) and not over or any(len(row) != 5 for row in rows):
        raise NotBuilt(f"{program}: status {done.returncode}: {done.stdout}")
    return [Row(test, result, int(seed), rule, message.rstrip("\n")) for test, result, seed, rule, message in rows]
