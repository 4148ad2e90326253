# SPDX-License-Identifier: Apache-2.0
"""Printed sheets keep their key, and typed letters find their sheets."""

import csv
import io
import re
from dataclasses import replace
from pathlib import Path
from unittest import mock

from lab.base import out_folder, suite
from lab.base.version import version
from lab.questions.sheets import command, draw
from lab.questions.sheets.key import options, read_key
from lab.questions.sheets.letters import read_letters
from lab.questions.sheets.testing import Case, example

# A folder without key.json, made with N=2 SEED=2027 TOPICS="votes commit". Styles and scripts are
# removed.
OLD = {path.name: path.read_bytes() for path in Path(__file__).with_name("old_folder").iterdir()}


def articles(files):
    return re.findall("<article>.*?</article>", files["all.html"].decode())


class Keeping(Case):
    def questions(self):
        return {sheet.label: sheet.questions for sheet in read_key(self.out)}

    def ids(self):
        return {sheet.label: sheet.id for sheet in read_key(self.out)}

    def assert_kept(self, before):
        now = self.questions()
        for label, questions in before.items():
            self.assertEqual(now.get(label), questions)

    def test_the_key_has_the_questions_of_the_sheet(self):
        self.make()
        for sheet in read_key(self.out):
            page = self.files()[f"sheets/{sheet.file}.html"].decode()
            self.assertEqual(list(sheet.letters), re.findall(r"<b>(\w)</b><span>right", page))
            names = re.findall(r"situation (\S+)-(\d+)", page)
            self.assertEqual(sheet.questions, [example(kind, int(seed)) for kind, seed in names])

    def test_sheets_survive_other_questions_and_other_lists(self):
        self.make("SEED=5", "N=3")
        before = self.questions()
        for lines, owners in (
            (["Cy"], {"Cy": ""}),
            (["Name,Email", "Bo,b@x", "Ada,a@x"], {"Ada": "a@x", "Bo": "b@x"}),
            (["Name,ID,Email", "Bo,02,b@x", "Ada,01,a@x"], {"Ada": "01", "Bo": "02"}),
            (["Name,ID", "Bob,2"], {"Bo": "2"}),  # a corrected name
            (["Name,ID", "Ada,2", "Bob,1"], {"Ada": "2", "Bo": "1"}),  # ids that number the rows
            (["Name,ID", "Ada,9"], {"Ada": "2", "Ada (9)": "9"}),
        ):
            self.enrol(*lines)
            with mock.patch.object(draw, "SEEDS", range(1000)):  # as in another release
                self.make()
            self.assert_kept(before)
            self.assertLessEqual(owners.items(), self.ids().items())

        self.assertEqual([len(some) for some in self.questions().values()], [3] * 4)
        self.assertEqual(len(list(self.out.glob("sheets/*"))), 4)

    def test_a_sheet_keeps_the_version_that_made_it(self):
        with mock.patch.object(command, "version", lambda: "0.9 (old)"):
            self.make()
        before = self.files()["sheets/Ada.html"]

        self.enrol("Ada", "Newcomer")
        self.make()
        self.assertEqual(self.files()["sheets/Ada.html"], before)
        for name, text in (
            ("sheets/Ada.html", "0.9 (old)"),
            ("sheets/Newcomer.html", version()),
            ("key.html", f"RaftLab 0.9 (old), RaftLab {version()}"),
        ):
            self.assertIn(text, self.files()[name].decode())

    def test_another_quiz_is_refused(self):
        self.make("SEED=5")
        before = self.files()
        for setting in ("SEED=1", "N=7", "TOPICS=votes"):
            printed = self.make(setting, status=2)
            self.assertRegex(printed, "may have been printed.*another OUT.*REPLACE=1")
        self.assertEqual(self.files(), before)

    def test_a_missing_damaged_or_later_key_is_refused(self):
        self.make()
        for content, message in (
            ('{"format": 2}', "update RaftLab"),
            ("[", "damaged"),
            ('{"format": 1}', "damaged"),
        ):
            (self.out / "key.json").write_text(content)
            self.assertIn(message, self.make(status=2))

        for name, message in (
            ("key.json", "key.json is missing"),
            ("key.html", "has sheets, but no key"),
        ):
            (self.out / name).unlink()
            self.assertIn(message, self.make(status=2))

    def test_a_folder_without_key_json(self):
        out_folder.write(self.out, "questions", OLD)
        sheets = {sheet.label: sheet for sheet in read_key(self.out)}
        key = OLD["key.html"].decode()
        rows = re.findall("<tr><th><bdi>(.*?)</bdi></th><td>(.)</td><td>(.)", key)
        printed = {label: first + second for label, first, second in rows}
        self.assertEqual({label: sheet.letters for label, sheet in sheets.items()}, printed)
        for question in sheets["Li, Wei (2)"].questions:
            self.assertEqual(question.topic[:4], question.kind[:4])
            for letter, option in options(question).items():
                text = option.text["en"]
                reason = option.reason["en"]
                self.assertIn(f"{letter}</b><span><em>{text}</em> {reason}<", key)

        rows = ["Name,ID", '"Li, Wei",7', "Late,1", '"Lovelace, Ada",8', '"Li, Wei",9']
        self.enrol(*rows, '"Li, Wei",10')
        self.assertIn("whose they are", self.make(status=2))

        self.enrol(*rows)
        self.assertIn("RAFTLAB_LANG", self.make("RAFTLAB_LANG=zh", status=2))
        self.assertIn(
            '"Li, Wei (2)" has no id. By the order of the list, it belongs to Li, Wei (9)',
            self.make(),
        )

        self.enrol(rows[0], *reversed(rows[1:]))
        self.make()
        *kept, late = read_key(self.out)
        self.assertEqual(
            {one.label: one.id for one in kept},
            {"Li, Wei": "7", "Ada Lovelace": "8", "Li, Wei (2)": "9"},
        )
        self.assertEqual(
            [replace(one, id="", name=sheets[one.label].name) for one in kept],
            list(sheets.values()),
        )
        self.assertEqual((late.label, len(late.questions)), ("Late (1)", 2))
        self.assertEqual(articles(self.files())[:6], articles(OLD))

    def test_an_earlier_key_without_its_sheets(self):
        out_folder.write(self.out, "questions", {"key.html": OLD["key.html"]})
        before = self.questions()
        # Wei Li is one student in two sections.
        self.enrol("Name,ID", "Ada Lovelace,1", "Late,", "Wei Li,2", "Wei Li,2")
        self.make()
        self.assert_kept(before)
        self.assertEqual([path.name for path in self.out.glob("sheets/*")], ["Late.html"])


class Typed(Case):
    def setUp(self):
        super().setUp()
        self.enrol(
            "Name,ID",
            '"Li, Wei",007',
            '"Li, Wei",008',
            "=1+1,",
            "张伟,",
            "王芳,",
            '"Bo; ""B""",',
            "007,",
        )
        self.make("N=4")
        self.path = self.out / "letters.csv"
        self.rows = list(csv.reader(io.StringIO(self.path.read_text(encoding="utf-8-sig"))))

    def read(self, rows, delimiter=",", encoding="utf-8"):
        with self.path.open("w", encoding=encoding, errors="replace", newline="") as file:
            csv.writer(file, delimiter=delimiter).writerows(rows)
        return read_letters(self.path)

    def test_no_name_is_a_formula_or_a_number(self):
        self.assertEqual(read_letters(self.path), {})
        self.assertFalse([row for row in self.rows if re.match(r"[-+=@\d]", row[1])])

    def test_as_spreadsheets_save_it(self):
        cells = ["ab-c", " A b ? C", "'-aaa", "ｃｃ？ａ", "b,b,b,b", "????", "cab-"]
        answers = ["AB-C", "AB-C", "-AAA", "CC-A", "BBBB", "----", "CAB-"]
        labels = [sheet.label for sheet in read_key(self.out)]
        right = dict(zip(labels, answers, strict=True))

        header, *rows = self.rows
        untidy = []
        plain = []
        for (number, student, _), cell, answer in zip(rows, cells, answers, strict=True):
            untidy.append([number, student, cell, "a note"])
            plain.append([number, student, answer.replace("-", "?")])

        # Where lists have semicolons, Excel shows each line in one cell.
        lines = self.path.read_text(encoding="utf-8-sig").splitlines()
        in_next_cell = list(zip(lines, ["", *answers], strict=True))
        in_same_cell = [[line + answer] for line, answer in in_next_cell]
        unanswered = [[line, ""] for line in lines]

        for delimiter in ",;\t":
            self.assertEqual(self.read([header, *reversed(untidy)], delimiter, "utf-16"), right)
            self.assertEqual(self.read([header, *plain], delimiter, "cp1252"), right)
            self.assertEqual(self.read(in_next_cell, delimiter), right)
            self.assertEqual(self.read(in_same_cell, delimiter), right)
            self.assertEqual(self.read(unanswered, delimiter), {})

    def test_a_code_page_is_refused(self):
        rows = [["Student", "Letters"], ["张伟", "abca"]]
        with self.assertRaisesRegex(ValueError, "letters.csv: .*line 2 .*CSV UTF-8"):
            self.read(rows, encoding="gbk")
        self.assertEqual(self.read(rows, encoding="utf-8-sig"), {"张伟": "ABCA"})

    def test_each_bad_cell_is_named(self):
        rows = [
            ["Student", "Letters"],
            ["008", "abca"],
            ["张伟", "abc"],
            ["王芳", "abcx"],
            ["Wei Li", "abca"],
            ["Nobody", "abca"],
            ["Li, Wei (007)", "#NAME?"],
            ["Li, Wei (008)", "aaaa"],
        ]
        self.assertEqual(self.read(rows[:2]), {"Li, Wei (008)": "ABCA"})

        errors = [
            ":3: 张伟.*3 answers",
            ":4: .*question 4 has no option X",
            ":5: .*several sheets",
            ":6: .*no sheet",
            ":7: .*formula",
            ":8: .*earlier row",
        ]
        with self.assertRaisesRegex(ValueError, "(?s)^[^\n]*" + ".*".join(errors)):
            self.read(rows)

        numbers = {name: number for number, name, _ in self.rows}
        with self.assertRaisesRegex(ValueError, "no sheet has this name"):
            self.read([self.rows[0], [numbers["张伟"], "刘鑫", "abca"]])

    def test_typed_answers_are_never_replaced(self):
        number, student, _ = self.rows[1]
        self.read([self.rows[0], [number, student, "abca"]])
        typed = self.path.read_bytes()
        self.enrol("Late")
        row = re.search("Add this row to it: (.*)", self.make())[1]
        self.assertIn("letters.csv was changed", self.make("REPLACE=1", status=2))
        self.assertEqual(self.path.read_bytes(), typed)

        self.path.write_bytes(typed + f"{row}bbbb".encode())
        self.assertEqual(read_letters(self.path)["Late"], "BBBB")


if __name__ == "__main__":
    suite.main()
