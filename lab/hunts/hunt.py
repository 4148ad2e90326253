# SPDX-License-Identifier: Apache-2.0
"""One student's hunt, and the line by which the grader recognises it:

    hunt: Ada-Lovelace/2027001/5f0c1e2d9b7a43c8e1d04b77

It has the student, the id if there is one, and a code of four parts:

    salt, 8 digits    with the teacher's seed, it decides how the student's Raft and run look
    checksum, 8       names the run; keyed with the seed
    fingerprint, 4    names the seed
    guard, 4          not keyed; shows whether the line is damaged

So the grader needs only the seed, and the line says nothing without it. A hunt may also have no
seed. Then its code ends after the checksum."""

import functools
import hashlib
import hmac
import re
from dataclasses import dataclass, replace
from urllib.parse import quote, unquote

from lab.hunts import form, runs, seeds
from lab.hunts.disguise import disguised
from lab.hunts.variation import STUDENT, Limits, varied

LINE = re.compile(
    r"^[# \t]*hunt *[:：] *([^\s/]+)(?:/(\S+))?/([0-9a-f]{16}(?:[0-9a-f]{8})?)(?!\w)", re.M | re.I
)
EXAMPLE_SALT = "db4ffcbb"  # hunts.md shows these sources
SALT_DIGITS = 8
CHECKSUM_DIGITS = 8
FINGERPRINT_DIGITS = 4
GUARD_DIGITS = 4


class LacksSeed(Exception):
    """The line is whole, but none of the known seeds made it."""


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def guarded(name: str) -> str:
    return name + digest(name)[:GUARD_DIGITS]


def name_of(student: str, quoted_id: str, code: str) -> str:
    return "/".join(part for part in (student, quoted_id, code) if part)


@dataclass(frozen=True)
class Hunt:
    """A recorded run, disguised for a student."""

    student: str  # the name of the folder
    salt: str
    recorded: runs.Run
    id: str = ""
    seed: str = ""
    limits: Limits | None = STUDENT  # None: the hunt was made without limits

    def keyed(self, text: str) -> str:
        message = f"{self.student} {self.id} {self.salt} {text}"
        return hmac.new(self.seed.encode(), message.encode(), "sha256").hexdigest()

    @property
    def fingerprint(self) -> str:
        return self.keyed("seed")[:FINGERPRINT_DIGITS]

    @functools.cached_property
    def run(self) -> runs.Run:
        """The run that the student gets."""
        is_varied = self.seed and self.recorded.mistake != runs.EXAMPLE
        return varied(self.recorded, self.keyed("run"), self.limits) if is_varied else self.recorded

    @property
    def name(self) -> str:
        run = f"{self.run.mistake} {self.run.schedule}"
        if not self.seed:
            checksum = digest(f"{self.student} {self.salt} {run}")[:CHECKSUM_DIGITS]
            return f"{self.student}/{self.salt}{checksum}"

        checksum = self.keyed(run)[:CHECKSUM_DIGITS]
        code = self.salt + checksum + self.fingerprint
        return guarded(name_of(self.student, quote(self.id, safe="@+"), code))

    @property
    def line(self) -> str:
        return f"hunt: {self.name}"

    def sources(self) -> dict[str, str]:
        """The files of the student's Raft, as they are handed out."""
        mistake = runs.mistake_of(self.run.mistake)
        texts = {name: (runs.TOP / name).read_text(encoding="utf-8") for name in runs.FILES}
        assert mistake.file in texts, f"{mistake.name} is in a file that students do not get"
        texts[mistake.file] = mistake.text
        return self.disguised(texts)

    def disguised(self, texts: dict[str, str]) -> dict[str, str]:
        """Files of raft/, as this student sees them."""
        mistake = self.run.mistake
        if not self.seed:
            salt = self.salt
        elif mistake == runs.EXAMPLE:
            salt = EXAMPLE_SALT
        else:
            salt = self.keyed("sources")
        step = mistake.partition("-")[0]  # the name of a wrong answer begins with its step
        return {name: disguised(text, salt, step) for name, text in texts.items()}


def recognised(text: str) -> Hunt | None:
    """The hunt that a line of the text names. Raises LacksSeed."""
    for student, quoted_id, code in LINE.findall(form.plain(text)):
        if hunt := _find(student, quoted_id, code):
            return hunt
    return None


def _find(student: str, quoted_id: str, code: str) -> Hunt | None:
    """Tries all runs with each seed that fits the code."""
    name = name_of(student, quoted_id, code)
    fingerprint = code[SALT_DIGITS + CHECKSUM_DIGITS : -GUARD_DIGITS]  # "" without a seed
    if fingerprint and guarded(name[:-GUARD_DIGITS]) != name:
        return None

    # The fingerprint does not depend on the run, so any run will do.
    template = Hunt(student, code[:SALT_DIGITS], runs.read_runs()[0], unquote(quoted_id))
    candidates = [template]
    if fingerprint:
        with_seeds = [replace(template, seed=seed) for seed in seeds.known()]
        candidates = [hunt for hunt in with_seeds if hunt.fingerprint == fingerprint]
        if not candidates:
            raise LacksSeed
        candidates += [replace(hunt, limits=None) for hunt in candidates]

    for candidate in candidates:
        for run in runs.read_runs():
            hunt = replace(candidate, recorded=run)
            if hunt.name == name:
                return hunt
    return None
