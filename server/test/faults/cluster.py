# SPDX-License-Identifier: Apache-2.0
"""Three members, each on a host and a disk of its own."""

import contextlib
import functools
import os
import re
import signal
import subprocess
import threading
import time
from typing import Callable, Mapping, Sequence, TypeVar

from server.test.crash_points import CrashPoints
from server.test.faults.api import PORT, Connection, Message, NoAnswer, NotSent, Transport, encode
from server.test.faults.clock import now
from server.test.faults.grpc_api import GrpcConnection
from server.test.faults.machine import Machine
from server.test.faults.options import Options

# More seconds than anything takes on a busy machine: after them something hangs.
STUCK_SECONDS = 120
# So many seconds are enough for what a member does all the time.
PASSES = 3
Found = TypeVar("Found")
PEER_PORT = 2380
# These files report that a start has failed.
STARTUP_CALLER = re.compile(r'"caller":"[^"]*(main|received_db)\.c:')
ETCD_CALLER = re.compile(r'"caller":"[^"]*\.go:')


class Stuck(Exception):
    """What should have come in the end, and has not."""


class Member:
    """One member. A thread that changes its process or its disk holds its lock."""

    TRANSPORT: type[Transport] = Connection

    def __init__(self, name: str, host: Machine, program: str, options: Options) -> None:
        self.name = name
        self.host = host
        self.program = program
        self.options = options
        self.points = CrashPoints(f"{host.disk}.points")
        self.lock = threading.Lock()
        self.quality = threading.Lock()  # a thread that loses or delays its packets holds this
        self.was_started = threading.Event()  # clear while its process is known to be gone
        self.failing_disks = 0  # so many faults allow its start or its shutdown to fail
        self.joins = False  # a cluster that is there already
        self.started: int | None = None  # when its process was; None after we have ended it
        self.log_offset = 0  # where the output of its last process begins
        # processes that ended by themselves: their start and their status
        self.ended: list[tuple[int, int]] = []
        # when a client could not read one, and its error
        self.bad_answers: list[tuple[int, str]] = []
        self.died_at: list[str] = []  # places in its code

    @property
    def peer_url(self) -> str:
        return f"http://{self.host.address}:{PEER_PORT}"

    @property
    def is_ours(self) -> bool:
        """Ours promises some things that the original does not."""
        return "--early-election" in help_of(self.program)

    def start(self, flags: list[str]) -> None:
        self.started = now()
        if os.path.exists(self.host.log):
            self.log_offset = os.path.getsize(self.host.log)
        self.host.start(
            [self.program, *flags],
            {**self.points.env, "wal_segment_size": str(self.options.segment_bytes)},
        )
        self.was_started.set()

    def runs(self) -> bool:
        return self.host.status is None

    def signal(self, number: signal.Signals) -> None:
        self.host.signal(number)

    def note_end(self, *expected: int) -> None:
        """Notes if the process has ended by itself, with another status than these."""
        status = self.host.status
        if status == 1 and self.failing_disks and self.disk_excuses_exit():
            expected += (1,)
        if self.started is not None and status is not None and status not in expected:
            self.ended.append((self.started, status))
        self.started = None
        self.was_started.clear()

    def disk_excuses_exit(self) -> bool:
        """On a bad disk, our programs may fail to start. Only the original etcd may exit later."""
        with open(self.host.log, encoding="utf-8", errors="replace") as log:
            log.seek(self.log_offset)
            fatal = "".join(line for line in log if '"level":"fatal"' in line)
        return bool(STARTUP_CALLER.search(fatal) or ETCD_CALLER.search(fatal))

    def kill(self) -> None:
        self.note_end()
        self.host.kill()

    def lose_power(self) -> None:
        self.note_end()
        self.host.lose_power()

    def kill_at(self, point: str) -> None:
        """Kills it when it passes this place of its code, or soon if it does not."""
        self.points.arm(point)
        end = time.monotonic() + PASSES
        while self.runs() and time.monotonic() < end:
            self.go_to(point)
            time.sleep(0.01)
        self.points.arm(point, 0)
        if self.host.status == -signal.SIGKILL:
            self.died_at.append(point)
        self.note_end(-signal.SIGKILL)
        self.host.kill()

    def go_to(self, point: str) -> None:
        """Asks for what leads to a place, where a member does not get by itself."""
        with contextlib.suppress(NotSent, NoAnswer):
            if "defrag" in point or "rename" in point:
                self.ask("/v3/maintenance/defragment", {})
            if "conf_change" in point:
                me = self.ask("/v3/maintenance/status", {})["header"]["member_id"]
                self.ask("/v3/cluster/member/update", {"ID": me, "peerURLs": [self.peer_url]})

    def stop(self) -> None:
        """Ends it in good order. Raises Stuck."""
        was_running = self.runs()
        self.signal(signal.SIGTERM)
        until(lambda: not self.runs(), lambda: f"{self.name} does not end when it should")
        if was_running and self.failing_disks:  # its last writes may fail
            self.note_end(0, 1, -signal.SIGTERM)
        else:
            self.note_end(0, -signal.SIGTERM)

    def ask(self, path: str, message: Message, seconds: float = 5) -> Message:
        """Raises NotSent, NoAnswer."""
        connection = self.TRANSPORT(self.host.address, seconds)
        try:
            return connection.ask(path, message)
        finally:
            connection.close()


class Cluster:
    """The three, and what can be said of them together."""

    MEMBER = Member

    def __init__(
        self,
        machines: Mapping[str, Machine],
        programs: dict[str, str],
        options: Options,
        more_flags: Sequence[str] = (),
    ) -> None:
        """programs: by the members' names; any etcd will do."""
        self.more_flags = more_flags
        self.replacing = threading.Lock()  # two at once would leave one that can't decide alone
        self.members = {
            name: self.MEMBER(name, machines[name], programs[name], options) for name in machines
        }
        self.alike = len(set(programs.values())) == 1
        for member in self.members.values():
            self.start(member)

    def start(self, member: Member) -> None:
        member.start([*self.flags(member), *self.more_flags])

    def flags(self, member: Member) -> list[str]:
        client = f"http://{member.host.address}:{PORT}"
        options = member.options
        chosen = {
            "--early-election=false": not options.early_election,
            f"--backend-batch-interval={options.batch_ms}ms": options.batch_ms,
            f"--backend-batch-limit={options.batch_limit}": options.batch_limit,
            f"--compaction-batch-limit={options.compaction_batch}": options.compaction_batch,
            f"--max-wals={options.max_wals}": options.max_wals,
        }
        newer = [
            f"--snapshot-catchup-entries={options.catchup_entries}",
            f"--watch-progress-notify-interval={options.progress_ms}ms",
            *(flag for flag, wanted in chosen.items() if wanted),
            *([] if self.alike else ["--max-cluster-version=3.4"]),
        ]
        return [
            "--name",
            member.name,
            "--data-dir",
            f"{member.host.disk}/data",
            "--listen-client-urls",
            client,
            "--advertise-client-urls",
            client,
            "--listen-peer-urls",
            member.peer_url,
            "--initial-advertise-peer-urls",
            member.peer_url,
            "--initial-cluster-token",
            "faults",
            "--initial-cluster",
            self.everybody(),
            "--initial-cluster-state",
            "existing" if member.joins else "new",
            "--logger=zap",
            f"--snapshot-count={options.snapshot_count}",
            f"--heartbeat-interval={options.heartbeat_ms}",
            f"--election-timeout={options.election_ms}",
            *([] if options.pre_vote else ["--pre-vote=false"]),
            *(flag for flag in newer if flag.partition("=")[0] in help_of(member.program)),
        ]

    def leader(self) -> Member | None:
        """Who says that it leads, in the latest term."""
        found: tuple[int, Member] | None = None
        for member in self.members.values():
            try:
                status = member.ask("/v3/maintenance/status", {}, 0.5)
            except (NotSent, NoAnswer):
                continue
            if status.get("leader") == status["header"]["member_id"]:
                term = int(status["raftTerm"])
                if not found or term > found[0]:
                    found = term, member
        return found[1] if found else None

    def ask_any(self, path: str, message: Message) -> Message:
        """What the first says that answers. Raises Stuck."""
        return self.ask_one_of(list(self.members.values()), path, message)

    def ask_one_of(self, members: list[Member], path: str, message: Message) -> Message:
        """The same, of these."""
        errors: dict[str, str] = {}

        def ask() -> Message | None:
            for member in members:
                try:
                    return member.ask(path, message)
                except (NotSent, NoAnswer) as err:
                    errors[member.name] = str(err)
            return None

        return until(ask, lambda: f"nobody answers {path}: {errors}")

    def hashes(self, revision: int) -> list[int]:
        """Of all members' data, as it was then."""

        def hash_of(member: Member) -> Message | None:
            # etcd 3.4 has no JSON path for it
            connection = GrpcConnection(member.host.address, STUCK_SECONDS)
            with contextlib.closing(connection), contextlib.suppress(NotSent, NoAnswer):
                return connection.ask("/v3/maintenance/hashkv", {"revision": str(revision)})
            return None

        return [
            until(functools.partial(hash_of, member), lambda: "a member tells no hash").get(
                "hash", 0
            )
            for member in self.members.values()
        ]

    def member_lists(self) -> dict[str, list[str]]:
        """The members that each member knows. Raises Stuck."""
        return {
            name: sorted(
                f"{each['ID']} {each['peerURLs']}{' learner' * each.get('isLearner', False)}"
                for each in self.ask_one_of([member], "/v3/cluster/member/list", {})["members"]
            )
            for name, member in self.members.items()
        }

    def listed(self, member: Member) -> Message:
        """What the cluster knows of the member that listens where this one does. Raises Stuck."""

        def members() -> list[Message] | None:
            for other in self.members.values():
                try:
                    # Who has answered a linearizable read knows the latest members, too.
                    other.ask("/v3/kv/range", {"key": encode("writes")})
                    return other.ask("/v3/cluster/member/list", {}).get("members")
                except (NotSent, NoAnswer):
                    pass
            return None

        found = until(members, lambda: "nobody knows who is a member")
        return next((m for m in found if m["peerURLs"] == [member.peer_url]), {})

    def replace(self, member: Member, learns: bool) -> None:
        """Removes a member that does not run, and adds it anew, with an empty disk. A request that
        is not answered may be carried out all the same, so the list of members says what is done.
        Raises Stuck."""
        old = self.listed(member).get("ID")

        def is_removed() -> bool:
            if self.listed(member).get("ID") != old:
                return True
            self.try_all("/v3/cluster/member/remove", {"ID": old})
            return False

        def is_added() -> bool:
            if self.listed(member).get("ID", old) != old:
                return True
            self.try_all(
                "/v3/cluster/member/add", {"peerURLs": [member.peer_url], "isLearner": learns}
            )
            return False

        until(is_removed, lambda: f"{member.name} cannot be removed")
        until(is_added, lambda: f"{member.name} cannot be added")
        member.joins = True
        member.host.clear_disk()

    def join(self, member: Member) -> None:
        """Starts a new member, and again if it exits because it cannot reach the others. Raises
        Stuck."""

        def has_joined() -> bool:
            if os.path.isdir(f"{member.host.disk}/data/member/wal"):
                return True
            if not member.runs():
                member.note_end(1)
                self.start(member)
            return False

        until(has_joined, lambda: f"{member.name} cannot join")

    def promote(self, member: Member) -> None:
        """Gives a learner a vote as soon as it has caught up. Raises Stuck."""

        def votes() -> bool:
            listed = self.listed(member)
            if not listed.get("isLearner"):
                return True
            self.try_all("/v3/cluster/member/promote", {"ID": listed["ID"]})
            return False

        until(votes, lambda: f"{member.name} stays a learner")

    def try_all(self, path: str, message: Message) -> None:
        """Asks one after the other until one says that it is done."""
        for member in self.members.values():
            try:
                member.ask(path, message)
                return
            except (NotSent, NoAnswer):
                pass

    def everybody(self) -> str:
        return ",".join(f"{m.name}={m.peer_url}" for m in self.members.values())


@functools.cache
def help_of(program: str) -> str:
    return subprocess.run(
        [program, "--help"],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    ).stdout


def until(condition: Callable[[], Found | None], what: Callable[[], str]) -> Found:
    """Waits for it. Raises Stuck."""
    end = time.monotonic() + STUCK_SECONDS
    while not (found := condition()):
        if time.monotonic() > end:
            raise Stuck(f"{what()}, after {STUCK_SECONDS} s")
        time.sleep(0.05)
    return found
