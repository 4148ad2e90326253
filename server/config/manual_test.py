# SPDX-License-Identifier: Apache-2.0
# reads: Documentation/differences.md
"""The manual's list of missing features agrees with the tables of flags and of feature gates."""

import re
from pathlib import Path

from server.test import testlib
from server.test.testlib import equal


def read(path):
    return Path(testlib.ROOT, path).read_text(encoding="utf-8")


def listed(pattern):
    """Maps each flag or gate in the manual's table to what the server does with it."""
    section = read("Documentation/differences.md").split("## Missing features")[1].split("\n## ")[0]
    found = {}
    for feature, effect in re.findall(r"^\| (.*?) \| (\w+) \| \S.* \|$", section, re.MULTILINE):
        found.update(dict.fromkeys(re.findall(pattern, feature), effect))
    return found


def test_missing_flags():
    effects = {"LATER": "refuses", "LACKS": "warns"}
    rows = re.findall(r'(LATER|LACKS)\w*\(\s*"([^"]+)"', read("server/config/flags_known.c"))
    assert rows
    equal({flag: effects[macro] for macro, flag in rows}, listed(r"`--([\w-]+)`"))


def test_missing_gates():
    with_advice = re.findall(r'\{"(\w+)",\s*[^,]+,\s*(?!NULL)\S', read("server/config/gates.c"))
    assert with_advice
    equal(dict.fromkeys(with_advice, "warns"), listed(r"`([A-Z]\w+)`"))


if __name__ == "__main__":
    testlib.main(globals())
