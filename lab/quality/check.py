#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the first course by the checks in its folder quality/:

    make check-lab        or        python3 -B lab/quality/check.py [WORD...]

First whether the course is whole: each step of its steps.tsv with its texts, hints,
solution, tests and comments in raft/raft.c. Then, in a handout made for the purpose in a
scratch directory, all that students do and all that befalls them. With WORDs only what has
one of them in its name; =NAME is that one alone. With GATE=1 in the environment one case of
each kind. The last line is "N passed, M failed"."""

import importlib
import os
import sys

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path[0] = TOP

from lab.grader.steps import FOLDER  # noqa: E402  pylint: disable=wrong-import-position

if __name__ == "__main__":
    sys.exit(importlib.import_module(FOLDER.replace("/", ".") + ".quality.suite").main(TOP, sys.argv[1:]))
