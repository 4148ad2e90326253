# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Each verb in the help of ./raftLab_test.sh has a test in .ci/run, in which it does its work. Each
kind of course has its own code for the verbs, and so needs its own tests.

client/test/commands_test.py does the same for etcdctl and etcdutl."""

import ast
import os
import sys
import unittest

sys.path.insert(0, os.path.abspath(f"{__file__}/../.."))
sys.path.insert(0, os.path.abspath(f"{__file__}/../../.."))

from runner import lists, suite_files

from lab.base import suite
from lab.student.command_line import Table

BLANKS = "lab/courses/blanks/commands_test.py Commands"
RULES = "lab/courses/rules/rules_test.py Student"
FIGURE2 = "lab/courses/figure2/commands_test.py InC"
START = "lab/student/start_test.py Start"
OTHERS = "lab/student/other_verbs_test.py"
# By kind and verb: the file, the class if there is one, and the test.
TESTS = {
    "in_raft": {
        "ask": f"{BLANKS} test_ask",
        "check": "lab/courses/functions/commands_test.py Commands "
        "test_from_the_first_function_to_a_grade",
        "cluster": f"{BLANKS} test_cluster",
        "gdb": "lab/student/in_raft/gdb/gdb_test.py Blank test_in_the_test_of_a_step",
        "gdb-cluster": "lab/student/in_raft/gdb/gdb_cluster_test.py Commands "
        "test_a_condition_holds_in_each_member",
        "gdb-server": "lab/student/in_raft/gdb/gdb_test.py Blank test_in_the_real_server",
        "grade": "lab/teacher/gradebook/gradebook_test.py Whole test_code_and_hunts",
        "hint": f"{BLANKS} test_hint",
        "play": f"{BLANKS} test_playground",
        "reset": f"{START} test_blanks_from_start_to_update",
        "sanitize": f"{BLANKS} test_sanitize",
        "sim": f"{BLANKS} test_sim_and_gallery",
        "start": f"{START} test_blanks_from_start_to_update",
        "update": f"{START} test_blanks_from_start_to_update",
        "version": "lab/version_test.py Places test_programs",
        "watch": f"{BLANKS} test_watch",
    },
    "decisions": {
        "check": f"{RULES} test_the_first_harm_is_the_readmes_and_the_solution_passes",
        "cluster": "lab/courses/rules/finale_test.py Finale "
        "test_the_naive_vote_makes_two_servers_disagree",
        "gdb": f"{RULES} test_gdb_stops_in_the_marked_call",
        "hint": f"{RULES} test_hint_and_timeline_are_about_the_first_harm",
        "start": f"{OTHERS} Standalone test_start",
        "timeline": f"{RULES} test_hint_and_timeline_are_about_the_first_harm",
        "update": f"{RULES} test_update_keeps_the_students_rules",
        "version": f"{OTHERS} Standalone test_version",
        "watch": f"{RULES} test_watch_checks_again_after_a_save",
    },
    "whole_file": {
        "check": "lab/courses/store/commands_test.py Commands test_from_the_empty_file_to_a_pass",
        "cluster": "lab/courses/store/cluster/cluster_test.py Handout "
        "test_the_finale_and_a_second_start_in_chinese",
        "gdb": f"{FIGURE2} test_a_failure",
        "hint": f"{FIGURE2} test_a_failure",
        "sanitize": f"{FIGURE2} test_sanitize",
        "start": f"{OTHERS} WithTester test_start",
        "timeline": f"{FIGURE2} test_a_failure",
        "update": f"{START} test_a_course_with_a_tester",
        "version": "lab/version_test.py Places test_a_handout_in_the_repository_of_a_student",
        "watch": f"{OTHERS} WithTester test_watch",
    },
}
# The traits that verbs.tsv knows in a folder of whole_file.
TRAITS = ("c", "python", "servers", "mixed", "threads")


def verbs_of(kind):
    kinds = (kind, *TRAITS) if kind == "whole_file" else (kind,)
    return {verb for one in kinds for verb in Table("en", one).verbs}


def reason_not_in_gate(file, names):
    """Returns "" if .ci/run runs the test."""
    node = ast.parse(file.text)
    marks = []
    for name in names:
        found = [child for child in node.body if getattr(child, "name", "") == name]
        if not found:
            return f"{file.path} has no {name}"
        node = found[0]
        marks += map(ast.unparse, node.decorator_list)

    full_name = ".".join(names)
    if any(suite.matching([full_name], word) for word in file.words("end to end:")):
        return ""
    if file.target == "test-all" or any("thorough" in mark for mark in marks):
        return f"only make test-all runs {full_name}: add it to a line `# end to end:`"
    return ""


class Verbs(unittest.TestCase):
    def test_each_verb_has_a_row(self):
        for kind, tests in TESTS.items():
            self.assertEqual(verbs_of(kind), set(tests), f"correct TESTS[{kind!r}]")

    def test_the_gate_runs_the_test_of_each_row(self):
        files = {file.path: file for file in suite_files.find(*lists.FOLDERS)}
        for kind, tests in TESTS.items():
            for verb, test in tests.items():
                path, *names = test.split()
                with self.subTest(kind=kind, verb=verb):
                    self.assertEqual("", reason_not_in_gate(files[path], names))


if __name__ == "__main__":
    os.chdir(suite.TOP)
    suite.main()
