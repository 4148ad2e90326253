# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Tests the stepper in a browser, on a raft.c with a mistake in each step.

The test builds a site that has only the first course."""

from collections.abc import Iterator
from pathlib import Path

from lab.grader import courses
from lab.grader.steps import TOP
from lab.mutants.blank_answers import read_blank_answers
from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import Event, main, sequence
from lab.pages.site.test.browser_testing import as_file, in_chromium, make, served

# Each answer, and the editor's note on it.
NOTES = {
    "e1-counted-twice": "This line changed r->election_elapsed from 0 to 2",
    "e2-until-it-leads": "The loop in line",
    "e3-vote-before-reset": "This line changed r->vote from node 3 to nobody",
    "e4-term-read-too-early": "This line set term to 5 instead of 6",
    "e5-own-term": "This line sent a MsgPreVoteResp in which term is 4 instead of 5",
    "e6-no-broadcast": "No line sent entry 3 to node 2",
    "r1-index-too-low": "This line set es[0].index to 3 instead of 4",
    "r2-heartbeat": "This line sent a MsgHeartbeat to node 2",
    "r3-crash": "A crash",
    "r4-negated": "No line sent a MsgApp with commit 3 to node 2",
}


def tests(scratch: Path) -> Iterator[Event]:
    playwright()  # without a browser, build nothing
    course = courses.make(courses.FIRST)
    reference = course.reference()
    answers = [answer for answer in read_blank_answers(TOP, course.table) if answer.name in NOTES]
    given = {
        "course": course.name,
        "text": reference.source.graft({answer.step: answer.text for answer in answers}),
        "empty": reference.source.emptied(),
        "notes": {answer.step: NOTES[answer.name] for answer in answers},
    }
    make("site", f"OUT={scratch}/site", "COURSES=" + course.name)
    with served(f"{scratch}/site") as address:
        events = in_chromium("stepper_browser.mjs", as_file(scratch, given), address)
        yield from sequence("stepper", events)


if __name__ == "__main__":
    main("the stepper in a browser", tests)
