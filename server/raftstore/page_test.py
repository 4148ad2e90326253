# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: pages
# reads: pages
"""The page /lab of bin/raftstore in a real browser, with real nodes."""

import json
import re
import signal

from server.raftstore.raftstore_test import Cluster, page
from server.test import http1
from server.test.browser_testing import in_browser
from server.test.testlib import equal, main, until

# For each node's row: is the middle of each column painted near the top, which only a leader
# reaches?
LEADS = """[...document.querySelectorAll(".node")].map((lane) => {
    const chart = document.getElementById("chart");
    const columns = Number(chart.ariaValueMax);
    const box = lane.getBoundingClientRect();
    const y = box.top - chart.getBoundingClientRect().top + box.height * 0.27;
    return Array.from({ length: columns }, (_, column) => {
        const x = (column + 0.5) * chart.width / columns;
        const alpha = chart.getContext("2d").getImageData(x, y, 1, 1).data[3];
        return alpha === 255;
    });
})"""


def open_page(tab, cluster, name):
    until(lambda: page(cluster, name, "/nodes"))
    tab.call("goto", cluster.url(name, "/lab"))


def wait_for_leaders(tab, cluster, name):
    """Waits until the picture shows the leaders that the node reports."""

    def agrees():
        report = json.loads(page(cluster, name, "/ranges.json"))
        leaders = [each["leader"] for each in report["ranges"]]
        rows = []
        for node in report["nodes"]:
            if node["state"] != "removed":
                rows.append([node["id"] == leader for leader in leaders])
        return all(leaders) and rows == tab.call("evaluate", LEADS)

    until(agrees, "the picture shows other leaders than /ranges.json")


def put(cluster, key, value):
    until(lambda: cluster.ctl("a", "put", key, value)[0] == 0)


def test_the_page_may_run_only_its_own_code():
    with Cluster() as cluster:
        until(lambda: page(cluster, "a", "/nodes"))
        answer = http1.request(cluster.url("a", "/lab"))
        equal(200, answer.status)
        policy = answer.headers["Content-Security-Policy"]
        expected = (
            r"default-src 'none'; script-src 'sha256-\S+'; style-src 'sha256-\S+'; "
            r"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; connect-src 'self'"
        )
        assert re.fullmatch(expected, policy), policy


@in_browser
def test_ranges_split_and_keys_stay_text(tab):
    """Each key overfills the last range, and has the smaller half of it. So it becomes a cut."""
    markup = "<img src=x onerror=alert(1)>"
    with Cluster("--range-bytes=1024") as cluster:
        put(cluster, "0", "v" * 1000)
        open_page(tab, cluster, "a")
        tab.wait_for("h2", "^1 range on 3 nodes$")

        put(cluster, markup, "v" * 900)
        tab.wait_for("#event-log span", f"A range split at the key “{re.escape(markup)}”")
        for count, key in enumerate(("k" * 499 + "!", "键\u202e", b"\xff\x01z"), 3):
            put(cluster, key, "v" * (1000 - 50 * count - len(key)))
            tab.wait_for("h2", f"^{count} ranges on 3 nodes$")
        wait_for_leaders(tab, cluster, "a")

        tab.call("focus", "#chart")
        for press, keys in (
            ("Home", f"below “{markup}”"),
            ("End", r"from “\xff\x01z” on"),
            ("ArrowLeft", r"from “键\xe2\x80\xae” up to “\xff\x01z”"),
        ):
            tab.call("keyboard.press", press)
            equal("Keys " + keys, tab.text(".details b"))
        tab.call("keyboard.press", "ArrowLeft")
        tab.wait_for(".details", "from “k{13}…k{25}!”")
        equal(0, tab.call("evaluate", "document.images.length"))

        tab.call("keyboard.press", "l")
        tab.wait_for("h2", "^3 个节点上有 5 个分片$")
        tab.wait_for("#event-log span", "分裂")

        tab.call("setViewportSize", {"width": 360, "height": 640})
        equal(360, tab.call("evaluate", "document.documentElement.scrollWidth"))
        tab.call("setViewportSize", {"width": 1920, "height": 1080})
        equal(1080, tab.call("evaluate", "document.documentElement.scrollHeight"))


@in_browser
def test_small_and_large_windows(tab):
    with Cluster("--initial-ranges=9", "--election-timeout=1000") as cluster:
        open_page(tab, cluster, "a")
        tab.wait_for("h2", "^9 ranges on 3 nodes$")
        equal([], tab.call("faults", ["h2", ".node"]))


@in_browser
def test_a_node_is_killed_and_replaced(tab):
    with Cluster("--initial-ranges=9", "--election-timeout=1000") as cluster:
        open_page(tab, cluster, "a")
        tab.wait_for(".node", r"^aleads \d\|bleads \d\|cleads [1-9]$")
        wait_for_leaders(tab, cluster, "a")

        cluster.end("c", signal.SIGKILL)
        tab.wait_for(".headline", "^Node c is downAll ranges are now led by")
        tab.wait_for("#event-log span", r"took over the lead of \d+ ranges? from c\.")
        wait_for_leaders(tab, cluster, "a")

        cluster.replace("c", "<i>d")
        tab.wait_for("#event-log span", r"All ranges have moved from c to <i>d\.")
        tab.wait_for("#event-log span", r"Node <i>d joined to replace c\.")
        tab.wait_for(".node b", r"^a\|b\|<i>d$")
        tab.wait_for("h2", "^9 ranges on 3 nodes$")
        wait_for_leaders(tab, cluster, "a")
        tab.call("hover", "#chart")
        tab.wait_for(".details", "^Keys from “4” up to “5”.*voters a, b, and <i>d")


@in_browser
def test_a_new_node_shows_its_gaps(tab):
    """At this pace, only the first ranges move while the test runs."""
    with Cluster(
        "--initial-ranges=1000", "--move-bytes=1024", "--election-timeout=1000"
    ) as cluster:
        open_page(tab, cluster, "a")
        tab.wait_for(".node", r"^aleads \d+\|bleads \d+\|cleads \d+$")
        tab.wait_for(".bar", "^Ranges10 per column$")

        cluster.end("c", signal.SIGKILL)
        cluster.replace("c", "d")
        tab.wait_for(".headline", r"^Node d is replacing cMoved so far: [1-9]\d* of 1,000 ranges")

        open_page(tab, cluster, "d")
        tab.wait_for(".headline", r"Node d has only \d+ ranges?\.")
        tab.call("focus", "#chart")
        tab.call("keyboard.press", "End")
        tab.wait_for(".details", "not on node d$")


@in_browser
def test_the_page_outlives_its_node(tab):
    with Cluster("--initial-ranges=3", "--election-timeout=1000") as cluster:
        open_page(tab, cluster, "a")
        tab.wait_for("h2", "^3 ranges on 3 nodes$")

        cluster.processes["a"].send_signal(signal.SIGSTOP)
        tab.wait_for("h2", "does not answer")
        cluster.processes["a"].send_signal(signal.SIGCONT)
        tab.wait_for("h2", "^3 ranges on 3 nodes$")

        for name in "abc":
            cluster.end(name, signal.SIGKILL)
        tab.wait_for("h2", "does not answer")
        cluster.start("a")
        tab.wait_for(".headline", "^Too few nodes answerNode a can't reach a majority for 3 ranges")


if __name__ == "__main__":
    main(globals())
