# SPDX-License-Identifier: Apache-2.0
# end to end: RealQuestions
"""Sheets on paper, their key, and the teacher's folder."""

import html
import os
import re
import subprocess
import unittest
from collections import Counter
from itertools import pairwise
from pathlib import Path
from xml.etree import ElementTree

from lab.base import suite, testing
from lab.questions.sheets import draw, markup
from lab.questions.sheets.key import read_key
from lab.questions.sheets.testing import KINDS, NASTY, TOPICS, Case, example

BY_TOPIC = {topic: [kind for kind in KINDS if KINDS[kind] == topic] for topic in TOPICS}
CLASS = [f"Student {n}" for n in range(10, 40)]


def asked(page):
    return re.findall(r"situation (\S+)", page.decode())


def kinds_of(sheet):
    return {kind for kind, _ in sheet}


class Drawing(unittest.TestCase):
    def test_topics_are_covered_evenly_and_no_kind_repeats_early(self):
        for count in (1, 5, 7, 8, 20, 28, 40):
            sheet = draw.sheet(BY_TOPIC, count, 2027, "Ada")
            shares = Counter(KINDS[kind] for kind, _ in sheet)
            self.assertEqual(len(set(sheet)), count)
            counts = [shares[topic] for topic in TOPICS]
            self.assertLessEqual(max(counts) - min(counts), 1)
            self.assertEqual(len(kinds_of(sheet)), min(count, len(KINDS)))

    def test_a_seed_gives_the_same_sheet_in_every_release(self):
        sheet = draw.sheet(BY_TOPIC, 2, 2027, "Ada")
        self.assertEqual(sheet, [("members-c", 352575), ("matching-c", 283163)])

    def test_neighbours_share_few_kinds(self):
        sheets = [draw.sheet(BY_TOPIC, 8, 2027, student) for student in CLASS]
        order = draw.seating(sheets)
        self.assertEqual(sorted(order), list(range(len(CLASS))))

        row = [kinds_of(sheets[at]) for at in order]
        shared = [len(left & right) for left, right in pairwise(row)]
        average = sum(shared) / len(shared)
        self.assertLessEqual(max(shared), 2)
        self.assertLess(average, 0.75, "in a random order, they share two on average")


class Paper(Case):
    def test_the_seed_decides(self):
        self.make("SEED=7")
        first = self.files()
        self.make("SEED=7")
        self.assertEqual(self.files(), first)

        self.make("SEED=8", "REPLACE=1")
        self.assertFalse(set(asked(self.files()["all.html"])) & set(asked(first["all.html"])))

    def test_a_short_seed_gets_digits_that_the_folder_keeps(self):
        self.digits.side_effect = ["111111111111", "222222222222"]
        self.assertIn("Seed: 1111111111112027.", self.make("SEED=2027"))
        self.enrol("Ada", "Bo", "Cy")
        for seed in ("2027", "1111111111112027", ""):
            self.assertIn("Seed: 1111111111112027.", self.make(f"SEED={seed}"))
        self.assertIn("Seed: 2222222222221.", self.make("REPLACE=1"))
        self.assertIn("Seed: 836192047511.", self.make("SEED=836192047511", "REPLACE=1"))

    def test_no_quiz_goes_where_make_clean_deletes_it(self):
        out = Path(testing.TOP, "build", self.top.name)
        self.assertIn("make clean", self.make(f"OUT={out}", status=2))
        self.assertFalse(out.exists())

    def test_sheets_with_a_short_seed_get_a_warning(self):
        self.digits.return_value = ""
        self.make("SEED=7")
        self.digits.return_value = "123456789123"
        self.assertIn("anybody can compute", self.make())
        printed = self.make("SEED=7", "REPLACE=1")
        self.assertNotIn("warning", printed + self.make())
        self.assertIn("Questions: 16 of 16", printed)

    def test_a_new_student_changes_no_other_sheet(self):
        self.make()
        before = self.files()

        self.enrol("Aaron", "Ada", "Al", "Bo", "Bo")
        self.make("REPLACE=1")
        after = self.files()
        for name in ("sheets/Ada.html", "sheets/Bo.html"):
            self.assertEqual(after[name], before[name])
        self.assertNotEqual(asked(after["sheets/Bo-2.html"]), asked(after["sheets/Bo.html"]))

    def test_one_file_has_all_sheets_in_the_order_of_the_seats(self):
        self.enrol(*CLASS)
        seed = 202720272027
        self.make(f"SEED={seed}")
        files = self.files()
        order = draw.seating([draw.sheet(BY_TOPIC, 8, seed, student) for student in CLASS])
        seated = [CLASS[at] for at in order]

        questions = []
        for student in seated:
            name = student.replace(" ", "-")
            questions += asked(files[f"sheets/{name}.html"])
        self.assertEqual(asked(files["all.html"]), questions)
        self.assertEqual(re.findall(r"Student \d+", files["letters.csv"].decode()), seated)

    def test_the_key_names_the_right_options(self):
        self.make("N=11")
        key = self.files()["key.html"].decode()
        for student in ("Ada", "Bo"):
            sheet = self.files()[f"sheets/{student}.html"].decode()
            letters = re.findall(r"<b>(\w)</b><span>right", sheet)
            self.assertEqual(len(letters), 11)
            headings = sheet.count(f"<h1><bdi>{student}<")
            self.assertEqual(headings, 4, "each side of two pieces of paper has the name")

            cells = "".join(f"<td>{letter}</td>" for letter in letters)
            self.assertIn(f"<bdi>{student}</bdi></th>{cells}", key)
            boxes = "".join(re.findall(f"<h1><bdi>{student}<.*?</header>", key))
            self.assertEqual(re.findall(r"<b>(\w)</b>", boxes), letters)
        self.assertEqual(len(re.findall(r"<em>right (\d)[^<]*</em> because \1", key)), 22)

    def test_a_sheet_reveals_neither_answers_nor_the_seed(self):
        self.make("SEED=987654321")
        page = self.files()["all.html"].decode()
        self.assertNotRegex(page, 'because|event |and if|mistake-|class="right|987654321')

    def test_namesakes_keep_their_sheets_in_any_order(self):
        rows = ['"Li, Wei",007', "Ada,12", '"Li, Wei",008']
        self.enrol("Name,ID", *rows)
        self.make()
        first = self.files()
        for page in ("sheets/Li-Wei-007.html", "key.html"):
            self.assertIn('<bdi>Li, Wei</bdi> <bdi class="id">007</bdi>', first[page].decode())

        self.enrol("Name,ID", *reversed(rows))
        for again in ("REPLACE=0", "REPLACE=1"):
            self.make(again)
            for name in (
                "sheets/Li-Wei-007.html",
                "sheets/Li-Wei-008.html",
                "all.html",
                "letters.csv",
            ):
                self.assertEqual(self.files()[name], first[name])

    def test_each_piece_of_paper_has_each_of_its_conventions_once(self):
        self.make("N=10", "TOPICS=votes")
        page = self.files()["sheets/Ada.html"].decode()
        self.assertEqual(page.count("convention &lt;"), 2)
        self.assertEqual(page.count("custom of votes"), 2)

    def test_the_key_has_one_follow_up_for_each_student(self):
        self.make("N=11")
        key = self.files()["key.html"].decode()
        found = re.findall(r"question (\d+): <b>and if (\S+) .*?</b> then \2 ", key)
        for (number, name), student in zip(found, ("Ada", "Bo"), strict=True):
            questions = asked(self.files()[f"sheets/{student}.html"])
            self.assertEqual(questions[int(number) - 1], name)

    def test_title_and_date_stay_text_and_stay_with_the_folder(self):
        self.make(f"TITLE=Quiz {NASTY} {{N}}", "DATE=<3 May")
        self.make()
        for name in ("all.html", "key.html"):
            page = self.files()[name].decode()
            self.assertIn(html.escape(f"Quiz {NASTY} {{N}}", quote=False), page)
            self.assertIn("&lt;3 May", page)
            self.assertNotIn(NASTY, page)

    def test_topics_and_language(self):
        self.make("TOPICS=reads, votes", "RAFTLAB_LANG=zh")
        page = self.files()["sheets/Ada.html"]
        topics = Counter(name.split("-")[0] for name in asked(page))
        self.assertEqual(topics, {"reads": 4, "votes": 4})
        self.assertEqual(page.decode().count("中文 situation"), 8)
        self.assertIn("请在每个方框里写一个字母", page.decode())

    def test_names_and_questions_stay_text(self):
        name = "../</title><script>alert(1)</script> & Müller"
        self.enrol(name)
        self.make()

        files = self.files()
        pages = {path: page.decode() for path, page in files.items() if path.endswith(".html")}
        own_page = "sheets/title-script-alert-1-script-Müller.html"
        self.assertEqual(set(pages), {"all.html", "key.html", own_page})
        for page in pages.values():
            self.assertIn(html.escape(name), page)
            self.assertNotIn("<script>alert", page)
            self.assertNotIn(NASTY, page)

    def test_entries_are_in_the_column_of_their_index(self):
        table = ElementTree.fromstring(markup.table(example("votes-a", 1).logs, "en"))
        rows = []
        for _label, *cells in table.iter("tr"):
            rows.append("".join(cell.text or "." for cell in cells))
        self.assertEqual(rows, ["1234", "112.", "..24", "...."])

    def test_bad_settings(self):
        for setting, message in (
            ("N=0", "from 1 to"),
            ("N=x", "from 1 to"),
            ("N=25", "from 1 to"),
            ("SEED=1.5", "whole number"),
            ("FORMAT=pdf", "paper, moodle and canvas"),
            ("TOPICS=vote", "the topics are votes terms"),
            ("RAFTLAB_LANG=de", "en and zh"),
            ("REPLACE=no", "REPLACE=1"),
            ("TITLE=" + "x" * 101, "too long"),
            ("CLASS=/no/such", "No such file"),
            (f"OUT={self.top}/names.txt", "not a folder"),
        ):
            self.assertIn(message, self.make(setting, status=2))
        self.assertFalse(self.out.exists())


class Folder(Case):
    def test_a_foreign_or_changed_file_stops_the_command(self):
        self.out.mkdir()
        (self.out / "key.html").write_text("mine")
        self.assertIn("key.html", self.make(status=2))
        self.assertEqual(self.files(), {"key.html": b"mine"})

        (self.out / "key.html").unlink()
        self.make()
        (self.out / "sheets/Bo.html").write_text("changed")
        before = self.files()
        self.assertIn("Bo.html was changed", self.make("SEED=2", "REPLACE=1", status=2))
        self.assertEqual(self.files(), before)

    def test_a_link_is_not_followed(self):
        self.out.mkdir()
        (self.out / "all.html").symlink_to(self.top / "elsewhere")
        self.make(status=2)
        self.assertFalse((self.top / "elsewhere").exists())

    def test_only_unchanged_sheets_of_former_students_are_deleted(self):
        self.enrol("Ada", "Bo", "Cy")
        self.make()
        self.make("FORMAT=moodle")
        (self.out / "sheets/copy.html").write_bytes(self.files()["sheets/Bo.html"])
        (self.out / "sheets/Cy.html").write_text("changed")

        self.enrol("Ada")
        self.make("REPLACE=1")
        self.assertEqual(
            set(self.files()),
            {
                ".raftlab-questions",
                "all.html",
                "key.html",
                "key.json",
                "letters.csv",
                "moodle.xml",
                "sheets/Ada.html",
                "sheets/Cy.html",
                "sheets/copy.html",
            },
        )


@suite.thorough("it compiles the wrong versions")
class RealQuestions(Case):
    def test_make(self):
        out = self.top / "Ada's $class"
        title = """Bo's "quiz", <5$ #1 `x` \\ 100% $(a"""
        inherited = ("PATH", "HOME", "TMPDIR")
        environ = {name: value for name, value in os.environ.items() if name in inherited}
        first_settings = ["N=2", "TOPICS=votes", f"TITLE={title}", "DATE=$(error no)"]
        first_settings.append("SEED=700000000000")

        # The second run takes its settings from the folder.
        for settings in (first_settings, []):
            done = subprocess.run(
                ["make", "-s", "questions", f"CLASS={self.top}/names.txt", f"OUT={out}", *settings],
                cwd=testing.TOP,
                env=environ,
                capture_output=True,
                text=True,
                check=False,
            )
            self.assertEqual(done.returncode, 0, done.stderr)

        sheets = (out / "all.html").read_text(encoding="utf-8")
        key = (out / "key.html").read_text(encoding="utf-8")
        for text in (title, "$(error no)"):
            self.assertIn(html.escape(text, quote=False), sheets)
        self.assertEqual(sheets.count("<article>"), 4)
        self.assertEqual(key.count('<li class="right">'), 4)
        ada, bo = read_key(out)
        self.assertEqual(("Ada", "Bo"), (ada.name, bo.name))
        self.assertNotEqual(ada.questions, bo.questions)


if __name__ == "__main__":
    suite.main()
