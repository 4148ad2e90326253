# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""The leader's process ends, and another member leads long before an election timeout; writes to a
lost leader are answered."""

import pathlib
import re
import time
from concurrent.futures import ThreadPoolExecutor

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.plan import schedule
from server.test.faults.plan.options import Options
from server.test.faults.trial import Trial
from server.test.simulated_server import elected, error, members, ok, takes, until
from server.test.testlib import equal

NOTICED = "a member has closed its connections, and refuses new ones"
VOTES = "the leader refuses connections: voting for another one"
SILENT = "writes are waiting for a silent leader"
LEADER_FAILED = (503, "etcdserver: request timed out, possibly due to previous leader failure")
AT_ONCE = 0.005, 0.05  # seconds; the first member asks for votes after 1/32 of its turn of 150 ms
TIMEOUT = 0.8, 2.05  # 10 to 19 ticks after the last heartbeat


@simulated.test_each("abc", "abcde")
def test_another_member_leads_at_once(names):
    first, *others = members(names=names)
    term = first.term()
    ok(first.put("before", "kept"))
    time.sleep(0.2)

    first.kill()
    with takes(*AT_ONCE):
        new = elected(others)[0]
    assert VOTES in new.log_text()
    for s in others:
        ok(s.put("by", s.name))
        equal(("kept", term + 1), (s.get("before"), s.term()))

    first.launch()
    equal(others[-1].name, first.get("by"))


@simulated.test_each((0, LEADER_FAILED, None), (0.45, (200, None), "x"))
def test_a_write_to_the_lost_leader_is_answered(case):
    """The leader never reads the write. After three ticks of silence, a member keeps it for the
    next leader."""
    silence, answer, value = case
    first, b, c = members()
    time.sleep(0.2)
    first.pause()
    time.sleep(silence)
    write = ThreadPoolExecutor().submit(b.put, "k", "x")
    time.sleep(0.05)

    first.kill()
    with takes(*AT_ONCE):
        equal(answer, error(write.result()))
    equal(value, c.get("k"))


@simulated.test
def test_writes_to_a_hung_leader_fail_when_the_next_one_leads():
    """The leader appends two writes that reach no follower, and hangs."""
    first, b, c = members()
    for s in b, c:
        s.link_from(first).cut = True
    with takes(*TIMEOUT):
        forwarded = ThreadPoolExecutor().submit(b.put, "lost")
        own = ThreadPoolExecutor().submit(first.put, "lost")
        time.sleep(0.05)
        first.pause()
        equal(LEADER_FAILED, error(forwarded.result()))

    for s in b, c:
        s.link_from(first).cut = False
    first.pause(False)
    equal(LEADER_FAILED, error(own.result()))
    equal(14, own.result()[1]["code"])  # gRPC's UNAVAILABLE
    for s in first, b:
        assert "a request timed out" not in s.log_text()  # no deadline has passed
        equal(None, s.get("lost"))


@simulated.test
def test_a_leader_that_was_only_slow_loses_no_write():
    first, b, _ = members()
    first.pause()
    write = ThreadPoolExecutor().submit(b.put, "kept")
    with takes(0.1, 0.32):  # three ticks after the last heartbeat
        until(lambda: SILENT in b.log_text())
    first.pause(False)
    with takes(0):
        ok(write.result())


@simulated.test_each("--early-election=false", "--pre-vote=false")
def test_it_can_be_switched_off(flag):
    first, *others = members(flag)
    first.kill()
    with takes(*TIMEOUT):
        elected(others)
    for s in others:
        assert NOTICED in s.log_text() and VOTES not in s.log_text()


@simulated.test
def test_a_follower_that_ends_is_no_reason_to_vote():
    first, b, c = members()
    term = first.term()
    b.kill()
    time.sleep(3)
    for s in first, c:
        assert NOTICED in s.log_text() and VOTES not in s.log_text()
        ok(s.put("a"))
        equal((first.id, term), (s.leader(), s.term()))


@testlib.slow
@simulated.test_each(("", 1), ("11 7 refuse leader", 2))
def test_only_a_leader_that_a_quorum_cannot_reach_is_replaced(case):
    """No election timeout passes. An idle stream is reset only when it is used, which can take
    seconds."""
    last_fault, leaders = case
    harmless = (
        "1 2 close-port leader\n4 2 refuse-between leader a\n"
        "7 1 cut-one-way leader b\n9 1 cut-one-way b leader\n"
    )
    options = Options(election_ms=10000, writers=1, think_ms=1000, large_values=False)
    machines = {name: SimulatedMachine(name, number) for number, name in enumerate("abc", 1)}
    trial = Trial(machines, dict.fromkeys("abc", simulated.ETCD), options, simulated.SEED)
    trial.run(schedule.read(harmless + last_fault, Trial.KINDS))
    equal([], trial.violations)

    logs = "".join(pathlib.Path(f"{name}.log").read_text(encoding="utf-8") for name in "abc")
    terms = set(re.findall(r"became leader at term (\d+)", logs))
    equal(leaders, len(terms))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
