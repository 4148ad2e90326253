# SPDX-License-Identifier: Apache-2.0
"""A client may send its token in several forms, over each transport."""

import json

from server.test import http1, testlib
from server.test.auth_test import COST, call, enable, login
from server.test.h2 import Connection, field, message
from server.test.testlib import Server, b64, equal
from server.test.web_socket import WebSocket

EMPTY = "etcdserver: user name is empty"
INVALID = "etcdserver: invalid auth token"
CREATE = json.dumps({"create_request": {"key": b64("a")}})


def forms(token):
    """Returns the header values that are valid forms of the token, and some invalid ones."""
    prefixes = ("", "Bearer ", "bearer ", "BEARER ", "Bearer   ", "Bearer\t")
    good = [prefix + token for prefix in prefixes]
    bad = ["no", "Bearer no", "Bearer", "Basic " + token, "Bearer" + token]
    return good, bad


def ask(port, path, fields, body=""):
    """Sends a POST. Returns the status and the body."""
    answer = http1.request(f"http://127.0.0.1:{port}{path}", body, fields)
    return answer.status, answer.text.strip()


def test_tokens():
    with Server(args=[*COST, "--lab-page"]) as s:
        learner = {"peerURLs": ["http://127.0.0.1:1"], "isLearner": True}
        added = call(s, "cluster/member/add", learner)
        enable(s)
        token = login(s, "root", "x")
        for check in (by_http, by_grpc, by_the_page, by_the_port_for_members, by_websocket):
            check(s, token, added[1]["member"]["ID"])


def by_http(s, token, _):
    def put(name, value):
        status, text = ask(s.port, "/v3/kv/put", {name: value}, json.dumps({"key": b64("a")}))
        return status, json.loads(text).get("error")

    good, bad = forms(token)
    for name in ("Authorization", "Grpc-Metadata-Token", "Grpc-Metadata-Authorization"):
        for value in good:
            equal((200, None), put(name, value), (name, value))
        for value in bad:
            equal((401, INVALID), put(name, value), (name, value))


def by_grpc(s, token, _):
    good, bad = forms(token)
    with Connection(s.port) as c:

        def put(name, value):
            stream = c.open("/etcdserverpb.KV/Put", message(field(1, b"a")), extra=[(name, value)])
            return c.wait(stream).result

        for name in ("authorization", "token"):
            for value in good:
                equal("0", put(name, value)[0], (name, value))
            for value in bad:
                equal(("16", INVALID), put(name, value), (name, value))


def by_websocket(s, token, _):
    """The server must echo one of the offered protocols exactly, or a browser disconnects."""

    def watch(fields):
        with WebSocket(s.port, "/v3/watch", fields) as w:
            w.send(CREATE)
            lines = [line.split(": ") for line in w.head.splitlines()]
            protocols = [line[1] for line in lines if line[0].lower() == "sec-websocket-protocol"]
            reason = w.next()["result"].get("cancel_reason")
            if reason:
                reason = reason.split(" desc = ")[-1]
            return protocols, reason

    for offered, answered in (
        ("Bearer, %s", "Bearer"),
        ("Bearer,%s", "Bearer"),
        ("bearer ,  %s", "bearer"),
        ("chat, Bearer, %s, v2.chat", "Bearer"),
        ("Bearer\r\nSec-WebSocket-Protocol: %s", "Bearer"),
    ):
        protocols = offered % token
        equal(([answered], None), watch(f"Sec-WebSocket-Protocol: {protocols}\r\n"), offered)
    for fields in ("Authorization: Bearer %s\r\n", "Cookie: a=b; token=%s\r\n"):
        equal(([], None), watch(fields % token), fields)
    equal((["Bearer"], INVALID), watch("Sec-WebSocket-Protocol: Bearer, no\r\n"))
    equal((["Bearer"], EMPTY), watch("Sec-WebSocket-Protocol: Bearer\r\n"))
    equal(([], EMPTY), watch("Sec-WebSocket-Protocol: chat\r\n"))


def by_the_page(s, token, _):
    """A member that fetches events for a client must pass on the client's token."""

    def watch(port, fields):
        conn = http1.send(f"http://127.0.0.1:{port}/lab/events", headers=fields)
        status = conn.getresponse().status
        conn.close()
        return status

    good, bad = forms(token)
    for port in (s.port, s.peer_port):
        for value in good + bad:
            want = 200 if value in good else 401
            equal(want, watch(port, {"Authorization": value}), (port, value))
        equal(401, watch(port, {}), port)


def by_the_port_for_members(s, token, learner):
    """A forwarded promotion needs the client's token, since anybody may reach the peer port."""

    def promote(fields):
        return ask(s.peer_port, f"/members/promote/{learner}", fields)

    good, bad = forms(token)
    not_in_sync = "etcdserver: can only promote a learner member which is in sync with leader"
    for value in good:
        equal((412, not_in_sync), promote({"Authorization": value}), value)
    for value in bad:
        equal((401, INVALID), promote({"Authorization": value}), value)
    equal((401, EMPTY), promote({}))
    equal((403, "etcdserver: permission denied"), promote({"Authorization": login(s, "u", "pw")}))


if __name__ == "__main__":
    testlib.main(globals())
