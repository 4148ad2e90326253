# SPDX-License-Identifier: Apache-2.0
"""The Debian package is built with the libraries that build.sh installs."""

import re
import subprocess
import unittest
from pathlib import Path

from lab.base import suite
from server.test.testlib import ROOT

# These are tools. build.sh has them in other groups, or only dpkg-buildpackage needs them.
TOOLS = {"debhelper-compat", "git", "python3"}


class Control(unittest.TestCase):
    def test_it_names_the_libraries_of_build_sh(self):
        control = Path(ROOT, "server/debian/control").read_text(encoding="utf-8")
        field = re.search(r"^Build-Depends:(.*(?:\n .*)*)", control, re.M)[1]
        last_alternatives = [one.split("|")[-1] for one in field.split(",")]
        packages = {one.split()[0] for one in last_alternatives}

        command = ["sh", "build.sh", "--list", "libraries"]
        libraries = subprocess.check_output(command, cwd=ROOT, text=True).split()
        self.assertEqual(set(libraries), packages - TOOLS)


if __name__ == "__main__":
    suite.main()
