# SPDX-License-Identifier: Apache-2.0
"""Tests the stamp that names a teacher's table of points."""

import unittest

from lab.base import suite
from lab.grader import courses, stamp

HERS = stamp.Stamp("figure2", 127, "0123abcd")


class Stamps(unittest.TestCase):
    def test_our_own_tables_are_known(self):
        """New points of a release need their digest in stamp.OURS. Those of a class do not."""
        found = {name: stamp.of_table(courses.make(name)).digest for name in courses.ALL}
        self.assertEqual(found, stamp.OURS)

    def test_only_steps_and_points_count(self):
        course = courses.make("blanks")
        table = (suite.TOP / stamp.table_of(course)).read_bytes()
        resaved = b"\xef\xbb\xbf" + table.replace(b"\n", b"\r\n").replace(b"A tick", b"Time")
        self.assertFalse(stamp.of_table(course, resaved).is_teachers)
        changed = stamp.of_table(course, table.replace(b"Step1\t5", b"Step1\t7", 1))
        self.assertEqual((True, 102), (changed.is_teachers, changed.most))

    def test_a_file_has_one_stamp_and_is_otherwise_unchanged(self):
        later = HERS._replace(digest="ffffffff")
        for name, text in (("a.c", "int a;\n"), ("a.c", "int a;\r\n"), ("a.py", "a = 1\n")):
            stamped = stamp.replaced(stamp.replaced(text, name, HERS), name, later)
            self.assertEqual(later, stamp.found_in(stamped))
            self.assertEqual(2, len(stamped.splitlines()))
            self.assertEqual(text, stamp.replaced(stamped, name, None))
        compile(stamped, name, "exec")

    def test_a_stamp_is_no_work(self):
        for name in ("figure2", "rules"):
            course = courses.make(name)
            empty = (suite.TOP / course.folder / "empty.c").read_text(encoding="utf-8")
            self.assertFalse(course.worked(stamp.replaced(empty, "empty.c", HERS)))


if __name__ == "__main__":
    suite.main()
