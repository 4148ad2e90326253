#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""/metrics beside that of etcd 3.5.16 (Debian 13's): what it has, ours has, with the same type,
text, labels and buckets, but for what is not here.

    metrics_test.py [WORD...]        REAL=/path/of/etcd asks one of that release anew"""

import re

import testlib
from clusters.members import Cluster
from testlib import OURS, REAL, Server, b64, equal, thorough, until

RECORDS = testlib.records_of_debian_13(__file__)

# What is another's, or of a part that is not here.
ABSENT = re.compile(
    "|".join(
        (
            r"go_|promhttp_",  # of Go and its library
            r"etcd_debugging_disk_backend_commit_(rebalance|spill|write)",  # steps of bbolt: LMDB has others
            r"etcd_debugging_store_|etcd_grpc_proxy_",  # the v2 store and the proxy
        )
    )
)


def shape(text):
    """Of each metric, all but the values: type, text, names of labels, bounds."""
    found = {}
    for line in text.splitlines():
        about = re.match(r"# (HELP|TYPE) (\S+) (.*)", line)
        if about:
            found.setdefault(about[2], {})[about[1]] = about[3]
            continue
        name, labels = re.match(r"(\w+)(?:\{(.*)\})? ", line).groups()
        family = found.get(name) or found[re.sub("_(bucket|sum|count)$", "", name)]
        pairs = dict(re.findall(r'(\w+)="([^"]*)"', labels or ""))
        if "le" in pairs and pairs["le"] not in family.setdefault("bounds", []):
            family["bounds"].append(pairs["le"])
        family["labels"] = sorted(set(family.get("labels", [])) | set(pairs))
    return {name: family for name, family in found.items() if not name.startswith("go_")}


def use(server):
    """The same for both: some calls, over JSON."""
    server.put("a", "1")
    server.range("a")
    server.post("/v3/lease/grant", {"TTL": 100000})
    server.post("/v3/kv/txn", {"success": [{"request_range": {"key": b64("a")}}]})
    server.http("GET", "/health")
    server.http("GET", "/readyz")


def lone(binary, *args):
    with Server(binary, list(args)) as s:
        use(s)
        return shape(s.http("GET", "/metrics")[2])


def cluster(binary):
    """The leader of three, when it has asked the others how long they take, and has lost one of
    them."""
    asked = re.compile(r"(?m)^etcd_network_peer_round_trip_time_seconds_count.* [1-9]")
    with Cluster(3 * ("ours" if binary == OURS else "3.5",)) as c:
        leader = c.leader()
        leader.put("a", "1")

        def text():
            return leader.http("/metrics")[1]

        until(lambda: len(asked.findall(text())) == 2, "nobody is asked")
        c.followers()[0].kill()
        for name in ("disconnected_peers", "peer_sent_failures"):
            until(lambda name=name: "etcd_network_%s_total{" % name in text(), "nobody is missed")
        return shape(text())


def compare(what, ask):
    """Ours has all that etcd has, and says of it the same."""
    want = RECORDS.answer(what, lambda: ask(REAL))
    got = ask(OURS)
    for name, family in want.items():
        if not ABSENT.match(name):
            equal(family, got.get(name), name)


def test_lone_member():
    compare("lone", lone)


def test_extensive():
    compare("extensive", lambda binary: lone(binary, "--metrics=extensive"))


@thorough("members ask each other every few seconds")
def test_one_of_three():
    compare("cluster", cluster)


if __name__ == "__main__":
    testlib.main(globals())
