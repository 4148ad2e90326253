#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the first course with the checks in its folder quality/:

    make check-lab        or        python3 -B lab/quality/check.py [WORD...]

First it checks that the course is complete: each step of steps.tsv needs its texts, hints, solution, tests and comments
in raft/raft.c. Then it makes a handout in a scratch directory, and tests what students do there and what can go wrong
for them. With WORDs, only the checks with one of these words in their name run; =NAME selects exactly one. With GATE=1
in the environment, only a few cases run. The last line is "N passed, M failed"."""

import importlib
import os
import sys

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path[0] = TOP

from lab.grader.steps import FOLDER  # noqa: E402  pylint: disable=wrong-import-position

if __name__ == "__main__":
    sys.exit(importlib.import_module(FOLDER.replace("/", ".") + ".quality.suite").main(TOP, sys.argv[1:]))
