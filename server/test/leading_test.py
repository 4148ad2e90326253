#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Three members, of which one leads: what the others ask it for, and how the lead goes from one to
another. Which one leads is up to chance; nothing here depends on it."""

import json
import shutil
import tempfile

import testlib
from ports import free_port
from testlib import Server, equal, until

# An election takes no long time, and none begins since a busy machine was slow for a moment.
TICKS = ["--heartbeat-interval=50", "--election-timeout=1000"]


class Trio:
    """Three members; a context manager that gives them as a list."""

    def __init__(self, **args):
        self.dirs = [tempfile.mkdtemp(prefix="raftlab-") for _ in range(3)]
        self.args = args
        self.members = []

    def __enter__(self):
        names = "abc"
        peers = ["http://127.0.0.1:%d" % free_port() for _ in names]
        cluster = ",".join("%s=%s" % pair for pair in zip(names, peers))
        for name, peer, folder in zip(names, peers, self.dirs):
            self.members.append(Server(data_dir=folder, wait=False, args=[
                "--name", name, "--initial-cluster", cluster, "--listen-peer-urls", peer,
                "--initial-advertise-peer-urls", peer, *TICKS, *self.args.get("more", [])]))
        for s in self.members:
            s.wait_healthy()
        return self.members

    def __exit__(self, *exc):
        for s in self.members:
            s.__exit__(*exc)
        for folder in self.dirs:
            shutil.rmtree(folder, ignore_errors=True)


def status(s):
    return s.post("/v3/maintenance/status", {})[1]


def me(s):
    return status(s)["header"]["member_id"]


def leader_of(s):
    return status(s).get("leader", "0")


def roles(members):
    """The leader and the others, when all agree on it."""
    ids = {me(s): s for s in members}
    until(lambda: len({leader_of(s) for s in members}) == 1 and leader_of(members[0]) in ids, "nobody leads")
    leader = ids[leader_of(members[0])]
    return leader, [s for s in members if s is not leader]


def renew(s, lease):
    answer = s.http("POST", "/v3/lease/keepalive", json.dumps({"ID": lease}))[2]
    return json.loads(answer.splitlines()[0])


def time_of(s, lease, **more):
    return s.post("/v3/lease/timetolive", {"ID": lease, **more})


def test_leases_are_asked_of_any_member():
    with Trio() as members:
        leader, others = roles(members)
        lease = leader.post("/v3/lease/grant", {"TTL": 1000})[1]["ID"]
        equal(200, leader.put("a", "b", lease=lease)[0])
        for s in [leader, *others]:
            code, answer = time_of(s, lease, keys=True)
            equal((200, "1000", ["YQ=="]), (code, answer["grantedTTL"], answer["keys"]))
            equal(me(s), answer["header"]["member_id"])
            assert 0 < int(answer["TTL"]) <= 1000, answer
            answer = renew(s, lease)["result"]
            equal((lease, "1000", me(s)), (answer["ID"], answer["TTL"], answer["header"]["member_id"]))
            # there is none
            equal("-1", time_of(s, "77")[1]["TTL"])
            assert "TTL" not in renew(s, "77")["result"]


def test_a_lease_outlives_its_leader():
    """Who asks while there is no leader gets the answer of the next one."""
    with Trio() as members:
        leader, others = roles(members)
        lease = leader.post("/v3/lease/grant", {"TTL": 1000})[1]["ID"]
        leader.kill()
        for s in others:
            equal("1000", renew(s, lease)["result"]["TTL"])
            equal("1000", time_of(s, lease)[1]["grantedTTL"])


def test_move_leader():
    with Trio() as members:
        for _ in range(3):
            leader, others = roles(members)
            for target in others:
                answer = others[0].post("/v3/maintenance/transfer-leadership", {"targetID": me(target)})
                equal((412, "etcdserver: not leader"), (answer[0], answer[1]["error"]))
            answer = leader.post("/v3/maintenance/transfer-leadership", {"targetID": "5"})
            equal("etcdserver: bad leader transferee", answer[1]["error"])
            equal(200, leader.post("/v3/maintenance/transfer-leadership", {"targetID": me(others[1])})[0])
            equal(me(others[1]), leader_of(leader))
            for s in members:
                equal(200, s.put("a", "b")[0])


def test_who_is_stopped_gives_the_lead_up_before():
    with Trio() as members:
        leader, others = roles(members)
        term = int(status(leader)["raftTerm"])
        equal(0, leader.stop()[0])
        assert "leadership transfer finished" in leader.log_text()
        # no election timeout had to pass: it had one term, and no more
        until(lambda: leader_of(others[0]) == leader_of(others[1]) != "0", "nobody leads")
        equal(term + 1, int(status(others[0])["raftTerm"]))
        for s in others:
            equal(200, s.put("a", "b")[0])


def test_a_learner_is_promoted_when_it_has_the_log():
    with Trio(more=["--strict-reconfig-check=false"]) as members:
        leader, others = roles(members)
        peer = "http://127.0.0.1:%d" % free_port()
        equal(200, leader.post("/v3/cluster/member/add", {"peerURLs": [peer], "isLearner": True})[0])
        learner = [m["ID"] for m in leader.post("/v3/cluster/member/list", {})[1]["members"] if m.get("isLearner")][0]
        for s in others:  # they have all of the log, which is short, and the leader has to hear of it
            until(lambda s=s: "in sync" not in leader.post("/v3/cluster/member/promote", {"ID": me(s)})[1]["error"])
        for s in [*others, leader]:
            for member, code, text in ((learner, 412, "etcdserver: can only promote a learner member which is in "
                                        "sync with leader"),
                                       (me(s), 412, "etcdserver: can only promote a learner member"),
                                       ("77", 404, "etcdserver: member not found")):
                answer = s.post("/v3/cluster/member/promote", {"ID": member})
                equal((code, text), (answer[0], answer[1].get("error")))


def test_without_a_leader():
    with Trio(more=["--election-timeout=300"]) as members:
        for s in members[1:]:
            s.kill()
        s = members[0]
        until(lambda: leader_of(s) == "0", "it goes on leading")
        equal(["etcdserver: no leader"], status(s)["errors"])
        equal(503, s.http("GET", "/health")[0])
        # a write has met nobody to take it, a read waits for somebody
        answer = s.put("a", "b")
        equal((504, "context deadline exceeded"), (answer[0], answer[1]["error"]))
        answer = s.range("a")
        equal((503, "etcdserver: request timed out"), (answer[0], answer[1]["error"]))
        answer = s.post("/v3/cluster/member/promote", {"ID": "77"})
        equal((503, "etcdserver: no leader"), (answer[0], answer[1]["error"]))
        equal(200, s.range("a", serializable=True)[0])


if __name__ == "__main__":
    testlib.main(globals())
