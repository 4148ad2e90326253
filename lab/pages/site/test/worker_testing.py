# SPDX-License-Identifier: Apache-2.0
"""Runs a built site's own worker in Node.js, for tests that need no browser."""

import json
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from lab.pages.site.test.browser_testing import HERE, built_site


class InWorker(unittest.TestCase):
    site: Path
    node: Any

    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory(prefix="raftlab-site.")
        cls.addClassCleanup(scratch.cleanup)
        cls.site = shutil.copytree(built_site(), Path(scratch.name, "site"))
        assert any(cls.site.glob("courses/*.json.packed")), "the site has no course"
        (cls.site / "package.json").write_text('{"type": "module"}', encoding="ascii")
        # Optimising clang's WebAssembly would take longer than these tests.
        command = ["node", "--liftoff-only", str(HERE / "solutions.mjs"), str(cls.site)]
        pipes: Any = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
        cls.node = subprocess.Popen(command, **pipes)
        cls.addClassCleanup(cls.node.communicate)

    def ask(self, course: str, **request: Any) -> Any:
        line = json.dumps({"course": course, "request": {"lang": "en", **request}})
        print(line, file=self.node.stdin, flush=True)
        answer = self.node.stdout.readline()
        self.assertTrue(answer, "node has ended")
        return json.loads(answer)
