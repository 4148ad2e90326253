# SPDX-License-Identifier: Apache-2.0
"""Tests the settings of `make site`, and the tags that they give."""

import os
import unittest
from unittest import mock

from lab.base import suite
from lab.pages.site import html_pages


def page(name="index.html", site="", project=""):
    with mock.patch.dict(os.environ, SITE_URL=site, PROJECT_URL=project):
        return html_pages.completed(name, b"<head></head><body></body>").decode()


class Settings(unittest.TestCase):
    def test_without_settings_a_page_names_no_host(self):
        self.assertNotRegex(page(), 'og:url|"project"|http')
        self.assertRegex(page(), r'raftlab-page-\w{16}"></template>\n</body>')

    def test_addresses_are_absolute_and_escaped(self):
        for site in (
            "https://example.org/lab",
            "https://example.org/lab/",
            "https://example.org/lab/index.html",
        ):
            index = page(site=site)
            self.assertIn('"og:image" content="https://example.org/lab/preview.png"', index)
            other = page("other.html", site)
            self.assertIn('"og:url" content="https://example.org/lab/other.html"', other)

        escaped = page(project='http://a.org/?b&"><c')
        self.assertIn('content="http://a.org/?b&amp;&quot;&gt;&lt;c"', escaped)

    def test_wrong_addresses_are_refused(self):
        for value in (
            "javascript:alert(1)",
            "example.org",
            "https://",
            "https://a b",
            "https://me:secret@a.org",
            "https://a.org:x/",
            "https://[",
            "https://a.org/\nb",
        ):
            with self.assertRaisesRegex(ValueError, "PROJECT_URL must be an address such as"):
                page(project=value)
        with self.assertRaisesRegex(ValueError, "SITE_URL"):
            page(site="https://example.org/#tour")


if __name__ == "__main__":
    suite.main()
