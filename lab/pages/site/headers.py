# SPDX-License-Identifier: Apache-2.0
"""Finds the given headers that a course's files include, so that the page can look up each name
that the student's code may use."""

import os
import re
from collections.abc import Iterable
from pathlib import Path

from lab.base import user_text
from lab.grader.steps import TOP

INCLUDE = re.compile(r'^#include "(.+)"', re.M)


def further_headers(files: Iterable[str], shown: Iterable[str]) -> dict[str, str]:
    """{name: text} of all headers that these files include, directly or not, except the shown
    ones."""
    texts: dict[str, str] = {}
    waiting = list(files)
    for path in waiting:
        if path not in texts and Path(TOP, path).exists():
            texts[path] = user_text.read(Path(TOP, path))
            waiting += INCLUDE.findall(texts[path])

    further = [path for path in texts if path.endswith(".h") and path not in shown]
    return {os.path.basename(path): texts[path] for path in further}
