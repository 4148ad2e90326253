# SPDX-License-Identifier: Apache-2.0
"""The sources of the hunts that earlier releases made. raft/ has changed since, and those changes
are not the student's. lab/quality/released.py writes the records."""

import functools
import json
import lzma
from pathlib import Path

from lab.grader.cfile import CFile
from lab.hunts.disguise import changed_functions, functions_of
from lab.hunts.hunt import Hunt

RECORDS = Path(__file__).with_name("releases.json.xz")
RIGHT = ""  # in place of a mistake's name: the files without a mistake
Sources = dict[str, str]  # texts by path


@functools.cache
def records() -> dict[str, dict[str, Sources]]:
    """By commit and by mistake: the file that has the mistake."""
    return dict(json.loads(lzma.decompress(RECORDS.read_bytes())))


def sources_in(commit: str, hunt: Hunt) -> Sources:
    """The files that a release has handed out; {} if it lacks the hunt's mistake."""
    record = records()[commit]
    if hunt.run.mistake not in record:
        return {}
    return hunt.disguised(record[RIGHT] | record[hunt.run.mistake])


def handed_out(hunt: Hunt, files: Sources) -> Sources:
    """The sources that are closest to a student's files. The version in answer.txt does not decide,
    because a student can edit it."""

    def changes(given: Sources) -> int:
        names = given.keys() & files.keys()
        return sum(len(changed_functions(given[name], files[name])) for name in names)

    today = hunt.sources()
    if not changes(today):
        return today
    earlier = [sources_in(commit, hunt) for commit in records()]
    return min([today, *filter(None, earlier)], key=changes)


def added_since(given: str, today: str) -> str:
    """The code of the public functions that a file has gained. Today's other files call them."""
    code = ""
    for name, item in CFile(today).functions().items():
        if name not in functions_of(given) and "static" not in item.words:
            code += "\n" + today[item.start : item.end] + "\n"
    return code
