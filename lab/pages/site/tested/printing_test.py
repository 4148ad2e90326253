# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Code that prints very much, or has static variables, gets the right verdict from a tester in the
page. The tester runs in node here. The last line is "N passed, M failed"."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from lab.base import testing
from lab.grader import tester
from lab.pages.site import courses
from lab.pages.site.test.browser_testing import make
from lab.toolchain import native

COURSE = next(iter(courses.WITH_TESTERS.values()))
OBJECTS = list(courses.objects(COURSE.name)["tests"].values())
# As in page/check/compiler.js.
FLAGS = [
    "--target=wasm32-wasi",
    "-O1",
    "-mexec-model=reactor",
    "-Wl,--export=__stack_pointer,--stack-first",
    "-mmutable-globals",
    "-Wl,-z,stack-size=1048576",
    "-Xclang",
    "-fsanitize-coverage-type=3",
    "-Xclang",
    "-fsanitize-coverage-trace-pc",
    *(f"-Wl,--wrap={name}" for name in "malloc free calloc realloc abort".split()),
]
RUN = """import { readFileSync } from "node:fs";
import { Tester } from "./check/tester.js";
const tester = new Tester(readFileSync("test.wasm"), new Uint8Array());
const run = (...more) => tester.run(["TestInitialElection3A", "--seed", "1", ...more], { RAFTLAB_LANG: "en" }).output;
console.log(JSON.stringify([run("--table"), run()]));"""


@unittest.skipIf(
    subprocess.check_output(["./build.sh", "--missing", "site"], cwd=testing.TOP).strip(),
    "./build.sh --deps site",
)
class Printing(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        make(*OBJECTS)

    def run_with(self, code):
        """(the result, the report) of the solution with this code at the beginning of
        raft_make()."""
        solution = (native.TOP / COURSE.folder / COURSE.files[0]).read_text(encoding="utf-8")
        at = solution.index("{", solution.index("struct raft *raft_make(")) + 1
        with tempfile.TemporaryDirectory() as scratch:
            folder = pathlib.Path(
                shutil.copytree(native.TOP / "lab/pages/site/page", scratch, dirs_exist_ok=True)
            )
            (folder / "package.json").write_text('{"type": "module"}', encoding="utf-8")
            (folder / "a.c").write_text(
                f"#include <stdio.h>\n{solution[:at]}{code}{solution[at:]}", encoding="utf-8"
            )
            first, last = (f"{edge}.c" for edge in tester.EDGES)
            native.checked(
                "clang",
                *FLAGS,
                f"-I{COURSE.folder}",
                "-o",
                folder / "test.wasm",
                *OBJECTS,
                first,
                folder / "a.c",
                last,
            )
            row, report = json.loads(
                subprocess.check_output(["node", "--input-type=module", "-e", RUN], cwd=folder)
            )
        return row.split("\t")[1], report

    def test_each_server_has_its_own_static_variables(self):
        self.assertEqual(
            "passed", self.run_with("static int made, left = 1; if (made++ || !left--) abort();")[0]
        )

    def test_many_lines_are_no_mistake(self):
        result, report = self.run_with('for (int i = 1; i <= 20000; i++) printf("line %d\\n", i);')
        self.assertEqual("passed", result)
        self.assertIn("    line 20000\n", report)

    def test_endless_lines_are_an_endless_loop(self):
        for call in (
            'printf("again %d\\n", 1)',
            'puts("again 1")',
            'fprintf(stderr, "again %d\\n", 1)',
        ):
            result, report = self.run_with(f"for (;;) {call};")
            self.assertEqual("hangs", result)
            self.assertIn("    again 1\n", report)

    def test_only_a_report_formats_the_output(self):
        result, report = self.run_with('if (printf("%d\\n", me) > 0) abort();')
        self.assertEqual("passed", result)
        self.assertIn("FAILED", report)


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
