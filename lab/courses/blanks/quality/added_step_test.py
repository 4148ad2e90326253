# SPDX-License-Identifier: Apache-2.0
# reads: pages
"""The page shows a step that a teacher adds to steps.tsv."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.base import suite, testing
from lab.courses.blanks import scenes, site
from lab.grader.steps import TABLE, read_steps
from lab.pages.site import build, courses

ROW = ("x1", "Extra Step1", "10", "Raft paper, section 5.3", "Do more", "多做一步")


def for_page(steps):
    return [courses.step_of(step, {}, {}, part=step.part) for step in steps]


class AddedStep(unittest.TestCase):
    def setUp(self):
        self.folder = Path(testing.enter(self, tempfile.TemporaryDirectory()))

    def steps_with(self, *fields):
        path = self.folder / "steps.tsv"
        path.write_bytes(Path(TABLE).read_bytes() + "\t".join(fields).encode())
        return read_steps(path)

    def shown(self, steps):
        """The last ability of the nodes, and their headline when the last step passes."""
        if not shutil.which("node"):
            self.skipTest("node is not installed")
        files = build.page_files() | {"package.json": b'{"type": "module"}'}
        for name, data in files.items():
            path = self.folder / name
            path.parent.mkdir(exist_ok=True)
            path.write_bytes(data)

        argv = ["node", Path(__file__).with_name("added_step.mjs"), self.folder]
        given = json.dumps(for_page(steps)).encode()
        in_english = os.environ | {"LC_ALL": "C"}
        return json.loads(subprocess.check_output(argv, input=given, env=in_english))

    def test_a_plain_step_is_shown_by_its_title(self):
        shown = self.shown(self.steps_with(*ROW))
        self.assertEqual({"text": "Do more", "ids": ["x1"]}, shown["ability"])
        self.assertEqual("Do more. You built that.", shown["title"])
        self.assertEqual(("x1", []), (shown["next"], shown["optionalLeft"]))

    def test_an_optional_step_comes_last(self):
        shown = self.shown(self.steps_with(*ROW[:2], "0", *ROW[3:]))
        self.assertEqual(("e1", ["x1"]), (shown["next"], shown["optionalLeft"]))

    def test_a_step_can_name_an_ability_and_an_effect(self):
        steps = self.steps_with(*ROW, "", "keep", "commit")
        keeping = [step for step in steps if step.ability == "keep"]
        shown = self.shown(keeping)
        self.assertEqual([step.id for step in keeping], shown["ability"]["ids"])
        self.assertEqual("keep what a client writes", shown["ability"]["text"])
        self.assertEqual("a=1 is committed. You built that.", shown["title"])

    def test_a_step_can_name_a_scene(self):
        self.assertNotIn("x1", scenes.scenes_of(self.steps_with(*ROW)))
        found = scenes.scenes_of(self.steps_with(*ROW, "append", "", ""))
        self.assertIs(scenes.APPEND, found["x1"])
        with self.assertRaisesRegex(ValueError, "x1: there is no scene apend"):
            scenes.scenes_of(self.steps_with(*ROW, "apend", "", ""))

    def test_a_step_can_begin_a_part(self):
        parts = courses.parts_with_steps(site.PARTS, for_page(self.steps_with(*ROW)))
        self.assertEqual({"id": "extra", "name": {"en": "Extra", "zh": "Extra"}}, parts[-1])


if __name__ == "__main__":
    suite.main()
