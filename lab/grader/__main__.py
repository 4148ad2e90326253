# SPDX-License-Identifier: Apache-2.0
"""`python3 -B lab/grader ARGUMENTS...` is another name for ./raftLab_test.sh."""

import os
import sys

if __name__ == "__main__":
    LAB = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    os.execv(sys.executable, [sys.executable, "-B", os.path.join(LAB, "student"), *sys.argv[1:]])
