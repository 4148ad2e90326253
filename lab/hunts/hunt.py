# SPDX-License-Identifier: Apache-2.0
"""One student's hunt, and the line by which the grader knows it again:

    hunt: Ada-Lovelace/2027001/5f0c1e2d9b7a43c8e1d04b77

It has the student, the id if there is one, and a code of four parts:

    salt, 8 digits    with the teacher's seed, it decides how the student's Raft and run look
    checksum, 8       names the run; keyed with the seed
    fingerprint, 4    names the seed
    guard, 4          not keyed; shows whether the line is damaged

So the grader needs only the seed, and the line says nothing without it. Hunts of earlier releases
have no seed, and their code ends after the checksum."""

import functools
import hashlib
import hmac
import re
from dataclasses import dataclass
from urllib.parse import quote, unquote

from lab.hunts import form, runs, seeds
from lab.hunts.disguise import disguised
from lab.hunts.variation import varied

LINE = re.compile(
    r"^[# \t]*hunt *[:：] *([^\s/]+)(?:/(\S+))?/([0-9a-f]{16}(?:[0-9a-f]{8})?)(?!\w)", re.M | re.I
)
EXAMPLE_SALT = "db4ffcbb"  # hunts.md shows these sources


class LacksSeed(Exception):
    """The line is whole, but none of the known seeds made it."""


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


@dataclass(frozen=True)
class Hunt:
    """A recorded run, disguised for a student."""

    student: str  # the name of the folder
    salt: str
    recorded: runs.Run
    id: str = ""
    seed: str = ""

    def keyed(self, text: str) -> str:
        return hmac.new(
            self.seed.encode(), f"{self.student} {self.id} {self.salt} {text}".encode(), "sha256"
        ).hexdigest()

    @functools.cached_property
    def run(self) -> runs.Run:
        """The run that the student gets."""
        is_varied = self.seed and self.recorded.mistake != runs.EXAMPLE
        return varied(self.recorded, self.keyed("run")) if is_varied else self.recorded

    @property
    def name(self) -> str:
        run = f"{self.run.mistake} {self.run.schedule}"
        if not self.seed:
            return f"{self.student}/{self.salt}{digest(f'{self.student} {self.salt} {run}')[:8]}"
        code = self.salt + self.keyed(run)[:8] + self.keyed("seed")[:4]
        name = "/".join(filter(None, [self.student, quote(self.id, safe="@+"), code]))
        return name + digest(name)[:4]

    @property
    def line(self) -> str:
        return f"hunt: {self.name}"

    def sources(self) -> dict[str, str]:
        """The files of the student's Raft, as they are handed out."""
        mistake = runs.mistake_of(self.run.mistake)
        texts = {name: (runs.TOP / name).read_text(encoding="utf-8") for name in runs.FILES}
        assert mistake.file in texts, f"{mistake.name} is in a file that students do not get"
        step = mistake.name.partition("-")[0]  # the name of a wrong answer begins with its step
        salt = (
            self.salt
            if not self.seed
            else EXAMPLE_SALT
            if mistake.name == runs.EXAMPLE
            else self.keyed("sources")
        )
        return {
            name: disguised(text, salt, step)
            for name, text in (texts | {mistake.file: mistake.text}).items()
        }


def recognised(text: str) -> Hunt | None:
    """The hunt that a line of the text names. Raises LacksSeed."""
    for student, id_, code in LINE.findall(form.plain(text)):
        name = "/".join(filter(None, [student, id_, code]))
        fitting = [""]
        if code[16:]:
            if digest(name[:-4])[:4] != code[20:]:
                continue
            fitting = [
                seed
                for seed in seeds.known()
                if code[16:20]
                == Hunt(student, code[:8], runs.read_runs()[0], unquote(id_), seed).keyed("seed")[
                    :4
                ]
            ]
            if not fitting:
                raise LacksSeed
        for hunt in (
            Hunt(student, code[:8], run, unquote(id_), seed)
            for seed in fitting
            for run in runs.read_runs()
        ):
            if hunt.name == name:
                return hunt
    return None
