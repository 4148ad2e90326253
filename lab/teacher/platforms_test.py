# SPDX-License-Identifier: Apache-2.0
"""The names that each platform gives to the files in its download."""

import unittest
from datetime import datetime

from lab.base import suite
from lab.teacher import platforms

TIME = "2027-01-31-23-58-00"
# For each name: the student's name, the platform's number, and the rest.
MOODLE = {
    "Ada King_17_assignsubmission_file": ("Ada King", "17", ""),
    "Ada King_17_assignsubmission_file_": ("Ada King", "17", ""),
    "Ada King_17_assignsubmission_file_raft.c": ("Ada King", "17", "raft.c"),
    "Ada King_17_assignsubmission_onlinetext": ("Ada King", "17", ""),
    "0231_李明_17_assignsubmission_file": ("0231_李明", "17", ""),
    "Ada_1_assignsubmission_file_Bo_2_assignsubmission": ("Ada", "1", "Bo_2_assignsubmission"),
}
CANVAS = {
    "kingada_42_9001_raft.c": ("kingada", "42", "raft.c"),
    "kingada_LATE_42_9001_raft-1.c": ("kingada", "42", "raft-1.c"),
    "king--ada-late_42_9001_raft.c": ("king--ada", "42", "raft.c"),
    "kingada_42_late_9001_raft.c": ("kingada", "42", "raft.c"),
    "kingada_42_9001_43_9002_raft.c": ("kingada", "42", "43_9002_raft.c"),
    "kingada_42_link.html": ("kingada", "42", "link.html"),
    "LATE_42_9001_raft.c": ("", "42", "raft.c"),
    "anon_aB3Qx_9001_raft.c": ("", "", "raft.c"),
}
BLACKBOARD = {
    f"Lab 1_ada_attempt_{TIME}_raft.c": ("Lab 1_ada", "", "raft.c"),
    f"Lab_01_2027001_attempt_{TIME}.txt": ("Lab_01_2027001", "", ".txt"),
    f"Lab_ada_king_Versuch_{TIME}_raft.c": ("Lab_ada_king", "", "raft.c"),
    f"Lab_ada_attempt_{TIME}_bo_attempt_{TIME}": ("Lab_ada", "", f"bo_attempt_{TIME}"),
}
GRADESCOPE = {"submission_9001": ("", "", "")}


class Prefixes(unittest.TestCase):
    def test_examples(self):
        for platform, examples in (
            (platforms.MOODLE, MOODLE),
            (platforms.CANVAS, CANVAS),
            (platforms.BLACKBOARD, BLACKBOARD),
            (platforms.GRADESCOPE, GRADESCOPE),
        ):
            for name, parts in examples.items():
                with self.subTest(name):
                    prefix = platforms.prefix_of(name)
                    self.assertEqual(prefix.platform, platform)
                    self.assertEqual((prefix.name, prefix.number, prefix.rest), parts)
                    self.assertEqual(prefix.is_late, "late" in name.lower())
                    time = datetime(2027, 1, 31, 23, 58) if TIME in name else None
                    self.assertEqual(prefix.time, time)

    def test_other_names(self):
        for name in ("raft.c", "2027001_ada.zip", "lab-1-ada", "submission_1.c"):
            self.assertIsNone(platforms.prefix_of(name))


if __name__ == "__main__":
    suite.main()
