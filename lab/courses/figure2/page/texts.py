# SPDX-License-Identifier: Apache-2.0
"""The README's texts and the hints, for a student who writes Python."""

import re

ONLY_FOR_C = re.compile(r"^\|[^|]*\| (?:in C|C 语言).*\n", re.M)  # a row of the table of hints
# As the README's table in "In Python" says. The order matters.
REPLACEMENTS = (
    (r"`figure2\.c`", "`figure2.py`"),
    (r"`figure2\.h`", "`raftlab.py`"),
    (r"`raft_make`", "`__init__()`"),
    (r"`raft_(\w+)`", r"`\1()`"),
    (r"`persister_(\w+)`", r"`persister.\1()`"),
    (r"lines\s+of\s+C\b", "lines"),
    (r"行 C 代码", "行代码"),
    (r"all\s+tests\s+together\s+take\s+only", "a check takes only"),
    (r"全部跑完只需", "一次检查只需"),
    (r"\bfunctions\s+that\s+you", "methods that you"),
)


def for_python(text: str) -> str:
    """Rewrites a piece of the README."""
    text = ONLY_FOR_C.sub("", text)
    for pattern, replacement in REPLACEMENTS:
        text = re.sub(pattern, replacement, text)
    return text
