# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site-verdicts
"""Takes each course's solution through the page: it is opened there, saved to hand in, and graded
as a part of Moodle's download.

    [SITE=dir] python3 -m lab.pages.site.test.hand_in_test"""

import csv
import subprocess
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from lab.grader.steps import TOP
from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import Event, main, outcome, sequence
from lab.pages.site.test.browser_testing import as_file, built_site, in_chromium, served
from lab.teacher.gradebook.evidence_test import tasks


def works(scratch: Path) -> Iterator[dict[str, Any]]:
    """The works of hand_in_browser.mjs. Each course has its own download."""
    for course, _, solution in tasks():
        name = course.python if course.python in solution else course.name
        compressed = scratch / f"{name}.zip"
        with zipfile.ZipFile(compressed, "w", zipfile.ZIP_DEFLATED) as archive:
            for path, text in solution.items():
                archive.writestr(f"my work/{path}", text)
        yield {
            "course": name,
            "files": {Path(path).name: text for path, text in solution.items()},
            "folder": str(scratch / name / "code" / "Ada Quill_1_assignsubmission_file"),
            "compressed": str(compressed),
            "title": f"RaftLab code: {course.name}",
            "points": str(sum(step.points for step in course.table)),
        }


def graded(scratch: Path, work: dict[str, Any]) -> Iterator[Event]:
    name = f"the download of {work['course']} gets all points"
    yield Event("run", name)
    folder = scratch / work["course"]
    (folder / "list.csv").write_text("Name\nAda Quill\n", encoding="utf-8")
    command = [f"{TOP}/raftLab_test.sh", "--grade", "--class", "list.csv", "code"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    with open(folder / "grades.csv", encoding="utf-8-sig") as file:
        (row,) = csv.DictReader(file)
    is_right = done.returncode == 0 and row.get(work["title"]) == work["points"]
    yield outcome(name, "" if is_right else f"{row}\n{done.stdout}{done.stderr}")


def handed_in(scratch: Path) -> Iterator[Event]:
    playwright()  # without a browser, build nothing
    all_works = list(works(scratch))
    with served(built_site()) as address:
        yield from in_chromium("hand_in_browser.mjs", address, as_file(scratch, all_works))
    for work in all_works:
        yield from graded(scratch, work)


if __name__ == "__main__":
    main("handing in from the page", lambda scratch: sequence("hand in", handed_in(scratch)))
