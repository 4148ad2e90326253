# SPDX-License-Identifier: Apache-2.0
"""`./raftLab_test.sh reset STEP...`: gives a step its markers and its empty blank back."""

import itertools
import os
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from lab.base.words import join, say
from lab.grader import next_commands
from lab.grader.blanks import SourceError, encode
from lab.grader.course import InRaft
from lab.grader.reference import NoReference
from lab.grader.steps import TOP


def main(ids: Sequence[str], lang: str, course: InRaft) -> int:
    """Returns the exit status. A changed file is copied first, to FILE.~1~, FILE.~2~ and so on, as
    by `cp -b`."""
    try:
        text = course.read()
        empty = course.source(course.reference(own=True).solved(), course.table).emptied()
        before, after = (
            course.gather(one, lambda _: "")
            for one in (text, course.edit.reset(text, empty, ids, lang))
        )
    except (SourceError, NoReference) as error:
        print(str(error).replace(TOP + os.sep, ""), file=sys.stderr)
        return 1
    print(
        say(
            lang,
            "reset-done",
            steps=join(lang, [step.marker for step in course.table if step.id in ids]),
        )
    )
    for name in (name for name in after if after[name] != before[name]):
        copy = next(
            path
            for n in itertools.count(1)
            if not os.path.lexists(Path(TOP, path := f"{name}.~{n}~"))
        )
        shutil.copy2(Path(TOP, name), Path(TOP, copy))
        Path(TOP, name).write_bytes(encode(after[name]))
        print(say(lang, "reset-copy", file=next_commands.path(copy)))
    return 0
