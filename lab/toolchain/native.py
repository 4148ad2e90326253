# SPDX-License-Identifier: Apache-2.0
"""Runs make, the C compiler and binutils for this machine. Commands run at the top of the tree, and
raise NotBuilt."""

import fcntl
import os
import re
import shlex
import subprocess
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from lab.toolchain import cpu_limit
from lab.toolchain.components import TOP

BUILD = os.environ.get("BUILD", "build")
BUILT = TOP / BUILD
# Settings of an outer make must not affect this build.
ENV = {
    k: v
    for k, v in os.environ.items()
    if k not in ("MAKEFLAGS", "MFLAGS", "MAKELEVEL", "SAN", "RAFTLAB_LANG")
}
LANGUAGE = ("-std=c11", "-D_GNU_SOURCE")
# Warnings do not stop a student's build, except those that always mean an error.
ERRORS = tuple(
    "-Werror=" + name
    for name in (
        "implicit-function-declaration",
        "int-conversion",
        "incompatible-pointer-types",
        "return-type",
    )
)
# A source file can make the compiler run for ever, or use all memory. It gets 20 seconds of
# processor time.
LIMITS = 'ulimit -t 20; ulimit -v 4000000; ulimit -f 200000; exec "$@"'
# In readelf's words: sections of functions that run before or after main(), and symbols that a
# function chooses.
EARLY = re.compile(
    r" (\.(?:preinit_array|init_array|fini_array|ctors|dtors|init|fini)\b\S*)| IFUNC "
)

Word = str | Path  # of a command


class NotBuilt(Exception):
    """The build failed. The text is the output of make or the compiler."""


def compiler() -> list[str]:
    return shlex.split(os.environ.get("CC", "")) or ["cc"]


def jobs() -> int:
    """The number of processors that a build may use."""
    return len(os.sched_getaffinity(0))


def _encoded(text: str | None) -> bytes | None:
    return None if text is None else text.encode("utf-8", "surrogateescape")


def run(
    *command: Word,
    stdin: str | None = None,
    seconds: float = float("inf"),
    enough: bytes = b"\0",
    **env: str,
) -> subprocess.CompletedProcess[str]:
    """Runs a command, with all its output in stdout. The command is stopped after these seconds of
    processor time, or when it has printed `enough`."""
    done = cpu_limit.run(
        command, TOP, _encoded(stdin), seconds, lambda output: enough in output, env=ENV | env
    )
    return subprocess.CompletedProcess(command, *done)


def run_limited(
    argv: Sequence[Word], cwd: Word, text: str | None = None, env: Mapping[str, str] | None = None
) -> tuple[int, str]:
    """Runs a tool on a student's code, within LIMITS. text is its input. Returns: (exit status,
    output)."""
    return cpu_limit.run(["sh", "-c", LIMITS, "sh", *argv], cwd, _encoded(text), env=env)


def checked(*command: Word, stdin: str | None = None) -> str:
    """Runs a command that must not fail. Returns: its output."""
    done = run(*command, stdin=stdin)
    if done.returncode:
        raise NotBuilt(done.stdout)
    return done.stdout


def make(*names: str, san: str = "") -> None:
    """Builds files below build/, one caller after the other: suites that run side by side need the
    same archives."""
    try:
        BUILT.mkdir(parents=True, exist_ok=True)
        lock = open(BUILT / "lock", "w", encoding="utf-8")
    except OSError as error:
        raise NotBuilt(str(error)) from error
    with lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        checked(
            "make",
            "-s",
            f"-j{jobs()}",
            f"BUILD={BUILD}",
            f"SAN={san}",
            *(f"{BUILD}/{name}" for name in names),
        )


def cc(*arguments: Word, stdin: str | None = None) -> str:
    """Runs the compiler. Returns: its warnings."""
    return checked(*compiler(), *arguments, stdin=stdin)


def compile_file(source: Path, *flags: str) -> Path:
    """Compiles a file that includes the tree's headers. Returns: the object, which is beside the
    source."""
    cc(*LANGUAGE, "-I.", *flags, "-c", "-o", source.with_suffix(".o"), source)
    return source.with_suffix(".o")


def early_code(path: Path) -> str:
    """The name of a section of an object whose code runs before or after main(), or "ifunc"; "" if
    there is none."""
    found = EARLY.search(checked("readelf", "-SsW", path))
    return (found[1] or "ifunc").strip() if found else ""


def symbols(*paths: Path, defined: bool = True) -> set[str]:
    """The external symbols that objects define, or else those that they need."""
    output = checked(
        "nm", "--extern-only", "--portability", f"--{'' if defined else 'un'}defined-only", *paths
    )
    return {line.split()[0] for line in output.splitlines() if line and not line.endswith(":")}


def export_only(path: Path, patterns: Iterable[str]) -> None:
    """Makes all other symbols of an object local, so that they can't replace functions of ours or
    of libc."""
    checked(
        "objcopy", "--wildcard", *(f"--keep-global-symbol={pattern}" for pattern in patterns), path
    )
