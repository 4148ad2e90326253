#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The Lock and Election services: the same calls against bin/etcd and a real etcd, clients
that go while they wait, many who wait, and etcdctl's lock and elect.

    lock_test.py [WORD...]"""

import http.client
import json
import os
import re
import subprocess
import threading
import time

import testlib
from h2 import WINDOW_UPDATE, Connection, field, frame, message
from testlib import PATIENCE, REAL_CTL, SIDES, Beside, Server, b64, equal, until


LOCK, CAMPAIGN = "/v3lockpb.Lock/Lock", "/v3electionpb.Election/Campaign"


def without_ids(text):
    return re.sub(r'"(cluster_id|member_id|raft_term)":"\d+"', r'"\1":"X"', text)


def names_below(server, name):
    _, body = server.range(name + "/", range_end=b64(name + "0"))
    return [kv["key"] for kv in body.get("kvs", [])]


class Call(threading.Thread):
    """One call of the gateway, in the background."""

    def __init__(self, server, path, body):
        super().__init__()
        self.conn = http.client.HTTPConnection("127.0.0.1", server.port, timeout=PATIENCE)
        self.conn.request("POST", "/v3/" + path, json.dumps(body))
        self.result = None
        self.start()

    def run(self):
        try:
            resp = self.conn.getresponse()
            self.result = resp.status, resp.read().decode()
        except (OSError, http.client.HTTPException, AttributeError):
            self.result = "lost"

    def give_up(self):
        self.conn.sock.shutdown(2)
        self.conn.close()
        self.join()


# --- the same as a real etcd -----------------------------------------------------------------

L5, L6 = '"lease": 5', '"lease": "-6"'
LEADER = '"leader": {"name": "ZQ==", "key": "ZS81", "rev": %s, "lease": %s}'

HTTP_CALLS = """
lock/lock {"name": "bA==", "lease": 77}
lock/lock {"lease": -1}
lock/unlock {}
lock/unlock {"key": "bm8="}
lock/lock {"name": "bA==", L5}
lock/lock {"name": "bA==", L5}
kv/put {"key": "eg=="}
lock/lock {"name": "bA==", L5}
lock/lock {L6}
kv/range {"key": "AA==", "range_end": "AA=="}
lock/unlock {"key": "bC81"}
lock/lock {"name": "bA==", L6}
lock/lock {"name": 5}
election/campaign {"name": "ZQ==", "lease": 77, "value": "dg=="}
election/leader {"name": "ZQ=="}
election/leader {}
election/proclaim {}
election/resign {"leader": null}
election/proclaim {"leader": {}, "value": "dg=="}
election/resign {"leader": {}}
election/campaign {"name": "ZQ==", "value": "dg==", L5}
kv/put {"key": "eg=="}
election/campaign {"name": "ZQ==", "value": "dg==", L5}
election/campaign {"name": "ZQ==", "value": "dw==", L5}
election/leader {"name": "ZQ=="}
election/proclaim {LEADER(21, 5), "value": "cA=="}
election/proclaim {LEADER(11, 5), "value": "cA=="}
election/proclaim {LEADER(7, 5), "value": "cA=="}
election/proclaim {LEADER(7, 77), "value": "cA=="}
election/leader {"name": "ZQ=="}
election/resign {LEADER(1, 77)}
election/leader {"name": "ZQ=="}
kv/range {"key": "ZQ==", "range_end": "Zg=="}
election/resign {LEADER(7, 5)}
election/resign {LEADER(8, 5)}
election/leader {"name": "ZQ=="}
election/campaign {"name": "ZQ==", "value": "", L6}
lease/revoke {"ID": -6}
kv/range {"key": "AA==", "range_end": "AA=="}
"""


def expand(line):
    line = line.replace("L5", L5).replace("L6", L6)
    return re.sub(r"LEADER\((\d+), (\d+)\)", lambda m: LEADER % m.groups(), line)


def test_http_sees_no_difference():
    def ask(s, line):
        path, body = expand(line).split(" ", 1)
        status, _, text = s.http("POST", "/v3/" + path, body)
        return status, "" if '"name": 5' in body else without_ids(text)
    with Beside() as both:
        for s in both.servers:
            grant(s, 5, -6)
        for line in HTTP_CALLS.strip().splitlines():
            both.same(line, lambda s, line=line: ask(s, line))


def test_a_session_of_its_own():
    for binary in SIDES:
        with Server(binary, testlib.TICKS) as s:
            _, body = s.post("/v3/lock/lock", {"name": b64("l")})
            _, leases = s.post("/v3/lease/leases", {})
            lease = int(leases["leases"][0]["ID"])
            equal(b64("l/%x" % lease), body["key"], binary)
            _, ttl = s.post("/v3/lease/timetolive", {"ID": lease, "keys": True})
            equal(("60", [body["key"]]), (ttl["grantedTTL"], ttl["keys"]), binary)


# --- waiting ---------------------------------------------------------------------------------

def grant(server, *leases):
    for lease in leases:
        server.post("/v3/lease/grant", {"TTL": 100000, "ID": lease})


def test_waiting_in_turn():
    for binary in SIDES:
        with Server(binary) as s:
            grant(s, 5, 6, 7)
            s.post("/v3/lock/lock", {"name": b64("l"), "lease": 5})
            calls = []
            for lease in 6, 7:
                calls.append(Call(s, "lock/lock", {"name": b64("l"), "lease": lease}))
                until(lambda lease=lease: b64("l/%d" % lease) in names_below(s, "l"))
            s.put("l/zz", "younger", lease=7)
            s.put("l/5", "again")  # the holder's key may change
            s.post("/v3/lock/unlock", {"key": b64("l/5")})
            calls[0].join()
            header = json.loads(calls[0].result[1])
            equal((200, b64("l/6"), "7"),
                  (calls[0].result[0], header["key"], header["header"]["revision"]), binary)
            equal(None, calls[1].result, binary)
            s.post("/v3/lease/revoke", {"ID": 6})
            calls[1].join()
            equal(200, calls[1].result[0], binary)


def test_the_predecessor_gives_up():
    """Who waits for one that waits itself goes on waiting for the one before."""
    for binary in SIDES:
        with Server(binary) as s:
            grant(s, 5, 6, 7)
            s.post("/v3/lock/lock", {"name": b64("l"), "lease": 5})
            calls = []
            for lease in 6, 7:
                calls.append(Call(s, "lock/lock", {"name": b64("l"), "lease": lease}))
                until(lambda lease=lease: b64("l/%d" % lease) in names_below(s, "l"))
            calls[0].give_up()
            until(lambda: names_below(s, "l") == [b64("l/5"), b64("l/7")])
            s.post("/v3/lock/unlock", {"key": b64("l/5")})
            calls[1].join()
            # 2 to 4 are the three keys, at 5 one goes, at 6 the lock is free
            equal((200, "6"), (calls[1].result[0], json.loads(calls[1].result[1])["header"]["revision"]), binary)


def test_campaign_waits_and_is_given_up():
    for binary in SIDES:
        with Server(binary) as s:
            grant(s, 5, 6, 7)
            _, first = s.post("/v3/election/campaign", {"name": b64("e"), "lease": 5, "value": b64("1")})
            call = Call(s, "election/campaign", {"name": b64("e"), "lease": 6, "value": b64("2")})
            until(lambda: len(names_below(s, "e")) == 2)
            call.give_up()
            until(lambda: len(names_below(s, "e")) == 1)
            call = Call(s, "election/campaign", {"name": b64("e"), "lease": 7, "value": b64("3")})
            until(lambda: len(names_below(s, "e")) == 2)
            equal(first["leader"]["key"], s.post("/v3/election/leader", {"name": b64("e")})[1]["kv"]["key"])
            s.post("/v3/election/resign", {"leader": first["leader"]})
            call.join()
            body = json.loads(call.result[1])
            equal(("5", "5", b64("e/7")), (body["header"]["revision"], body["leader"]["rev"], body["leader"]["key"]),
                  binary)


def revoke(s):
    s.post("/v3/lease/revoke", {"ID": 6})


def delete_key(s):
    s.post("/v3/kv/deleterange", {"key": b64("n/6")})


def put_anew(s):
    """By the same lease: only the revision tells."""
    delete_key(s)
    s.put("n/6", "anew", lease=6)


# In 3.4.23 who waits is given the lock, or elected, also if their key has gone meanwhile: then
# two have it. Later releases look for it, but only for locks, and not before their turn comes.
WAYS = [(path, error, way) for path, error in (("lock/lock", "mutex: session is expired"),
                                               ("election/campaign", "election: not leader"))
        for way in (revoke, delete_key, put_anew)]


def test_lost_while_waiting():
    """They are told at once, and the next one waits on."""
    with Server() as s:
        for path, error, way in WAYS:
            grant(s, 5, 6, 7)
            equal(200, s.post("/v3/" + path, {"name": b64("n"), "lease": 5})[0])
            calls = []
            for lease in 6, 7:
                calls.append(Call(s, path, {"name": b64("n"), "lease": lease}))
                until(lambda lease=lease: b64("n/%d" % lease) in names_below(s, "n"))
            way(s)
            calls[0].join()
            status, body = calls[0].result
            equal((500, error, 2), (status, json.loads(body)["message"], json.loads(body)["code"]), (path, way))
            # what is there is not theirs
            equal([b64("n/5")] + [b64("n/6")] * (way is put_anew) + [b64("n/7")], names_below(s, "n"))
            equal(None, calls[1].result)
            s.post("/v3/lease/revoke", {"ID": 5})
            calls[1].join()
            equal(200, calls[1].result[0])
            for lease in 6, 7:
                s.post("/v3/lease/revoke", {"ID": lease})


def test_compacted_while_waiting():
    """That changes nothing."""
    with Server() as s:
        grant(s, 5, 6)
        s.post("/v3/lock/lock", {"name": b64("n"), "lease": 5})
        call = Call(s, "lock/lock", {"name": b64("n"), "lease": 6})
        until(lambda: len(names_below(s, "n")) == 2)
        for _ in range(3):
            _, put = s.put("other", "x")
            s.post("/v3/kv/compaction", {"revision": put["header"]["revision"], "physical": True})
        s.post("/v3/lock/unlock", {"key": b64("n/5")})
        call.join()
        equal((200, b64("n/6")), (call.result[0], json.loads(call.result[1])["key"]))


def test_observe():
    for binary in SIDES:
        with Server(binary) as s:
            grant(s, 5, 6)
            conn = http.client.HTTPConnection("127.0.0.1", s.port, timeout=PATIENCE)
            conn.request("POST", "/v3/election/observe", json.dumps({"name": b64("e")}))
            seen = []

            def read():
                resp = conn.getresponse()
                for _ in range(5):
                    seen.append(json.loads(resp.readline())["result"])
            reader = threading.Thread(target=read)
            reader.start()
            time.sleep(0.1)  # it has begun, most likely: if not, it sees the same
            _, leader = s.post("/v3/election/campaign", {"name": b64("e"), "lease": 5, "value": b64("1")})
            until(lambda: len(seen) == 1)
            s.put("other", "x")
            s.put("e/zz", "younger")
            for value in "23":
                s.post("/v3/election/proclaim", {"leader": leader["leader"], "value": b64(value)})
            until(lambda: len(seen) == 3)
            s.post("/v3/election/resign", {"leader": leader["leader"]})
            until(lambda: len(seen) == 4)  # the younger key
            s.http("POST", "/v3/kv/deleterange", json.dumps({"key": b64("e/zz")}))
            time.sleep(0.1)
            s.post("/v3/election/campaign", {"name": b64("e"), "lease": 6, "value": b64("4")})
            reader.join()
            equal([(b64("e/5"), b64("1"), "2"), (b64("e/5"), b64("2"), "5"), (b64("e/5"), b64("3"), "6"),
                   (b64("e/zz"), b64("younger"), "7"), (b64("e/6"), b64("4"), "9")],
                  [(r["kv"]["key"], r["kv"]["value"], r["header"]["revision"]) for r in seen], binary)
            conn.close()
            equal(200, s.put("a", "1")[0])


@testlib.slow
def test_slow_observer_misses_nothing():
    """What is proclaimed while it does not read waits in the store, not in memory."""
    n, size = 500, 4000
    with Server() as s, Connection(s.port) as c:
        grant(s, 5)
        _, leader = s.post("/v3/election/campaign", {"name": b64("e"), "lease": 5, "value": b64("0")})
        stream = c.open("/v3electionpb.Election/Observe", message(field(1, b"e")))
        conn = http.client.HTTPConnection("127.0.0.1", s.port)
        for i in range(1, n):
            conn.request("POST", "/v3/election/proclaim",
                         json.dumps({"leader": leader["leader"], "value": b64("%05d" % i + "x" * size)}))
            conn.getresponse().read()
        data = c.streams[stream]
        # only now may it send more than the 64 KiB that it starts with
        c.send(frame(WINDOW_UPDATE, 0, stream, (1 << 29).to_bytes(4, "big")))
        last = b"%05dx" % (n - 1)
        while last not in data.data[-2 * size:-size]:
            c.step()
        equal(list(range(1, n)), [int(m) for m in re.findall(rb"(\d{5})x{%d}" % size, data.data)])


def test_cancel_over_grpc():
    with Server() as s, Connection(s.port) as c:
        grant(s, 5, 6)
        equal("0", c.call(LOCK, field(1, b"l") + field(2, 5)).result[0])
        for path in LOCK, CAMPAIGN:
            n = c.open(path, message(field(1, b"l") + field(2, 6)))
            until(lambda: len(names_below(s, "l")) == 2)
            c.reset(n)
            until(lambda: names_below(s, "l") == [b64("l/5")])
        # the connection is lost; the deadline is over
        with Connection(s.port) as other:
            other.open(LOCK, message(field(1, b"l") + field(2, 6)))
            until(lambda: len(names_below(s, "l")) == 2)
        until(lambda: names_below(s, "l") == [b64("l/5")])
        c.wait(c.open(LOCK, message(field(1, b"l") + field(2, 6)), extra=[("grpc-timeout", "300m")]))
        until(lambda: names_below(s, "l") == [b64("l/5")])
        equal(("2", "etcdserver: requested lease not found"), c.call(LOCK, field(1, b"m") + field(2, 9)).result)
        equal("13", c.call(LOCK, b"\x08").result[0])


@testlib.slow
def test_many_wait():
    """One after the other, in the order in which they came, and not a thread each."""
    n = 300
    with Server() as s, Connection(s.port) as c:
        grant(s, *range(1, n + 1))
        threads = len(os.listdir("/proc/%d/task" % s.proc.pid))
        streams = []
        for i in range(1, n + 1):
            streams.append(c.open(LOCK, message(field(1, b"l") + field(2, i))))
            if i == 1:
                c.wait(streams[0])
        until(lambda: len(names_below(s, "l")) == n)
        equal(True, len(os.listdir("/proc/%d/task" % s.proc.pid)) <= threads + n // 10)
        order = _by_age(s, "l")
        for i, key in enumerate(order):
            s.post("/v3/lock/unlock", {"key": key})
            if i + 1 == n:
                break
            while sum(c.streams[st].done for st in streams) < i + 2:
                c.step()
            equal(i + 2, sum(c.streams[st].done for st in streams))
        equal({"0"}, {c.streams[st].result[0] for st in streams})


def _by_age(server, name):
    _, body = server.range(name + "/", range_end=b64(name + "0"), sort_target="CREATE")
    return [kv["key"] for kv in body["kvs"]]


def test_stop_and_kill_while_they_wait():
    with Server() as s:
        for stop in s.stop, s.kill:
            grant(s, 5, 6, 7)
            s.post("/v3/lock/lock", {"name": b64("l"), "lease": 5})
            with Connection(s.port) as c:
                n = c.open(LOCK, message(field(1, b"l") + field(2, 6)))
                call = Call(s, "lock/lock", {"name": b64("l"), "lease": 7})
                until(lambda: len(names_below(s, "l")) == 3)
                result = stop()
                call.join()
                try:
                    c.wait(n)
                except (EOFError, OSError):
                    pass
            equal(True, result is None or result[0] == 0, result)
            s.start()
            equal(True, b64("l/5") in names_below(s, "l"))
            for lease in 5, 6, 7:
                s.post("/v3/lease/revoke", {"ID": lease})
            equal([], names_below(s, "l"))


# --- etcdctl: the client's side of the same protocol -----------------------------------------

def ctl(server, *args):
    env = dict(os.environ, ETCDCTL_API="3")
    flags = ["--endpoints", "127.0.0.1:%d" % server.port, "--dial-timeout=100s", "--command-timeout=100s"]
    return subprocess.Popen([REAL_CTL] + flags + list(args), env=env,
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def test_etcdctl_lock_and_elect():
    with Server() as s:
        equal((0, "ran\n"), s.ctl("lock", "l", "echo", "ran")[:2])
        equal([], names_below(s, "l"))
        holder = ctl(s, "lock", "l")
        try:
            key = holder.stdout.readline().strip()
            equal([b64(key)], names_below(s, "l"))
            waiter = ctl(s, "lock", "l", "echo", "mine")
            until(lambda: len(names_below(s, "l")) == 2)
            grant(s, 5)
            call = Call(s, "lock/lock", {"name": b64("l"), "lease": 5})
            until(lambda: len(names_below(s, "l")) == 3)
            holder.terminate()
            equal(("mine\n", 0), (waiter.communicate(timeout=PATIENCE)[0], waiter.returncode))
            call.join()
            equal(200, call.result[0])
        finally:
            holder.kill()
            holder.communicate()
        leader = ctl(s, "elect", "e", "me")
        try:
            equal("e/", leader.stdout.readline()[:2])
            equal("me\n", leader.stdout.readline())
            _, body = s.post("/v3/election/leader", {"name": b64("e")})
            equal(b64("me"), body["kv"]["value"])
        finally:
            leader.kill()
            leader.communicate()


if __name__ == "__main__":
    testlib.main(globals())
