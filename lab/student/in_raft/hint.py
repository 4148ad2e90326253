# SPDX-License-Identifier: Apache-2.0
"""./raftLab_test.sh hint STEP [LEVEL]: shows a hint for a step. A higher level gives more detail, and the default is 1.

Neither a compiler nor a build is needed."""

import os

from lab.base.commands import UsageError
from lab.grader.hints import LEVELS, hints_path, read_hints
from lab.base.words import say


def hint_text(step, level, lang):
    """The text that is shown for one hint."""
    hint = read_hints(step, lang).get(level)
    if not hint:
        path = os.path.relpath(hints_path(step, lang))
        raise UsageError(say(lang, "hint-missing", level=level, marker=step.marker, path=path))
    last = max(read_hints(step, lang))
    head = say(lang, step.HEAD if level else "hint-text", id=step.id, marker=step.marker, title=step.title(lang),
               level=level, last=last)
    foot = say(lang, "hint-next" if level < last else "hint-last", id=step.id, next=level + 1)
    return f"{head}\n\n{hint}\n\n{foot}"


def usage(table, lang):
    steps = [say(lang, "usage-hint-step", id=s.id, marker=s.marker, title=s.title(lang)) for s in table]
    return say(lang, "hint-which", steps="\n".join(steps))
