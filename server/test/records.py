# SPDX-License-Identifier: Apache-2.0
"""The recorded answers of a real etcd, for comparisons on machines that have none.

Each suite has one file in records/VERSION/, where VERSION is the etcd release that it compares
with. If a real etcd is installed, a suite asks it again, except in `make test` (GATE=1). The suite
then prints all changed and new answers, and fails on them if the release is the recorded one. It
writes the new file to build/records/; copy it if it is right."""

import difflib
import json
import os
from collections.abc import Callable
from pathlib import Path

from server.test.releases import version_of

VERSION = "3.4.23"
# A real etcd, with its etcdctl in the same folder.
REAL = os.environ.get("REAL", "/usr/bin/etcd")
REAL_CTL = os.path.join(os.path.dirname(REAL), "etcdctl")
GATE = os.environ.get("GATE") == "1"
ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
MAX_DIFF_LINES = 20
MAX_DIFF_COLUMNS = 300


def real_version() -> str:
    """The version of the real etcd that may be asked; "" if none may."""
    return "" if GATE else version_of(REAL)


def plain(answer: object) -> object:
    """An answer after a round trip through JSON: tuples are lists, and bytes are text."""
    return json.loads(json.dumps(answer, default=lambda b: b.decode("utf-8", "surrogateescape")))


def folder_for(suite: str) -> Path:
    """The suites of a folder test/ and of its subfolders share one folder of records."""
    own = Path(suite).absolute().parent
    if own.parent.name == "test":
        return own.parent / "records"
    return own / "records"


class Records:
    """The answers that one suite compares with, by request."""

    def __init__(self, suite: str, version: str = VERSION) -> None:
        """version: of the etcd whose answers these are."""
        self.name = Path(suite).stem + ".json"
        self.path = os.path.join(folder_for(suite), version, self.name)
        self.version = version
        self.asks = real_version()
        self.known: dict[str, object] = {}
        self.new: dict[str, object] = {}
        self.test = ""
        self.asked: dict[str, int] = {}
        if os.path.exists(self.path):
            with open(self.path, encoding="utf-8") as file:
                self.known = json.load(file)

    def begin(self, test: str) -> None:
        """Files the following requests under this test."""
        self.test = test
        self.asked = {}

    def answer(self, what: str, ask: Callable[[], object]) -> object:
        """Returns etcd's answer. ask() queries a real etcd, and is called only if there is one."""
        what = f"{self.test}: {what}"
        times = self.asked.get(what, 0) + 1
        self.asked[what] = times
        if times > 1:
            what += f" ({times})"

        if self.asks:
            self.new[what] = plain(ask())
            if self.asks == self.version or what not in self.known:
                return self.new[what]

        if what not in self.known:
            raise AssertionError(
                f"etcd's answer is not on record: {what}\n"
                f"Run this suite where Debian's etcd {self.version} is installed"
            )
        return self.known[what]

    def end(self, whole: bool = True) -> bool:
        """Saves the new answers, and prints the changes. Returns whether the records still hold.

        whole: all tests of the suite have run."""
        if not self.asks or not self.new:
            return True
        new = self.new if whole else {**self.known, **self.new}
        before = text_of(self.known)
        after = text_of(new)
        if before == after:
            return True

        path = os.path.join(ROOT, "build", "records", self.asks, self.name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.writelines(after)

        kept = os.path.relpath(self.path, ROOT)
        made = os.path.relpath(path, ROOT)
        same = self.asks == self.version
        verdict = "FAIL" if same else "note"
        print(f"{verdict} etcd {self.asks} answers otherwise than {kept} says")
        print_changes(before, after)
        print(f"     if that is right: cp {made} {kept}", flush=True)
        return not same


def print_changes(before: list[str], after: list[str]) -> None:
    diff = list(difflib.unified_diff(before, after, n=0))
    without_header = diff[2:]
    changed = [line for line in without_header if line.startswith(("+", "-"))]
    for line in changed[:MAX_DIFF_LINES]:
        print("     " + line[:MAX_DIFF_COLUMNS].rstrip("\n"))
    if len(changed) > MAX_DIFF_LINES:
        print("     ...")


def text_of(answers: dict[str, object]) -> list[str]:
    """The lines of a file of records. Each answer has its own line, so that diffs are readable."""
    lines = ["{\n"]
    for number, what in enumerate(sorted(answers), 1):
        key = json.dumps(what)
        value = json.dumps(answers[what], sort_keys=True)
        comma = "," if number < len(answers) else ""
        lines.append(f"{key}: {value}{comma}\n")
    lines.append("}\n")
    return lines
