#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# exclusive: clock
# reads: Documentation/operating.md
"""Users, roles and permissions from outside: each check runs against bin/etcd and a
real etcd, and both must say the same."""

import base64
import glob
import http.client
import itertools
import json
import os
import random
import re
import shutil
import subprocess
import tempfile
import threading
import time

import grpc_test
import records
import testlib
from testlib import OURS, PATIENCE, REAL, RECORDS, Beside, Server, b64, equal, thorough, unsanitized

COST = ["--bcrypt-cost", "4"]


# 3.4.23 lets others than root do this, or refuses them in other words; etcd has mended it in 3.4.42
# and later, and so have we. Here only root compares its answers with those on record: what others
# are told stands in test_who_may_call and test_not_as_the_real_one.
MENDED = ["kv/compaction", "maintenance/hash", "maintenance/defragment", "maintenance/alarm",
          "maintenance/transfer-leadership", "cluster/member/add"]
# The same of those that ask without a token.
MENDED_FOR_NOBODY = ["lease/grant", "lease/revoke", "kv/lease/revoke", "lease/timetolive", "lease/leases"]


def is_mended(name, path, message):
    return name != "root" and path in MENDED or name == "nobody" and (path in MENDED_FOR_NOBODY or not message)


def call(s, path, message, token=None, raw=False):
    """One request to the gateway; gives (HTTP status, answer without ids)."""
    conn = http.client.HTTPConnection("127.0.0.1", s.port, timeout=PATIENCE)
    try:
        conn.request("POST", "/v3/" + path, message if raw else json.dumps(message),
                     {"Authorization": token} if token is not None else {})
        resp = conn.getresponse()
        body = resp.read().decode()
    finally:
        conn.close()
    try:
        answer = json.loads(body)
    except ValueError:
        return resp.status, body
    for name in ("cluster_id", "member_id", "raft_term"):
        answer.get("header", {}).pop(name, None)
    return resp.status, answer


def brief(answer):
    error = answer[1]["error"]
    return answer[0], error["message"] if isinstance(error, dict) else error  # a stream has the one


def login(s, name, password):
    status, answer = call(s, "auth/authenticate", {"name": name, "password": password})
    assert status == 200, answer
    return answer["token"]


def setup(s):
    """root, u with the role r (reads and writes [a, c), reads k), v with nothing."""
    for path, message in [
            ("auth/user/add", {"name": "root", "password": "x"}), ("auth/user/add", {"name": "u", "password": "pw"}),
            ("auth/user/add", {"name": "v", "password": "pw"}),
            ("auth/user/add", {"name": "np", "options": {"no_password": True}}), ("auth/role/add", {"name": "r"}),
            ("auth/role/grant", {"name": "r", "perm": {"permType": "READWRITE", "key": b64("a"), "range_end": b64("c")}}),
            ("auth/role/grant", {"name": "r", "perm": {"permType": "READ", "key": b64("k")}}),
            ("auth/user/grant", {"user": "u", "role": "r"}), ("auth/user/grant", {"user": "root", "role": "root"})]:
        status, answer = call(s, path, message)
        assert status == 200, (path, answer)


def enable(s):
    setup(s)
    status, answer = call(s, "auth/enable", {})
    assert status == 200, answer


def both(steps, args=(), prepare=None):
    """Runs steps(server, record) against ours, whose answers have to be etcd's."""
    def seen(binary):
        answers = []
        with Server(binary, COST + list(args)) as s:
            if prepare:
                prepare(s)
            steps(s, lambda what, result: answers.append((what, result)))
        return answers
    ours = seen(OURS)
    real = seen(REAL) if RECORDS.asks else []
    if real:
        equal([what for what, _ in real], [what for what, _ in ours])
    for i, (what, got) in enumerate(ours):
        if isinstance(got, dict) and isinstance(got.get("result"), dict):
            got["result"].pop("version", None)  # of a snapshot: 3.4 does not tell it
        equal(RECORDS.answer(str(what), lambda i=i: real[i][1]), records.plain(got), what)


# --- etcdctl ---------------------------------------------------------------------------

CTL = """
auth enable
user add u:pw
user add u:pw
user add np --no-password
user add root:x
role add r
role add r
role add rr
role grant-permission r readwrite a c
role grant-permission r read k
role grant-permission r write pre --prefix=true
role grant-permission r read from --from-key=true
role grant-permission r nonsense x
role grant-permission nosuch read x
role get r
role get r -w json
role get nosuch
role list
user grant-role u r
user grant-role u r
user grant-role u nosuch
user grant-role nosuch r
user get u
user get u --detail
user get u -w json
user get nosuch
user list
role revoke-permission r k
role revoke-permission r k
role revoke-permission r from --from-key=true
role grant-permission r read k
get a --user u:pw
auth enable
auth enable --user root:x
put a 1
get a
user list
put a 1 --user u:pw
put b 1 --user u:pw --prev-kv
put c 1 --user u:pw
put k 1 --user u:pw
get k --user u:pw
get a c --user u:pw
get a d --user u:pw
get a --prefix --user u:pw
get a --from-key --user u:pw
del a --user u:pw
del a c --user u:pw
del k --user u:pw
put pre1 1 --user u:pw
put pre1 1 --user u:pw --prev-kv
get pre1 --user u:pw
del pre --prefix --user u:pw
del pre --prefix --user u:pw --prev-kv
put a 1 --user u:no
put a 1 --user nosuch:pw
put a 1 --user np:
put a 1 --user np:x
put c 1 --user root:x
user get u --user u:pw
user get root --user u:pw
user list --user u:pw
role get r --user u:pw
role get rr --user u:pw
role list --user u:pw
user add w:w --user u:pw
auth disable --user u:pw
user delete root --user root:x
role delete root --user root:x
user revoke-role root root --user root:x
user revoke-role u rr --user root:x
user revoke-role u r --user root:x
get a --user u:pw
user grant-role u r --user root:x
role delete r --user root:x
user get u --user root:x
role delete r --user root:x
user delete u --user root:x
user delete u --user root:x
get a --user u:pw
compaction 2 --user root:x
member list --user root:x
auth disable --user root:x
get c
auth disable
user passwd root --interactive=false
""".strip().splitlines()


def ctl_result(result):
    status, out, err = result
    out = re.sub(r'"(cluster_id|member_id|raft_term)":\d+', "", out)
    out = re.sub(r"127\.0\.0\.1:\d+|\b[0-9a-f]{12,16}\b", "-", out)
    # the last line; those before are what the client's library says of its attempts
    return status, out, [line for line in err.splitlines() if line.startswith("Error")]


@testlib.slow
def test_etcdctl_sees_no_difference():
    with Beside(COST) as each:
        for line in CTL:
            stdin = "new\n" if "passwd" in line else None
            each.same(line, lambda s, line=line, stdin=stdin: ctl_result(s.ctl(*line.split(), stdin=stdin)))


# --- the gateway -------------------------------------------------------------------------

def test_requests_and_answers():
    """All methods, in a state without and with auth."""
    def steps(s, record):
        def do(path, message, token=None):
            record((path, message, token is None), call(s, path, message, token))

        do("auth/enable", {})
        do("auth/disable", {})
        do("auth/authenticate", {"name": "u", "password": "pw"})
        do("auth/authenticate", {})
        do("auth/user/add", {})
        do("auth/user/add", {"name": ""})
        do("auth/user/add", {"name": "u"})
        do("auth/user/add", {"name": "u", "password": "again"})
        do("auth/user/add", {"name": "long", "password": "p" * 100})
        do("auth/user/add", {"name": "ü", "password": "\u00ff\u20ac"})
        do("auth/user/add", {"name": "np", "password": "given", "options": {"no_password": True}})
        do("auth/user/get", {})
        do("auth/user/get", {"name": "u"})
        do("auth/user/list", {})
        do("auth/user/delete", {"name": "x"})
        do("auth/user/delete", {})
        do("auth/user/changepw", {"name": "x", "password": "y"})
        do("auth/user/changepw", {"name": "u", "password": "y"})
        do("auth/user/changepw", {"name": "np", "password": "y"})
        do("auth/role/add", {})
        do("auth/role/add", {"name": "r"})
        do("auth/role/add", {"name": "r"})
        do("auth/role/list", {})
        do("auth/role/get", {"role": "r"})
        do("auth/role/get", {"role": "q"})
        do("auth/role/delete", {"role": "q"})
        do("auth/user/grant", {"user": "x", "role": "r"})
        do("auth/user/grant", {"user": "u", "role": "x"})
        do("auth/user/grant", {"user": "u", "role": "root"})
        do("auth/user/grant", {"user": "u", "role": "r"})
        do("auth/user/grant", {"user": "u", "role": "r"})
        do("auth/user/get", {"name": "u"})
        do("auth/user/revoke", {"name": "u", "role": "x"})
        do("auth/user/revoke", {"name": "x", "role": "r"})
        do("auth/user/revoke", {"name": "u", "role": "root"})
        for perm in [{"key": b64("b"), "range_end": b64("c")}, {"key": b64("b")},
                     {"permType": "READWRITE", "key": b64("b"), "range_end": b64("c")},
                     {"permType": "WRITE", "key": b64("b"), "range_end": b64("c")},
                     {"permType": 2, "key": b64("z")}, {"key": b64("a"), "range_end": b64("\0")}]:
            do("auth/role/grant", {"name": "r", "perm": perm})
            do("auth/role/get", {"role": "r"})
        do("auth/role/revoke", {"role": "r", "key": b64("b"), "range_end": b64("c")})
        do("auth/role/revoke", {"role": "r", "key": b64("b"), "range_end": b64("c")})
        do("auth/role/revoke", {"role": "x", "key": b64("b")})
        do("auth/role/get", {"role": "r"})
        do("auth/enable", {})
        do("auth/user/add", {"name": "root", "password": "x"})
        do("auth/enable", {})
        do("auth/user/grant", {"user": "root", "role": "root"})
        do("auth/enable", {})
        do("auth/enable", {})
        for name, password in [("u", "pw"), ("u", ""), ("", ""), ("nosuch", ""), ("np", ""), ("np", "given"),
                               ("long", "p" * 71)]:
            do("auth/authenticate", {"name": name, "password": password})
        for name, password in [("u", "y"), ("long", "p" * 100), ("long", "p" * 99), ("long", "p" * 72), ("ü", "\u00ff\u20ac")]:
            status, answer = call(s, "auth/authenticate", {"name": name, "password": password})
            record((name, password), (status, re.sub("[a-zA-Z]{16}", "", answer["token"])[:1], answer["header"]))
        root = login(s, "root", "x")
        for token in (None, "", "x", "a.b.c", "a.b", "abcdefghijklmnop.4", root + "x", root):
            name = (token or "nobody").replace(root, "root")
            for path, message in [("kv/range", {"key": b64("k")}), ("kv/put", {"key": b64("k")}),
                                  ("auth/user/list", {})]:
                if path != "kv/range" or token != "":
                    record((path, name), call(s, path, message, token))
        do("auth/disable", {}, root)
        do("kv/range", {"key": b64("k")})

    both(steps)


def test_what_is_checked():
    """KV, txns, leases, maintenance, each for several users."""
    def steps(s, record):
        tokens = {name: login(s, name, password) for name, password in [("root", "x"), ("u", "pw"), ("v", "pw")]}
        tokens["nobody"] = None
        lease = {}
        for name in ("root", "u"):
            lease[name] = call(s, "lease/grant", {"TTL": 600, "ID": 77 if name == "root" else 78}, tokens[name])[1]["ID"]

        def op(kind, key, **more):
            return {"request_" + kind: dict(key=b64(key), **more)}

        requests = [("kv/put", {"key": b64("a"), "value": b64("1")}), ("kv/put", {"key": b64("a"), "prev_kv": True}),
                    ("kv/put", {"key": b64("c")}), ("kv/put", {"key": b64("k")}), ("kv/range", {"key": b64("k")}),
                    ("kv/range", {"key": b64("k"), "serializable": True}),
                    ("kv/range", {"key": b64("k"), "range_end": b64("l")}),
                    ("kv/range", {"key": b64("a"), "range_end": b64("c")}), ("kv/range", {"key": b64("b\0")}),
                    ("kv/range", {"key": b64("b"), "range_end": b64("\0")}),
                    ("kv/range", {"key": b64("z"), "range_end": b64("a")}),
                    ("kv/range", {"key": b64("b"), "range_end": b64("a")}),
                    ("kv/deleterange", {"key": b64("k")}), ("kv/deleterange", {"key": b64("b"), "prev_kv": True}),
                    ("kv/deleterange", {"key": b64("a"), "range_end": b64("d")}),
                    ("kv/txn", {}), ("kv/txn", {"success": [op("range", "a")]}),
                    ("kv/txn", {"success": [op("range", "d")]}),
                    ("kv/txn", {"success": [op("range", "a")], "failure": [op("range", "d")]}),
                    ("kv/txn", {"success": [op("put", "a")], "failure": [op("range", "d")]}),
                    ("kv/txn", {"success": [op("put", "a", prev_kv=True), op("delete_range", "b", prev_kv=True)]}),
                    ("kv/txn", {"success": [op("put", "k")]}),
                    ("kv/txn", {"success": [op("delete_range", "k")]}),
                    ("kv/txn", {"compare": [{"key": b64("d"), "target": "VERSION", "version": 1}]}),
                    ("kv/txn", {"compare": [{"key": b64("a"), "range_end": b64("c"), "target": "VERSION", "version": 1}],
                                "success": [op("put", "a")]}),
                    ("kv/compaction", {"revision": 1}), ("kv/put", {"key": b64("a"), "lease": lease["u"]}),
                    ("kv/put", {"key": b64("k"), "lease": lease["root"]}),
                    ("kv/put", {"key": b64("a"), "lease": lease["root"]}),
                    ("kv/txn", {"success": [op("put", "a", lease=lease["root"])]}),
                    ("lease/timetolive", {"ID": 79}), ("lease/leases", {}), ("kv/lease/revoke", {"ID": 79}),
                    ("lease/revoke", {"ID": lease["root"]}), ("lease/grant", {"TTL": 100, "ID": 77}),
                    ("maintenance/hash", {}), ("maintenance/defragment", {}),
                    ("maintenance/alarm", {"action": "GET"}), ("maintenance/transfer-leadership", {"targetID": 5}),
                    ("cluster/member/add", {"peerURLs": ["nonsense"]}), ("cluster/member/remove", {"ID": 5}),
                    ("cluster/member/update", {"ID": 5, "peerURLs": ["http://127.0.0.1:1"]}),
                    ("cluster/member/promote", {"ID": 5}),
                    ("auth/user/get", {"name": "u"}), ("auth/user/get", {"name": "nosuch"}),
                    ("auth/role/get", {"role": "r"}), ("auth/role/get", {"role": "root"}),
                    ("auth/user/add", {"name": ""}), ("auth/role/add", {"name": ""}), ("auth/user/list", {}),
                    ("auth/role/list", {}), ("auth/user/delete", {"name": "nosuch"}),
                    ("auth/user/changepw", {"name": "nosuch"})]
        for name, (path, message) in itertools.product(("v", "u", "nobody", "root"), requests):
            if not is_mended(name, path, message):
                status, answer = call(s, path, message, tokens[name])
                if path.startswith(("cluster", "maintenance")) and status == 200:
                    answer = "fine"
                record((name, path, message), (status, answer))
        # a user that is gone has no token any more; one that has changed needs a new one
        call(s, "auth/user/delete", {"name": "v"}, tokens["root"])
        record("deleted", call(s, "kv/range", {"key": b64("k")}, tokens["v"]))
        call(s, "auth/user/revoke", {"name": "u", "role": "r"}, tokens["root"])
        record("revoked", call(s, "kv/range", {"key": b64("k")}, tokens["u"]))
        call(s, "auth/user/changepw", {"name": "u", "password": "new"}, tokens["root"])
        record("changed", call(s, "kv/range", {"key": b64("k")}, tokens["u"]))

    both(steps, prepare=enable)


def test_snapshot_and_watch():
    """Streams: refused with the same words, and let through."""
    def first_line(s, path, message, token):
        conn = http.client.HTTPConnection("127.0.0.1", s.port, timeout=PATIENCE)
        try:
            conn.request("POST", "/v3/" + path, json.dumps(message), {"Authorization": token} if token else {})
            answer = json.loads(conn.getresponse().readline())
        finally:
            conn.close()
        for part in answer.values():
            if isinstance(part, dict):
                part.pop("header", None)
                part.pop("remaining_bytes", None)
                part.pop("blob", None)
        return answer

    def steps(s, record):
        tokens = {"root": login(s, "root", "x"), "u": login(s, "u", "pw"), "nobody": None, "bad": "x.1"}
        for name, token in tokens.items():
            if name == "root":
                record((name, "snapshot"), first_line(s, "maintenance/snapshot", {}, token))
            for create in [{"key": b64("k")}, {"key": b64("a"), "range_end": b64("c")},
                           {"key": b64("a"), "range_end": b64("d")}, {"key": b64("c")}, {}]:
                record((name, create), first_line(s, "watch", {"create_request": create}, token))

    both(steps, prepare=enable)


@testlib.slow
def test_old_revision_of_a_signed_token():
    """A JWT holds the revision of the table of users; those of both servers are alike."""
    with tempfile.TemporaryDirectory() as d:
        for args in (["genrsa", "-out", d + "/rsa", "2048"],
                     ["ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", d + "/ec"]):
            subprocess.run(["openssl"] + args, check=True, stderr=subprocess.DEVNULL)
        for kind, key in (("RS256", d + "/rsa"), ("ES256", d + "/ec"), ("PS256", d + "/rsa")):
            tokens = []

            def steps(s, record, tokens=tokens):
                root, u = login(s, "root", "x"), login(s, "u", "pw")
                tokens.append(root)
                for token in tokens:  # ours is taken by the real one, too
                    equal(200, call(s, "auth/user/list", {}, token)[0])
                record("parts", len(u.split(".")))
                record("read", call(s, "kv/range", {"key": b64("a")}, u))
                record("refused", call(s, "kv/range", {"key": b64("d")}, u))
                record("changed", call(s, "kv/range", {"key": b64("a")}, u[:-6] + "AAAAAA"))
                call(s, "auth/role/add", {"name": "new"}, root)
                record("old", call(s, "kv/range", {"key": b64("a")}, u))
                record("old put", call(s, "kv/put", {"key": b64("a")}, u))
                record("old txn", call(s, "kv/txn", {"success": [{"request_put": {"key": b64("a")}}]}, u))
                record("old empty txn", call(s, "kv/txn", {}, u))
                record("old admin", call(s, "auth/user/list", {}, root))
                record("new", call(s, "kv/put", {"key": b64("a")}, login(s, "u", "pw")))

            both(steps, ["--auth-token", "jwt,sign-method=%s,priv-key=%s,ttl=100m" % (kind, key)], enable)
        # a key that only verifies
        subprocess.run(["openssl", "rsa", "-in", d + "/rsa", "-pubout", "-out", d + "/pub"], check=True,
                       stderr=subprocess.DEVNULL)
        both(lambda s, record: record("sign", call(s, "auth/authenticate", {"name": "u", "password": "pw"})),
             ["--auth-token", "jwt,sign-method=RS256,pub-key=%s/pub" % d], enable)
        both(lambda s, record: record("none", call(s, "auth/authenticate", {"name": "u", "password": "pw"})),
             ["--auth-token", ""], enable)


@testlib.slow
def test_certificates_of_clients():
    """The common name of a client's certificate is who asks, unless there is a token."""
    commands = ["user list", "put a 1", "put d 1", "get k --consistency=s", "put a 2 --user u:pw", "auth disable"]
    with grpc_test.Authority() as authority:
        cert = authority.give("server", "server")
        clients = [authority.give("c%d" % n, name) for n, name in enumerate(("nosuch", "u", "root"))]

        def ask(binary, args, clients_seen):
            """What each client is told."""
            grpc_test.BINARY = binary
            with grpc_test.TlsServer(cert, COST + ["--trusted-ca-file", authority.ca] + args) as s:
                base, seen = ["--cacert", authority.ca], []
                as_root = base + ["--cert", clients[2][0], "--key", clients[2][1]]
                for line in ("user add root:x", "user add u:pw", "role add r", "user grant-role u r",
                             "role grant-permission r readwrite a c", "role grant-permission r read k", "auth enable"):
                    equal(0, s.ctl(*as_root, *line.split())[0], line)
                for one in clients_seen:
                    for line in commands:
                        result = s.ctl(*base, "--cert", one[0], "--key", one[1], *line.split())
                        seen.append((one[0][-6:], line, ctl_result(result)))
                return seen
        for args, some in ((["--client-cert-auth"], clients), ([], clients[2:])):
            want = RECORDS.answer(" ".join(args), lambda args=args, some=some: ask(REAL, args, some))
            for real, ours in zip(want, records.plain(ask(OURS, args, some))):
                equal(real, ours, args)


def test_leases_and_locks():
    """Locks ask who asks."""
    def steps(s, record):
        root, u = login(s, "root", "x"), login(s, "u", "pw")
        equal(200, call(s, "lease/grant", {"TTL": 500, "ID": 5}, root)[0])
        equal(200, call(s, "kv/put", {"key": b64("secret"), "lease": 5}, root)[0])
        record("renew", call(s, "lease/keepalive", {"ID": 5}, root)[1]["result"]["TTL"])
        equal(200, call(s, "lease/grant", {"TTL": 600, "ID": 6}, root)[0])
        for name in ("a", "d"):
            for token in (u, None, "x.1"):
                if name == "a" and token == u:
                    continue
                record((name, token == u), call(s, "lock/lock", {"name": b64(name), "lease": 6}, token))
        status, answer = call(s, "lock/lock", {"name": b64("a"), "lease": 6}, u)
        record("lock", (status, answer))
        for token in (None, u):
            record("unlock", call(s, "lock/unlock", {"key": answer["key"]}, token))

    both(steps, prepare=enable)


def test_restart():
    """Users, roles and the switch are kept, also through a kill; tokens are not."""
    with Server(OURS, COST) as s:
        enable(s)
        root = login(s, "root", "x")
        before = [call(s, "auth/user/list", {}, root), call(s, "auth/role/get", {"role": "r"}, root)]
        assert "\netcd_debugging_auth_revision 10\n" in s.http("GET", "/metrics")[2]
        s.stop()
        s.start()
        equal(401, call(s, "auth/user/list", {}, root)[0])
        root = login(s, "root", "x")
        equal(before, [call(s, "auth/user/list", {}, root), call(s, "auth/role/get", {"role": "r"}, root)])
        equal(200, call(s, "auth/user/changepw", {"name": "u", "password": "new"}, root)[0])
        equal(200, call(s, "auth/user/delete", {"name": "v"}, root)[0])
        s.kill()
        s.start()
        u, root = login(s, "u", "new"), login(s, "root", "x")
        equal(200, call(s, "kv/put", {"key": b64("b")}, u)[0])
        equal(403, call(s, "kv/put", {"key": b64("c")}, u)[0])
        equal(["np", "root", "u"], call(s, "auth/user/list", {}, root)[1]["users"])
        equal(200, call(s, "auth/disable", {}, root)[0])
        s.kill()
        s.start()
        equal(200, call(s, "kv/put", {"key": b64("c")})[0])


def moved(old_binary, new_binary, ctl):
    """The new one takes up users, hashes and roles from a snapshot of the old one."""
    with tempfile.TemporaryDirectory() as d, Server(old_binary) as s:
        enable(s)
        snap = d + "/snap"
        equal(0, s.ctl("--user", "root:x", "snapshot", "save", snap)[0])
        root = login(s, "root", "x")
        want = [call(s, "auth/user/list", {}, root), call(s, "auth/role/get", {"role": "r"}, root)]
        with Server(new_binary, wait=False) as new:
            new.kill()
            peer = "http://127.0.0.1:%d" % new.peer_port
            shutil.rmtree(new.dir + "/data", ignore_errors=True)
            equal(0, new.ctl("snapshot", "restore", snap, "--data-dir", new.dir + "/data", "--initial-cluster",
                             "default=" + peer, "--initial-advertise-peer-urls", peer, binary=ctl)[0])
            new.start()
            root = login(new, "root", "x")
            equal(want, [call(new, "auth/user/list", {}, root), call(new, "auth/role/get", {"role": "r"}, root)])
            u = login(new, "u", "pw")
            equal(200, call(new, "kv/put", {"key": b64("a")}, u)[0])
            equal(403, call(new, "kv/put", {"key": b64("c")}, u)[0])


@thorough("asks a real etcd")
@unsanitized
def test_moving_to_a_real_etcd():
    moved(OURS, REAL, testlib.REAL_CTL)


@thorough("asks a real etcd")
@unsanitized
def test_moving_from_a_real_etcd():
    moved(REAL, OURS, os.path.join(testlib.BIN, "etcdctl"))


def test_who_may_call():
    """Who has no token, and who is no root, over HTTP."""
    def told(path, message, token=None):
        return brief(call(s, path, message, token))

    with Server(OURS, COST) as s:
        enable(s)
        u, root = login(s, "u", "pw"), login(s, "root", "x")
        alarm = {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1}
        for path, message in [
                ("kv/compaction", {"revision": 1}), ("maintenance/alarm", alarm), ("maintenance/hash", {}),
                ("maintenance/defragment", {}), ("maintenance/transfer-leadership", {"targetID": 5}),
                ("maintenance/snapshot", {}), ("cluster/member/add", {"peerURLs": ["nonsense"]}),
                ("auth/user/add", {"name": "w", "password": "w"}), ("auth/disable", {})]:
            equal((400, "etcdserver: user name is empty"), told(path, message), path)
            equal((403, "etcdserver: permission denied"), told(path, message, u), path)
            equal((401, "etcdserver: invalid auth token"), told(path, message, "x.1"), path)
        for path, message in [
                ("lease/grant", {"TTL": 600, "ID": 5}), ("lease/timetolive", {"ID": 5}), ("lease/leases", {}),
                ("lease/keepalive", {"ID": 5}), ("lease/revoke", {"ID": 5}), ("cluster/member/list", {}),
                ("maintenance/status", {}), ("maintenance/alarm", {"action": "GET"}), ("kv/txn", {})]:
            equal((400, "etcdserver: user name is empty"), told(path, message), path)
            equal((401, "etcdserver: invalid auth token"), told(path, message, "x.1"), path)
            equal(200, call(s, path, message, u)[0], path)
        # no alarm is up, and auth is on
        assert "alarms" not in call(s, "maintenance/alarm", {"action": "GET"}, u)[1]
        equal(200, call(s, "auth/disable", {}, root)[0])
        # now nobody is asked, with whatever token
        equal(200, call(s, "kv/put", {"key": b64("k")}, root)[0])


def test_etcdctl_of_a_user():
    """What a user may do, etcdctl does; what not, it says."""
    with Server(OURS, COST) as s:
        enable(s)

        def ctl(*args):
            return s.ctl(*args, binary=os.path.join(testlib.BIN, "etcdctl"))

        for line in ("endpoint status", "endpoint status --cluster", "endpoint health", "endpoint health --cluster",
                     "member list", "alarm list", "lease grant 600", "lease list", "user get u", "role get r",
                     "put a 1", "get a", "lock a true"):
            status, out, err = ctl("--user=u:pw", *line.split())
            assert status == 0, (line, out, err)
            assert "etcdserver: user name is empty" in ctl(*line.split())[2], line
        for line in ("endpoint hashkv --cluster", "compaction 1", "defrag", "snapshot save " + s.dir + "/snap",
                     "move-leader 5", "member remove 5", "user list", "auth disable", "lock d true"):
            status, out, err = ctl("--user=u:pw", *line.split())
            assert status and "etcdserver: permission denied" in err, (line, out, err)


def test_manual_says_who_may_call():
    """The table of operating.md says what those of the services do."""
    lines = []
    for path in glob.glob(os.path.join(testlib.ROOT, "server/v3rpc/*_service.c")):
        with open(path, encoding="utf-8") as f:
            if "health" not in path:
                lines += re.findall(r'"(\w+)",[^"]*?ACCESS_(\w+)', f.read())
    with open(os.path.join(testlib.ROOT, "Documentation/operating.md"), encoding="utf-8") as f:
        rows = re.findall(r"^\| (everybody|users with permission|any user|users with the role `root`)(.*)$", f.read(), re.M)
    told = {(who, name) for who, text in rows for name in re.findall(r"`([A-Z]\w+)`", text)}
    anybody, keys, user, root = (who for who, _ in rows)
    means = {"ANYBODY": [anybody], "KEYS": [keys], "USER": [user], "ROOT": [root]}
    means["ALARM"] = means["SELF"] = [user, root]
    equal({(who, name) for name, access in lines for who in means[access]}, told)


def test_not_as_the_real_one():
    """Where the real one panics, or lets anybody in: ours does not."""
    with Server(OURS, COST) as s:
        enable(s)
        root, u = login(s, "root", "x"), login(s, "u", "pw")
        equal((400, "etcdserver: permission not given"), brief(call(s, "auth/role/grant", {"name": "r"}, root)))
        for perm in ({}, {"permType": "WRITE"}, {"key": b64("z"), "range_end": b64("a")},
                     {"key": b64("a"), "range_end": b64("a")}):
            equal((400, "etcdserver: invalid auth management"),
                  brief(call(s, "auth/role/grant", {"name": "r", "perm": perm}, root)), perm)
        inner = {"request_txn": {"success": [{"request_put": {"key": b64("secret")}}]}}
        equal(403, call(s, "kv/txn", {"success": [inner]}, u)[0])
        inner = {"request_txn": {"success": [{"request_range": {"key": b64("secret")}}]}}
        equal(403, call(s, "kv/txn", {"failure": [inner]}, u)[0])
        for name in ("root\0x", "u\0"):
            equal(400, call(s, "auth/user/add", {"name": name, "password": "p"}, root)[0])
            equal(400, call(s, "auth/authenticate", {"name": name, "password": "pw"})[0])
        equal(400, call(s, "auth/user/add", {"name": "n" * 512, "password": "p"}, root)[0])
        equal(200, call(s, "auth/user/add", {"name": "n" * 511, "password": "p"}, root)[0])
        token = login(s, "n" * 511, "p")
        equal(403, call(s, "kv/put", {"key": b64("k")}, token)[0])
        for token in ("x" * 7000, "abcdefghijklmnop.-1", "abcdefghijklmnop.99999999"):  # the real one waits
            equal(401, call(s, "kv/put", {"key": b64("k")}, token)[0])


@thorough("looks at a clock")
def test_passwords_do_not_hold_up_others():
    """While many clients log in, puts of others are quick."""
    # a request may take as long as some elections: a busy machine is slow to check passwords
    with Server(OURS, ["--bcrypt-cost", "10", "--election-timeout", "10000"]) as s:
        enable(s)
        root = login(s, "root", "x")
        results = []
        threads = [threading.Thread(target=lambda: results.append(
            call(s, "auth/authenticate", {"name": "u", "password": "pw"})[0])) for _ in range(20)]
        begin, longest = time.time(), 0
        for t in threads:
            t.start()
        while any(t.is_alive() for t in threads):
            start = time.time()
            equal(200, call(s, "kv/put", {"key": b64("k")}, root)[0])
            longest = max(longest, time.time() - start)
        for t in threads:
            t.join()
        equal([200] * 20, results)
        assert longest < (time.time() - begin) / 3, longest


@testlib.slow
def test_random_permissions():
    """Random grants, and requests that ask for random ranges."""
    rnd = random.Random(11)
    alphabet = [b"a", b"aa", b"ab", b"b", b"ba", b"bb", b"c", b"ca", b"d", b"\0", b"\xff"]

    def some_range():
        r = {"key": b64(rnd.choice(alphabet))}
        if rnd.random() < 0.6:
            r["range_end"] = b64(rnd.choice(alphabet))
        # Who asks for a range whose end comes first gets nothing. Whether it may depends,
        # in the real one, on how its tree of permissions happens to be balanced.
        return some_range() if r.get("range_end", "") not in ("", b64("\0")) and \
            base64.b64decode(r["range_end"]) <= base64.b64decode(r["key"]) else r

    rounds = []
    for _ in range(6):
        grants = [dict(permType=rnd.choice(["READ", "WRITE", "READWRITE"]), **some_range())
                  for _ in range(rnd.randrange(1, 6))]
        asks = [(rnd.choice(["kv/range", "kv/deleterange"]), some_range()) for _ in range(60)]
        rounds.append((grants, asks))

    def steps(s, record):
        root = login(s, "root", "x")
        for n, (grants, asks) in enumerate(rounds):
            role, user = "r%d" % n, "u%d" % n
            call(s, "auth/role/add", {"name": role}, root)
            call(s, "auth/user/add", {"name": user, "password": "p"}, root)
            call(s, "auth/user/grant", {"user": user, "role": role}, root)
            for g in grants:
                call(s, "auth/role/grant", {"name": role, "perm": g}, root)
            record((n, "role"), call(s, "auth/role/get", {"role": role}, root))
            token = login(s, user, "p")
            for path, message in asks:
                record((grants, path, message), call(s, path, message, token))

    both(steps, prepare=enable)


if __name__ == "__main__":
    testlib.main(globals())
