# SPDX-License-Identifier: Apache-2.0
# reads: Documentation/img/
"""Tests the preview of a link to the playground (build.py)."""

import os
import shutil
import tempfile
import unittest

from lab.base import suite
from lab.pages.playground.build import PAGE, PREVIEW, in_the_way, preview


class Preview(unittest.TestCase):
    """The picture, and the tags that lead to it."""

    def test_a_page_whose_address_is_known_has_a_picture_beside_it(self):
        with tempfile.TemporaryDirectory() as folder:
            for address, picture in (
                ("https://example.org/raft/", "https://example.org/raft/five.png"),
                ("https://example.org/a&b/five.html", "https://example.org/a&amp;b/five.png"),
            ):
                self.assertIn(
                    f'<meta property="og:image" content="{picture}">',
                    preview(os.path.join(folder, "five.html"), address),
                )
            with open(os.path.join(folder, "five.png"), "rb") as copy, open(PREVIEW, "rb") as whole:
                self.assertEqual(whole.read(), copy.read())

    def test_a_page_without_an_address_stays_one_file(self):
        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual("", preview(os.path.join(folder, "five.html"), ""))
            self.assertEqual([], os.listdir(folder))

    def test_only_files_of_the_playground_are_replaced(self):
        with tempfile.TemporaryDirectory() as folder:
            page = os.path.join(folder, "five.html")
            address = "https://example.org/"
            shutil.copy(os.path.join(PAGE, "page.html"), page)
            preview(page, address)
            self.assertEqual("", in_the_way(page, True, address))
            for name in ("five.png", "five.html.js", "five.html"):
                with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
                    file.write("mine")
                self.assertEqual(file.name, in_the_way(page, True, address))
                self.assertEqual(name == "five.html", bool(in_the_way(page, False, "")))


if __name__ == "__main__":
    suite.main()
