# SPDX-License-Identifier: Apache-2.0
"""The course `functions` in the lab's web page (lab/pages/site/courses.py)."""

import itertools
import os
from typing import Any

from lab.courses.functions.case import PARTS
from lab.courses.functions.source import read_texts
from lab.pages.site.courses import LANGS, begin_of, beside, step_of, to_html


def texts(course: Any) -> dict[str, Any]:
    said = {lang: read_texts(lang) for lang in LANGS}
    numbers = {part: itertools.count(1) for part in PARTS}
    steps = [step_of(one, {lang: said[lang][one.id][0] for lang in LANGS},
                     {lang: [to_html(text) for text in said[lang][one.id][1:]] for lang in LANGS},
                     file=os.path.basename(one.file), group=one.part, row=one.part.upper(),
                     label=str(next(numbers[one.part]))) for one in course.table]
    return {"steps": steps, "begin": {lang: to_html(begin_of(course, lang, "raft/rawnode.c")) for lang in LANGS},
            "beside": beside(["raft/raft.h", "raft/raft_internal.h", "raft/extra/app.h", "raft/extra/multi.h"])}
