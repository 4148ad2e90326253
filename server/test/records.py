# SPDX-License-Identifier: Apache-2.0
"""What a real etcd answered, so that ours can be compared with it where there is none.

The answers stand in records/VERSION/ beside the tests, one file a suite; VERSION is that of
the etcd which ours wants to be like. Where a real etcd is installed, a suite asks it anew,
unless it is run for `make test` (GATE=1 in the environment). What has changed is shown, and
fails if it is the same version that says something else than before; so do answers that are
not on record yet. The new file stands in build/records/, to be copied if it is right."""

import difflib
import json
import os
from typing import Callable, Dict, List

from releases import version_of

VERSION = "3.4.23"
# A real etcd; its etcdctl stands beside it.
REAL = os.environ.get("REAL", "/usr/bin/etcd")
REAL_CTL = os.path.join(os.path.dirname(REAL), "etcdctl")
GATE = os.environ.get("GATE") == "1"
ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))


def real_version() -> str:
    """The version of the real etcd that may be asked; "" if none may."""
    return "" if GATE else version_of(REAL)


def plain(answer: object) -> object:
    """An answer as it looks when it has been written and read: tuples are lists, bytes are text."""
    return json.loads(json.dumps(answer, default=lambda b: b.decode("utf-8", "surrogateescape")))


class Records:
    """The answers that one suite compares with, by what was asked."""

    def __init__(self, suite: str, version: str = VERSION) -> None:
        """version: of the etcd whose answers these are."""
        folder, name = os.path.split(os.path.abspath(suite))
        self.name = os.path.splitext(name)[0] + ".json"
        self.path = os.path.join(folder, "records", version, self.name)
        self.version = version
        self.asks = real_version()
        self.known: Dict[str, object] = {}
        self.new: Dict[str, object] = {}
        self.test = ""
        self.asked: Dict[str, int] = {}
        if os.path.exists(self.path):
            with open(self.path, encoding="utf-8") as file:
                self.known = json.load(file)

    def begin(self, test: str) -> None:
        """What is asked from here on belongs to this test."""
        self.test = test
        self.asked = {}

    def answer(self, what: str, ask: Callable[[], object]) -> object:
        """What etcd answers. ask() asks a real one, and is only called where one may be asked."""
        what = "%s: %s" % (self.test, what)
        self.asked[what] = times = self.asked.get(what, 0) + 1
        if times > 1:
            what += " (%d)" % times
        if self.asks:
            self.new[what] = plain(ask())
            if self.asks == self.version or what not in self.known:
                return self.new[what]
        if what not in self.known:
            raise AssertionError(
                "etcd's answer is not on record: %s\n"
                "Run this suite where Debian's etcd %s is installed" % (what, self.version)
            )
        return self.known[what]

    def end(self, whole: bool = True) -> bool:
        """Keeps what was asked, and shows what has changed; whole: nothing was left out.
        Returns: whether the records hold."""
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
        changed = [
            line[:300].rstrip("\n")
            for line in difflib.unified_diff(before, after, n=0)
            if line[:1] in "+-"
        ][2:]
        kept = os.path.relpath(self.path, ROOT)
        made = os.path.relpath(path, ROOT)
        same = self.asks == self.version
        print(
            "%s etcd %s answers otherwise than %s says"
            % ("FAIL" if same else "note", self.asks, kept)
        )
        print("     " + "\n     ".join(changed[:20] + ["..."] * (len(changed) > 20)))
        print("     if that is right: cp %s %s" % (made, kept), flush=True)
        return not same


def text_of(answers: Dict[str, object]) -> List[str]:
    """The lines of a file of records, one an answer, so that changes can be read."""
    rows = [
        json.dumps(what) + ": " + json.dumps(answers[what], sort_keys=True)
        for what in sorted(answers)
    ]
    return ["{\n", *[row + ",\n" for row in rows[:-1]], *[row + "\n" for row in rows[-1:]], "}\n"]
