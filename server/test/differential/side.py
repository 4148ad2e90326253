# SPDX-License-Identifier: Apache-2.0
"""One of the two servers that are compared: unary calls through gRPC and through the
JSON gateway, and watch streams, with what must differ taken out of the answers."""

import http.client
import json
import re
import select
import time

import h2
import records
from differential import protobuf
from testlib import PATIENCE, b64

GATEWAY = {"Range": "kv/range", "Put": "kv/put", "DeleteRange": "kv/deleterange", "Txn": "kv/txn", "Compact": "kv/compaction",
           "LeaseGrant": "lease/grant", "LeaseRevoke": "lease/revoke", "LeaseTimeToLive": "lease/timetolive",
           "LeaseLeases": "lease/leases", "MemberList": "cluster/member/list", "Alarm": "maintenance/alarm",
           "Status": "maintenance/status"}
# Ids, terms, addresses, sizes. What HashKV and Status say of the revisions is compared.
MASKED = {"cluster_id", "member_id", "raft_term", "memberID", "raftTerm", "raftIndex", "raftAppliedIndex", "dbSize",
          "dbSizeInUse", "leader", "peerURLs", "clientURLs"}
# What answers have only since 3.6; that about alarms has a header since 3.5.
NEW = {"hash_revision", "storageVersion", "dbSizeQuota", "downgradeInfo"}
CALLS_PER_CONNECTION = 2000
# A later etcd than 3.4 has another gateway: spaces, the status and the words of errors differ.
LATER = records.real_version() not in ("", records.VERSION)


def as_later(status, answer):
    """What both gateways say."""
    answer = json.loads(answer) if isinstance(answer, str) else answer
    if status != 200 and isinstance(answer, dict):
        answer = {name: answer.get(name) for name in ("code", "message")}
    return {412: 400}.get(status, status), answer


def clean(call, answer):
    """Of an answer, what must be equal. Lists that etcd keeps in maps are sorted."""
    if isinstance(answer, list):
        return [clean(call, a) for a in answer]
    if not isinstance(answer, dict):
        return answer
    out = {}
    for name, value in answer.items():
        if name in NEW or (call, name) == ("Alarm", "header"):
            continue
        if name in MASKED or (call, name) in (("MemberList", "ID"), ("Status", "version")):
            value = "*"
        elif name == "TTL" and call == "LeaseTimeToLive" and int(value) > 0:
            value = "*"
        elif name == "keys" and call == "LeaseTimeToLive":
            value = sorted(value)
        elif name == "leases":
            value = sorted((clean(call, v) for v in value), key=repr)
        out[name] = clean(call, value)
    return out


class Watch:
    """A stream with many watches: what each saw, whatever responses it came in."""

    def __init__(self, server):
        self.conn = h2.Connection(server.port, timeout=PATIENCE)
        self.stream = self.conn.open(protobuf.METHODS["Watch"][0], b"", end=False)
        self.control, self.events, self.ended = {}, {}, False
        self.asked = self.told = 0

    def send(self, request):
        """Gives a request, and waits until it is taken in: until a watch of nothing, which is
        asked for behind it, is refused."""
        for r in (request, {"create_request": {"key": b64("b"), "range_end": b64("a")}}):
            self.conn.send(h2.frame(h2.DATA, 0, self.stream, h2.message(protobuf.encode("WatchRequest", r))))
            self.asked += "create_request" in r
        end = time.time() + PATIENCE
        while self.told < self.asked and not self.ended and time.time() < end:
            self.drain(0.1)

    def drain(self, seconds):
        """Takes in what there is, or comes within this time."""
        stream = self.conn.streams[self.stream]
        while not stream.done and (self.conn.rest or select.select([self.conn.sock], [], [], seconds)[0]):
            seconds = 0
            try:
                self.conn.step()
            except (EOFError, OSError):
                self.ended = True
                return
            while len(stream.data) >= 5:
                n = int.from_bytes(stream.data[1:5], "big")
                if len(stream.data) < 5 + n:
                    break
                self.take(protobuf.decode("WatchResponse", stream.data[5:5 + n]))
                stream.data = stream.data[5 + n:]
        self.ended = stream.done

    def take(self, response):
        events = response.pop("events", [])
        number = response.get("watch_id", 0)
        if events:
            revision = response["header"].get("revision", 0)
            assert events[-1]["kv"]["mod_revision"] <= revision, (revision, events[-1])
            self.events.setdefault(number, []).extend(events)
        self.told += response.get("created", False)
        if not events or response.get("canceled"):
            # in order for each watch: etcd cancels one that starts too early in its own time
            self.control.setdefault(number, []).append(clean("Watch", response))

    def seen(self):
        return self.control, self.events, self.ended

    def close(self):
        self.conn.sock.close()


class Side:
    def __init__(self, server):
        self.server, self.grpc, self.http, self.calls, self.watches, self.tokens = server, None, None, 0, {}, {}

    def close(self):
        for c in [self.grpc and self.grpc.sock, self.http] + list(self.watches.values()):
            if c:
                c.close()
        self.grpc, self.http, self.watches = None, None, {}

    def call(self, name, message, through_json):
        return self.post(name, message) if through_json else self.grpc_call(name, message)

    def call_as(self, user, password, name, message):
        """As a user, by the token that it got last, if it did; how that went."""
        entered = ()
        if user and (user not in self.tokens or self.tokens[user][0] != password):
            entered = self.grpc_call("Authenticate", {"name": user, "password": password})
            self.tokens[user] = password, entered[1].pop("token") if entered[0] == "0" else None
            if entered[0] != "0":
                del self.tokens[user]
        token = self.tokens.get(user, (None, None))[1]
        answer = self.grpc_call(name, message, [("token", token)] if token else [])
        if answer[0] == "16":
            self.tokens.pop(user, None)
        if name == "AuthDisable" and answer[0] == "0":
            self.tokens.clear()  # etcd 3.4 refuses an old one, ours does not look at it
        return entered, answer

    def grpc_call(self, name, message, headers=()):
        """(status, error or answer)"""
        path, takes, gives = protobuf.METHODS[name]
        self.calls += 1
        if self.grpc and self.calls % CALLS_PER_CONNECTION == 0:
            self.grpc.sock.close()
            self.grpc = None
        if not self.grpc:
            self.grpc = h2.Connection(self.server.port, timeout=PATIENCE)
        stream = self.grpc.call(path, protobuf.encode(takes, message), extra=headers)
        self.grpc.streams.clear()
        status, error = stream.result
        if status != "0":
            return status, error
        return status, clean(name, protobuf.decode(gives, stream.data[5:]))

    def post(self, name, message):
        """(status, type, answer); also the text is compared, but for what is masked."""
        if not self.http:
            self.http = http.client.HTTPConnection("127.0.0.1", self.server.port, timeout=PATIENCE)
        self.http.request("POST", "/v3/" + GATEWAY[name], json.dumps(message))
        resp = self.http.getresponse()
        text = resp.read().decode()
        if resp.will_close:
            self.http.close()
            self.http = None
        answer = clean(name, json.loads(text))
        if not name.startswith(("Alarm", "Lease", "Member", "Status")):
            answer = text
            for field in ("cluster_id", "member_id", "raft_term"):
                answer = re.sub('"%s":"[0-9]+"' % field, '"%s":"*"' % field, answer)
        status, answer = as_later(resp.status, answer) if LATER else (resp.status, answer)
        return status, resp.headers.get("Content-Type"), answer

    def watch(self, stream, request):
        if stream not in self.watches:
            self.watches[stream] = Watch(self.server)
        self.watches[stream].send(request)
