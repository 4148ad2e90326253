# SPDX-License-Identifier: Apache-2.0
"""A student's folder, for tests."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from lab.base import suite
from lab.grader.decisions import build, sealed
from lab.grader.decisions.rule_set import RuleSet
from lab.mutants.decisions.bank import Bank
from lab.quality import prebuilt
from lab.student.decisions import cluster

ENV = os.environ | {"RAFTLAB_LANG": "en", "LC_ALL": "C.UTF-8"}


def run(*command: str | Path, cwd: Path = suite.TOP, typed: str = "") -> tuple[int, str]:
    """Returns: the exit status, and all output."""
    done = subprocess.run(
        command,
        cwd=cwd,
        env=ENV,
        input=typed,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        check=False,
    )
    return done.returncode, done.stdout


def _write_out_with_objects(files: sealed.Files, tree: Path) -> None:
    """Adds this tree's objects of the server and the client, although their flags differ."""
    sealed.write_out(files, tree)
    prebuilt.copy_objects(tree)
    for path in cluster.raft_objects(tree):
        path.unlink()
    cluster.run_make(tree, "build/flags")
    os.utime(tree / "build/flags", (0, 0))


class InFolder(unittest.TestCase):
    """The tests of a class share one folder. It gets the nodes that the tree has compiled."""

    rule_set: RuleSet  # a subclass sets it
    scratch: Path
    folder: Path

    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory(prefix="raftlab.")
        cls.addClassCleanup(scratch.cleanup)
        cls.scratch = Path(scratch.name)
        cls.folder = cls.scratch / "Zoë's rules"
        status, output = run("sh", "raftLab_test.sh", "start", cls.rule_set.name, cls.folder)
        assert status == 0, output
        nodes = Bank(cls.rule_set).nodes.parent
        shutil.copytree(nodes, cls.folder / "lab/build" / nodes.name)

    def build_server(self) -> None:
        """Saves the first `make cluster` most of its compiling."""
        files = sealed.unseal(self.folder / self.rule_set.folder / sealed.SERVER)
        with mock.patch.object(build, "write_out", _write_out_with_objects):
            cluster.server_base(files, self.folder / "lab/build", lambda: None)

    def write(self, text: str) -> None:
        (self.folder / self.rule_set.file).write_text(text, encoding="utf-8")

    def script(self, *args: str, status: int = 0, typed: str = "") -> str:
        found, output = run("sh", "raftLab_test.sh", *args, cwd=self.folder, typed=typed)
        self.assertEqual(found, status, output)
        return output

    def assertSays(self, output: str, text: str) -> None:
        """Line breaks don't count."""
        self.assertIn(text, " ".join(output.split()))
