# SPDX-License-Identifier: Apache-2.0
"""Compiles the parts of a playground's module that students don't change: the rest of the library,
the simulated cluster and the playground itself. The WebAssembly objects go into build/wasm/.

The compiler takes longer to start than to compile one of these files. So files whose private names
don't clash are compiled together, as one text. Each result is cached under a name that is derived
from all its inputs."""

import contextlib
import glob
import hashlib
import os
import re
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from lab.toolchain import components, webassembly
from lab.toolchain.components import TOP
from lab.toolchain.native import NotBuilt, jobs

COMPILE = (*webassembly.COMPILE, "-Os", "-w", "-c")

FOLDER = os.path.join("build", "wasm")
BASE, EXPORTS = (os.path.join(FOLDER, name) for name in ("base.o", "exports.o"))
PARTS = (BASE, EXPORTS)
KEY = os.path.join(FOLDER, "base.key")

COMPONENTS = ("libraft", "wasm-sim", "playground")
HEADERS = ("raft/**/*.h", "lab/**/*.h", "lab/**/*.inc")
CALLED = "lab/pages/playground/exports.c"  # called by the page; grouping would lose its exports
# Matches the names that are private to a file, at the beginning of a line.
NAMES = re.compile(
    r"^static\b[^;={(]*?\b(\w+)(?:\[[^=;]*)?\s*[=;(]|^(?:struct|enum|union) (\w+) \{|^\} (\w+)"
    r"|^#define (\w+)",
    re.M,
)


def read(path: str) -> str:
    with open(os.path.join(TOP, path), encoding="utf-8") as file:
        return file.read()


def found(patterns: Sequence[str]) -> list[str]:
    """Returns the files that match the patterns, relative to the top of the tree."""
    return sorted(
        path for pattern in patterns for path in glob.glob(pattern, root_dir=TOP, recursive=True)
    )


def in_raft(path: str) -> bool:
    return path.startswith("raft/")


def groups(texts: dict[str, str]) -> list[list[str]]:
    """Groups the files that can be compiled as one text. Each processor gets several groups."""
    most = len(texts) // (2 * jobs()) + 1
    made: list[tuple[list[str], set[str]]] = []
    for path, text in texts.items():
        names = {name for match in NAMES.findall(text) for name in match if name}
        for files, taken in made:
            if len(files) < most and not names & taken and in_raft(path) == in_raft(files[0]):
                break
        else:
            files = []
            taken = set()
            made.append((files, taken))
        files.append(path)
        taken |= names
    return [files for files, _ in made]


def write(out: str, command: Sequence[str], text: str | None = None) -> None:
    """Runs a command that writes the file, and replaces it atomically."""
    aside = f"{out}.{os.getpid()}"
    webassembly.run([*command, "-o", aside], text)
    os.replace(TOP / aside, TOP / out)


def compile_group(files: list[str], made_of: str) -> list[str]:
    """Returns the objects of these files. Raises NotBuilt with the compiler's messages."""
    source = "".join(f'#include "{path}"\n' for path in files)
    key = hashlib.sha256("".join([made_of, *map(read, files)]).encode()).hexdigest()[:24]
    out = os.path.join(FOLDER, key + ".o")
    if os.path.exists(os.path.join(TOP, out)):
        return [out]
    try:
        write(
            out,
            [*COMPILE, *(webassembly.CHECKS if in_raft(files[0]) else ()), "-x", "c", "-"],
            source,
        )
        return [out]
    except NotBuilt:
        if len(files) == 1:
            raise
    # each file may compile on its own
    return [part for path in files for part in compile_group([path], made_of)]


def make(students: Sequence[str]) -> None:
    """Brings PARTS up to date, without the files that students write. Raises NotBuilt."""
    texts = {path: read(path) for path in components.sources(*COMPONENTS) if path not in students}
    made_of = "\0".join([*COMPILE, *map(read, found(HEADERS))])
    key = hashlib.sha256(
        "\0".join([made_of, read(CALLED), *texts, *texts.values()]).encode()
    ).hexdigest()
    if all(os.path.exists(os.path.join(TOP, path)) for path in (*PARTS, KEY)) and read(KEY) == key:
        return
    os.makedirs(os.path.join(TOP, FOLDER), exist_ok=True)
    with ThreadPoolExecutor(jobs()) as pool:
        exports = pool.submit(write, EXPORTS, [*COMPILE, CALLED])
        made = pool.map(lambda files: compile_group(files, made_of), groups(texts))
        objects = [part for parts in made for part in parts]
        exports.result()
    write(BASE, [*webassembly.TARGET, "-nostdlib", "-Wl,-r", *objects])
    for path in set(found([os.path.join(FOLDER, "*.o")])) - {*PARTS, *objects}:
        with contextlib.suppress(FileNotFoundError):  # another process may do the same
            os.remove(os.path.join(TOP, path))
    with open(os.path.join(TOP, KEY), "w", encoding="utf-8") as file:
        file.write(key)
