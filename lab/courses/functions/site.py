# SPDX-License-Identifier: Apache-2.0
"""The course `functions` in the lab's web page (lab/pages/site/courses.py)."""

import os
from typing import Any

from lab.courses.functions.source import PARTS, read_texts
from lab.pages.site.courses import LANGS, begin_of, beside, step_of
from lab.pages.site.headers import further_headers
from lab.pages.site.markdown import to_html

NAMES = {
    "2aa": ("Election", "选举"),
    "2ab": ("Log", "日志"),
    "2ac": ("Ready", "Ready"),
    "2b": ("Application", "应用程序"),
    "2c": ("Snapshots", "快照"),
    "3a": ("Members", "成员"),
    "3b": ("Many groups", "许多组"),
}
HEADERS = ["raft/raft.h", "raft/raft_internal.h", "raft/extra/app.h", "raft/extra/multi.h"]


def texts(course: Any) -> dict[str, Any]:
    descriptions = {lang: read_texts(lang) for lang in LANGS}
    steps = []
    for function in course.table:
        guides = {}
        hints = {}
        for lang in LANGS:
            guide, *levels = descriptions[lang][function.id]
            guides[lang] = guide
            hints[lang] = [to_html(text) for text in levels]
        file = os.path.basename(function.file)
        steps.append(step_of(function, guides, hints, file=file, part=function.part))

    parts = [{"id": part, "label": part.upper(), "name": NAMES[part]} for part in PARTS]
    return {
        "steps": steps,
        "parts": parts,
        "begin": {lang: to_html(begin_of(course, lang, "raft/rawnode.c")) for lang in LANGS},
        "beside": beside(HEADERS),
        "further": further_headers(course.files, HEADERS),
    }
