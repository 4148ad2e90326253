# SPDX-License-Identifier: Apache-2.0
"""The page /lab. It exists only with --lab-page, and loads nothing from other sites. Its events
cover all members, even those without the page, and never contain passwords or tokens. If
authentication is enabled, only root may read them."""

import contextlib
import http.client
import json
import re
import shutil

from server.test import http1, testlib
from server.test.testlib import Server, b64, equal, until


class Member(Server):
    """A member of a cluster. Its flags override those that Server gives to a single member."""

    def __init__(self, name):
        self.name = name
        super().__init__(args=["--name", name], wait=False)
        self.kill()  # until all ports are known

    def join(self, members):
        cluster = ",".join(f"{m.name}=http://127.0.0.1:{m.peer_port}" for m in members)
        self.args += ["--initial-cluster", cluster]
        self.args += ["--heartbeat-interval=20", "--election-timeout=400"]
        shutil.rmtree(self.dir + "/data", ignore_errors=True)
        self.start(wait=False)

    def status(self):
        return self.post("/v3/maintenance/status", {})[1]

    def leads(self):
        try:
            status = self.status()
            return status.get("leader") == status["header"]["member_id"]
        except (OSError, http.client.HTTPException, KeyError):
            return False


@contextlib.contextmanager
def three_members(with_page):
    """Yields the healthy members a, b and c. Those named in `with_page` serve the page."""
    members = [Member(name) for name in "abc"]
    try:
        for member in members:
            if member.name in with_page:
                member.args.append("--lab-page")
            member.join(members)
        for member in members:
            member.wait_healthy()
        yield members
    finally:
        for member in members:
            member.__exit__(None, None, None)


class Events:
    """The stream of events that a member sends to the page; a context manager."""

    def __init__(self, server, token=None, port=None):
        port = port or server.port
        headers = {"Authorization": token} if token else {}
        self.connection = http1.send(f"http://127.0.0.1:{port}/lab/events", headers=headers)
        self.answer = self.connection.getresponse()
        self.text = b""

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        self.connection.close()

    def wait_for(self, condition, what):
        """Returns the next event that meets the condition."""
        while True:
            line = self.answer.readline()
            assert line, what
            self.text += line
            event = json.loads(line)
            if condition(event):
                return event


def leads(event, among):
    return event.get("state") == "StateLeader" and event["id"] in among


def views_of(event):
    return {member["view"] for member in event.get("members", [])}


def wait_for_applied(events, member_id, index):
    def has_applied(event):
        return event.get("id") == member_id and event.get("applied", 0) >= index

    events.wait_for(has_applied, "not applied")


def test_off_if_not_asked_for():
    with Server() as s:
        for path in ("/lab", "/lab/events"):
            for port in (s.port, s.peer_port):
                equal(404, s.http("GET", path, port=port)[0], path)


def test_page_asks_for_nothing_outside():
    with Server(args=["--lab-page"]) as s:
        status, headers, page = s.http("GET", "/lab")
        policy = headers["Content-Security-Policy"]
        equal((200, "text/html; charset=utf-8"), (status, headers["Content-Type"]))
        assert policy.startswith("default-src 'none'; script-src 'sha256-"), policy
        equal("connect-src 'self' " + s.url, policy.split("; ")[-1])
        assert not re.search(r"@import|url\(|\ssrc=|<link|@[A-Z]+@", page), page[:2000]
        generator = r'<meta name="generator" content="RaftLab \d[^"]*">'
        assert re.search(generator + r"\n</head>.*</html>", page, re.S)
        equal(405, s.http("POST", "/lab", "")[0])
        equal(404, s.http("GET", "/lab", port=s.peer_port)[0])


@testlib.slow
def test_the_log_begins_with_entry_1_after_a_restart():
    with Server(args=["--lab-page"]) as s:
        nowhere = f"http://127.0.0.1:{testlib.free_port()}"
        equal(200, s.post("/v3/cluster/member/add", {"peerURLs": [nowhere], "isLearner": True})[0])
        s.stop()
        s.start()
        with Events(s) as events:
            state = events.wait_for(lambda event: "log" in event, "no log")
            equal((1, [1, 1]), (state["first"], state["log"][0]))
        with Events(s) as events:
            entry = events.wait_for(lambda event: "entry" in event, "no entry")
            equal((1, "member"), (entry["entry"], entry["does"]))


def test_whole_cluster_at_one_member():
    """The events at a cover all members. When c, which has no page, is killed, they show that."""
    with three_members(with_page="ab") as (a, b, c):
        with Events(a) as events:
            views = events.wait_for(lambda e: views_of(e) == {"live", "none"}, "no views")
            ids = {m["name"]: m["id"] for m in views["members"]}
            equal({"a", "b", "c"}, set(ids))

            equal(200, a.put("swordfish", "marlin")[0])
            index = int(a.status()["raftIndex"])
            waiting_for = {ids["a"], ids["b"]}

            def shows_the_entry(event):
                if event.get("entry") == index:
                    equal("put", event["does"])
                    equal(("swordfish", "marlin"), (event["key"], event["value"]))
                    waiting_for.discard(event["id"])
                return not waiting_for

            events.wait_for(shows_the_entry, "no entry")
            for name in "ab":
                wait_for_applied(events, ids[name], index)

            c.kill()
            events.wait_for(lambda e: "away" in views_of(e), "c is still there")
            events.wait_for(lambda e: leads(e, (ids["a"], ids["b"])), "nobody leads")

        # On its peer port, a member sends only its own events.
        with Events(b, port=b.peer_port) as own:
            for _ in range(20):
                equal(ids["b"], own.wait_for(lambda e: True, "nothing")["id"])


def test_with_users_only_root_may_watch():
    with Server(args=["--lab-page"]) as s, Events(s) as before:
        for path, body in (
            ("user/add", {"name": "root", "password": "swordfish"}),
            ("user/add", {"name": "eve", "password": "marlin"}),
            ("role/add", {"name": "root"}),
            ("user/grant", {"user": "root", "role": "root"}),
            ("enable", {}),
        ):
            equal(200, s.post("/v3/auth/" + path, body)[0], path)
        # The server ends the stream that was opened without a token.
        before.text = before.answer.read()

        def sign_in(name, password):
            return s.post("/v3/auth/authenticate", {"name": name, "password": password})[1]["token"]

        with Events(s) as nobody, Events(s, sign_in("eve", "marlin")) as eve:
            equal((401, 403), (nobody.answer.status, eve.answer.status))

        token = sign_in("root", "swordfish")
        with Events(s, token) as root:
            equal(200, root.answer.status)
            equal(0, s.ctl("--user=root:swordfish", "put", "k", "v")[0])
            root.wait_for(lambda e: e.get("key") == "k", "no entry")
            assert b'"does":"users"' in root.text, root.text
            for received in (before.text, root.text):
                for secret in ("swordfish", "marlin", token):
                    for text in (secret, b64(secret)):
                        assert text.encode() not in received, text

        _, headers, _ = s.http("GET", "/lab")
        equal("connect-src 'self'", headers["Content-Security-Policy"].split("; ")[-1])


def test_stops_while_somebody_watches():
    with Server(args=["--lab-page"]) as s, Events(s) as events:
        events.wait_for(lambda e: "state" in e, "nothing")
        equal(0, s.stop()[0])
        until(lambda: not events.answer.readline())


if __name__ == "__main__":
    testlib.main(globals())
