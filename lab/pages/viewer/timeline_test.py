#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: timeline-page
# exclusive: pages
"""Tests how the timeline's page is built, and how it behaves in a browser. The last line is "N passed, M failed".

The browser is Debian's Chromium, driven by Playwright (../browser), which npm installs into build/browser. If either
is not available, the tests that need it are skipped with a message. The gate uses no browser."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.dirname(os.path.dirname(os.path.dirname(HERE)))
BUILD = os.environ.get("BUILD", "build")
sys.path[0] = TOP

from lab.base import testing  # noqa: E402 (the path comes first)
from lab.pages import bundle  # noqa: E402
from lab.pages.browser.chromium import playwright  # noqa: E402
from lab.pages.browser.testing import main, on_pages  # noqa: E402
from lab.sim.test import wrong_raft  # noqa: E402


# ---- Runs for the browser, which build/sim makes from schedules ----

QUIET = "set voters {voters}\nrun 12\nput 1 c1 a=5\nget 2 c2 a\nrun 6\n"
TROUBLE = QUIET + "crash 2\ncut 1->3\nput 1 c1 b=6\nrun 8\nrestart 2\nheal 1->3\ncompact 1\nrun 12\n"
VOTE = "\t\tr->election_elapsed = 0;\n\t\tr->vote = m->from;\n"
BAD = '</script><img src=x onerror="window.hacked=1"><script>window.hacked=1</script><!--<script>'


def two_leaders(*voters):
    """The actions that make nodes 1 and 2 lead in one term, if these voters forget their votes."""
    votes = "".join(f"deliver {{n}}->{v} MsgVote\ndeliver {v}->{{n}} MsgVoteResp\n" for v in voters)
    return "crash 1\ncrash 2\nrestart 1\nrestart 2\n" + "".join(
        f"campaign {n}\ndrop {n}->{3 - n} MsgVote\n{votes.format(n=n)}" for n in (1, 2))


class Player:
    """build/sim of a raft that does not remember its votes."""

    def __init__(self, folder):
        self.folder = pathlib.Path(folder)
        wrong_raft.make(f"{BUILD}/sim")
        text = wrong_raft.replaced(wrong_raft.read_raft(), VOTE, VOTE.partition("\n")[0] + "\n")
        wrong_raft.link(text, self.folder / "sim")

    def play(self, schedule, voters=3, fails=False):
        """The run, as the page shows it."""
        program, written, page = (self.folder / name for name in ("sim", "run.sim", "run.html"))
        written.write_text(schedule.format(voters=voters), encoding="utf-8")
        wrong_raft.run([program, "--replay", written, "--trace", page], status=int(fails))
        return json.loads(re.search(r'id="run">(.*?)</script>', page.read_text(encoding="utf-8"), re.S)[1])


def runs(player):
    """The runs that the browser opens, by name."""
    good, failed = player.play(TROUBLE), player.play(TROUBLE + two_leaders(3), fails=True)
    event = failed["failure"]["event"]
    voted = next(e for e in reversed(failed["events"]) if any("cast MsgVote" in line[1] for line in e.get("l", [])))
    voted["l"].append([voted["l"][0][0], "a note", 1])
    story = [{"e": e, "t": f"this is event {e}"} for e in range(5, 150, 7)]
    forgetful = json.loads(json.dumps(good))
    for e in forgetful["events"]:
        e.get("s", {}).pop("vote", None)
    return {"failed": failed, "failed5": player.play(TROUBLE + two_leaders(3, 4), 5, True),
            "good": dict(good, about={"en": "Watch how a leader is elected.", "zh": "请看 leader 如何选出。"}),
            "nine": player.play("set learners 2\n" + TROUBLE, 7),
            "one": player.play("set voters 1\nrun 30\nput 1 c1 a=5\n"),
            "election": player.play("set election-tick 4\ntick 1 x8\n"), "empty": EMPTY, "hostile": hostile(failed),
            "forgetful": dict(forgetful, open={"e": 40, "a": "time"}, story={"en": story, "zh": story}),
            "astray": dict(failed, left={"event": event - 3, "steps": [["Election Step5", 17]],
                                         "reference": {"en": "node 2 says no", "zh": "节点 2 反对"},
                                         "yours": {"en": "node 2 says yes", "zh": "节点 2 赞成"}}),
            "big": player.play("set voters {voters}\nrun 3900\n", 5)}


EMPTY = {"format": 1, "title": {"en": "", "zh": ""}, "command": "", "tick": 1000, "options": {}, "nodes": [], "end": 0,
         "events": [], "messages": [], "ops": [], "failure": None, "story": {"en": [], "zh": []}}


def hostile(run):
    """Returns the run with texts that try to inject markup."""
    run = json.loads(json.dumps(run))
    run.update(title={"en": BAD, "zh": BAD}, about={"en": BAD, "zh": BAD}, source={"path": BAD, "text": f"{BAD}\n{'x' * 5000}"},
               command=f"build/sim --replay '{BAD}' \"$(true)\"")
    run["failure"].update(detail=BAD, property="__proto__")
    run["story"]["en"][0]["t"] = run["events"][5]["x"] = run["events"][6]["k"] = run["messages"][0]["y"] = BAD
    run["options"][BAD] = 1
    run["events"][5]["l"] = [[4, BAD, 1], [99999, "far " * 900, 1], [0, "\u202eright to left\u0000\n\ttab", 0]]
    run["events"][7].setdefault("s", {})["log"] = {"from": 2, "cells": [[1, BAD]]}
    return run


def page_of(text):
    """The page around a text that should be a run."""
    head, tail = bundle.page()
    return head + text.replace("<", "\\u003c") + tail


class Page(unittest.TestCase):
    """The page, as text."""

    def test_it_asks_for_nothing(self):
        page = page_of("null")
        for what in ("http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'", "lang=\"en\""):
            self.assertIn(what, page)
        for what in ("@import", "url(", " src=", "<link", "@STYLE", "@SCRIPT", "@RUN"):
            self.assertNotIn(what, page)

    def test_a_name_in_two_modules_is_refused(self):
        with tempfile.TemporaryDirectory() as folder:
            shutil.copytree(bundle.VIEWER, folder, dirs_exist_ok=True)
            with open(os.path.join(folder, "hash.js"), "a", encoding="utf-8") as file:
                file.write("const niceStep = 1;\n")
            before, bundle.VIEWER = bundle.VIEWER, folder
            try:
                with self.assertRaisesRegex(bundle.Broken, "niceStep"):
                    bundle.script()
            finally:
                bundle.VIEWER = before

    def test_events_are_told_in_both_languages(self):
        """A sentence and its translation have the same placeholders."""
        told = re.findall(r'^\t"([^"]+)": \["([^"]+)", "([^"]+)"\],$', bundle.words(), re.M)
        self.assertEqual(bundle.read("event_words.inc", bundle.TIMELINE).count('\n{"'), len(told))
        for name, en, zh in told:
            self.assertEqual(set(re.findall(r"\{\d\}", en)), set(re.findall(r"\{\d\}", zh)), name)

    def test_a_course_without_blanks_has_none_that_are_empty(self):
        before, bundle.tree_blanks.TABLE = bundle.tree_blanks.TABLE, "/nowhere/steps.tsv"
        try:
            self.assertEqual({"student": False, "empty": []}, json.loads(bundle.blanks()))
        finally:
            bundle.tree_blanks.TABLE = before

    def test_the_program_writes_the_same_page(self):
        subprocess.run(["make", "-s", "-C", TOP, f"BUILD={BUILD}", "timeline-page"], check=True,
                       env={k: v for k, v in os.environ.items() if not k.startswith("MAKE")})
        run = json.dumps({"title": BAD, "about": "节点\u0000\n"}, ensure_ascii=False)
        written = subprocess.run([os.path.join(TOP, BUILD, "timeline-page")], input=run.encode(), stdout=subprocess.PIPE, check=True)
        self.assertEqual(written.stdout.decode(), page_of(run))


@testing.thorough("it needs a browser")
def viewer_in_browser(folder):
    """Runs timeline_browser.mjs on its runs."""
    playwright()  # without a browser, build nothing
    texts = {name: json.dumps(run) for name, run in runs(Player(folder)).items()}
    texts |= {"nothing": "null", "cut-off": texts["good"][:5000], "other": '{"format": 2}',
              "nobody": texts["good"].replace('"nodes": [1, 2, 3]', '"nodes": [7]')}
    for name, text in texts.items():
        with open(os.path.join(folder, f"{name}.html"), "w", encoding="utf-8") as file:
            file.write(page_of(text))
    return on_pages(pathlib.Path(HERE, "timeline_browser.mjs"), folder)


if __name__ == "__main__":
    main("the timeline in a browser", viewer_in_browser)
