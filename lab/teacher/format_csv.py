# SPDX-License-Identifier: Apache-2.0
"""--format csv: for a spreadsheet or a gradebook."""

from lab.base.layout import csv_row
from lab.teacher.message import blame, message
from lab.grader.notes import note_names, notes
from lab.teacher.report import Report


class CsvReport(Report):
    def row(self, *cells):
        csv_row(self, *cells)

    def begin(self):
        self.row("file", "verdict", "blame", "points", *(step.name for step in self.table), "seconds", "message",
                 "course", *note_names(self.table))

    def add(self, verdict):
        statuses = (verdict.steps[step.id].status if step.id in verdict.steps else "" for step in self.table)
        self.row(verdict.file, verdict.verdict, " ".join(blame(verdict)), verdict.points, *statuses,
                 f"{verdict.seconds:.3f}", message(verdict, self.lang), verdict.course,
                 *(notes(verdict).get(name, "") for name in note_names(self.table)))
