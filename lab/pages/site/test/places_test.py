# SPDX-License-Identifier: Apache-2.0
"""The editor finds a function in any layout. Reset replaces that text, and Share sends it."""

import json
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite

SCRIPT = """
import { readFileSync } from "node:fs";
import { functionIn } from "./site/page/editor/places.js";
for (const [text, names] of JSON.parse(readFileSync(0, "utf8"))) {
    const places = names.map((name) => functionIn(text, name));
    console.log(JSON.stringify(places.map((place) => place && text.slice(place.from, place.to))));
}
"""
ABOVE = """\
#include "rules.h"
bool vote(int a);
/*
bool vote(int a) { return 0; }
*/
#if 0
bool vote(int a) { return 1; }
#endif
#define ONE 1
"""
BETWEEN = "\n\nconst int table[] = {\n1, 2\n};\n/* The next rule. */\n"
NEXT = "bool next(int a)\n{\n\tif (vote(a)) {\n\t\ta++;\n\t}\n\treturn a;\n}"
LAYOUTS = (
    "bool vote(int a) { return a; }",
    "bool vote(int a)\n{\n\treturn a;\n\t}",
    "_Bool\nvote (\n\tint a /* ; */\n)\n{ return a;}",
    "bool vote(int a) {\nif (a) {\nreturn 1;\n}\nelse if (a) {\n}\nreturn 0;\n}",
    'bool vote(int a) { puts("}\\"{{"); // {\n return \'{\'; /* {\n} { */ }',
    "bool vote(int a) { if (a > 1'000) { a = u8'}'; } return a; }",
    "bool vote(int a) { int abs(int b); return a * sizeof(struct s); }",
    "bool vote(int a)\n{\n\tif (a) {\n\treturn a;\n}",  # a brace is missing
    "bool vote(int a)\n{\n\tif (a) a++; }\n\treturn a;\n}",  # a brace too many
)


@unittest.skipUnless(shutil.which("node"), "node is not installed")
class Functions(unittest.TestCase):
    def found(self, texts, names=("vote", "next")):
        with tempfile.TemporaryDirectory() as scratch:
            for folder in ("site/page/editor", "parts"):
                shutil.copytree(suite.TOP / "lab/pages" / folder, Path(scratch, folder))
            Path(scratch, "package.json").write_text('{"type": "module"}', encoding="ascii")
            command = ["node", "--input-type=module", "--eval", SCRIPT]
            given = json.dumps([(text, names) for text in texts]).encode()
            lines = subprocess.check_output(command, input=given, cwd=scratch).splitlines()
        return [json.loads(line) for line in lines]

    def test_any_layout(self):
        for between in (BETWEEN, " "):
            found = self.found(f"{ABOVE}  {layout}{between}{NEXT}\n" for layout in LAYOUTS)
            self.assertEqual(found, [[layout, NEXT] for layout in LAYOUTS])

    def test_a_damaged_function_takes_nothing_from_its_neighbour(self):
        whole = LAYOUTS[0]
        expected = {
            whole.removesuffix("}") + BETWEEN + NEXT: [None, NEXT],
            whole + BETWEEN + NEXT.replace("{", "", 1): [whole, None],
            whole + BETWEEN + NEXT.replace(")", "", 1): [whole, None],
        }
        self.assertEqual(self.found(expected), list(expected.values()))

    def test_the_functions_of_raft_c(self):
        text = (suite.TOP / "raft/raft.c").read_text(encoding="utf-8")
        ours = list(re.finditer(r"^[a-z][\w *]*\b(\w+)\([^;{]*\n\{.*?\n\}", text, re.M | re.S))
        self.assertGreater(len(ours), 30)
        self.assertEqual(self.found([text], [one[1] for one in ours]), [[one[0] for one in ours]])


if __name__ == "__main__":
    suite.main()
