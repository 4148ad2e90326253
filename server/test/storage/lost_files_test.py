# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""An operator deletes or empties a file of a stopped member, on a simulated clock. The member then
has all that it has acknowledged, or it refuses to start and says what to do.

    python3 -B -m server.test.storage.lost_files_test [NAME...]

SEED=n in the environment"""

import contextlib
import enum
import functools
import itertools
import os
import re
import signal
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.json_api import NoAnswer, NotSent, encode
from server.test.faults.inject import inject
from server.test.faults.machines.cluster import Cluster, until
from server.test.faults.plan.options import Options, StoreOptions
from server.test.faults.raftstore.nodes import StoreCluster, replace
from server.test.faults.storage import wal
from server.test.testlib import equal, thorough

KEYS = {"key": encode("k"), "range_end": encode("l"), "keys_only": True}
SEGMENT_BYTES = 8000
VALUE_BYTES = 1000
FILLER = {"key": encode("filler"), "value": encode("v" * VALUE_BYTES)}
COMMIT_SECONDS = 2  # after this time without writes, a database has all keys
SHORT_LOG = ("--snapshot-count=5", "--snapshot-catchup-entries=1")
OLDEST, MIDDLE, NEWEST = 0, 1, -1


class Outcome(enum.Enum):
    KEEPS = "starts with all keys"
    WARNS = "starts with all keys, and logs an error"
    REFUSES = "refuses to start"


KEEPS, WARNS, REFUSES = Outcome


@dataclass(frozen=True)
class Server:
    program: str
    cluster: type[Cluster]
    segments: str  # a pattern
    advice: str  # a regular expression


ETCD = Server("etcd", Cluster, "member/wal/*.wal", "member remove|snapshot restore|truncate")
RAFTSTORE = Server("raftstore", StoreCluster, "log/*.wal", "files back.*--replaces.*--restore")


class Scenario:
    """One or three members. The victim will lose a file."""

    def __init__(self, server: Server, size: int) -> None:
        names = "abc"[:size]
        program = os.path.join(simulated.POINTS_BIN, server.program)
        options = Options(
            snapshot_count=1000,
            segment_bytes=SEGMENT_BYTES,
            raftstore=StoreOptions(range_bytes=1 << 20, log_bytes=1 << 20),
        )
        self.server = server
        self.cluster = server.cluster(
            simulated.new_machines(names), dict.fromkeys(names, program), options
        )
        self.victim, *self.others = self.cluster.members.values()
        self.folder = Path(self.victim.host.disk, "data")
        self.acknowledged: list[str] = []
        self.write()

    def write(self, value_bytes: int = VALUE_BYTES) -> None:
        key = encode(f"k{len(self.acknowledged):03}")
        self.cluster.ask_any("/v3/kv/put", {"key": key, "value": encode("v" * value_bytes)})
        self.acknowledged.append(key)
        time.sleep(0.05)

    def files(self, pattern: str) -> list[Path]:
        return sorted(path for path in self.folder.glob(pattern) if path.is_file())

    def begin_segment(self) -> None:
        newest = self.files(self.server.segments)[NEWEST]
        while self.files(self.server.segments)[NEWEST] == newest:
            self.write()

    def restart_all(self, *flags: str) -> None:
        self.cluster.more_flags = flags
        for member in self.cluster.members.values():
            member.stop()
            self.cluster.start(member)
        self.expect_keys()

    def run_to(self, point: str, work: Callable[[], object]) -> None:
        self.victim.points.arm(point)

        def has_crashed() -> bool:
            with contextlib.suppress(NotSent, NoAnswer):
                work()
            return not self.victim.runs()

        until(has_crashed, lambda: f"{point} is not reached")
        equal(-signal.SIGKILL, self.victim.host.status)

    def keys(self) -> list[str] | None:
        """The result of a linearizable read at the victim; None if it exits."""

        def answer_or_exit() -> dict | bool:
            return self.victim.try_to_ask("/v3/kv/range", KEYS) or not self.victim.runs()

        answer = until(answer_or_exit, lambda: "the member neither answers nor exits")
        return None if answer is True else [pair["key"] for pair in answer.get("kvs", [])]

    def expect_keys(self) -> None:
        equal(self.acknowledged, self.keys(), self.last_log()[-600:])

    def last_log(self) -> str:
        return self.victim.output(self.victim.log_offset)

    def start(self) -> Outcome:
        self.cluster.start(self.victim)
        keys = self.keys()
        if keys is None:
            equal(1, self.victim.host.status)
            assert re.search(self.server.advice, self.last_log()), self.last_log()[-600:]
            assert str(self.folder) in self.last_log()
            return REFUSES
        equal(self.acknowledged, keys)
        return WARNS if '"level":"error"' in self.last_log() else KEEPS


# --- The states in which the victim stops ---------------------------------------------------------


def stopped(scenario: Scenario, how: signal.Signals = signal.SIGTERM) -> None:
    """The log has several segments. Of the members that run afterwards, only the victim has the
    last key."""
    for _ in range(3):
        scenario.begin_segment()
    if scenario.others:
        scenario.others[0].stop()
    scenario.begin_segment()
    scenario.write(1)
    time.sleep(COMMIT_SECONDS)

    scenario.victim.signal(how)
    until(lambda: not scenario.victim.runs(), lambda: "the member does not end")
    if scenario.others:
        scenario.others[1].kill()
        scenario.cluster.start(scenario.others[0])


def killed(scenario: Scenario) -> None:
    stopped(scenario, signal.SIGKILL)


def killed_before_a_commit(scenario: Scenario) -> None:
    """The database has nothing of the newest segment."""
    time.sleep(COMMIT_SECONDS)
    scenario.restart_all("--backend-batch-interval=1h", "--backend-batch-limit=1000000")
    killed(scenario)


def has_snapshot_records(scenario: Scenario) -> None:
    scenario.restart_all("--snapshot-count=5")
    stopped(scenario)


def has_purged(scenario: Scenario) -> None:
    scenario.restart_all("--snapshot-count=5", "--max-wals=1")
    stopped(scenario)


def has_checkpoints(scenario: Scenario) -> None:
    scenario.restart_all(f"--log-bytes={SEGMENT_BYTES}")
    stopped(scenario)


def has_repaired(scenario: Scenario) -> None:
    """The victim has kept the copy of a torn segment."""
    scenario.victim.kill()
    with scenario.files(scenario.server.segments)[NEWEST].open("r+b") as segment:
        *_, (_, end) = wal.frames(segment.read())
        segment.seek(end)
        segment.write(wal.HEADER.pack(1024))
    scenario.cluster.start(scenario.victim)
    scenario.expect_keys()
    stopped(scenario)


def reopens_database(scenario: Scenario) -> None:
    """Only a failed commit creates this file, and no crash point is there."""
    killed(scenario)
    [lock] = scenario.files("**/db-lock")
    Path(f"{lock}.next").write_bytes(lock.read_bytes())


def cuts(scenario: Scenario) -> None:
    scenario.run_to("wal_before_cut", lambda: scenario.victim.ask("/v3/kv/put", FILLER))


def defragments(scenario: Scenario) -> None:
    point = "defrag_before_rename"
    scenario.run_to(point, lambda: scenario.victim.go_to(point))


def starts_first(point: str, scenario: Scenario) -> None:
    scenario.victim.kill()
    scenario.victim.host.clear_disk()
    scenario.acknowledged.clear()
    scenario.victim.points.arm(point)
    scenario.cluster.start(scenario.victim)
    until(lambda: not scenario.victim.runs(), lambda: f"{point} is not reached")


def receives(point: str, scenario: Scenario) -> None:
    """The victim crashes while it catches up by a snapshot."""
    scenario.restart_all(*SHORT_LOG)
    scenario.victim.stop()
    for _ in range(12):
        scenario.write()
    scenario.cluster.start(scenario.victim)
    scenario.run_to(point, lambda: None)


def was_deposed(scenario: Scenario) -> None:
    """Like has_record. But the victim's WAL has uncommitted entries beyond the snapshot's index."""
    cluster, victim = scenario.cluster, scenario.victim
    scenario.restart_all(*SHORT_LOG)

    def leads() -> bool:
        with inject.lead(cluster, victim):
            return cluster.leader() is victim

    until(leads, lambda: "the member does not lead")
    scenario.write()
    with inject.refuse(cluster, victim):
        for _ in range(40):
            victim.try_to_ask("/v3/kv/deleterange", {"key": encode("none")}, seconds=0.01)
        victim.kill()
        for _ in range(12):
            scenario.write()
    cluster.start(victim)
    scenario.run_to("raft_after_save_snap", lambda: None)


creates_database = functools.partial(starts_first, "backend_before_create")
creates_log = functools.partial(starts_first, "wal_before_create")
begins_conversion = functools.partial(receives, "backend_before_create")
ends_conversion = functools.partial(receives, "received_before_keep")
lacks_record = functools.partial(receives, "raft_before_save_snap")
has_record = functools.partial(receives, "raft_after_save_snap")


# --- The tables -----------------------------------------------------------------------------------


@dataclass(frozen=True)
class Row:
    """A kind of file, and the outcome of its loss in one state."""

    pattern: str
    state: Callable[[Scenario], None]
    deleted: Outcome
    emptied: Outcome
    which: int = 0  # of the matching files
    sizes: tuple[int, ...] = (1, 3)  # of the cluster


SINGLE = (1,)
IN_CLUSTER = (3,)
SNAP = "member/snap/"

RECORDED_SNAPSHOT = Row(SNAP + "received-*.db", was_deposed, REFUSES, REFUSES, sizes=IN_CLUSTER)
ETCD_TABLE = (
    Row(SNAP + "db", stopped, KEEPS, KEEPS),
    Row(SNAP + "db", has_purged, REFUSES, REFUSES),
    Row(SNAP + "db", has_record, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(SNAP + "db-lock", killed, KEEPS, KEEPS),
    Row(SNAP + "db-lock.next", reopens_database, KEEPS, KEEPS),
    Row(SNAP + "db.new", creates_database, KEEPS, KEEPS, sizes=SINGLE),
    Row(SNAP + "db.new-lock", creates_database, KEEPS, KEEPS, sizes=SINGLE),
    Row(SNAP + "db.defrag", defragments, KEEPS, KEEPS),
    Row(SNAP + "db.defrag-lock", defragments, KEEPS, KEEPS),
    Row(SNAP + "incoming-?", ends_conversion, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(SNAP + "incoming-?.db.new", begins_conversion, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(SNAP + "incoming-?.db.new-lock", begins_conversion, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(SNAP + "incoming-?.db", ends_conversion, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(SNAP + "incoming-?.db-lock", ends_conversion, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(SNAP + "received-*.db", lacks_record, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(SNAP + "received-*.db", has_record, REFUSES, REFUSES, sizes=IN_CLUSTER),
    RECORDED_SNAPSHOT,
    Row(SNAP + "received-*.db-lock", has_record, KEEPS, KEEPS, sizes=IN_CLUSTER),
    Row(ETCD.segments, stopped, REFUSES, REFUSES, OLDEST),
    Row(ETCD.segments, stopped, REFUSES, REFUSES, MIDDLE),
    Row(ETCD.segments, stopped, REFUSES, REFUSES, NEWEST),
    Row(ETCD.segments, killed, REFUSES, REFUSES, NEWEST),
    Row(ETCD.segments, killed_before_a_commit, REFUSES, REFUSES, NEWEST),
    Row(ETCD.segments, has_snapshot_records, KEEPS, KEEPS, OLDEST),
    Row(ETCD.segments, has_snapshot_records, KEEPS, KEEPS, MIDDLE),
    Row(ETCD.segments, has_purged, REFUSES, REFUSES, NEWEST),
    Row("member/wal/*.broken", has_repaired, KEEPS, KEEPS),
    Row("member/wal/0.tmp", cuts, KEEPS, KEEPS),
    Row("member/wal.tmp/*.wal", creates_log, KEEPS, KEEPS, sizes=SINGLE),
)

NEWEST_OF_RAFTSTORE = Row(RAFTSTORE.segments, killed, REFUSES, REFUSES, NEWEST)
RAFTSTORE_TABLE = (
    Row("db", stopped, REFUSES, REFUSES),
    Row("db-lock", killed, KEEPS, KEEPS),
    Row("db-lock.next", reopens_database, KEEPS, KEEPS),
    Row("db.new", creates_database, KEEPS, KEEPS, sizes=SINGLE),
    Row("db.new-lock", creates_database, KEEPS, KEEPS, sizes=SINGLE),
    Row(RAFTSTORE.segments, stopped, REFUSES, REFUSES, OLDEST),
    Row(RAFTSTORE.segments, stopped, REFUSES, REFUSES, MIDDLE),
    Row(RAFTSTORE.segments, stopped, REFUSES, REFUSES, NEWEST),
    NEWEST_OF_RAFTSTORE,
    Row(RAFTSTORE.segments, has_checkpoints, REFUSES, REFUSES, OLDEST),
    Row(RAFTSTORE.segments, has_checkpoints, REFUSES, REFUSES, NEWEST),
    Row("log/*.broken", has_repaired, KEEPS, KEEPS),
    Row("log/0.tmp", cuts, KEEPS, KEEPS),
    Row("log.tmp/*.wal", creates_log, KEEPS, KEEPS, sizes=SINGLE),
)

TABLES = {ETCD: ETCD_TABLE, RAFTSTORE: RAFTSTORE_TABLE}


def expect_known_kinds(scenario: Scenario) -> None:
    unknown = set(scenario.files("**/*"))
    for row in TABLES[scenario.server]:
        unknown -= set(scenario.files(row.pattern))
    assert not unknown, f"the table needs a row for {sorted(map(str, unknown))}"


def lose_file(server: Server, row: Row, size: int, empties: bool) -> None:
    scenario = Scenario(server, size)
    row.state(scenario)
    expect_known_kinds(scenario)
    file = scenario.files(row.pattern)[row.which]
    content = file.read_bytes()
    if empties:
        file.write_bytes(b"")
    else:
        file.unlink()

    outcome = scenario.start()
    equal(row.emptied if empties else row.deleted, outcome, scenario.last_log()[-600:])
    if outcome is REFUSES:
        equal(REFUSES, scenario.start(), "the second start")
        file.write_bytes(content)
    else:
        scenario.write()
        scenario.victim.stop()
    equal(KEEPS, scenario.start())


def check_table(server: Server) -> None:
    failures = []
    for row in TABLES[server]:
        for size, empties in itertools.product(row.sizes, (False, True)):
            try:
                simulated.test(functools.partial(lose_file, server, row, size, empties))()
            except simulation.Failed as error:
                without_logs = str(error).partition("--- the end of")[0]
                failures.append(f"{row}, {size=}, {empties=}: {without_logs}")
    assert not failures, "\n".join(failures)


@thorough("it takes a hundred clusters")
def test_each_file_of_etcd():
    check_table(ETCD)


@thorough("it takes fifty clusters")
def test_each_file_of_raftstore():
    check_table(RAFTSTORE)


@simulated.test
def test_etcd_refuses_an_emptied_snapshot():
    lose_file(ETCD, RECORDED_SNAPSHOT, 3, empties=True)


@simulated.test
def test_raftstore_refuses_a_log_without_its_newest_file():
    lose_file(RAFTSTORE, NEWEST_OF_RAFTSTORE, 3, empties=False)


@simulated.test
def test_a_single_raftstore_node_starts_without_its_newest_file_on_request():
    scenario = Scenario(RAFTSTORE, 1)
    scenario.restart_all("--log-bytes=1000000")
    scenario.begin_segment()
    scenario.victim.kill()  # the database knows nothing of the new file
    scenario.files(RAFTSTORE.segments)[NEWEST].unlink()
    equal(REFUSES, scenario.start())

    Path(re.search("create the file (.+?) and try", scenario.last_log())[1]).touch()
    equal(WARNS, scenario.start())
    scenario.victim.kill()
    equal(KEEPS, scenario.start())


@thorough("it starts a member at each crash point")
@simulated.test_each(ETCD, RAFTSTORE)
def test_no_crash_leaves_another_kind_of_file(server):
    scenario = Scenario(server, 3)
    if server is ETCD:
        scenario.restart_all(*SHORT_LOG, "--max-wals=1")
    else:
        scenario.restart_all("--range-bytes=20000", f"--log-bytes={SEGMENT_BYTES}")

    victim = scenario.victim
    victim.kill()
    for point in victim.points.names:
        for _ in range(12):  # the victim needs a snapshot
            scenario.write()
        scenario.cluster.start(victim)
        victim.kill_at(point)
        expect_known_kinds(scenario)
    assert len(victim.died_at) > 5, victim.died_at


@thorough("the tables follow only the advice to put the file back")
@simulated.test_each((ETCD, has_record, SNAP + "received-*.db"), (RAFTSTORE, killed, "log/*.wal"))
def test_a_member_that_refuses_is_replaced(case):
    server, state, pattern = case
    scenario = Scenario(server, 3)
    state(scenario)
    scenario.files(pattern)[NEWEST].unlink()
    equal(REFUSES, scenario.start())

    cluster = scenario.cluster
    for member in scenario.others:
        if not member.runs():
            cluster.start(member)
    if server is ETCD:
        cluster.replace(scenario.victim, learns=False)
        cluster.join(scenario.victim)
    else:
        with replace(cluster, scenario.victim):
            pass
    scenario.expect_keys()


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
