#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The page /lab: it is there only if --lab-page is given, asks for nothing outside, and is told of
all members, also of those that have no such page; of passwords and tokens never, and with users
only root is told."""

import http.client
import json
import re
import shutil

import testlib
from testlib import PATIENCE, Server, b64, equal, until


class Member(Server):
    """One of three; its flags come behind those of a lone one, and win."""

    def __init__(self, name):
        self.name = name
        super().__init__(args=["--name", name], wait=False)
        self.kill()  # until all ports are known

    def join(self, members):
        cluster = ",".join("%s=http://127.0.0.1:%d" % (m.name, m.peer_port) for m in members)
        self.args += [
            "--initial-cluster",
            cluster,
            "--heartbeat-interval=20",
            "--election-timeout=400",
        ]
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


class Events:
    """What a member tells the page; a context manager."""

    def __init__(self, server, token=None, port=None):
        self.connection = http.client.HTTPConnection(
            "127.0.0.1", port or server.port, timeout=PATIENCE
        )
        self.connection.request(
            "GET", "/lab/events", headers={"Authorization": token} if token else {}
        )
        self.answer = self.connection.getresponse()
        self.text = b""

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        self.connection.close()

    def wait_for(self, condition, what):
        """The first line that fulfils it."""
        while True:
            line = self.answer.readline()
            assert line, what
            self.text += line
            event = json.loads(line)
            if condition(event):
                return event


def leads(event, among):
    return event.get("state") == "StateLeader" and event["id"] in among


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
        assert re.search(
            r'<meta name="generator" content="RaftLab \d[^"]*">\n</head>.*</html>', page, re.S
        )
        equal(405, s.http("POST", "/lab", "")[0])
        equal(404, s.http("GET", "/lab", port=s.peer_port)[0])


def test_whole_cluster_at_one_member():
    """c has no page. Who leads is killed, and the page of another tells who follows it."""
    members = [Member(name) for name in "abc"]
    try:
        for m in members:
            m.args += [] if m.name == "c" else ["--lab-page"]
            m.join(members)
        for m in members:
            m.wait_healthy()
        a, b, c = members
        with Events(a) as seen:
            views = seen.wait_for(
                lambda e: {m["view"] for m in e.get("members", [])} == {"live", "none"}, "no views"
            )
            ids = {m["name"]: m["id"] for m in views["members"]}
            equal({"a", "b", "c"}, set(ids))
            equal(200, a.put("swordfish", "marlin")[0])
            index = int(a.status()["raftIndex"])
            untold = {ids["a"], ids["b"]}

            def shows_the_entry(event):
                if event.get("entry") == index:
                    equal(
                        ("put", "swordfish", "marlin"),
                        (event["does"], event["key"], event["value"]),
                    )
                    untold.discard(event["id"])
                return not untold

            seen.wait_for(shows_the_entry, "no entry")
            for name in "ab":
                seen.wait_for(
                    lambda e, name=name: (
                        e["id"] == ids[name] and e.get("applied", 0) >= index
                        if "id" in e
                        else False
                    ),
                    "not applied",
                )
            c.kill()
            seen.wait_for(
                lambda e: "away" in [m["view"] for m in e.get("members", [])], "c is still there"
            )
            seen.wait_for(lambda e: leads(e, (ids["a"], ids["b"])), "nobody leads")
        # at the peer port, a member speaks of itself alone
        with Events(b, port=b.peer_port) as own:
            for _ in range(20):
                equal(ids["b"], own.wait_for(lambda e: True, "nothing")["id"])
    finally:
        for m in members:
            m.__exit__(None, None, None)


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
        # who watched without a name is sent away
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
            for told in (before.text, root.text):
                for secret in ("swordfish", "marlin", token):
                    for text in (secret, b64(secret)):
                        assert text.encode() not in told, text
        equal(
            "connect-src 'self'",
            s.http("GET", "/lab")[1]["Content-Security-Policy"].split("; ")[-1],
        )


def test_stops_while_somebody_watches():
    with Server(args=["--lab-page"]) as s, Events(s) as events:
        events.wait_for(lambda e: "state" in e, "nothing")
        equal(0, s.stop()[0])
        until(lambda: not events.answer.readline())


if __name__ == "__main__":
    testlib.main(globals())
