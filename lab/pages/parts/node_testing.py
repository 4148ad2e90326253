# SPDX-License-Identifier: Apache-2.0
"""Runs the pages' modules in Node.js, for tests that need no browser."""

import json
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from lab.pages import bundle

PAGES = Path(__file__).parents[1]

needs_node = unittest.skipUnless(shutil.which("node"), "node is not installed")


def evaluate(folder: str, script: str, given: object) -> Any:
    """Runs a module that imports from a folder of lab/pages/, as in "./live/playback.js".

    The module finds its input in `given`. Returns the JSON that it prints."""
    reading = 'import { readFileSync } from "node:fs";\n'
    reading += 'const given = JSON.parse(readFileSync(0, "utf8"));\n'
    with tempfile.TemporaryDirectory() as scratch:
        for source in [*PAGES.glob("parts/*.js"), *PAGES.glob(f"{folder}/*.js")]:
            copy = Path(scratch, source.relative_to(PAGES))
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(source, copy)
        Path(scratch, "parts", bundle.STEP_TABLE).write_text(
            bundle.read(bundle.STEP_TABLE), "utf-8"
        )
        Path(scratch, "script.js").write_text(reading + script, encoding="utf-8")
        output = subprocess.check_output(
            ["node", "script.js"], cwd=scratch, input=json.dumps(given), encoding="utf-8"
        )
    return json.loads(output)
