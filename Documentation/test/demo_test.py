# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: bin/etcd bin/etcdctl
# reads: tree
"""`make demo` prints what the READMEs show. "..." there stands for any lines."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from Documentation.test.transcript import matches
from lab.base import suite
from lab.base.suite import TOP

BIN = TOP / os.environ.get("BIN_DIR", "bin")


def shown_in(name):
    page = (TOP / name).read_text(encoding="utf-8")
    (block,) = re.findall(r"^```shellsession\n(.*?)^```", page, re.M | re.S)
    return block.splitlines()


class Demo(unittest.TestCase):
    def test_the_readmes_show_its_output(self):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "bin").symlink_to(BIN)  # the output names this folder
            command = ["sh", TOP / "server/demo.sh", "bin"]
            printed = subprocess.check_output(command, cwd=folder, text=True)
        for name in ("README.md", "README.zh.md"):
            self.assertTrue(matches(shown_in(name), printed.splitlines()), f"{name}:\n{printed}")


if __name__ == "__main__":
    suite.main()
