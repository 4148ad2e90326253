#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# exclusive: clock
"""Leases from outside: the same calls against bin/etcd and a real etcd, keep-alives
over gRPC, the Python client, restarts and kill -9.

    lease_test.py [WORD...]      SEED=n in the environment"""

import http.client
import json
import os
import random
import re
import subprocess
import time

import testlib
from h2 import Connection, field, message
from testlib import PATIENCE, REAL_CTL, SIDES, Beside, Server, b64, equal, thorough, until

SEED = int(os.environ.setdefault("SEED", str(random.randrange(1 << 32))))
SHORT = testlib.TICKS  # the shortest life of a lease depends on them
KEEPALIVE = "/etcdserverpb.Lease/LeaseKeepAlive"


def without_ids(text):
    return re.sub(r'"?(cluster_id|member_id|raft_term|ClusterID|MemberID|RaftTerm)"?( ?: ?)"?\d+"?', r"\1\2X", text)


def header_less(body):
    body.get("header", {}).pop("raft_term", None)
    for name in ("cluster_id", "member_id"):
        body.get("header", {}).pop(name, None)
    return body


def keys_of(server, lease):
    _, body = server.post("/v3/lease/timetolive", {"ID": lease, "keys": True})
    return sorted(body.get("keys", []))


# --- the same as a real etcd ----------------------------------------------------------

# Each line: the gateway's path, and the message.
HTTP_CALLS = r"""
lease/grant {"TTL": 5000, "ID": 7}
lease/grant {"TTL": "100000", "ID": "7"}
lease/grant {"TTL": 100000, "ID": 8}
lease/grant {"TTL": 9000000000, "ID": 9}
lease/grant {"TTL": 9000000001, "ID": 10}
lease/grant {"TTL": 0, "ID": 11}
lease/grant {"TTL": -3, "ID": -12}
lease/grant {"TTL": 1, "ID": 9223372036854775807}
lease/grant {"TTL": 100000, "ID": -9223372036854775808}
lease/leases {}
kv/lease/leases {}
kv/put {"key": "YQ==", "value": "MQ==", "lease": 8}
kv/put {"key": "Yg==", "value": "MQ==", "lease": 8}
kv/put {"key": "Yw==", "value": "MQ==", "lease": 99}
kv/put {"key": "YQ==", "value": "Mg==", "ignore_lease": true}
kv/put {"key": "YQ==", "ignore_value": true, "lease": 9}
kv/put {"key": "YQ==", "ignore_value": true, "lease": 99}
kv/put {"key": "YQ==", "ignore_lease": true, "lease": 9}
kv/put {"key": "eA==", "ignore_lease": true}
kv/put {"key": "eA==", "ignore_value": true, "lease": 99}
kv/range {"key": "YQ==", "range_end": "eg=="}
lease/timetolive {"ID": 8, "keys": true}
lease/timetolive {"ID": 9, "keys": true}
lease/timetolive {"ID": 8}
kv/lease/timetolive {"ID": 8, "keys": true}
lease/timetolive {"ID": 99, "keys": true}
lease/timetolive {}
lease/keepalive {"ID": 8}
lease/keepalive {"ID": 99}
lease/keepalive {}
kv/txn {"success": [{"requestPut": {"key": "ZA==", "value": "MQ==", "lease": 99}}, {"requestPut": {"key": "ZQ=="}}]}
kv/txn {"compare": [{"key": "YQ==", "target": "LEASE", "lease": 9}], "success": [{"requestPut": {"key": "ZA==", "value": "MQ==", "lease": 8}}]}
kv/txn {"compare": [{"key": "YQ==", "target": "LEASE", "lease": 8}], "success": [{"requestPut": {"key": "ZA=="}}], "failure": [{"requestPut": {"key": "YQ==", "lease": 8}}, {"requestDeleteRange": {"key": "Yg=="}}]}
lease/timetolive {"ID": 8, "keys": true}
lease/timetolive {"ID": 9, "keys": true}
kv/put {"key": "ZA==", "value": "none"}
kv/deleterange {"key": "YQ=="}
lease/timetolive {"ID": 8, "keys": true}
kv/put {"key": "bTM=", "lease": 8}
kv/put {"key": "bTE=", "lease": 8}
kv/put {"key": "bTI=", "lease": 8}
lease/revoke {"ID": 8}
kv/range {"key": "bQ==", "range_end": "bg=="}
lease/revoke {"ID": 8}
kv/lease/revoke {"ID": 9}
lease/revoke {"ID": 99}
lease/revoke {}
kv/put {"key": "bTE=", "lease": 8}
lease/grant {"TTL": 100000, "ID": 8}
lease/timetolive {"ID": 8, "keys": true}
lease/grant {"TTL": "abc"}
lease/grant [
"""


def test_http_sees_no_difference():
    def ask(s, line):
        path, body = line.split(" ", 1)
        status, _, text = s.http("POST", "/v3/" + path, body)
        if "[" == body or "abc" in body:
            return status  # words of two JSON libraries
        text = without_ids(text)
        if path.endswith("leases"):
            text = re.sub(r'\{"ID":"(11|-12|9223372036854775807)"\}', "", text)  # these may have ended
        if "timetolive" in path or path.endswith("leases"):  # sets
            return status, sorted(re.findall(r"[^\s,{}\[\]]+", re.sub(r'"TTL":"\d+"', '"TTL":"some"', text)))
        return status, text
    with Beside(SHORT) as both:
        for line in HTTP_CALLS.strip().splitlines():
            both.same(line, lambda s, line=line: ask(s, line))


CTL_CALLS = """
put a 1 --lease=8
put b 2 --lease=8
put c 2 --lease=99
lease list
lease list -w json
lease timetolive 8
lease timetolive 8 --keys
lease timetolive 8 --keys -w json
lease timetolive 8 --keys -w fields
lease timetolive 99
lease timetolive 99 -w json
lease keep-alive --once 8
lease keep-alive --once 8 -w json
lease keep-alive --once 99
lease keep-alive 99
put a 2 --ignore-lease
get a -w json
lease revoke 8
lease revoke 8
lease list
get a
lease grant 99999999999
lease grant x
lease revoke x
"""


def test_etcdctl_sees_no_difference():
    def ask(s, line):
        status, *texts = s.ctl(*line.split())
        # the retry's log line has ids and times; some seconds of 50000 are gone
        texts = [re.sub(r'(?m)^\{"level".*\n|\b(49\d\d\d|50000)(?=\b|s)', "", without_ids(t)) for t in texts]
        if "--keys" in line:  # in no order
            texts = [sorted(re.findall(r"[^\s,\[\]]+", t)) for t in texts]
        return status, texts
    with Beside() as both:
        for s in both.servers:
            s.post("/v3/lease/grant", {"TTL": 50000, "ID": 8})
        for line in CTL_CALLS.strip().splitlines():
            both.same(line, lambda s, line=line: ask(s, line))


def test_drawn_ids():
    for binary in SIDES:
        with Server(binary) as s:
            ids = [int(s.post("/v3/lease/grant", {"TTL": 100})[1]["ID"]) for _ in range(50)]
            equal(50, len(set(ids)))
            equal(True, all(i > 0 for i in ids))


PYTHON = r"""
import sys
import etcd3
c = etcd3.client("127.0.0.1", int(sys.argv[1]))
l = c.lease(100000, 77)
print(l.id, l.ttl, l.granted_ttl)
c.put("a", "1", lease=l)
c.put("b", "1", lease=77)
print(sorted(l.keys), 99000 <= l.remaining_ttl <= 100000)
print([(r.ID, r.TTL) for r in l.refresh()])
print(c.get("a")[1].lease_id)
l.revoke()
print(c.get("a"), c.get("b"), c.get_lease_info(77).TTL)
try:
    c.put("a", "1", lease=78)
except Exception as e:
    print(e.code(), e.details())
lock = c.lock("x", ttl=60)
print(lock.acquire(), lock.is_acquired(), c.get(lock.key)[0] == lock.uuid)
other = c.lock("x", ttl=60)
print(other.acquire(timeout=0))
print(lock.release(), lock.is_acquired(), other.acquire(timeout=0), other.is_acquired(), other.release())
"""


@thorough("other people's client")
def test_python_client_sees_no_difference():
    def run(server):
        return subprocess.run(["/usr/bin/python3", "-c", PYTHON, str(server.port)], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=PATIENCE).stdout
    with Beside() as both:
        both.same("python3-etcd3", run)


# --- time ------------------------------------------------------------------------------

def until_gone(server, key):
    """Returns: the revision."""
    while True:
        status, body = server.range(key)
        if status == 200 and "count" not in body:
            return int(body["header"]["revision"])
        time.sleep(0.01)


@thorough("looks at a clock: one lease has to outlive another")
def test_keepalive_keeps_alive():
    with Server(args=SHORT) as s:
        s.post("/v3/lease/grant", {"TTL": 15, "ID": 7})
        s.post("/v3/lease/grant", {"TTL": 18, "ID": 8})
        s.put("a", "1", lease=7)
        p = subprocess.Popen([REAL_CTL, "--endpoints", "127.0.0.1:%d" % s.port, "lease", "keep-alive", "7"],
                             stdout=subprocess.PIPE, env=dict(os.environ, ETCDCTL_API="3"))
        try:
            until(lambda: s.post("/v3/lease/timetolive", {"ID": 8})[1].get("TTL") == "-1")
            equal("1", s.range("a")[1]["count"])
        finally:
            p.kill()
            p.wait()
        until_gone(s, "a")


def ttl_of(stream_data):
    """The (ID, TTL) of the answers so far; header fields come first in each."""
    out, at = [], 0
    while at + 5 <= len(stream_data):
        n = int.from_bytes(stream_data[at + 1:at + 5], "big")
        body, at = stream_data[at + 5:at + 5 + n], at + 5 + n
        body = body[2 + body[1]:]  # behind the header
        fields = {}
        while body:
            number, v, shift, i = body[0] >> 3, 0, 0, 1
            while True:
                v |= (body[i] & 0x7f) << shift
                shift, i = shift + 7, i + 1
                if body[i - 1] < 0x80:
                    break
            fields[number], body = v, body[i:]
        out.append((fields.get(2, 0), fields.get(3, 0)))
    return out


def test_keepalives_are_answered_in_order():
    with Server() as s, Connection(s.port) as c:
        for lease in range(1, 6):
            s.post("/v3/lease/grant", {"TTL": 100000 + lease, "ID": lease})
        ids = [1, 2, 99, 3, 0, 4, 5] * 300
        n = c.open(KEEPALIVE, b"".join(message(field(1, i)) for i in ids))
        stream = c.wait(n)
        equal(("0", ""), stream.result)
        equal([(i, 100000 + i if 1 <= i <= 5 else 0) for i in ids], ttl_of(stream.data))


def test_malformed_keepalive():
    with Server() as s, Connection(s.port) as c:
        equal("13", c.call(KEEPALIVE, b"\x08").result[0])
        equal("0", c.wait(c.open(KEEPALIVE, b"")).result[0])
        c.reset(c.open(KEEPALIVE, message(field(1, 5)), end=False))
        equal(200, s.put("a", "1")[0])


# --- restarts ----------------------------------------------------------------------------

def test_restart_keeps_leases():
    for binary in SIDES:
        with Server(binary) as s:
            s.post("/v3/lease/grant", {"TTL": 6000, "ID": 7})
            s.post("/v3/lease/grant", {"TTL": 6000, "ID": 8})
            s.post("/v3/lease/grant", {"TTL": 6000, "ID": 9})
            for key, lease in (("a", 7), ("b", 7), ("c", 7), ("b", 8), ("c", 0), ("d", 9)):
                s.put(key, "1", lease=lease)
            s.post("/v3/lease/revoke", {"ID": 9})
            for stop in (s.kill, s.stop):
                stop()
                s.start()
                _, body = s.post("/v3/lease/timetolive", {"ID": 7, "keys": True})
                equal(("6000", [b64("a")]), (body["grantedTTL"], body["keys"]), binary)
                equal([b64("b")], keys_of(s, 8), binary)
                equal("-1", s.post("/v3/lease/timetolive", {"ID": 9})[1]["TTL"], binary)
            s.post("/v3/lease/revoke", {"ID": 7})
            _, body = s.range("a", range_end=b64("z"))
            equal([b64("b"), b64("c")], [kv["key"] for kv in body["kvs"]], binary)


@testlib.slow
def test_kill_9_leaves_keys_and_leases_in_step():
    rng = random.Random(SEED)
    print("SEED=%d" % SEED)
    with Server() as s:
        for _ in range(6):
            conn = http.client.HTTPConnection("127.0.0.1", s.port, timeout=PATIENCE)

            def post(path, m, conn=conn):
                conn.request("POST", path, json.dumps(m))
                return json.loads(conn.getresponse().read())
            for _ in range(rng.randrange(50, 300)):
                lease = rng.randrange(1, 9)
                key = b64("k%d" % rng.randrange(40))
                kind = rng.randrange(10)
                if kind < 2:
                    post("/v3/lease/grant", {"TTL": 100000, "ID": lease})
                elif kind == 2:
                    post("/v3/lease/revoke", {"ID": lease})
                elif kind == 3:
                    post("/v3/kv/deleterange", {"key": key})
                else:
                    post("/v3/kv/put", {"key": key, "value": b64("v"), "lease": rng.choice((0, lease, lease, lease))})
            want = state(s)
            s.kill()
            s.start()
            equal(want, state(s), "SEED=%d" % SEED)


def state(s):
    _, body = s.range("k", range_end=b64("l"))
    kvs = {kv["key"]: kv.get("lease", "0") for kv in body.get("kvs", [])}
    leases = [l["ID"] for l in s.post("/v3/lease/leases", {})[1].get("leases", [])]
    attached = {key: i for i in leases for key in keys_of(s, i)}
    equal({k: l for k, l in kvs.items() if l != "0"}, attached)
    return kvs, sorted(leases), body["header"]["revision"]


if __name__ == "__main__":
    testlib.main(globals())
