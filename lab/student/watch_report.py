# SPDX-License-Identifier: Apache-2.0
"""The output of --watch after each save: the progress, the explanation of the first wrong step, and what to do next."""

import os
import time

from lab.base.layout import visible
from lab.grader.report import Report
from lab.base.words import say

CLEAR = "\033[H\033[2J\033[3J"


class WatchReport:
    def __init__(self, out, lang, file, kind=Report):
        self.kind = kind
        self.out = out
        self.lang = lang
        self.file = file
        self.tty = out.isatty() and os.environ.get("TERM", "dumb") != "dumb"

    def say(self, key, **values):
        self.print(say(self.lang, key, **values))

    def print(self, *lines):
        print("\n".join(lines), file=self.out, flush=True)

    def clear(self):
        if self.tty:
            self.out.write(CLEAR)

    def watching(self):
        self.clear()
        self.say("watching", file=self.file)

    def gone(self):
        self.say("gone", file=self.file)

    def saved(self, changed):
        """changed: the ids of the steps that were changed, or None."""
        self.clear()
        key = "saved-step" if changed else "saved"
        said = say(self.lang, key, file=self.file, steps=" ".join(changed or []))
        self.print(f"{time.strftime('%H:%M:%S')}  {said}")

    def first(self, verdict, source):
        """Shows the verdicts on the changed steps. The other steps are not checked yet."""
        report = self.kind(verdict, source, self.lang, self.out)
        for step in verdict.table:
            self.print(*filter(None, [report.headline(step), *report.prints(step)]))

    def whole(self, verdict, source):
        report = self.kind(verdict, source, self.lang, self.out)
        after = report.next()
        gap = [] if after[:1] == [""] else [""]
        self.print(report.bar(), *report.first_failed(), *report.outside(), *gap, *after)

    def broken(self, why):
        self.say("judge-failed")
        self.print(visible(why))

    def ready(self):
        self.say("ready")

    def leave(self):
        """Ends the line after the ^C, so that the shell's prompt begins a new line."""
        if self.tty:
            self.print()
