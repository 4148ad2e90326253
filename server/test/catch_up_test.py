#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A member that starts lets clients in when it has all that was committed before."""

import http.client
import threading
import urllib.error
import urllib.request
from typing import Any, List

import testlib
from clusters.members import Cluster, Member, text
from testlib import b64, equal, free_port, thorough, until

OURS = ("ours", "ours", "ours")
LARGE = "x" * 700000


def first_answer(m: Member) -> str:
    """What it says of the key k, from its own data, as soon as it says anything."""
    replies: List[Any] = []

    def answers() -> bool:
        try:
            replies.append(m.ask("kv/range", key=b64("k"), serializable=True))
        except (OSError, http.client.HTTPException):
            return False
        return True
    until(answers, "it does not answer")
    return text(replies[0]["kvs"][0]["value"])


def test_the_first_answer_is_not_old():
    """Twice in a term: what the start before has put into the log is not taken for this one's."""
    with Cluster(OURS) as c:
        c.settle()
        away = c.followers()[0]
        writer = next(m for m in c.members if m is not away)
        for value in ("one", "two"):
            away.kill()
            for _ in range(5):
                writer.put("large", LARGE)
            writer.put("k", value)
            away.start(others=c.members)
            equal(value, first_answer(away))


def test_without_a_quorum():
    """As etcd: whoever asks waits, the pages for observers are there, and a signal ends it."""
    with Cluster(OURS) as c:
        c.settle()
        lone, *others = c.members
        lone.put("k", "old")
        lone.kill()
        others[0].put("k", "new")
        for m in others:
            m.kill()
        observed = "http://127.0.0.1:%d" % free_port()
        lone.flags = ["--listen-metrics-urls", observed, "--election-timeout=250"]
        lone.start(others=c.members)
        answers: List[str] = []
        asks = threading.Thread(target=lambda: answers.append(first_answer(lone)))
        asks.start()
        until(lambda: lone.log().count("is starting a new election") >= 5, "it does not look for others")
        with urllib.request.urlopen(observed + "/metrics", timeout=testlib.PATIENCE) as page:
            assert b"\netcd_server_has_leader 0\n" in page.read()
        try:
            urllib.request.urlopen(observed + "/health", timeout=testlib.PATIENCE)
            raise AssertionError("it is healthy")
        except urllib.error.HTTPError as e:
            equal(503, e.code)
        lone.stop()
        equal(0, lone.proc.returncode, lone.log()[-3000:])
        lone.start(others=c.members)
        for m in others:
            m.start(others=c.members)
        asks.join()
        equal(["new"], answers)


@thorough("it compares durations")
def test_a_short_deadline_behind_long_ones():
    """A quorum is lost. Who can wait for one second only is told then, whoever else waits."""
    with Cluster(OURS) as c:
        c.settle()
        lone, *others = c.members
        for m in others:
            m.kill()
        until(lambda: lone.leader_id() == "0", "it still has a leader")
        long = [threading.Thread(target=lone.http, args=("/v3/" + path, body)) for path, body in REQUESTS]
        for thread in long:
            thread.start()
        for path, body in REQUESTS:
            took = until(lambda p=path, b=body: lone.http("/v3/" + p, b, headers={"Grpc-Timeout": "1S"}))
            assert took < 3, (path, took)
        for thread in long:
            thread.join()


REQUESTS = [("kv/put", '{"key": "aw=="}'), ("kv/range", '{"key": "aw=="}'), ("lease/grant", '{"TTL": 60}'),
            ("lease/timetolive", '{"ID": 1}'), ("kv/lease/revoke", '{"ID": 1}'), ("lease/keepalive", '{"ID": 1}'),
            ("lock/lock", '{"name": "bA=="}'), ("auth/user/list", "{}"), ("cluster/member/list", "{}")]


if __name__ == "__main__":
    testlib.main(globals())
