# SPDX-License-Identifier: Apache-2.0
"""Text files as people save them."""

import tempfile
import unittest
from pathlib import Path

from lab.base import description, suite, user_text

TEXT = "## 1\n\nDie Uhr läuft. 时钟\n"


class Files(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def saved(self, data, name="hints.md"):
        (self.folder / name).write_bytes(data)
        return self.folder / name

    def test_each_form_of_unicode_gives_the_same_text(self):
        for encoding in ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32"):
            for end in ("\n", "\r\n", "\r"):
                path = self.saved(TEXT.replace("\n", end).encode(encoding))
                self.assertEqual(user_text.read(path), TEXT)
                self.assertEqual(user_text.clean_bytes(path), TEXT.encode())

    def test_a_code_page_is_refused_with_its_place(self):
        for encoding in ("cp1252", "gb18030"):
            path = self.saved(TEXT.replace("\n", "\r\n").encode(encoding, "replace"))
            with self.assertRaisesRegex(ValueError, "hints.md: .*line 3 .*save the file as UTF-8"):
                user_text.read(path)

    def test_a_copy_keeps_the_bytes_of_a_code_page(self):
        path = self.saved(b"/* l\xe4uft */\r\n", "test.c")
        self.assertEqual(user_text.clean_bytes(path), b"/* l\xe4uft */\n")

    def test_a_copy_of_another_file_is_exact(self):
        for name, data in (("slides.pdf", b"%PDF\r\n"), ("data.txt", b"abcd\0\r\n")):
            self.assertEqual(user_text.clean_bytes(self.saved(data, name)), data)

    def test_a_course_is_described_on_windows(self):
        self.saved("title A toy\r\nfile toy.c\r\n".encode("utf-8-sig"), "course.txt")
        course = description.read(str(self.folder))
        self.assertEqual((course.title["en"], course.files), ("A toy", ("toy.c",)))


if __name__ == "__main__":
    suite.main()
