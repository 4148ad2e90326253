# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""An import file has grades out of the maximum of the teacher's own assignment."""

import re

from lab.base import suite
from lab.teacher.gradebook import scales
from lab.teacher.gradebook.gradebook_test import CODE, MOODLE, TIME, Class, code


class Scales(Class):
    """The student has 90 of our 100 points."""

    def hand_in(self, *names, lang="en", status=0):
        self.pack("code.zip", dict.fromkeys(names, code("e5")))
        return self.grade("--class", "names.txt", "code.zip", lang=lang, status=status)

    def on_canvas(self, title, maximum, old="", lang="en"):
        self.enrol(
            f"Student;ID;SIS Login ID;Section;Exam (77);{title} (78)",
            ";;;;;Manual Posting",
            f"    Points Possible;;;;50;{maximum}",
            f"Lee, Ann;41;alee;A;;{old}",
            "Student, Test;45;abc;A;;",
        )
        return self.hand_in("leeann_41_901_raft.c", "studenttest_45_902_raft.c", lang=lang)

    def on_blackboard(self, title, maximum, exam="", lang="en", schema="Score", status=0):
        self.enrol(
            f"Last Name;First Name;Username;Exam [Pts: 9] |5;{title} [Pts: {maximum} {schema}] |6",
            f"Lee;Ann;alee;{exam};",
        )
        return self.hand_in(f"Lab_alee{TIME}30-10-00-00_raft.c", lang=lang, status=status)

    def last_column(self):
        return [row[-1] for row in self.rows()]

    def test_canvas(self):
        for maximum, grade in {"20.00": "18", "7,50": "6.75", "1,000.00": "900"}.items():
            self.on_canvas(CODE, maximum)
            self.assertEqual(self.last_column(), [f"{CODE} (78)", "", grade])

    def test_blackboard(self):
        for maximum, exam, grade in (
            ("15", "8.50", "13.5"),
            ("15", "8,50", "13,5"),
            ("1,000", "", "900"),
            ("3.333", "", "3"),
        ):
            self.on_blackboard(CODE, maximum, exam)
            self.assertEqual(self.last_column()[-1], grade)

    def test_the_maximum_ends_where_the_schema_begins(self):
        for written, most, schema in (
            ("100 22 Point Scale", 100, "22 Point Scale"),
            ("20 100 Point Scale", 20, "100 Point Scale"),
            ("20 100 Points", 20, "100 Points"),
            ("5 100 Points", 5, "100 Points"),
            ("100 100", 100, "100"),
            ("7.5 4.0 Scale", 7.5, "4.0 Scale"),
            ("10 1-5", 10, "1-5"),
            ("1 000 22 Point Scale", 1000, "22 Point Scale"),
            ("1,500 Letter", 1500, "Letter"),
            ("100 Complete/Incomplete", 100, "Complete/Incomplete"),
            ("100 Escala Chilena", 100, "Escala Chilena"),
            ("100 Puntuación", 100, ""),
            ("1 500 Note", 1500, ""),
            ("1 200 Pourcentage", 1200, "Pourcentage"),
            ("1 200 Points", 1200, ""),
            ("5 100 Punkte", 5, "100 Punkte"),
            ("4 100 Scale", 4, "100 Scale"),
            ("1 100 Score", 1100, ""),
            ("2 100 Score", 2100, ""),
            ("2 100,00 Punkte", 2100, ""),
            ("10 000 Note", 10000, ""),
            ("1 250,5 Score", 1250.5, ""),
            ("1'500 Punkte", 1500, ""),
            ("20", 20, ""),
        ):
            title = f"Lab 3 [Total Pts: {written}] |6"
            self.assertEqual(scales.of_column([], title).most, most, written)
            self.assertEqual(scales.other_schema(title), schema, written)

    def test_a_column_of_percentages_gets_no_points(self):
        printed = self.on_blackboard(CODE, "20", schema="Percentage", status=1)
        self.assertRegex(printed, '! .*as "Percentage"')
        self.assertEqual([], self.rows()[1:])

    def test_a_column_with_an_unknown_schema_gets_points_and_a_warning(self):
        self.assertRegex(self.on_blackboard(CODE, "20", schema="Punten"), '! .*as "Punten"')
        self.assertEqual("18", self.rows()[1][-1])
        self.assertNotIn("!", self.on_blackboard(CODE, "20").replace("! The export has times", ""))

    def test_the_maximum_is_printed(self):
        self.assertIn(f'"{CODE}", maximum 20\n', self.on_canvas(CODE, "20.00"))
        self.enrol(MOODLE)
        self.assertIn("maximum of 20.", self.hand_in("Wei Li_12_assignsubmission_file/raft.c"))

    def test_old_grades_are_compared_after_scaling(self):
        self.assertNotIn("->", self.on_canvas(CODE, "20.00", old="18.00"))
        self.assertIn("90.00 -> 18", self.on_canvas(CODE, "20.00", old="90.00"))

    def test_without_a_maximum_the_points_stay(self):
        for maximum in ("0.00", ""):
            self.assertIn("not scaled", self.on_canvas(CODE, maximum))
            self.assertEqual(self.last_column()[-1], "90")

    def test_the_advice_leads_to_the_own_assignment(self):
        for grade_on, lang in ((self.on_canvas, "en"), (self.on_blackboard, "zh")):
            advice = re.compile('(?:rename it to "|改名为“)(.*?)["”]')
            title = advice.search(grade_on("Lab 3", "20", lang=lang))[1]
            self.assertEqual(self.last_column()[-1], "90")
            self.assertNotRegex(grade_on(title, "20", lang=lang), advice)
            self.assertEqual(self.last_column()[-1], "18")

    def test_two_assignments_with_our_title(self):
        self.assertIn(f'go to "{CODE} (70)"', self.on_canvas(f"{CODE} (70);{CODE}", "10;20"))
        self.assertEqual(self.last_column(), [f"{CODE} (70)", "", "9"])


if __name__ == "__main__":
    suite.main()
