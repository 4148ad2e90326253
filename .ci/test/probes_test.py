# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: server
"""Checks that each line of probes.txt and limits.txt still names one place in the server.

The targets that count these branches take minutes, and so run long after an edit of the server."""

import os
import sys
import tempfile
import unittest
from collections import Counter
from pathlib import Path

sys.path.insert(0, os.path.abspath(f"{__file__}/../.."))
sys.path.insert(0, os.path.abspath(f"{__file__}/../../.."))

import coverage
import sim_coverage

from lab.base import suite


class Probes(unittest.TestCase):
    def test_each_rare_event_has_one_branch(self):
        self.assertTrue(coverage.read_probes(sim_coverage.PROBES))

    def test_each_limit_has_one_branch(self):
        self.assertTrue(coverage.read_probes(coverage.LIMITS))

    def test_a_probe_without_a_counter_is_no_missed_event(self):
        probes = coverage.read_probes(sim_coverage.PROBES)
        counts = Counter(dict.fromkeys(probes.values(), 0))
        coverage.require_counters(probes, counts)
        del counts[probes["a learner is promoted"]]
        with self.assertRaisesRegex(SystemExit, ": a learner is promoted$"):
            coverage.require_counters(probes, counts)

    def test_a_misspelt_outcome_is_refused(self):
        with tempfile.TemporaryDirectory() as folder:
            table = Path(folder, "probes.txt")
            table.write_text(sim_coverage.PROBES.read_text().replace(" ; true ; ", " ; ture ; "))
            with self.assertRaisesRegex(SystemExit, "`ture`: write true or false"):
                coverage.read_probes(table)


if __name__ == "__main__":
    os.chdir(suite.TOP)
    suite.main()
