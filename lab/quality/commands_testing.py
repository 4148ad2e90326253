# SPDX-License-Identifier: Apache-2.0
"""Types a user's commands in a folder, for tests from end to end."""

import re
import subprocess
import tempfile
import unittest
from collections.abc import Iterator
from pathlib import Path

from lab.toolchain import native
from server.test.ports import free_ports

CLUSTER_ATTEMPTS = 10
# The lines by which lab/console/prompt.py shows that a command has met a timeout or an election.
DELAYS = (
    r"^The request failed: .*(no answer|timed out|deadline exceeded)",
    r"^The request failed: .*(no leader|leader changed|proposal dropped)",
    r"^The request failed: .*Connection refused",  # the member does not listen yet
    r"^\w +no answer ",  # a row of `status`
    r"^\w \| is running$",  # at `restart`, the old process has not ended yet
    r"^No member leads now",
)


def type_in(folder: Path, line: str, status: int = 0, typed: str = "") -> str:
    """Runs a line in the shell, and checks its exit status. Returns: all output."""
    done = subprocess.run(
        ["sh", "-c", line],
        cwd=folder,
        env=native.ENV | {"LC_ALL": "C.UTF-8", "WERROR": ""},  # a student's code may have warnings
        input=typed,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        check=False,
    )
    assert done.returncode == status, f"{line}: status {done.returncode}\n{done.stdout}"
    return done.stdout


def cluster_sessions(folder: Path, typed: str, *elections: str) -> Iterator[str]:
    """Types commands into a new `make cluster`, and yields its output. The caller leaves the loop
    if it has the expected answers. Otherwise the test fails, unless the output shows a cause from a
    busy machine: one of DELAYS, or an unplanned election that changes these commands' answers."""
    for _ in range(CLUSTER_ATTEMPTS):
        with tempfile.TemporaryDirectory(prefix="data-", dir=folder) as data:
            # Other suites may use the default ports.
            Path(data, "port").write_text(str(free_ports()), encoding="ascii")
            output = type_in(folder, f"make cluster DATA={Path(data).name}", typed=typed)
        yield output
        was_busy = any(re.search(cause, output, re.M) for cause in (*DELAYS, *elections))
        assert was_busy, f"no timeout or election explains these answers:\n{output}"
    raise AssertionError(f"no session had the expected answers. The last one:\n{output}")


def expect_in_cluster(folder: Path, typed: str, pattern: str, *elections: str) -> None:
    for output in cluster_sessions(folder, typed, *elections):
        if re.search(pattern, output, re.M | re.S):
            return


class InCourse(unittest.TestCase):
    """The tests of a class share a student's folder."""

    start: tuple[str, ...]  # the arguments of `start`; a subclass sets them
    folder: Path

    @classmethod
    def setUpClass(cls) -> None:
        scratch = tempfile.TemporaryDirectory(prefix="raftlab.")
        cls.addClassCleanup(scratch.cleanup)
        cls.folder = Path(scratch.name, "my lab")
        native.checked("sh", "raftLab_test.sh", "start", *cls.start, cls.folder)

    def expect(self, line: str, pattern: str, status: int = 0, typed: str = "") -> None:
        """Line breaks in the output don't count."""
        output = type_in(self.folder, line, status, typed)
        self.assertRegex(" ".join(output.split()), pattern)

    def read(self, name: str) -> str:
        return (self.folder / name).read_text(encoding="utf-8")

    def write(self, name: str, text: str) -> None:
        (self.folder / name).write_text(text, encoding="utf-8")
