#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""kill -9 at random moments while clients use leases, transactions, watches and
compactions: what was acknowledged is there afterwards, revisions go on, and watches
that go on from the revision they have seen miss nothing and see nothing twice.

    kill_clients_test.py [WORD...]      SEED=n KILLS=n in the environment"""

import base64
import http.client
import json
import os
import random
import threading
import time

import testlib
from differential.side import Watch
from testlib import GATE, OURS, PATIENCE, SLOW, Server, b64, equal, until

SEED = int(os.environ.setdefault("SEED", str(random.randrange(1 << 32))))
KILLS = int(os.environ.get("KILLS", 5 if GATE else 25))
BINARY = os.environ.get("ETCD", OURS)
ACCOUNTS, MONEY = 8, 100


def text(in_base64):
    return base64.b64decode(in_base64).decode()


class Client(threading.Thread):
    """Works until the server is gone. What it remembers outlives it, in state."""

    def __init__(self, test, number, state):
        super().__init__(daemon=True)
        self.test, self.server, self.state, self.number = test, test.server, state, number
        self.rng = random.Random("%d %d %d" % (SEED, number, test.round))
        self.conn, self.error = http.client.HTTPConnection("127.0.0.1", self.server.port, timeout=PATIENCE), None

    def post(self, path, message):
        self.conn.request("POST", "/v3/" + path, json.dumps(message))
        resp = self.conn.getresponse()
        body = json.loads(resp.read())
        if resp.status == 200:
            self.test.saw(body["header"])
        return resp.status, body

    def run(self):
        try:
            while not self.test.over:
                self.work()
        except (OSError, http.client.HTTPException, EOFError, ValueError) as e:
            # a ValueError is an answer that was cut off
            self.error = e if not isinstance(e, (OSError, http.client.HTTPException, EOFError, json.JSONDecodeError)) else None
        except AssertionError as e:
            self.error = e
        finally:
            self.conn.close()

    def work(self):
        raise NotImplementedError


class Lessee(Client):
    """Leases of its own with keys of their own. state: lease id -> [phase, keys acknowledged, keys tried]"""

    def work(self):
        ids = [i for i, lease in self.state.items() if lease[0] == "granted"]
        kind = self.rng.randrange(10)
        if not ids or kind < 2:
            number = self.number << 32 | len(self.state) + 1
            lease = self.state[number] = ["granting", set(), set()]
            equal(200, self.post("lease/grant", {"ID": number, "TTL": 100000})[0])
            lease[0] = "granted"
        elif kind < 9:
            number = self.rng.choice(ids)
            lease = self.state[number]
            key = "lease/%x/%d" % (number, self.rng.randrange(20))
            lease[2].add(key)
            equal(200, self.post("kv/put", {"key": b64(key), "value": b64("x" * self.rng.choice((1, 1000))), "lease": number})[0])
            lease[1].add(key)
        else:
            number = self.rng.choice(ids)
            self.state[number][0] = "revoking"
            equal(200, self.post("lease/revoke", {"ID": number})[0])
            self.state[number][0] = "revoked"

    @staticmethod
    def check(server, state):
        leases = {int(lease["ID"]) for lease in server.post("/v3/lease/leases", {})[1].get("leases", [])}
        found = {}
        for kv in server.range("lease/", range_end=b64("lease0"), keys_only=True)[1].get("kvs", []):
            found.setdefault(int(text(kv["key"]).split("/")[1], 16), set()).add(text(kv["key"]))
        for number, lease in state.items():
            there, stored, attached = number in leases, found.get(number, set()), set()
            if there:
                _, info = server.post("/v3/lease/timetolive", {"ID": number, "keys": True})
                # after a start there is an election timeout more
                assert 0 < int(info["TTL"]) <= 100000 + 50, (number, info)
                attached = set(map(text, info.get("keys", [])))
            equal(stored, attached, "keys of lease %x" % number)
            if lease[0] == "granted":
                assert there and lease[1] <= stored <= lease[2], (number, lease, stored)
            elif lease[0] == "revoked":
                assert not there, number
            elif there:
                # what was under way has happened wholly or not at all
                assert lease[1] <= stored, (lease, stored)
            state[number] = ["granted" if there else "revoked", set(stored), set(stored)]


class Bank(Client):
    """Moves money between accounts and counts how often. state: [acknowledged, tried]"""

    def work(self):
        a, b = self.rng.sample(range(ACCOUNTS), 2)
        keys = ["bank/%d" % a, "bank/%d" % b, "count/%d" % self.number]
        _, got = self.post("kv/txn", {"success": [{"request_range": {"key": b64(k)}} for k in keys]})
        kvs = [(r["response_range"].get("kvs") or [{}])[0] for r in got["responses"]]
        values = [int(base64.b64decode(kv.get("value", "MA=="))) for kv in kvs]
        amount = self.rng.randint(1, 5)
        after = [values[0] - amount, values[1] + amount, values[2] + 1]
        self.state[1] += 1
        status, done = self.post("kv/txn", {
            "compare": [{"key": b64(k), "target": "MOD", "result": "EQUAL", "mod_revision": kv.get("mod_revision", 0)} for k, kv in zip(keys, kvs)],
            "success": [{"request_put": {"key": b64(k), "value": b64(str(v))}} for k, v in zip(keys, after)]})
        equal(200, status)
        if done.get("succeeded"):
            self.state[0] += 1
        else:
            self.state[1] -= 1

    @staticmethod
    def check(server, states):
        _, body = server.range("bank/", range_end=b64("bank0"))
        values = [int(base64.b64decode(kv["value"])) for kv in body["kvs"]]
        equal(ACCOUNTS * MONEY, sum(values), "all money")
        for number, state in states.items():
            _, body = server.range("count/%d" % number)
            count = int(base64.b64decode(body["kvs"][0]["value"])) if "kvs" in body else 0
            # the one that was under way may have come through
            assert state[0] <= count <= state[1], (number, state, count)
            state[0] = state[1] = count


class Compactor(Client):
    """Compacts what all watches have seen. state: [acknowledged, tried]"""

    def work(self):
        time.sleep(self.rng.uniform(0, 0.1) * SLOW)
        if self.test.seen_by_all <= self.state[1]:
            return
        revision = self.rng.randint(self.state[1] + 1, self.test.seen_by_all)
        self.state[1] = revision
        equal(200, self.post("kv/compaction", {"revision": revision, "physical": self.rng.random() < 0.5})[0])
        self.state[0] = revision

    @staticmethod
    def check(server, state):
        if state[0] > 1:
            equal((400, 11), (lambda r: (r[0], r[1].get("code")))(server.range("a", revision=state[0] - 1)))


class Watcher(Client):
    """state: the events seen, as (revision, key, type, value)."""

    def __init__(self, test, number, state):
        super().__init__(test, number, state)
        self.watch = Watch(self.server)
        self.last = state[-1][0] if state else 1
        self.enough, self.taken = 0, 0
        self.watch.send({"create_request": {"key": "AA==", "range_end": "AA==", "start_revision": self.last + 1, "prev_kv": number % 2 == 1}})

    def work(self):
        self.watch.drain(0.05)
        for c in self.watch.control.get(0, []):
            assert not c.get("canceled"), c
        events = self.watch.events.get(0, [])
        for e in events[self.taken:]:
            kv = e["kv"]
            self.state.append((kv["mod_revision"], kv["key"], e.get("type", "PUT"), kv.get("value", b"")))
        self.taken = len(events)
        if self.watch.ended or (self.enough and self.state and self.state[-1][0] >= self.enough):
            raise EOFError

    def run(self):
        super().run()
        self.watch.close()


class Test:
    def __init__(self, server):
        self.server, self.round, self.revision, self.seen_by_all, self.over = server, 0, 1, 0, False
        self.leases, self.banks = {10: {}, 11: {}}, {20: [0, 0], 21: [0, 0]}
        self.compacted, self.watches, self.reference = [1, 1], {30: [], 31: [], 32: []}, []
        self.lock = threading.Lock()
        for i in range(ACCOUNTS):
            server.put("bank/%d" % i, str(MONEY))

    def saw(self, header):
        """What has been answered is not taken back."""
        with self.lock:
            self.revision = max(self.revision, int(header.get("revision", 0)))

    def clients(self):
        self.seen_by_all = min([w[-1][0] if w else 0 for w in list(self.watches.values()) + [self.reference]])
        return ([Lessee(self, n, s) for n, s in self.leases.items()] + [Bank(self, n, s) for n, s in self.banks.items()] +
                [Compactor(self, 40, self.compacted)] + [Watcher(self, n, s) for n, s in self.watches.items()])

    def catch_up(self, states):
        """Lets watches go on to the current revision."""
        self.server.put("mark", "x")
        now = int(self.server.range("mark")[1]["header"]["revision"])
        for n, state in states:
            w = Watcher(self, n, state)
            w.enough = now
            w.start()
            w.join(PATIENCE)
            assert not w.is_alive() and not w.error, "a watch from %d does not come to %d: %r" % (w.last + 1, now, w.error)

    def check(self):
        now = int(self.server.range("x")[1]["header"]["revision"])
        assert now >= self.revision, "revision %d was acknowledged, now it is %d" % (self.revision, now)
        for state in self.leases.values():
            Lessee.check(self.server, state)
        Bank.check(self.server, self.banks)
        Compactor.check(self.server, self.compacted)
        # one that sees all of it after the fact
        self.catch_up([(50, self.reference)])
        for number, state in self.watches.items():
            equal(self.reference[:len(state)], state, "watch %d" % number)
        revisions = sorted({r for r, _, _, _ in self.reference})
        equal(list(range(2, revisions[-1] + 1)), revisions, "a revision without an event")


def test_kill_clients():
    print("SEED=%d KILLS=%d" % (SEED, KILLS))
    rng = random.Random(SEED)
    with Server(BINARY) as s:
        test = Test(s)
        for test.round in range(KILLS):
            clients = test.clients()
            for c in clients:
                c.start()
            enough = test.revision + rng.randrange(1, 400)
            until(lambda enough=enough: test.revision >= enough, "no answers")
            s.kill()
            test.over = True
            for c in clients:
                c.join(PATIENCE)
                assert not c.is_alive() and not c.error, "%s: %r" % (type(c).__name__, c.error)
            if rng.random() < 0.2:
                s.start(wait=False)
                time.sleep(rng.uniform(0, 0.06) * SLOW)
                s.kill()
            s.start()
            test.over = False
            test.check()
        test.catch_up(list(test.watches.items()) + [(50, test.reference)])
        for number, state in test.watches.items():
            equal(test.reference[:len(state)], state, "watch %d" % number)
            assert len(test.reference) - len(state) <= 4, (len(state), len(test.reference))
    print("     %d kills, %d revisions, %d leases, %d transfers, compacted to %d, %d watches saw %d events each" % (
        KILLS, test.reference[-1][0], sum(map(len, test.leases.values())), sum(b[0] for b in test.banks.values()), test.compacted[0],
        len(test.watches), len(test.reference)))


if __name__ == "__main__":
    testlib.main(globals())
