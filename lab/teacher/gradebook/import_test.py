# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""An import changes no grade that the teacher has given, and none in the wrong column."""

import csv
from pathlib import Path

from lab.base import suite
from lab.teacher.gradebook.gradebook_test import CANVAS, CODE, MOODLE, Class, code

TITLES = (
    "Identifier,Full name,Email address,Status,Grade,Maximum Grade,"
    "Last modified (submission),Last modified (grade)"
)
MONDAY = '"Monday, 1 February 2027, 9:00 AM"'
TUESDAY = '"Tuesday, 2 February 2027, 9:00 AM"'


def grades_in(name):
    if not Path(name).exists():
        return None
    rows = csv.DictReader(Path(name).read_text(encoding="utf-8-sig").splitlines())
    return {row["Full name"]: row["Grade"] for row in rows}


class Penalties(Class):
    def run_with(self, ann, bo, failing=(), changed_at=MONDAY):
        """ann, bo: their grades in Moodle. Returns: the usual file and the replacing one."""
        self.enrol(
            TITLES,
            f"Participant 1,Ann,a@x.edu,Submitted for grading,{ann},100.00,-,{changed_at}",
            f"Participant 2,Bo,b@x.edu,Submitted for grading,{bo},100.00,-,-",
        )
        folders = ("Ann_1_assignsubmission_file", "Bo_2_assignsubmission_file")
        self.pack("code.zip", {f"{folder}/raft.c": code(*failing) for folder in folders})
        self.printed = self.grade("--class", "names.txt", "code.zip")
        return grades_in("grades.csv"), grades_in("grades-replacing.csv")

    def test_a_changed_row_has_its_own_file_until_it_is_imported(self):
        self.run_with("", "")
        for _ in range(2):
            found = self.run_with("80.00", "100.00")
            self.assertEqual(({"Bo": "100.00"}, {"Ann": "100.00"}), found)
            self.assertRegex(self.printed, "80.00 -> 100.00(?s:.*)grades-replacing.csv: import it")
        both = {"Ann": "90.00", "Bo": "90.00"}
        self.assertEqual((both, None), self.run_with("100.00", "100.00", ["e5"]))

    def test_a_regrade_replaces_our_own_grades(self):
        self.run_with("", "", ["e5"])
        for _ in range(2):
            both = {"Ann": "100.00", "Bo": "100.00"}
            self.assertEqual((both, None), self.run_with("90.00", "90.00"))

    def test_a_penalty_that_gives_our_earlier_grade(self):
        self.run_with("", "", ["e5"])
        self.run_with("90.00", "90.00")
        found = self.run_with("90.00", "100.00", changed_at=TUESDAY)
        self.assertEqual(({"Bo": "100.00"}, {"Ann": "100.00"}), found)

    def test_a_penalty_that_gives_the_grade_of_a_trial_run(self):
        self.run_with("", "", ["e5"])
        self.run_with("", "")
        self.assertEqual(({"Bo": "100.00"}, {"Ann": "100.00"}), self.run_with("90.00", "100.00"))

    def test_without_a_record_each_other_grade_is_the_teachers(self):
        self.run_with("", "", ["e5"])
        Path("grades-written.json").write_text('{"cut off', encoding="utf-8")
        self.assertEqual(({}, {"Ann": "100.00", "Bo": "100.00"}), self.run_with("90.00", "90.00"))


class Columns(Class):
    def result(self, table, files):
        self.enrol(table)
        self.pack("code.zip", files)
        printed = self.grade("--class", "names.txt", "code.zip")
        summary = printed[printed.index("Graded by") :]
        return summary, Path("grades.csv").read_text(encoding="utf-8-sig")

    def test_a_column_before_the_worksheet(self):
        files = {"Wei Li_12_assignsubmission_file/raft.c": code()}
        german = MOODLE.replace("Identifier", "ID").replace("Participant ", "Teilnehmer/in")
        for worksheet in (MOODLE, german):
            clean = self.result(worksheet, files)
            self.assertIn("late: 1", clean[0])
            titles, *rows = worksheet.splitlines()
            for title, cell in (("Seat", "Room 12"), ("Note", "2")):
                wider = [f"{title},{titles}", *(f"{cell},{row}" for row in rows)]
                self.assertEqual(clean, self.result("\n".join(wider), files))

    def test_a_column_before_canvas(self):
        files = {"leeann_LATE_41_901_raft.c": code()}
        titles, *rows = CANVAS.replace("100.00", "20.00").splitlines()
        clean = self.result("\n".join([titles, *rows]), files)
        wider = [f"Seat,{titles}", *(f",{row}" for row in rows)]
        self.assertEqual(clean, self.result("\n".join(wider), files))

    def test_a_title_in_another_letter_case(self):
        typed = "Raftlab Code: Blanks"
        table = CANVAS.replace(CODE, typed).replace("100.00", "20.00")
        _, imported = self.result(table, {"leeann_41_901_raft.c": code()})
        self.assertRegex(imported, rf"Section,{typed} \(78\)\n.*\n.*,20\n$")


if __name__ == "__main__":
    suite.main()
