# SPDX-License-Identifier: Apache-2.0
"""The units of .make/units.mk, in a small tree, and in the plans for ours."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.base.suite import TOP
from lab.base.toolchain import native

MAKEFILE = """\
include .make/macros.mk .make/environment.mk .make/compiler.mk .make/units.mk
OBJECTS := $(call folder_units,$(call files,raft/%.c))
build/all.o: $(OBJECTS)
\t$(COMBINE) -o $@ $^
"""
ADVICE = "Rename the name of the error above"


def make(top, *words):
    command = ["make", "BUILD=build", "SAN=", *words]
    return subprocess.run(
        command, cwd=top, env=native.ENV, capture_output=True, text=True, check=False
    )


class SmallTree(unittest.TestCase):
    def setUp(self):
        self.top = Path(testing.enter(self, tempfile.TemporaryDirectory()))
        (self.top / ".make").symlink_to(TOP / ".make")
        (self.top / "Makefile").write_text(MAKEFILE, encoding="utf-8")
        (self.top / "raft").mkdir()
        self.write("a.c", "int in_first;\n")
        self.write("b.c", "int in_second;\n")

    def write(self, name, text):
        (self.top / "raft" / name).write_text(text, encoding="utf-8")

    def build(self, *words):
        """Returns: the compiled objects, and the variables of all files."""
        done = make(self.top, "build/all.o", *words)
        self.assertEqual((0, ""), (done.returncode, done.stderr))
        variables = set(re.findall(rb"in_[a-z]+", (self.top / "build/all.o").read_bytes()))
        compiled = re.findall(r"CC +build/obj/(.*)", done.stdout)
        return compiled, sorted(name.decode() for name in variables)

    def refusal(self):
        done = make(self.top, "build/all.o")
        self.assertEqual(2, done.returncode, done.stdout)
        return done.stderr

    def test_a_unit_follows_its_list_of_files(self):
        unit = ["units/raft.o"]
        self.assertEqual((unit, ["in_first", "in_second"]), self.build())
        self.assertEqual([], self.build()[0])

        self.write("c.c", "int in_third;\n")
        os.utime(self.top / "raft/c.c", (0, 0))
        self.assertEqual((unit, ["in_first", "in_second", "in_third"]), self.build())

        (self.top / "raft/a.c").unlink()
        self.assertEqual((unit, ["in_second", "in_third"]), self.build())
        self.assertEqual([*unit, "raft/c.o"], self.build("SINGLE=raft/c.c")[0])

    def test_a_unit_follows_its_headers_and_flags(self):
        self.write("a.c", '#include "raft/a.h"\n')
        self.write("a.h", "int in_old;\n")
        self.build()

        # All other files get one earlier date, because a clock may be too coarse to order them.
        for path in [*self.top.glob("build/**/*"), *self.top.glob("raft/*.c")]:
            os.utime(path, (1, 1))
        self.write("a.h", "int in_new;\n")
        self.assertEqual(["in_new", "in_second"], self.build()[1])

        for path in [*self.top.glob("build/**/*"), *self.top.glob("raft/*")]:
            os.utime(path, (1, 1))
        self.assertEqual(["in_flag", "in_second"], self.build("CPPFLAGS=-Din_new=in_flag")[1])

    def test_a_clash_is_an_error_that_names_it(self):
        function = "static int twin(void) { return 1; }\nint (*%s)(void) = twin;\n"
        variable = "static int other = 1, twin;\nint *%s[] = {&twin, &other};\n"
        with_value = "static int twin = 1;\nint *%s = &twin;\n"
        for first, second in ((function, function), (variable, with_value)):
            self.write("a.c", first % "in_first")
            self.write("b.c", second % "in_second")
            self.assertRegex(self.refusal(), rf"(?s)raft/b\.c:1:.*twin.*{ADVICE}")

        self.write("b.c", (with_value % "in_second").replace("twin", "renamed"))
        self.assertEqual(["in_first", "in_second"], self.build()[1])

    def test_a_file_that_a_user_adds_is_in_no_unit(self):
        (self.top / "lab").mkdir()
        for name in ("a", "own"):
            self.write(f"{name}.c", f"static int twin;\nint *in_{name} = &twin;\n")
        for name in ("files.txt", "HANDOUT.sources"):
            listed = self.top / "lab" / name
            listed.write_bytes(b"raft/a.c\r\nraft/b.c\r\n")
            self.assertEqual(["units/raft.o", "raft/own.o"], self.build("--always-make")[0])
            listed.unlink()

    def test_another_error_is_not_called_a_clash(self):
        self.write("b.c", "this is not C\n")
        errors = self.refusal()
        self.assertIn("raft/b.c:1:", errors)
        self.assertNotIn(ADVICE, errors)

    def test_declarations_and_local_variables_are_no_clash(self):
        text = "int shared(void);\nint %s(void)\n{\n\tstatic int calls;\n\treturn calls++;\n}\n"
        self.write("a.c", text % "in_first")
        self.write("b.c", text % "in_second")
        self.assertEqual(["in_first", "in_second"], self.build()[1])


class OurTree(unittest.TestCase):
    def test_the_demo_compiles_units_and_nothing_of_raftstore(self):
        plan = make(TOP, "--always-make", "--dry-run", "V=1", "programs").stdout
        objects = re.findall(r" -c -o build/obj/(\S+)", plan)
        for name in ("units/server/wal.o", "units/client.o", "units/raft.o", "debug/raft/raft.o"):
            self.assertIn(name, objects)
        self.assertEqual([], [name for name in objects if "raftstore" in name])


if __name__ == "__main__":
    suite.main()
