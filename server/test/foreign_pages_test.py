# SPDX-License-Identifier: Apache-2.0
# needs: bin/raftstore
# exclusive: pages
# reads: pages
"""Web pages of other sites get nothing from a server. Its own pages, and clients without a browser,
notice nothing."""

import json
import re
import socket

from server.raftstore.raftstore_test import Cluster
from server.test import http1, testlib
from server.test.browser_testing import in_browser
from server.test.testlib import Server, b64, equal, thorough
from server.test.web_socket import WebSocket

BROWSER = {"User-Agent": "Mozilla/5.0"}
KEY = json.dumps({"key": b64("key")})
FOREIGN = (
    {"Origin": "https://news.example"},
    {"Origin": "null"},
    {"Origin": "http://localhost.news.example"},
    {"Origin": "http://192.0.2.1"},
    {"Origin": "http://intranet", "Sec-Fetch-Site": "cross-site"},
    {"Origin": "http://rebound.example:2379", "Host": "rebound.example:2379"},
)
OWN = (
    {},
    {"Origin": "http://localhost:8000"},
    {"Origin": "http://[::1]:2379"},
    {"Origin": "http://192.0.2.1:2379", "Host": "192.0.2.1:2379"},
    {"Origin": f"http://{socket.gethostname()}", "Host": socket.gethostname()},
    {"Origin": "https://proxy.example", "Sec-Fetch-Site": "same-origin"},
)
OWN_NAMES = (
    {"Host": "etcd.default.svc:2379"},
    {"Origin": "http://container:2379", "Host": "container:2379"},
    {"Origin": "https://proxy.example", "Host": "proxy.example"},
    {"Origin": "http://etcd.example:99", "Host": "etcd.example:99"},
    {"Origin": "http://etcd.example:2379"},
)


def status_of_events(s, headers):
    connection = http1.send(s.url + "/lab/events", headers=headers)
    status = connection.getresponse().status
    connection.close()
    return status


def test_only_foreign_pages_are_refused():
    with Server(args=["--lab-page", "--advertise-client-urls=http://etcd.example:2379"]) as s:
        s.put("key", "secret")
        for headers in FOREIGN:
            equal(403, s.http("POST", "/v3/kv/deleterange", KEY, headers=headers)[0], headers)
            equal(403, s.http("GET", "/members", port=s.peer_port, headers=headers)[0], headers)
            equal(403, s.http("POST", "/raft", "", port=s.peer_port, headers=headers)[0], headers)
        for headers in OWN + OWN_NAMES:
            answer = s.http("POST", "/v3/kv/range", KEY, headers=BROWSER | headers)
            assert b64("secret") in answer.text, (headers, answer)

        rebound = {"Host": "rebound.example"}  # a GET to the page's own host has no Origin
        equal(403, status_of_events(s, BROWSER | rebound))
        equal(403, status_of_events(s, {"Accept-Language": ""} | rebound))
        equal(200, status_of_events(s, rebound))
        equal(200, status_of_events(s, BROWSER))

        for origin, status in ("https://news.example", "403"), ("http://x", "101"):
            with WebSocket(s.port, "/v3/watch", f"Origin: {origin}\r\n") as w:
                equal(status, w.head.split()[1], origin)


def test_the_advised_flag_lets_a_page_in():
    page = {"Origin": "https://ui.example"}
    with Server() as s:
        advice = s.http("POST", "/v3/kv/range", KEY, headers=page).text
        s.stop()
        s.args = re.findall(r"--cors=\S+", advice)
        s.start()
        equal(200, s.http("POST", "/v3/kv/range", KEY, headers=page).status)
        equal(403, s.http("POST", "/v3/kv/range", KEY, headers=FOREIGN[0]).status)


def test_raftstore_refuses_only_foreign_pages():
    with Cluster(names="ab") as cluster:
        cluster.must("a", "put", "key", "secret")
        peer_url = cluster.urls.split(",")[0].removeprefix("a=")
        for headers in FOREIGN:
            equal(403, http1.request(cluster.url("a", "/backup"), None, headers).status, headers)
            equal(403, http1.request(peer_url + "/raft", "", headers).status, headers)
        for headers in OWN:
            equal(200, http1.request(cluster.url("a", "/ranges"), None, headers).status, headers)


@thorough("needs a browser")
@in_browser
def test_in_a_browser(tab):
    """The foreign site is a second server, on another address."""
    site = f"http://127.0.0.2:{testlib.free_port()}"
    with Server() as s, Server(args=["--listen-metrics-urls=" + site]):
        s.put("key", "secret")
        post = f"""fetch("{s.url}/v3/kv/deleterange", {{method: "POST", body: '{KEY}'}})
            .then((answer) => answer.status, () => "refused")"""
        watch = f"""new Promise((done) => {{
            const socket = new WebSocket("ws://127.0.0.1:{s.port}/v3/watch");
            socket.onopen = () => done("open");
            socket.onclose = () => done("refused");
        }})"""
        for page, results, count in (
            (site, ["refused", "refused"], "1"),
            (s.url, [200, "open"], None),
        ):
            tab.call("goto", page + "/health")
            equal(results, [tab.call("evaluate", script) for script in (post, watch)], page)
            equal(count, s.range("key")[1].get("count"), page)


if __name__ == "__main__":
    testlib.main(globals())
