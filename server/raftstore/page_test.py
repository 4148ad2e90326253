#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""The page /lab of bin/raftstore in a real browser, with real nodes."""

import contextlib
import functools
import json
import re
import signal
import subprocess
import sys
import urllib.request

from raftstore_test import Cluster, page
from testlib import PATIENCE, ROOT, equal, main, until

sys.path.insert(0, ROOT)
from lab.pages.browser.chromium import (
    CHROMIUM,
    Absent,
    playwright,
)

# For each node's row: is the middle of each column painted near the top, which only a leader
# reaches?
LEADS = """[...document.querySelectorAll(".node")].map((lane) => {
    const chart = document.getElementById("chart"), n = Number(chart.ariaValueMax), box = lane.getBoundingClientRect();
    const y = box.top - chart.getBoundingClientRect().top + box.height * 0.27;
    const isPainted = (i) => chart.getContext("2d").getImageData((i + 0.5) * chart.width / n, y, 1, 1).data[3] === 255;
    return Array.from({ length: n }, (_, i) => isPainted(i));
})"""


class Browser:
    def __init__(self, process):
        self.process = process

    def call(self, *call):
        print(json.dumps(call), file=self.process.stdin, flush=True)
        answer = json.loads(self.process.stdout.readline())
        equal([], answer["errors"], "errors of the page")
        return answer.get("result")

    def open(self, cluster, name):
        until(lambda: page(cluster, name, "/nodes"))
        self.call("goto", "http://127.0.0.1:%d/lab" % cluster.ports[name])

    def text(self, selector):
        script = (
            "[...document.querySelectorAll(%s)].map((e) => e.textContent).join('|')"
            % json.dumps(selector)
        )
        return self.call("evaluate", script)

    def wait_for(self, selector, pattern):
        try:
            until(lambda: re.search(pattern, self.text(selector)))
        except AssertionError as error:
            raise AssertionError(
                "%s shows %r, not %r" % (selector, self.text(selector), pattern)
            ) from error

    def wait_for_leaders(self, cluster, name):
        """Waits until the picture shows the leaders that the node reports."""

        def agrees():
            report = json.loads(page(cluster, name, "/ranges.json"))
            leaders = [r["leader"] for r in report["ranges"]]
            rows = [
                [node["id"] == leader for leader in leaders]
                for node in report["nodes"]
                if node["state"] != "removed"
            ]
            return all(leaders) and rows == self.call("evaluate", LEADS)

        until(agrees, "the picture shows other leaders than /ranges.json")


@contextlib.contextmanager
def browser(module):
    command = ["node", ROOT + "/server/raftstore/page_browser.mjs", module, CHROMIUM]
    with subprocess.Popen(
        command, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as process:
        yield Browser(process)


def in_browser(test):
    @functools.wraps(test)
    def run():
        try:
            module = playwright()
        except Absent as reason:
            print("skip: the page in a browser: %s" % reason)
            return
        with browser(module) as b:
            test(b)

    return run


def put(cluster, key, value):
    until(lambda: cluster.ctl("a", "put", key, value)[0] == 0)


def test_the_page_may_run_only_its_own_code():
    with Cluster() as c:
        until(lambda: page(c, "a", "/nodes"))
        with urllib.request.urlopen(
            "http://127.0.0.1:%d/lab" % c.ports["a"], timeout=PATIENCE
        ) as answer:
            policy = answer.headers["Content-Security-Policy"]
        assert re.fullmatch(
            r"default-src 'none'; script-src 'sha256-\S+'; style-src 'sha256-\S+'; base-uri 'none'; "
            r"form-action 'none'; frame-ancestors 'none'; connect-src 'self'",
            policy,
        ), policy


@in_browser
def test_ranges_split_and_keys_stay_text(b):
    """Each key overfills the last range, and has the smaller half of it. So it becomes a cut."""
    markup = "<img src=x onerror=alert(1)>"
    with Cluster("--range-bytes=1024") as c:
        put(c, "0", "v" * 1000)
        b.open(c, "a")
        b.wait_for("h2", "^1 range on 3 nodes$")
        put(c, markup, "v" * 900)
        b.wait_for("#event-log span", "A range split at the key “%s”" % re.escape(markup))
        for count, key in enumerate(("k" * 499 + "!", "键\u202e", b"\xff\x01z"), 3):
            put(c, key, "v" * (1000 - 50 * count - len(key)))
            b.wait_for("h2", "^%d ranges on 3 nodes$" % count)
        b.wait_for_leaders(c, "a")
        b.call("focus", "#chart")
        for press, keys in (
            ("Home", "below “%s”" % markup),
            ("End", r"from “\xff\x01z” on"),
            ("ArrowLeft", r"from “键\xe2\x80\xae” up to “\xff\x01z”"),
        ):
            b.call("keyboard.press", press)
            equal("Keys " + keys, b.text(".details b"))
        b.call("keyboard.press", "ArrowLeft")
        b.wait_for(".details", "from “k{13}…k{25}!”")
        equal(0, b.call("evaluate", "document.images.length"))
        b.call("keyboard.press", "l")
        b.wait_for("h2", "^3 个节点上有 5 个分片$")
        b.wait_for("#event-log span", "分裂")
        b.call("setViewportSize", {"width": 360, "height": 640})
        equal(360, b.call("evaluate", "document.documentElement.scrollWidth"))
        b.call("setViewportSize", {"width": 1920, "height": 1080})
        equal(1080, b.call("evaluate", "document.documentElement.scrollHeight"))


@in_browser
def test_a_node_is_killed_and_replaced(b):
    with Cluster("--initial-ranges=9", "--election-timeout=1000") as c:
        b.open(c, "a")
        b.wait_for(".node", r"^aleads \d\|bleads \d\|cleads [1-9]$")
        b.wait_for_leaders(c, "a")
        c.end("c", signal.SIGKILL)
        b.wait_for(".headline", "^Node c is downAll ranges are now led by")
        b.wait_for("#event-log span", r"took over the lead of \d+ ranges? from c\.")
        b.wait_for_leaders(c, "a")
        c.replace("c", "<i>d")
        b.wait_for("#event-log span", r"All ranges have moved from c to <i>d\.")
        b.wait_for("#event-log span", r"Node <i>d joined to replace c\.")
        b.wait_for(".node b", r"^a\|b\|<i>d$")
        b.wait_for("h2", "^9 ranges on 3 nodes$")
        b.wait_for_leaders(c, "a")
        b.call("hover", "#chart")
        b.wait_for(".details", "^Keys from “4” up to “5”.*voters a, b, and <i>d")


@in_browser
def test_a_new_node_shows_its_gaps(b):
    """At this pace, only the first ranges move while the test runs."""
    with Cluster("--initial-ranges=1000", "--move-bytes=1024", "--election-timeout=1000") as c:
        b.open(c, "a")
        b.wait_for(".node", r"^aleads \d+\|bleads \d+\|cleads \d+$")
        b.wait_for(".bar", "^Ranges10 per column$")
        c.end("c", signal.SIGKILL)
        c.replace("c", "d")
        b.wait_for(".headline", r"^Node d is replacing cMoved so far: [1-9]\d* of 1,000 ranges")
        b.open(c, "d")
        b.wait_for(".headline", r"Node d has only \d+ ranges?\.")
        b.call("focus", "#chart")
        b.call("keyboard.press", "End")
        b.wait_for(".details", "not on node d$")


@in_browser
def test_the_page_outlives_its_node(b):
    with Cluster("--initial-ranges=3", "--election-timeout=1000") as c:
        b.open(c, "a")
        b.wait_for("h2", "^3 ranges on 3 nodes$")
        c.processes["a"].send_signal(signal.SIGSTOP)
        b.wait_for("h2", "does not answer")
        c.processes["a"].send_signal(signal.SIGCONT)
        b.wait_for("h2", "^3 ranges on 3 nodes$")
        for name in "abc":
            c.end(name, signal.SIGKILL)
        b.wait_for("h2", "does not answer")
        c.start("a")
        b.wait_for(".headline", "^Too few nodes answerNode a can't reach a majority for 3 ranges")


if __name__ == "__main__":
    main(globals())
