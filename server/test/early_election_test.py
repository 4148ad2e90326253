#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The leader's process ends, and another member leads at once; writes to a lost leader are answered. Elections take
most of a minute here if a timeout has to pass: none does while these tests wait, so they look at what happened, and
not at the clock."""

import contextlib
import os
import pathlib
import signal
from concurrent.futures import ThreadPoolExecutor

import testlib
from members_test import LAX, grow, ok, own_id
from testlib import Server, b64, equal, until

NOTICED = "a member has closed its connections, and refuses new ones"
VOTES = "the leader refuses connections: voting for another one"
LEADER_FAILED = "etcdserver: request timed out, possibly due to previous leader failure"


@contextlib.contextmanager
def cluster(*flags, names="bc"):
    """Three members, or more, of whom the first leads."""
    with contextlib.ExitStack() as stack:
        first = stack.enter_context(Server(args=[LAX, *flags]))
        members = grow(stack, first, names, ticks=flags)
        for s in members:
            ok(s.put("everybody", "writes"))
        yield members


def status(s):
    return ok(s.post("/v3/maintenance/status", {}))


def leader(s):
    return status(s).get("leader", "0")


def next_leader(others, old):
    """Waits until these agree on one of them. Returns: its id."""
    until(lambda: leader(others[0]) not in ("0", old) and len({leader(s) for s in others}) == 1, "nobody leads")
    assert leader(others[0]) in {own_id(s) for s in others}
    return leader(others[0])


def pass_raft_thread(s):
    """Who has answered this twice has dealt with all that it had before."""
    for _ in range(2):
        answer = s.post("/v3/maintenance/transfer-leadership", {"targetID": own_id(s)})[1]
        equal("etcdserver: not leader", answer["error"])


def pause(s):
    s.proc.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, s.proc.pid, os.WSTOPPED | os.WNOWAIT)  # until none of its threads runs


def is_silent_for(s):
    return "writes are waiting for a silent leader" in s.log_text()


def is_in_wal(s, value):
    for path in pathlib.Path(s.dir).glob("data/member/wal/*.wal"):
        with open(path, "rb") as wal:
            if value.encode() in wal.read(1 << 20):
                return True
    return False


def test_another_member_leads_at_once():
    for names in "bc", "bcde":
        with cluster(names=names) as (first, *others):
            old = own_id(first)
            for n in range(20):
                ok(first.put("k%d" % n, str(n)))
            first.kill()
            new = next_leader(others, old)
            for s in others:
                # another one may have heard of the new leader first
                assert VOTES in s.log_text() or own_id(s) != new
                ok(s.put("by", s.url))
                for n in range(20):
                    equal(b64(str(n)), ok(s.range("k%d" % n))["kvs"][0]["value"])
            first.start()
            equal(b64(others[-1].url), ok(first.range("by"))["kvs"][0]["value"])


def test_who_wrote_to_the_lost_leader_is_answered():
    """The leader does not read the write, and takes it along. On a busy machine, three heartbeats may pass before the
    write arrives: then the member holds it back, and the next leader gets it."""
    with cluster() as (first, b, c), ThreadPoolExecutor() as pool:
        old = own_id(first)
        pause(first)
        write = pool.submit(b.put, "lost", "x")
        until(lambda: "\netcd_server_proposals_pending 1\n" in b.http("GET", "/metrics")[2], "the put does not come")
        pass_raft_thread(b)
        first.kill()
        next_leader([b, c], old)
        code, answer = write.result()
        assert "a request timed out" not in b.log_text()  # no deadline has passed
        if "kvs" in ok(c.range("lost")):
            equal(200, code)
        else:
            equal((503, LEADER_FAILED), (code, answer.get("error")))


def test_writes_to_a_hung_leader_fail_when_the_next_one_leads():
    """The leader takes two writes that it can't commit, and hangs. Three members that lack these writes elect
    another leader. Only these three get a short election timeout, so no deadline of the writes is near."""
    with cluster(names="bcde") as (first, b, *rest), ThreadPoolExecutor() as pool:
        for s in rest:
            s.kill()
        writes = [pool.submit(s.put, "lost", "written to " + s.url) for s in (b, first)]
        until(lambda: all(is_in_wal(first, "written to " + s.url) for s in (b, first)), "the leader lacks a write")
        pause(first)
        until(lambda: is_silent_for(b) or writes[0].done(), "the follower does not notice")
        for s in rest:
            s.more += ["--heartbeat-interval=50", "--election-timeout=500"]
            s.start(wait=False)
        writes[0].result()
        first.proc.send_signal(signal.SIGCONT)
        for s, write in zip((b, first), writes):
            code, answer = write.result()
            equal((503, 14, LEADER_FAILED), (code, answer.get("code"), answer.get("error")))
            assert "a request timed out" not in s.log_text()  # no deadline has passed


def test_a_leader_that_was_only_slow_loses_no_write():
    with cluster(names="bcd") as (first, b, c, d), ThreadPoolExecutor() as pool:
        c.kill()
        d.kill()
        write = pool.submit(b.put, "kept", "a slow write")
        until(lambda: is_in_wal(first, "a slow write"), "the leader lacks the write")
        pause(first)
        until(lambda: is_silent_for(b), "the follower does not notice")
        first.proc.send_signal(signal.SIGCONT)
        c.start()
        ok(write.result())


def test_a_stopped_leader_transfers_leadership():
    with cluster() as (first, b, c):
        old, term = own_id(first), int(status(first)["raftTerm"])
        equal(0, first.stop()[0])
        assert "leadership transfer finished" in first.log_text()
        next_leader([b, c], old)
        equal(term + 1, int(status(b)["raftTerm"]))


def test_it_can_be_switched_off():
    for flag in "--early-election=false", "--pre-vote=false":
        with cluster(flag) as (first, b, c):
            old, term = own_id(first), status(first)["raftTerm"]
            first.kill()
            for s in b, c:
                until(lambda s=s: NOTICED in s.log_text(), "it does not notice")
                pass_raft_thread(s)
                equal((old, term), (leader(s), status(s)["raftTerm"]))
                assert VOTES not in s.log_text()


def test_a_follower_that_ends_is_no_reason_to_vote():
    with cluster() as (first, b, c):
        term = status(first)["raftTerm"]
        b.kill()
        until(lambda: NOTICED in first.log_text() and NOTICED in c.log_text(), "they do not notice")
        pass_raft_thread(c)
        for s in first, c:
            ok(s.put("a", "b"))
            equal((own_id(first), term), (leader(s), status(s)["raftTerm"]))


if __name__ == "__main__":
    testlib.main(globals())
