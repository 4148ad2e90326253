# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""A teacher's steps.tsv and functions.tsv give the meant steps, or a message that names the cell.
parts_table_test.py has more forms of spreadsheets."""

import csv
import io
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from lab.base import suite
from lab.courses.functions import handout, source
from lab.grader import steps
from lab.grader.hints import read_hints
from lab.mutants import mistakes

STEPS = "e1\tElection Step1\t5\tPaper, 5\tA tick\t时钟\ne2\tElection Step2\t0\tPaper\tA timeout\n"
FUNCTIONS = "raft_new\traft/raft.c\t2aa\t2\tnewRaft\tPaper\tCreate a node\n"
TABLES = {steps.read_steps: steps.TABLE, source.read_table: f"{source.COURSE}/functions.tsv"}


def saved(text, **dialect):
    """The text after a spreadsheet has saved it: all rows have the same length."""
    rows = [line.split("\t") for line in text.splitlines()]
    out = io.StringIO()
    csv.writer(out, **dialect).writerows(row + [""] * (12 - len(row)) for row in rows)
    return out.getvalue()


class InFolder(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-8")
        return str(path)


class Tables(InFolder):
    def test_the_forms_of_spreadsheets(self):
        for read, path in TABLES.items():
            text = Path(path).read_text(encoding="utf-8")
            for form in (
                saved(text, delimiter="\t", quoting=csv.QUOTE_ALL),
                "\ufeffWeek 7\n" + saved(text, delimiter=";") + "Total;;100",
                text.replace("\t", " \t ").replace("\n", "\n  \n"),
            ):
                self.assertEqual(read(path), read(self.write("table", form)))

    def test_the_cell_at_fault_is_named(self):
        for read, text, message in (
            (steps.read_steps, STEPS.replace("\t5", "\t2.5"), ':1: .* e1 .*whole number.*"2.5"'),
            (steps.read_steps, STEPS.replace("Step2", "2"), ':2: the marker of e2.*"Election 2"'),
            (steps.read_steps, STEPS.replace("\t", " ", 5), ":1: .*with tabs"),
            (steps.read_steps, STEPS * 2, ":3: .*twice"),
            (steps.read_steps, "", ": the table needs a row"),
            (source.read_table, FUNCTIONS.replace("\t2\t", "\t-2\t"), ':1: .*whole number.*"-2"'),
            (source.read_table, FUNCTIONS.replace("t.c", ".c"), ':1: the file .*"raft/raf.c"'),
            (source.read_table, FUNCTIONS.replace("2aa", "2a"), ':1: the part .*"2a"'),
            (source.read_table, FUNCTIONS * 2, ":2: .*twice"),
        ):
            with self.assertRaisesRegex(ValueError, "table" + message):
                read(self.write("table", text))

    def test_the_handout_of_a_lab_gets_its_rows_of_a_saved_table(self):
        self.write("functions.tsv", saved(FUNCTIONS + FUNCTIONS.replace("new", "old")))
        with mock.patch.object(handout, "COURSE", self.folder):
            path = self.write("table", handout._table(["raft_old"]).decode())
        self.assertEqual(["raft_old"], [one.id for one in source.read_table(path)])

    def test_a_deleted_step_gets_advice(self):
        with (
            mock.patch.object(mistakes, "read_mistakes", return_value={}),
            self.assertRaisesRegex(ValueError, "r4-wrong is missing.*0 points"),
        ):
            mistakes.Mistake("r4-wrong")


class Chinese(InFolder):
    def test_english_serves_if_it_is_missing(self):
        first, second = steps.read_steps(self.write("table", STEPS))
        self.assertEqual(("时钟", "A timeout"), (first.title("zh"), second.title("zh")))
        self.write("e2/hints.en.md", "## 1\nWait.")
        with mock.patch.object(steps, "FOLDER", self.folder):
            self.assertEqual({1: "Wait."}, read_hints(second, "zh"))

        self.write("texts.en.md", "# a\nFirst.\n# b\nSecond.\n")
        self.write("texts.zh.md", "# a\n第一。\n")
        with mock.patch.object(source, "COURSE", self.folder):
            self.assertEqual({"a": ["第一。"], "b": ["Second."]}, source.read_texts("zh"))

    def test_our_own_steps_have_it(self):
        for step in [*steps.read_steps(), *source.read_table()]:
            self.assertRegex(step.title_zh, "[\u4e00-\u9fff]", step.id)
        for step in steps.read_steps():
            for name in ("guide", "hints"):
                text = Path(step.text_path(name, "zh")).read_text(encoding="utf-8")
                self.assertRegex(text, "[\u4e00-\u9fff]", step.id)
        for name in ("texts", "short"):
            for function, (task, *_) in source.read_texts("zh", name).items():
                self.assertRegex(task, "[\u4e00-\u9fff]", function)


if __name__ == "__main__":
    suite.main()
