#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests the student's five nodes in the lab's page: the ten steps one after the other, and some wrong answers.

    [SITE=dir] [PICTURES=dir] nodes_test.py [WORDS]

WORDS select tests by name. SITE is a site that is already built. PICTURES gets a screenshot after each test. The last
line is "N passed, M failed"."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from lab.grader.courses import FIRST  # noqa: E402 (the path comes first)
from lab.grader.reference import Reference  # noqa: E402
from lab.pages.site.site_test import HERE, TOP, make_site, serve, tried  # noqa: E402
from lab.quality.filling import read_fillings  # noqa: E402
from lab.timeline.timeline_test import CHROMIUM, Absent, playwright  # noqa: E402

# The wrong answers, each with the last step that is filled in beside it.
WRONG = {"e1-timeout-advanced": "e1", "e2-missing-semicolon": "e2", "e3-vote-before-reset": "e6", "e5-null": "e5",
         "e6-prints-for-ever": "e6", "r4-no-try": "r4"}


def texts() -> dict[str, str]:
    """A raft.c for each step, with the solution up to that step, and one for each wrong answer."""
    reference = Reference.load()
    ids = [step.id for step in reference.source.table]
    solved = {last: {id_: reference.texts[id_] if id_ in ids[:n + 1] else "" for id_ in ids}
              for n, last in enumerate(ids)}
    wrong = {filling.name: solved[WRONG[filling.name]] | {filling.step: filling.text}
             for filling in read_fillings(TOP, reference.source.table) if filling.name in WRONG}
    return {name: reference.source.graft(blanks) for name, blanks in (solved | wrong).items()}


def main() -> int:
    """The exit status."""
    results = []
    try:
        module = playwright()
        with tempfile.TemporaryDirectory() as scratch:
            site, listed = os.environ.get("SITE") or os.path.join(scratch, "site"), pathlib.Path(scratch, "texts.json")
            if site.startswith(scratch):
                os.environ["COURSES"] = FIRST
                make_site(site)
            listed.write_text(json.dumps(texts()), encoding="utf-8")
            server = serve(site)
            argv = ["node", os.path.join(HERE, "nodes_browser.mjs"), module, CHROMIUM, str(listed),
                    f"http://127.0.0.1:{server.server_port}/", *sys.argv[1:]]
            with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as browser:
                results = [tried(json.loads(line)) for line in browser.stdout]
            server.shutdown()
            results.append(tried({"name": "the browser", "wrong": "" if browser.returncode == 0 else "it ended early"}))
    except Absent as why:
        print(f"skip: the student's nodes in a browser: {why}")
    print(f"{sum(results)} passed, {len(results) - sum(results)} failed")
    return not all(results)


if __name__ == "__main__":
    sys.exit(main())
