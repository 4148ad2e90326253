# SPDX-License-Identifier: Apache-2.0
"""The page tells a part that is not written yet from a part that fails: in the verdict, and while the tests run. The
last line is "N passed, M failed"."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

sys.modules["raftlab_host"] = mock.Mock()  # page/grader.js

from lab.grader import courses, testing, verdict as v
from lab.grader.tested import judge_part
from lab.grader.tester import Row
from lab.pages.site.tested import in_page

PART = courses.make(next(iter(courses.WITH_TESTERS))).table[1]
PAGE = pathlib.Path(testing.TOP, "lab/pages/site/page")
EARLY = """import { Part } from "./tester.js";
const told = [], part = new Part(process.argv[2], (...news) => told.push(news));
part.hear(process.argv[1]);
part.end();
console.log(JSON.stringify(told));"""


def rows(*results):
    return [Row(f"TestNumber{i}of3B", result, 1, "", f"it {result}") for i, result in enumerate(results)]


class Verdict(unittest.TestCase):
    def told(self, *results):
        in_page.Here.rows = rows(*results)
        with mock.patch.object(in_page, "explanation", lambda row, _lang: row.test):
            found = in_page.of_part(PART, judge_part(PART, in_page.Here.rows, "en"), "en")
        return found["status"], found["says"], found["story"]

    def test_a_part_that_lacks_a_function_is_not_written(self):
        for results in (("missing", "missing"), ("passed", "missing"), ("missing", "failed")):
            self.assertEqual((v.EMPTY, [("", "it missing")], None), self.told(*results))

    def test_other_parts_have_an_explanation(self):
        self.assertEqual((v.FAILED, [], "TestNumber1of3B"), self.told("passed", "failed", "missing"))
        self.assertEqual((v.PASSED, [], "TestNumber0of3B"), self.told("passed", "passed"))


@unittest.skipUnless(shutil.which("node"), "there is no node")
class WhileTestsRun(unittest.TestCase):
    def told(self, *results, part="3B"):
        table = "".join(f"{row.test}\t{row.result}\t1\t\t{row.message}\n" for row in rows(*results))
        with tempfile.TemporaryDirectory() as folder:
            shutil.copytree(PAGE, folder, dirs_exist_ok=True)
            pathlib.Path(folder, "package.json").write_text('{"type": "module"}', encoding="utf-8")
            node = ["node", "--input-type=module", "-e", EARLY, table, part]
            return json.loads(subprocess.check_output(node, cwd=folder))

    def test_a_part_that_lacks_a_function_gets_no_report(self):
        self.assertEqual([], self.told("passed", "missing", "failed"))

    def test_other_parts_get_one_report(self):
        self.assertEqual([["3b", "it failed"]], self.told("passed", "failed", "hangs"))
        self.assertEqual([["3b", ""]], self.told("passed", "passed"))

    def test_the_report_is_about_the_part_that_runs(self):
        self.assertEqual([["6", "it failed"]], self.told("failed", part="6"))


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
