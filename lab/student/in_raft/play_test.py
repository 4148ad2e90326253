# SPDX-License-Identifier: Apache-2.0
# make test-all
"""A playground for publishing has no solution."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite
from lab.base.toolchain import webassembly


class Play(unittest.TestCase):
    def test_only_a_page_without_an_address_has_the_source(self):
        if webassembly.missing_tools():
            suite.skip("the playground's tools are missing (./build.sh --deps playground)")
        for options, has_source in ((["--at", "https://example.org/"], False), ([], True)):
            with tempfile.TemporaryDirectory() as folder:
                page = Path(folder, "page.html")
                command = ["sh", "raftLab_test.sh", "--lang", "en", "play", *options, page]
                output = subprocess.check_output(command, cwd=suite.TOP, text=True)
                text = page.read_text(encoding="utf-8")
            self.assertEqual(has_source, "election_elapsed++;" in text)
            self.assertEqual(has_source, "Your raft.c runs" in output)


if __name__ == "__main__":
    suite.main()
