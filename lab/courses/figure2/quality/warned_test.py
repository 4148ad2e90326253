# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: figure2
"""Tests the mutator's option --warned with this course."""

import contextlib
import io
import unittest

from lab.base import suite
from lab.quality import mutator


class Warned(unittest.TestCase):
    def test_only_a_mutant_with_a_warning_is_listed(self):
        warned = "replicate: .leader_id = {r->me => (r->me + 1)},"
        failing = "start_election: {r->current_term++; => ;}"
        with contextlib.redirect_stdout(io.StringIO()) as output:
            mutator.main(["figure2", "--warned", "--seeds", "1", warned, failing])
        self.assertIn(warned, output.getvalue())
        self.assertIn("1 of 2 mutants", output.getvalue())


if __name__ == "__main__":
    suite.main()
