# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: store
# reads: tree
"""Tests of the course store on a figure2.c with threads."""

import json
import re
import shutil
import unittest

from lab.base import suite
from lab.base.toolchain import native
from lab.courses.figure2.threads_test import BANK, FOLDER, version
from lab.courses.store.history_test import DELETES, DELETES_AT_NEW
from lab.courses.store.store_test import TESTER, Case
from lab.grader import courses
from lab.grader.whole_file import tester
from lab.pages.site.courses import begin_of

SCRIPT = native.TOP / "raftLab_test.sh"
BLAME = "This is a fault of your figure2.c, and not of store.c"
START = "	if (!raft_start(rsm->raft, command,"
IN_STORE = r"\s+\([^)]*\)\s+at store.c:\d+\n"  # gdb may wrap the line of a frame
COMPACTS = "begin_log_behind(r, index, entry_at(r, index)->term, snapshot);"


class OnThreads(Case):
    def write(self, raft, store=None):
        (self.folder / "figure2.c").write_text(raft, encoding="utf-8")
        (self.folder / "store.c").write_text(store or self.solution, encoding="utf-8")

    def build(self, raft, store=None):
        self.write(raft, store)
        tester.link(self.folder / "store.c", self.folder / "test", TESTER, "-w", f"-I{FOLDER}")
        return self.folder / "test"

    def expect_clean(self, raft, *arguments):
        rows = tester.table(self.build(raft), *arguments)
        self.assertTrue(rows)
        self.assertEqual([], [row for row in rows if row.result != "passed" or row.rule])

    def failure(self, raft, store=None, test="TestBasic4A"):
        output = native.run(self.build(raft, store), test, "--seed", "2").stdout
        self.assertIn("FAILED", output)
        return " ".join(output.split())


class Program(OnThreads):
    def test_a_raft_that_sends_only_with_its_heartbeats(self):
        self.expect_clean(version("slow-polling"), "TestProgressJoin5A", "--seed", "2")

    @suite.thorough("one more build")
    def test_a_leader_that_loses_its_term_after_a_commit(self):
        self.expect_clean(version("thread-for-each-peer"), "4A", "--seed", "3")

    def test_a_stall_of_raft_is_not_blamed_on_the_store(self):
        output = self.failure(version("no-signal"))
        self.assertRegex(output, f"Raft has not applied entry 1 .*{BLAME}.*applier.. waits")

    def test_a_wrong_result_of_raft_start(self):
        raft = version().replace("*index = last_index(r);", "*index = last_index(r) + 1;")
        self.assertRegex(self.failure(raft), f"returned index 2 .* at index 1, .*{BLAME}")

    def test_a_snapshot_that_raft_does_not_save(self):
        output = self.failure(version().replace(COMPACTS, ";"), test="TestSnapshotSize4C")
        self.assertRegex(output, rf"raft_snapshot\(\) was called for index .*{BLAME}")

    @suite.thorough("one more build")
    def test_a_snapshot_that_the_store_does_not_make(self):
        store = self.solution.replace("raft_snapshot(rsm->raft,", "(void)(rsm->raft,")
        output = self.failure(version().replace(COMPACTS, ";"), store, "TestSnapshotSize4C")
        self.assertIn("a snapshot is due", output)
        self.assertNotIn(BLAME, output)

    def test_a_failure_between_calls_is_debugged_in_the_store(self):
        store = self.solution.replace(DELETES, DELETES_AT_NEW)
        output = self.failure(version(), store, "TestDeleteBasic5A")
        function = re.search("'tbreak (.*?)'", output)[1]
        self.assertIn(f" {function}(", store)
        self.assertNotIn("raft_", function)

    @suite.thorough("builds several files")
    def test_each_file_gets_its_own_faults(self):
        self.assertRegex(self.failure(version("start-calls-get-state")), f"deadlock: .*{BLAME}")
        self.assertRegex(self.failure(version("shared-reply")), f"data race: .*{BLAME}")
        for new, words in (
            ("	if (!raft_start(rsm->raft, NULL,", "no-op|without a command"),
            (
                "	if (raft_start(rsm->raft, command, &waiting.index, &waiting.term))\n"
                "		*(volatile int *)0 = 1;\n" + START,
                r"rsm_submit\(\) of server . has crashed",
            ),
        ):
            output = self.failure(version(), self.solution.replace(START, new))
            self.assertRegex(output, words)
            self.assertNotIn(BLAME, output)

    @suite.thorough("has the largest scenes")
    def test_thousands_of_callers(self):
        self.expect_clean(version("call-with-a-timeout"), "4A", "--seed", "1")

    @suite.thorough("runs all tests for each style")
    def test_each_right_style(self):
        texts = {name: version(name) for name, entry in BANK.items() if "right" in entry.fields}
        texts |= {path.name: path.read_text(encoding="utf-8") for path in FOLDER.glob("*.c")}
        for name, text in texts.items():
            with self.subTest(name):
                self.expect_clean(text, "--seed", "2")


@suite.thorough("it builds the tester")
class Folder(OnThreads):
    def script(self, *arguments, stdin=None):
        return native.run(self.folder / SCRIPT.name, *arguments, stdin=stdin).stdout

    def test_from_start_to_gdb(self):
        native.checked(SCRIPT, "start", "store", self.folder)
        self.write(version())
        output = self.script("TestBasic4A")
        self.assertIn("make SEEDS=20\n1 passed", output)

        self.write(version("start-calls-get-state"))
        self.assertIn(BLAME, " ".join(self.script("TestBasic4A").split()))
        if shutil.which("gdb"):
            self.assertRegex(self.script("gdb", stdin=""), r"RUNNING\n.* at figure2.c:\d+\n")

        self.write(version(), self.solution.replace(START, "	abort();\n" + START))
        self.assertNotIn(BLAME, " ".join(self.script("TestBasic4A").split()))
        if shutil.which("gdb"):
            self.assertRegex(self.script("gdb", stdin=""), "rsm_submit" + IN_STORE)

        self.write(version(), self.solution.replace(DELETES, DELETES_AT_NEW))
        self.assertIn("1 failed", self.script("TestDeleteBasic5A", "SEED=2"))
        if shutil.which("gdb"):
            self.assertRegex(self.script("gdb", stdin=""), r"breakpoint 2[.\d]*, \w+" + IN_STORE)

    def test_the_grader_takes_the_raft(self):
        self.write(version("start-calls-get-state"))
        output = native.run(SCRIPT, "--grade", "--json", self.folder / "store.c").stdout
        self.assertIn(BLAME, json.dumps(json.loads(output)))


class Page(unittest.TestCase):
    def test_the_page_does_not_offer_threads(self):
        for lang in ("en", "zh"):
            self.assertNotRegex(begin_of(courses.make("store"), lang, "store.c"), "threads|线程")


if __name__ == "__main__":
    suite.main()
