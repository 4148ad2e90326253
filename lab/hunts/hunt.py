# SPDX-License-Identifier: Apache-2.0
"""One student's hunt, and the line by which the grader knows it again:

    hunt: Ada-Lovelace/5f0c1e2d9b7a43c8

The first half of the code is a salt, which decides how the student's Raft looks. The second half is a checksum of the
name, the salt and the run. So the grader needs no key file, and the code says nothing without runs.txt."""

import hashlib
import re
from dataclasses import dataclass

from lab.hunts import runs
from lab.hunts.disguise import disguised

LINE = re.compile(r"^(?:# *)?hunt: *(\S+)/([0-9a-f]{8})([0-9a-f]{8})\s*$", re.M)


@dataclass(frozen=True)
class Hunt:
    """A run, disguised for a student."""

    student: str  # the name of the folder
    salt: str
    run: runs.Run

    @property
    def checksum(self) -> str:
        return hashlib.sha256(f"{self.student} {self.salt} {self.run.mistake} {self.run.schedule}".encode()
                              ).hexdigest()[:8]

    @property
    def line(self) -> str:
        return f"hunt: {self.student}/{self.salt}{self.checksum}"

    def sources(self) -> dict[str, str]:
        """The files of the student's Raft, as they are handed out."""
        mistake = runs.mistake_of(self.run.mistake)
        texts = {name: (runs.TOP / name).read_text(encoding="utf-8") for name in runs.FILES}
        assert mistake.file in texts, f"{mistake.name} is in a file that students do not get"
        step = mistake.name.partition("-")[0]  # the name of a wrong answer begins with its step
        return {name: disguised(text, self.salt, step) for name, text in (texts | {mistake.file: mistake.text}).items()}


def recognised(text: str) -> Hunt | None:
    """The hunt that a line of the text names."""
    for student, salt, checksum in LINE.findall(text):
        for run in runs.read_runs():
            if Hunt(student, salt, run).checksum == checksum:
                return Hunt(student, salt, run)
    return None
