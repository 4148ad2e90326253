# SPDX-License-Identifier: Apache-2.0
# reads: testers
"""The table of classic.md is complete. classic_test.py runs its entries."""

import unittest

from lab.base import suite
from lab.quality.classic import all_columns, hunt_cells, read_cells, wrong_repairs


class Table(unittest.TestCase):
    def test_each_course_and_form_has_a_column(self):
        self.assertEqual(set(all_columns()), {cell.column for cell in read_cells()})

    def test_each_cell_names_wrong_answers_or_gives_a_reason(self):
        columns = all_columns()
        for cell in read_cells():
            with self.subTest(cell.name):
                is_reason = " " in cell.text
                self.assertTrue(cell.entries or is_reason, "write an `entry`, or a reason")
                unknown = set(cell.entries) - set(columns[cell.column].wrong_answers)
                self.assertFalse(unknown, "the bank has no such wrong answer")

    @suite.slow
    def test_hunts_have_wrong_repairs_for_each_mistake(self):
        self.assertTrue(hunt_cells())
        for cell in hunt_cells():
            self.assertTrue(cell.entries, cell.name)
            self.assertLessEqual(set(cell.entries), set(wrong_repairs()))


if __name__ == "__main__":
    suite.main()
