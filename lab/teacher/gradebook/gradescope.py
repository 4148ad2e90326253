# SPDX-License-Identifier: Apache-2.0
"""Reads submission_metadata.yml, in which Gradescope lists the authors and the time of each
submission of an export."""

import os
import re
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

from lab.teacher.archives import MOST, CannotOpen, opened
from lab.teacher.files import CannotRead, Reader, read_submission

SUBMISSION = re.compile(r"^(submission_\d+):\n", re.M)
SUBMITTERS = re.compile(r"^  :submitters:\n((?:  [- ] .*\n?)*)", re.M)
CREATED_AT = re.compile(r"^  :created_at: (\S+ [\d:]{8})\S* ?(Z|[-+][\d:]+)", re.M)


class Submitter(NamedTuple):
    """An author of a submission. A missing field is empty."""

    name: str
    id: str
    email: str


def read_metadata(export: str) -> dict[str, str]:
    """The text about each submission, by the name of its folder."""
    try:
        data = _read_file(export)
    except (CannotOpen, CannotRead):
        return {}
    text = data.decode(errors="replace").replace("\r", "")
    parts = SUBMISSION.split(text)
    return dict(zip(parts[1::2], parts[2::2], strict=True))


def _read_file(export: str) -> bytes:
    """The export may be a folder on the disk, or in an archive."""
    path = os.path.join(export, "submission_metadata.yml")
    on_disk = export
    while on_disk and not os.path.exists(on_disk):
        on_disk = os.path.dirname(on_disk)
    if not os.path.isfile(on_disk):
        return read_submission(path, "en", MOST)

    archive = Reader("en", []).member(os.path.basename(on_disk), on_disk)
    with opened(archive) as members:
        return b"".join(member.read(MOST) for member in members if Path(member.path) == Path(path))


def submitters(text: str) -> Iterator[Submitter]:
    section = SUBMITTERS.search(text)
    if not section:
        return
    for person in re.split(r"^  - ", section[1], flags=re.M)[1:]:
        fields = {key: value.strip("'\" ") for key, value in re.findall(r":(\w+): (.*)", person)}
        yield Submitter(fields.get("name", ""), fields.get("sid", ""), fields.get("email", ""))


def created_at(text: str) -> datetime | None:
    found = CREATED_AT.search(text)
    if not found:
        return None
    time, zone = found.groups()
    try:
        return datetime.strptime(time + zone, "%Y-%m-%d %H:%M:%S%z")
    except ValueError:
        return None
