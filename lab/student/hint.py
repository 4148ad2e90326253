# SPDX-License-Identifier: Apache-2.0
"""./raftLab_test.sh hint STEP [LEVEL]: shows a hint for a step. A higher level gives more detail, and the default is 1.
Nothing is remembered, so the same command always shows the same hint.

Neither a compiler nor a build is needed."""

import os

from lab.base import screen
from lab.grader.hints import LEVELS, hints_path, read_hints
from lab.grader.options import UsageError, no_step
from lab.grader.steps import read_steps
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
    return say(lang, "usage-hint", steps="\n".join(steps))


def main(argv, lang, table=None):
    """Shows the hint that argv asks for. Returns: the exit status."""
    table = table or read_steps()
    if not argv or argv[0] in ("-h", "--help", "help"):
        screen.show_help(usage(table, lang))
        return 0 if argv else 2
    of_part = [s for s in table if s.part == argv[0].lower()]
    if of_part:
        screen.show_help(usage(of_part, lang))
        return 0
    step, *more = [next((s for s in table if s.is_called(arg)), None) for arg in argv]
    if not step:
        raise no_step(argv[0], table, lang)
    if len(more) > 1 or any(more):
        raise UsageError(say(lang, "hint-one-step", id=step.id))
    level = argv[1] if more else "1"
    if level not in map(str, step.hints(lang) or LEVELS):
        raise UsageError(say(lang, "hint-no-level", level=level))
    screen.show(hint_text(step, int(level), lang))
    return 0
