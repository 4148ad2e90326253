# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""compile.sh gives an unset local variable the value 0, whatever the optimiser could make of it.
Otherwise the terminal and the page give different verdicts."""

import ctypes
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.base.toolchain import native
from lab.grader.whole_file import tester

# For x = 0, each of these returns only unset variables.
BODIES = {
    "flag": "_Bool b; if (x) b = 1; return b;",
    "search": "_Bool found; for (int i = 1; i < 5; i++) if (i == x) found = 1; return found;",
    "counter": "int votes; for (int i = 0; i < x; i++) votes++; return votes;",
    "pointer": 'const char *p; if (x) p = "a"; return p != 0;',
    "field": "struct { int a, b; } s; if (x) s.b = 7; return s.a + s.b;",
    "array": "int a[4]; if (x) a[1] = 3; return a[1];",
}


class UnsetLocals(unittest.TestCase):
    def test_each_is_zero(self):
        build = suite.TOP / "build"  # /tmp may forbid programs
        build.mkdir(exist_ok=True)
        folder = Path(testing.enter(self, tempfile.TemporaryDirectory(dir=build)))
        functions = [f"int unset_{name}(int x) {{ {body} }}\n" for name, body in BODIES.items()]
        (folder / "work.c").write_text("".join(functions), encoding="ascii")

        script = ["sh", suite.TOP / tester.COMPILE, "work.c", "work.o", "", "unset_*"]
        subprocess.run(
            [*script, *native.compiler(), *tester.FLAGS, "-fPIC", "-w"], cwd=folder, check=True
        )
        subprocess.run(
            [*native.compiler(), "-shared", "-o", "work.so", "work.o"], cwd=folder, check=True
        )
        library = ctypes.CDLL(str(folder / "work.so"))
        found = {name: library[f"unset_{name}"](0) for name in BODIES}
        self.assertEqual(dict.fromkeys(BODIES, 0), found)


if __name__ == "__main__":
    suite.main()
