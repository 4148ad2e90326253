# SPDX-License-Identifier: Apache-2.0
"""The site's LICENSES.txt has the texts that packages only name."""

import json
import pathlib
import tempfile
import unittest

from lab.base import suite
from lab.pages.site.licences import licences


@suite.thorough("it needs the packages of the site")
@unittest.skipUnless(suite.has_packages("site"), "./build.sh --deps site")
class Licences(unittest.TestCase):
    def test_each_text_is_there(self):
        with tempfile.TemporaryDirectory() as packages:
            package = {"name": "bare", "version": "1.0", "license": "ISC", "author": "Ada"}
            pathlib.Path(packages, "package.json").write_text(json.dumps(package), encoding="utf-8")
            text = " ".join(licences(packages).decode().split())
        for words in (
            "Copyright Ada Permission to use",
            "TERMS AND CONDITIONS FOR USE",
            "LLVM Exceptions",
            "Covered Software",
            "PYTHON SOFTWARE FOUNDATION LICENSE",
            "Emscripten authors",
            "Mark Adler",
            "Julian R Seward",
            "Thai Open Source",
            "Stefan Krah",
        ):
            self.assertTrue(words in text, words)


if __name__ == "__main__":
    suite.main()
