# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Builds the counter with the other build systems of libraft.md."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.base.toolchain import native

PAGE = (suite.TOP / "Documentation/libraft.md").read_text(encoding="utf-8")
PROJECT = """\
cmake_minimum_required(VERSION 4.4)
project(counter C)
{library}
add_executable(counter raftlab/raft/example/counter_main.c)
target_link_libraries(counter PRIVATE {target})
"""
FETCH = """\
include(FetchContent)
FetchContent_Declare(raftlab URL "${CMAKE_SOURCE_DIR}/raftlab.tar" %s)
FetchContent_MakeAvailable(raftlab)
"""


def in_page(start):
    """The code in the page that begins with this text."""
    return re.search(f"`({start}.*?)`", PAGE)[1]


class Builds(unittest.TestCase):
    def setUp(self):
        self.folder = Path(
            testing.enter(self, tempfile.TemporaryDirectory(prefix="raftlab cmake."))
        )
        shutil.copytree(suite.TOP / "raft", self.folder / "raftlab/raft")

    def output(self, *command):
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)
        return done.stdout

    def cmake_version(self):
        if not shutil.which("cmake"):
            return ()
        found = re.search(r"(\d+)\.(\d+)", self.output("cmake", "--version"))
        return int(found[1]), int(found[2])

    def build_and_run(self, library, *options):
        if self.cmake_version() < (4, 4):
            suite.skip("there is no CMake 4.4: conda-forge and cmake.org have it")
        text = PROJECT.format(library=library, target=in_page("raft::"))
        (self.folder / "CMakeLists.txt").write_text(text, encoding="utf-8")
        self.output("cmake", "-B", "build", *options)
        self.output("cmake", "--build", "build")
        self.assertIn("all agree", self.output("build/counter"))

    def test_add_subdirectory(self):
        self.build_and_run(in_page("add_subdirectory"), "-DCMAKE_C_EXTENSIONS=OFF")

    def test_a_release_build_without_warnings(self):
        """A subdirectory inherits these options, and a release build has no assertions."""
        library = "add_compile_options(-Wall -Werror)\n" + in_page("add_subdirectory")
        self.build_and_run(library, "-DCMAKE_BUILD_TYPE=Release")

    def test_fetch_content(self):
        self.output("tar", "cf", "raftlab.tar", "raftlab")
        self.build_and_run(FETCH % in_page("SOURCE_SUBDIR"), "-DBUILD_SHARED_LIBS=ON")

    def test_the_flags(self):
        shutil.rmtree(self.folder / "raftlab/raft/test")
        flags = [in_page("-std="), in_page("-D"), "-Werror=implicit-function-declaration"]
        self.output(
            *native.compiler(), *flags, "-fsyntax-only", "-Iraftlab", *self.folder.rglob("*.c")
        )


if __name__ == "__main__":
    suite.main()
