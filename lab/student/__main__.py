# SPDX-License-Identifier: Apache-2.0
"""./raftLab_test.sh runs `python3 -B lab/student ARGUMENTS...`. It works from any directory."""

import os
import sys

# When Python runs a directory, it looks for modules there, and not at the top of the tree.
TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path[:] = sys.path[1:] + [TOP]  # last, because a student may keep a random.py there

# The script finds a newer Python, or says that there is none. Any Python 3 must parse this file.
if (3, 0) <= sys.version_info < (3, 10):
    REQUIREMENTS = os.path.join(TOP, ".make", "requirements.sh")
    os.execvp("sh", ["sh", REQUIREMENTS, "--python", "-B"] + sys.argv)

# A new handout must stay unchanged until its tests are built.
for built in (os.path.join(TOP, "build", "lab"), os.path.join(TOP, "lab", "build")):
    if os.path.exists(os.path.join(TOP, "lab", "HANDOUT")) and os.path.isdir(built):
        from lab.student import bytecode
        bytecode.keep_in(os.path.join(built, "bytecode"), os.path.join(TOP, "lab"))

from lab.student import main  # noqa: E402  pylint: disable=wrong-import-position

if __name__ == "__main__":
    sys.exit(main.main(sys.argv[1:]))
