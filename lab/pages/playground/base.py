# SPDX-License-Identifier: Apache-2.0
"""Compiles the parts of a playground's module that students don't change: the rest of the library, the simulator's
world and the playground itself. The WebAssembly objects go into build/wasm/.

The compiler takes longer to start than to compile one of these files. So files whose private names don't clash are
compiled together, as one text. Each result is cached under a name that is derived from all its inputs."""

import contextlib
import glob
import hashlib
import os
import re
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from lab.grader import courses
from lab.grader.build import BuildError, Compiled, run
from lab.grader.steps import TOP

TARGET = ("clang", "--target=wasm32-wasi")
COMPILE = (*TARGET, "-std=c11", "-Os", "-D_GNU_SOURCE", "-I.", "-w", "-c")
# Checks for mistakes in calls from raft.c. exports.c handles null pointers and wrong indexes.
CHECKS = ("-fsanitize=null,bounds", "-fno-sanitize-recover=all")

FOLDER = os.path.join("build", "wasm")
BASE, EXPORTS = (os.path.join(FOLDER, name) for name in ("base.o", "exports.o"))
PARTS = (BASE, EXPORTS)
KEY = os.path.join(FOLDER, "base.key")

# Only the parts of the simulator that need no operating system: not its programs, nor code that starts processes.
SOURCES = ("raft/*.c", "raft/confchange/*.c", "raft/extra/*.c", "raft/quorum/*.c", "raft/raftpb/*.c",
           "raft/simulation/*.c", "raft/tracker/*.c", "lab/cluster/*.c", "lab/judge/*.c", "lab/sim/chaos/chaos*.c",
           "lab/sim/schedule/live.c", "lab/sim/schedule/schedule.c", "lab/timeline/explanation.c",
           "lab/timeline/describe.c", "lab/timeline/trace_json.c", "lab/sim/faulty_steps.c", "lab/labkit/language.c",
           "lab/labkit/mask.c", "lab/labkit/seen.c", "lab/labkit/text.c", "lab/pages/playground/*.c",
           "lab/runs/missions/*.c")
HEADERS = ("raft/**/*.h", "lab/**/*.h", "lab/**/*.inc")
CALLED = "lab/pages/playground/exports.c"  # called by the page; grouping would lose its exports
# exports.c replaces escape.c here.
OTHERS = re.compile(r"_(test|testing|main|fuzz|bench)\.c$|/(escape|exports)\.c$")
# Matches the names that are private to a file, at the beginning of a line.
NAMES = re.compile(r"^static\b[^;={(]*?\b(\w+)(?:\[[^=;]*)?\s*[=;(]|^(?:struct|enum|union) (\w+) \{|^\} (\w+)"
                   r"|^#define (\w+)", re.M)


def read(path: str) -> str:
    with open(os.path.join(TOP, path), encoding="utf-8") as file:
        return file.read()


def found(patterns: Sequence[str]) -> list[str]:
    """Returns the files that match the patterns, relative to the top of the tree."""
    return sorted(path for pattern in patterns for path in glob.glob(pattern, root_dir=TOP, recursive=True))


def students() -> list[str]:
    """The files that students write, and that module.py compiles each time: raft.c, and more in other courses."""
    return list(courses.make(courses.of_tree()).files)


def in_raft(path: str) -> bool:
    return path.startswith("raft/")


def groups(texts: dict[str, str]) -> list[list[str]]:
    """Groups the files that can be compiled as one text. Each processor gets several groups."""
    most = len(texts) // (2 * len(os.sched_getaffinity(0))) + 1
    made: list[tuple[list[str], set[str]]] = []
    for path, text in texts.items():
        names = {name for match in NAMES.findall(text) for name in match if name}
        for files, taken in made:
            if len(files) < most and not names & taken and in_raft(path) == in_raft(files[0]):
                break
        else:
            files, taken = [], set()
            made.append((files, taken))
        files.append(path)
        taken |= names
    return [files for files, _ in made]


def written(out: str, command: Sequence[str], text: str | None = None) -> str:
    """Runs a command that writes the file, and replaces it atomically. Returns "", or the command's error output."""
    aside = f"{out}.{os.getpid()}"
    status, log = run([*command, "-o", aside], TOP, text=text)
    if status == 0:
        os.replace(os.path.join(TOP, aside), os.path.join(TOP, out))
    return "" if status == 0 else log or "the compiler has failed"


def compile_group(files: list[str], made_of: str) -> list[str]:
    """Returns the objects of these files. Raises BuildError with the compiler's messages."""
    source = "".join(f'#include "{path}"\n' for path in files)
    key = hashlib.sha256("".join([made_of, *map(read, files)]).encode()).hexdigest()[:24]
    out = os.path.join(FOLDER, key + ".o")
    if os.path.exists(os.path.join(TOP, out)):
        return [out]
    checks = CHECKS if in_raft(files[0]) else ()
    log = written(out, [*COMPILE, *checks, "-x", "c", "-"], source)
    if not log:
        return [out]
    if len(files) == 1:
        raise BuildError("play-fails", Compiled(False, log).errors)
    return [part for path in files for part in compile_group([path], made_of)]  # each file may compile on its own


def make() -> None:
    """Brings PARTS up to date. Raises BuildError on failure."""
    others = students()
    texts = {path: read(path) for path in found(SOURCES) if not OTHERS.search(path) and path not in others}
    made_of = "\0".join([*COMPILE, *map(read, found(HEADERS))])
    key = hashlib.sha256("\0".join([made_of, read(CALLED), *texts, *texts.values()]).encode()).hexdigest()
    if all(os.path.exists(os.path.join(TOP, path)) for path in (*PARTS, KEY)) and read(KEY) == key:
        return
    os.makedirs(os.path.join(TOP, FOLDER), exist_ok=True)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        exports = pool.submit(written, EXPORTS, [*COMPILE, CALLED])
        made = pool.map(lambda files: compile_group(files, made_of), groups(texts))
        objects = [part for parts in made for part in parts]
        log = exports.result() or written(BASE, [*TARGET, "-nostdlib", "-Wl,-r", *objects])
    if log:
        raise BuildError("play-fails", Compiled(False, log).errors)
    for path in set(found([os.path.join(FOLDER, "*.o")])) - {*PARTS, *objects}:
        with contextlib.suppress(FileNotFoundError):  # another process may do the same
            os.remove(os.path.join(TOP, path))
    with open(os.path.join(TOP, KEY), "w", encoding="utf-8") as file:
        file.write(key)
