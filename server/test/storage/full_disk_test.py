# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""The disk of a running member fills at a crash point, on a simulated clock.

    python3 -B -m server.test.storage.full_disk_test [NAME...]

SEED=n in the environment"""

import contextlib
import functools
import itertools
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from server.simulation import simulation
from server.test import crash_points, simulated, testlib
from server.test.faults.api.json_api import NoAnswer, NotSent, encode, revision
from server.test.faults.inject import inject
from server.test.faults.machines.cluster import until
from server.test.faults.plan.options import Options
from server.test.testlib import equal, thorough

OPTIONS = Options(snapshot_count=5, catchup_entries=1, segment_bytes=4000, max_wals=1)
KEYS = {"key": encode("k"), "range_end": encode("l"), "keys_only": True}
STALL_MS = 200  # until() looks several times meanwhile
REOPEN_SECONDS = 6
KEEP_LOG_SECONDS = 31  # a leader keeps its log for 30 s after it has sent a snapshot
STARTUP_POINTS = {
    "received_before_finish",
    "start_before_first_entry",
    "wal_before_create",
    "wal_before_repair",
    "wal_before_save_again",
}


class Scenario:
    """Three members. The disk of one of them fills."""

    def __init__(self, copy_on_write=False):
        self.cluster = simulated.cluster(options=OPTIONS)
        *self.others, self.member = simulated.roles(self.cluster)
        self.faults = self.member.host.faults
        self.faults.copy_on_write = copy_on_write
        self.acknowledged = []

    def write(self, count=12):
        """Returns: the last revision."""
        for _ in range(count):
            key = encode(f"k{len(self.acknowledged):03}")
            pair = {"key": key, "value": encode("v" * 1000)}
            answer = self.cluster.ask_one_of(self.others, "/v3/kv/put", pair)
            self.acknowledged.append(key)
            time.sleep(0.02)
        return revision(answer)

    def fall_behind(self, member):
        with inject.refuse(self.cluster, member):
            self.write()

    def compact(self):
        self.member.ask("/v3/kv/compaction", {"revision": str(self.write(1)), "physical": True})

    def lead(self):
        with inject.lead(self.cluster, self.member):
            pass

    def work_until_full(self, point):
        steps = (self.write, lambda: self.member.go_to(point), self.compact, self.lead)
        for step in steps:
            time.sleep(2)
            if self.faults.disk_full:
                return
            with contextlib.suppress(NoAnswer, NotSent):
                step()

    def fill_at(self, point):
        """The member catches up by a snapshot, and then works until it reaches the point."""
        points = self.member.points
        self.fall_behind(self.member)
        before = points.passed()[point]
        points.stall(point, STALL_MS)
        with ThreadPoolExecutor() as pool:
            work = pool.submit(self.work_until_full, point)
            until(lambda: points.passed()[point] > before, lambda: "the point is not reached")
            self.member.host.fill_disk(True)
            points.stall(point, 0)
            work.result()
        self.expect_reads()

    def expect_reads(self):
        time.sleep(2)
        assert self.member.runs(), simulated.log(self.member)[-600:]
        self.ask_full_member("/v3/kv/range", {**KEYS, "serializable": True})

    def ask_full_member(self, path, request):
        """If it has closed its client port, it must answer when it can't reach the others."""
        with contextlib.suppress(NotSent):
            return self.member.ask(path, request)
        with inject.refuse(self.cluster, self.member):
            time.sleep(REOPEN_SECONDS)
            return self.member.ask(path, request)

    def expect_recovery(self):
        self.member.host.fill_disk(False)
        simulated.roles(self.cluster)
        last = self.write(1)
        for member in self.cluster.members.values():
            found = self.cluster.ask_one_of([member], "/v3/kv/range", KEYS)
            equal(self.acknowledged, [pair["key"] for pair in found["kvs"]])
        equal(1, len(set(self.cluster.hashes(last))))
        until(lambda: self.files() == ["db", "db-lock"], lambda: f"files remain: {self.files()}")

    def files(self):
        return sorted(os.listdir(f"{self.member.host.disk}/data/member/snap"))

    def free_space(self):
        self.expect_recovery()
        self.lose_power()

    def lose_power(self):
        self.member.lose_power()
        self.start_again()

    def terminate(self):
        self.member.signal(signal.SIGTERM)
        until(lambda: not self.member.runs(), lambda: "SIGTERM does not end the member")
        assert self.member.host.status in (0, 1)  # 1: the last writes could not be saved
        assert "closed etcd server" in simulated.log(self.member)
        self.start_again()

    def start_again(self):
        self.member.host.fill_disk(False)
        self.cluster.start(self.member)
        self.expect_recovery()


ENDINGS = (Scenario.free_space, Scenario.terminate, Scenario.lose_power)


def fill_and_end(point, copy_on_write, ending):
    scenario = Scenario(copy_on_write)
    scenario.fill_at(point)
    scenario.write()
    scenario.expect_reads()
    ending(scenario)


def check(points, copy_on_write=False, endings=ENDINGS):
    failures = []
    for point, ending in itertools.product(points, endings):
        try:
            simulated.test(functools.partial(fill_and_end, point, copy_on_write, ending))()
        except simulation.Failed as error:
            without_logs = str(error).partition("--- the end of")[0]
            failures.append(f"{point}, {ending.__name__}: {without_logs}")
    assert not failures, "\n".join(failures)


def running_points():
    return sorted(set(crash_points.names()) - STARTUP_POINTS)


@simulated.test
def test_installing_a_snapshot_needs_no_space():
    scenario = Scenario()
    scenario.fill_at("raft_after_save_snap")
    assert "applied snapshot" in simulated.log(scenario.member)
    scenario.expect_recovery()


@simulated.test_each("raft_before_save_snap", "raft_after_save_snap")
def test_an_installation_that_waits_raises_the_alarm(point):
    scenario = Scenario(copy_on_write=True)
    scenario.fill_at(point)
    assert "NOSPACE" in str(scenario.ask_full_member("/v3/maintenance/status", {}))
    scenario.expect_recovery()


def test_sigterm_ends_an_installation_that_waits():
    check(["raft_after_save_snap"], copy_on_write=True, endings=[Scenario.terminate])


def test_a_failed_conversion_leaves_no_files():
    check(["backend_before_create"], endings=[Scenario.free_space])


@simulated.test
def test_the_judge_excuses_only_a_failed_start():
    scenario = Scenario(copy_on_write=True)
    member = scenario.member
    member.kill()
    with inject.fill(scenario.cluster, member):
        scenario.cluster.start(member)
        until(lambda: member.host.status == 1, lambda: "the start does not fail")
    equal([], member.ended)

    scenario.expect_recovery()
    with inject.fill(scenario.cluster, member):
        member.signal(signal.SIGTERM)  # the judge does not know why the member exits
        until(lambda: member.host.status == 1, lambda: "the member does not exit with status 1")
    equal(1, len(member.ended))


@thorough("it takes two more clusters")
@simulated.test_each(False, True)
def test_the_disk_of_a_snapshots_sender_is_full(copy_on_write):
    scenario = Scenario(copy_on_write)
    scenario.lead()
    scenario.fall_behind(scenario.others[1])
    scenario.member.host.fill_disk(True)
    scenario.expect_reads()
    if copy_on_write:  # otherwise the database may have enough free pages
        assert "failed to send database snapshot" in simulated.log(scenario.member)
    scenario.expect_recovery()


def received(scenario):
    return sorted(Path(scenario.member.host.disk).glob("data/member/snap/received-*.db"))


def sent_snapshots(scenario):
    logs = map(simulated.log, scenario.others)
    return sum(text.count("sending database snapshot") for text in logs)


@contextlib.contextmanager
def snapshot_waits_for_wal(scenario):
    """The disk has space for snapshots, but the WAL can't create its next segment."""
    obstacle = Path(scenario.member.host.disk, "data/member/wal/0.tmp")
    obstacle.mkdir()
    until(lambda: scenario.write() and received(scenario), lambda: "no snapshot arrives")
    time.sleep(1)
    yield
    obstacle.rmdir()


def empty(file):
    file.write_bytes(b"")


def expect_exit(member, text):
    until(lambda: not member.runs(), lambda: "the member does not exit")
    equal(1, member.host.status)
    assert text in member.output(member.log_offset), simulated.log(member)[-600:]


@thorough("it takes minutes of simulated time")
@simulated.test
def test_only_one_snapshot_waits_for_the_wal():
    scenario = Scenario()
    with snapshot_waits_for_wal(scenario):
        first = received(scenario)
        for _ in range(2):
            time.sleep(KEEP_LOG_SECONDS)
            scenario.write(100)
        assert sent_snapshots(scenario) > 1
        equal(first, received(scenario))

        time.sleep(KEEP_LOG_SECONDS)
        scenario.write()
        before = sent_snapshots(scenario)
        time.sleep(10)
        assert sent_snapshots(scenario) - before <= 1, "the leader resends its database"
        assert "except those that end in .broken" in simulated.log(scenario.member)
    scenario.expect_recovery()


@thorough("lost_files_test.py loses this file in a stopped member")
@simulated.test_each(*itertools.product((Path.unlink, empty), (False, True)))
def test_a_restart_suffices_if_a_snapshot_is_lost_before_its_record(case):
    """After a restart, the snapshot's record is the first write that has to wait."""
    lose, has_restarted = case
    scenario = Scenario()
    with snapshot_waits_for_wal(scenario):
        if has_restarted:
            scenario.member.kill()
            scenario.write()
            scenario.cluster.start(scenario.member)
            time.sleep(5)
        lose(*received(scenario))
    expect_exit(scenario.member, "start this member again")
    scenario.start_again()


@thorough("lost_files_test.py loses this file in a stopped member")
@simulated.test_each(Path.unlink, empty)
def test_a_member_refuses_if_a_snapshot_is_lost_after_its_record(lose):
    scenario = Scenario(copy_on_write=True)
    scenario.fill_at("raft_after_save_snap")
    lose(*received(scenario))
    scenario.member.host.fill_disk(False)
    expect_exit(scenario.member, "replace this member")
    scenario.cluster.start(scenario.member)
    expect_exit(scenario.member, "replace the member")


@thorough("it takes a hundred clusters")
def test_each_point():
    check(running_points())


@thorough("it takes a hundred clusters")
def test_each_point_with_copy_on_write():
    check(running_points(), copy_on_write=True)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
