# SPDX-License-Identifier: Apache-2.0
"""The page /lab gives each member a label of its own (short_names.js)."""

import json
import shutil
import subprocess
import unittest
from pathlib import Path

from lab.base import suite

LABELS = {
    "default": "de",
    "a b c": "a b c",
    "infra0 infra1 infra10": "0 1 10",
    "node101 node102 node201": "11 12 21",
    "etcd-us-east-1 etcd-us-west-1 etcd-eu-west-1": "ue uw ew",
    "ip-10-0-1-17.internal ip-10-0-2-17.internal": "1 2",
    "北京一号 北京二号": "一 二",
    "same same other": "A B C",
    "- --": "- --",
}


@unittest.skipUnless(shutil.which("node"), "node is not installed")
class ShortNames(unittest.TestCase):
    def test_labels_differ(self):
        script = Path(__file__).with_name("short_names.js").read_text(encoding="utf-8")
        for names in LABELS:
            script += f"console.log(shortNames({json.dumps(names.split())}).join(' '));"
        command = ["node", "--input-type=module", "--eval", script]
        lines = subprocess.check_output(command, encoding="utf-8").splitlines()
        self.assertEqual(lines, list(LABELS.values()))


if __name__ == "__main__":
    suite.main()
