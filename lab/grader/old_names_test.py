# SPDX-License-Identifier: Apache-2.0
"""A teacher's own course may import the modules of lab/base/ from lab.grader."""

import unittest
from importlib import import_module

from lab.base import suite, testing


class OldNames(unittest.TestCase):
    def test_both_names_give_one_module(self):
        names = ("description", "git", "layout", "out_folder", "testing", "version", "words")
        for name in (*names, "words.student"):
            with self.subTest(name):
                module = import_module(f"lab.grader.{name}")
                self.assertIs(module, import_module(f"lab.base.{name}"))
                self.assertEqual(module.__spec__.name, f"lab.base.{name}")

    def test_from_import(self):
        from lab.grader import testing as by_old_name

        self.assertIs(by_old_name, testing)

    def test_an_unknown_module_is_not_found(self):
        for name in ("lab.grader.nothing", "lab.grader.words.nothing"):
            self.assertRaises(ModuleNotFoundError, import_module, name)


if __name__ == "__main__":
    suite.main()
