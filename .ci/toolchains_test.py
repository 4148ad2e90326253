#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The lab with the compilers and the Python of other systems than Debian. They come from
conda-forge by micromamba, mamba or conda, into ~/.cache/raftlab/toolchains/ (3 GB): remove that
folder to get newer ones.

Each toolchain solves the first course. The other courses, and the optimised build of the library
and the simulator, each get one toolchain, which SEED chooses. With WHOLE=1, they get all four. The
last line is "N passed, M failed"."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

TOP = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TOP))

from lab import handout  # noqa: E402 (the path comes first)
from lab.base import testing  # noqa: E402
from lab.grader import courses  # noqa: E402

FOLDER = pathlib.Path(
    os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "raftlab/toolchains"
)
OLDEST_PYTHON = "python=3.10"  # as lab/requirements.sh says
PACKAGES = {
    "newest": ("gcc", "clang", "sysroot_linux-64>=2.34"),
    "ubuntu-24.04": ("gcc=13", "sysroot_linux-64=2.39"),
    "oldest": ("gcc=11", "sysroot_linux-64=2.34"),
}
SEED = int(os.environ.get("SEED") or 1)
WHOLE = bool(os.environ.get("WHOLE"))
TURNS = 4
OUTER = (
    "MAKEFLAGS",
    "MFLAGS",
    "MAKELEVEL",
    "BIN_DIR",
    "GIT_DIR",
    "GIT_INDEX_FILE",
    "GIT_WORK_TREE",
)
# gcc 11 warns so about how it links under make -j, not about the code
SERIAL_LINK = "using serial compilation"
# Ubuntu's gcc does this whenever it optimises. Since glibc 2.43, string searches in a const string
# return const.
LIKE_UBUNTU = (
    """\
#if defined(__OPTIMIZE__) && !defined(__ASSEMBLER__)
#undef _FORTIFY_SOURCE
#define _FORTIFY_SOURCE 3
#include <string.h>
#ifndef strchr
#define KEEP_CONST(s, found) _Generic(1 ? (s) : (void *)1, const void *: (const char *)(found), default: (found))
"""
    + "".join(
        f"#define {name}(s, x) KEEP_CONST(s, {name}(s, x))\n"
        for name in ("strchr", "strrchr", "strstr", "strpbrk", "strchrnul", "strcasestr")
    )
    + "#endif\n#endif\n"
)


def fetch() -> str:
    """Returns: the reason why the toolchains are not available, or ""."""
    program = next(filter(None, map(shutil.which, ("micromamba", "mamba", "conda"))), None)
    for name, packages in PACKAGES.items():
        if (FOLDER / name / "bin/python3").exists():
            continue
        if not program:
            return "there is no micromamba to fetch them with"
        done = subprocess.run(
            [
                program,
                "create",
                "-y",
                "-q",
                "-p",
                FOLDER / name,
                "-c",
                "conda-forge",
                OLDEST_PYTHON,
                *packages,
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode:
            return " ".join(done.stderr.split())[-300:] or "they can't be fetched"
    return ""


class Toolchains(unittest.TestCase):
    def setUp(self):
        self.scratch = tempfile.TemporaryDirectory(prefix="raftlab-toolchain.")
        self.addCleanup(self.scratch.cleanup)

    def says(self, folder, *command):
        done = subprocess.run(
            command,
            cwd=folder,
            env=self.env,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        output = "\n".join(
            line for line in done.stdout.splitlines() if not line.startswith(("  CC ", "make"))
        )
        self.assertEqual(0, done.returncode, f"{' '.join(command)}\n{output[-4000:]}")
        warnings = [
            line for line in output.splitlines() if "warning:" in line and SERIAL_LINK not in line
        ]
        self.assertEqual([], warnings, " ".join(command))
        return output

    def check(self, turn, toolchain, compiler, header=LIKE_UBUNTU, flags=""):
        """A teacher makes handouts, and a student solves them, both with this toolchain. turn: its
        number."""
        scratch = pathlib.Path(self.scratch.name)
        (scratch / "ubuntu.h").write_text(header, encoding="ascii")
        (scratch / "bin").mkdir()
        (scratch / "bin/python3").symlink_to(FOLDER / toolchain / "bin/python3")
        (scratch / "bin/cc").write_text(
            f'#!/bin/sh\nexec "{FOLDER}/{toolchain}/bin/{compiler}" -include "{scratch}/ubuntu.h" {flags} "$@"\n',
            "utf-8",
        )
        (scratch / "bin/cc").chmod(0o755)
        self.env = {k: v for k, v in os.environ.items() if k not in OUTER}
        self.env |= {"PATH": f"{scratch}/bin:{os.environ['PATH']}", "CC": "cc", "LC_ALL": "C.UTF-8"}
        make = "make", f"-j{len(os.sched_getaffinity(0))}", "CFLAGS=-g0"
        for number, course in enumerate(courses.ALL.values()):
            has_turn = WHOLE or (number + SEED - 1) % TURNS == turn
            if not has_turn and not course.first:
                continue
            with self.subTest(course.name):
                folder = scratch / course.name
                self.says(TOP, "make", "handout", f"COURSE={course.name}", f"OUT={folder}")
                if course.has_tester:
                    shutil.copy(TOP / course.folder / course.files[0], folder)
                    self.assertRegex(self.says(folder, *make, "SEEDS=1"), r"\d passed, 0 failed$")
                    continue
                for file in course.files:
                    shutil.copy(TOP / file, folder / file)
                self.assertRegex(self.says(folder, "./raftLab_test.sh"), "\nPASS$")
                if course.first and has_turn:
                    self.says(folder, *make, "raft", "sim", "lab-test", "SEEDS=20")

    def test_the_newest_gcc(self):
        self.check(0, "newest", "gcc")

    def test_the_newest_clang(self):
        self.check(1, "newest", "clang")

    def test_gcc_13(self):
        """Its glibc may be newer than this machine's, so the programs run with the toolchain's
        own."""
        [loader] = FOLDER.glob("ubuntu-24.04/*/sysroot/lib64/ld-linux*")
        self.check(
            2,
            "ubuntu-24.04",
            "gcc",
            flags=f'"-Wl,--dynamic-linker={loader},-rpath,{loader.parent}"',
        )

    def test_the_oldest_glibc(self):
        self.check(3, "oldest", "gcc", header="")


if __name__ == "__main__":
    reason = "this tree is a handout" if (TOP / handout.HANDOUT).exists() else fetch()
    if reason:
        print(f"skip other toolchains: {reason}\n0 passed, 0 failed")
        sys.exit()
    sys.exit(testing.main(sys.modules[__name__]))
