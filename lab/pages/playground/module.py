# SPDX-License-Identifier: Apache-2.0
"""Compiles raft.c, the simulator's world and the playground (exports.c) into a WebAssembly module."""

import base64
import os
import shutil
import tempfile
import zlib
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from lab.grader import courses, rules
from lab.grader.blanks import Source, read_source
from lab.grader.build import ERRORS, BuildError, Compiled, run
from lab.grader.steps import TOP
from lab.pages.playground import base, wasm
from lab.pages.playground.base import PARTS, TARGET
from lab.sim.with_reference import both, functions

RAFT_C = os.path.join("raft", "raft.c")
# Not optimised: the user waits for the compiler, and a cluster needs little speed. The code counts its steps and has a
# line table.
COMPILE = (*TARGET, "-std=c11", "-O0", "-D_GNU_SOURCE", "-I.", *ERRORS, *base.CHECKS,
           "-fsanitize-coverage=trace-pc,no-prune", "-gline-tables-only", "-gdwarf-4",
           "-mllvm", "-use-unknown-locations=Enable", "-c")
# The stack comes first in memory, so an overflow traps instead of damaging data.
LINK = (*TARGET, "-mexec-model=reactor", "-Wl,--export-table,--export=__stack_pointer,--stack-first,"
        "-z,stack-size=1048576,--max-memory=536870912")
SMALLEST = "#include <stdio.h>\nint main(void) { return puts(\"\"); }\n"


def check_tools() -> None:
    """Raises BuildError, with the packages to install, if a tool for WebAssembly is missing."""
    tools = [tool for tool in ("clang", "wasm-ld") if not shutil.which(tool)]
    if not tools and run([*TARGET, "-x", "c", "-", "-o", "/dev/null"], TOP, text=SMALLEST)[0] != 0:
        tools = ["wasi-libc"]
    if tools:
        packages = run(["sh", "build.sh", "--list", "playground"], TOP)[1]
        raise BuildError("tools-missing", tools=" ".join(tools), packages=" ".join(packages.split()))


def make_base() -> None:
    """Updates the parts that don't depend on raft.c. Raises BuildError on failure."""
    try:
        base.make()
    except BuildError:
        check_tools()
        raise


def packed(data: bytes) -> str:
    """Packs a module or other data in the format that page/engine.js unpacks."""
    squeeze = zlib.compressobj(9, zlib.DEFLATED, -15)
    return base64.b64encode(squeeze.compress(data) + squeeze.flush()).decode()


def included(text: str, file: str = RAFT_C) -> str:
    """Returns the file's text with includes for the headers that a blank may rely on."""
    names = dict.fromkeys(rules.ALWAYS + tuple(rules.headers(text)))
    return "".join(f"#include <{name}.h>\n" for name in names) + f'#line 1 "{file}"\n{text}'


@dataclass(frozen=True)
class Written:
    """A file that a student has written."""

    file: str  # "raft/raft.c"
    text: str
    two_texts: str = ""  # the text with the reference added to each blank (lab/sim/with_reference.py)


def own_module() -> bytes:
    """Compiles the module from the files in the tree."""
    if courses.of_tree() == courses.FIRST:
        path = os.path.join(TOP, RAFT_C)
        return compile_module(read_source(path), both(path))
    course = courses.make(courses.of_tree())
    files = [Written(name, read_source(os.path.join(TOP, name)), functions(name)) for name in course.files]
    return compile_files(files, course.source(course.read(), list(course.table)).blanks.values())


def compile_module(text: str, two_texts: str = "") -> bytes:
    """Compiles this raft.c into a module. Raises BuildError with the compiler's messages. With two_texts (see Written),
    the page can identify the step at fault."""
    return compile_files([Written(RAFT_C, text, two_texts)], Source(text).blanks.values())


def compile_files(files: list[Written], steps: Iterable[Any]) -> bytes:
    """Like compile_module(), for several files. steps are their blanks or functions."""
    with tempfile.TemporaryDirectory(prefix="raftlab-play.") as scratch:
        out = os.path.join(scratch, "raft.wasm")
        # If two_texts does not compile, report the errors of the student's text alone.
        two = [file.two_texts for file in files]
        objects = compile_texts(two, scratch)[0] if all(two) else []
        if not objects:
            objects, log = compile_texts([included(file.text, file.file) for file in files], scratch)
            if not objects:
                raise BuildError("play-fails", Compiled(False, log).errors)
        status, log = run([*LINK, "-o", out, *objects, *PARTS], TOP)
        if status != 0:
            raise BuildError("play-fails", Compiled(False, log).errors)
        with open(out, "rb") as module:
            return wasm.with_lines(module.read(), {file.file: file.text for file in files}, {
                "steps": [(step.name, step.begins, step.ends, step.file) for step in steps]})


def compile_texts(texts: list[str], scratch: str) -> tuple[list[str], str]:
    """Returns the objects of all texts, or no objects and the compiler's messages if one text fails."""
    objects = []
    for number, text in enumerate(texts):
        objects.append(os.path.join(scratch, f"{number}.o"))
        status, log = run([*COMPILE, "-o", objects[-1], "-x", "c", "-"], TOP, text=text)
        if status != 0:
            return [], log
    return objects, ""
