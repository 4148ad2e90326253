# SPDX-License-Identifier: Apache-2.0
"""build/sim with another raft.c: everything else is linked as it stands in the build directory."""

import os
import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent.parent
BUILD = os.environ.get("BUILD", "build")
CC = os.environ.get("CC", "cc").split()
FOREIGN = ("MAKEFLAGS", "MFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "LC_ALL", "LC_MESSAGES", "LANG")


def run(argv, status=0, timeout=300, **environ):
    """Runs a command from the top of the tree. Returns: what it printed; fails if it ends with another status."""
    env = {k: v for k, v in os.environ.items() if k not in FOREIGN}
    p = subprocess.run([str(arg) for arg in argv], cwd=ROOT, env={**env, **environ}, stdin=subprocess.DEVNULL,
                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=timeout, check=False)
    if p.returncode != status:
        raise AssertionError(f"{' '.join(map(str, argv))}: status {p.returncode}, not {status}\n{p.stdout}")
    return p.stdout


def make(*targets, san=""):
    run(["make", "-s", f"-j{len(os.sched_getaffinity(0))}", f"BUILD={BUILD}", f"SAN={san}", *targets], timeout=900)


def read_raft():
    return (ROOT / "raft/raft.c").read_text(encoding="utf-8")


def replaced(text, old, new):
    """text with new in the place of old, which has to be there once."""
    if text.count(old) != 1:
        raise AssertionError("raft.c has changed: where is this mistake made now?\n" + old)
    return text.replace(old, new)


def sources(*folders):
    for folder in folders:
        for path in sorted((ROOT / folder).rglob("*.c")):
            name = path.relative_to(ROOT)
            if not re.search(r"_(test|fuzz|bench|main)\.c$", name.name):
                yield name


def objects(without):
    """The objects of build/sim, except for the file `without` of raft/."""
    for name in sources("raft"):
        if name.as_posix() != without and "test" not in name.parts:
            yield f"{BUILD}/obj/{name.with_suffix('.o')}"
    yield f"{BUILD}/obj/lab/sim/sim_main.o"
    yield f"{BUILD}/libsim.a"


def link(text, program):
    """Makes program, of which raft.c is text. Requires: make(f"{BUILD}/sim")."""
    source, compiled = program.with_name("raft.c"), program.with_name("raft.o")
    source.write_text(text, encoding="utf-8")
    # It stands for the one in the tree, also in what is said of its lines. Most are played for a moment
    # only, so that to optimize them would take longer than it saves.
    run([*CC, "-std=c11", "-O0", "-g", "-fno-omit-frame-pointer", "-D_GNU_SOURCE", "-I.", f"-I{BUILD}/gen",
         f"-ffile-prefix-map={source.parent}=raft", "-c", "-o", compiled, source])
    run([*CC, "-fno-lto", "-o", program, compiled, *objects("raft/raft.c"), f"{BUILD}/librafttest.a"])
