# SPDX-License-Identifier: Apache-2.0
"""The course `blanks` in the lab's web page (lab/pages/site/courses.py)."""

from typing import Any

from lab.grader.student.hint import read_hints
from lab.pages.site.courses import LANGS, read, step_of, to_html


def texts(course: Any) -> dict[str, Any]:
    return {"steps": [step_of(step, {lang: read(f"{step.folder}/guide.{lang}.md").decode() for lang in LANGS},
                              {lang: [to_html(text) for _, text in sorted(read_hints(step, lang).items())]
                               for lang in LANGS}) for step in course.table]}
