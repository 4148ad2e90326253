# SPDX-License-Identifier: Apache-2.0
"""Three members, each on a host and a disk of its own."""

import contextlib
import json
import os
import signal
import subprocess
import threading
import time
from typing import Callable, TypeVar

from server.test.crash_points import CrashPoints
from server.test.faults.api import PORT, Connection, Message, NoAnswer, NotSent, encode
from server.test.faults.disk import Disk
from server.test.faults.network import Host, connect
from server.test.faults.schedule import NAMES
from server.test.wrong_clock import Clock

# More seconds than anything takes on a busy machine: after them something hangs.
STUCK_SECONDS = 120
# So many seconds are enough for what a member does all the time.
PASSES = 3
Found = TypeVar("Found")
CTL = "bin/etcdctl"
CLOCK = "build/faults/clock.so"
SMALL = {"wal_segment_size": "300000"}
# Who was away soon needs a snapshot.
FLAGS = ["--logger=zap", "--snapshot-count=100"]
FLAGS_OF_SOME = ["--snapshot-catchup-entries=30", "--watch-progress-notify-interval=100ms"]
FLAGS_OF_SOME_BESIDE_OTHERS = ["--max-cluster-version=3.4"]


class Stuck(Exception):
    """What should have come in the end, and has not."""


class Member:
    """One member. Who changes its process or its disk holds its lock."""

    def __init__(self, name: str, host: Host, program: str, flags: list[str], folder: str) -> None:
        self.name, self.host, self.program, self.flags = name, host, program, flags
        self.disk = Disk(f"/run/disks/{name}")
        self.clock = Clock(os.path.abspath(CLOCK), f"/run/disks/{name}.clock")
        self.points = CrashPoints(f"/run/disks/{name}.points")
        self.log = os.path.join(folder, f"{name}.log")
        self.lock = threading.Lock()
        self.joins = False  # a cluster that is there already
        self.process: subprocess.Popen[bytes] | None = None
        self.ended: list[int] = []  # the statuses with which it has ended by itself
        self.died_at: list[str] = []  # places in its code

    @property
    def peer_url(self) -> str:
        return f"http://{self.host.address}:2380"

    def start(self, everybody: str) -> None:
        client = f"http://{self.host.address}:{PORT}"
        command = self.host.inside(
            self.program, "--name", self.name, "--data-dir", f"{self.disk.path}/data",
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", self.peer_url, "--initial-advertise-peer-urls", self.peer_url,
            "--initial-cluster-token", "faults", "--initial-cluster", everybody,
            "--initial-cluster-state", "existing" if self.joins else "new", *self.flags)
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            env={**os.environ, **self.clock.env, **self.points.env, **SMALL})

    def runs(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def signal(self, number: signal.Signals) -> None:
        if self.process:
            self.process.send_signal(number)

    def kill(self) -> None:
        if self.process:
            if not self.runs():
                self.ended.append(self.process.returncode)
            self.process.kill()
            self.process.wait()
            self.process = None

    def kill_at(self, point: str) -> None:
        """Kills it when it passes this place of its code, or soon if it does not."""
        self.points.arm(point)
        end = time.monotonic() + PASSES
        while self.runs() and time.monotonic() < end:
            self.go_to(point)
            time.sleep(0.01)
        self.points.arm(point, 0)
        if self.process and self.process.poll() == -signal.SIGKILL:
            self.process = None
            self.died_at.append(point)
        self.kill()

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
        self.signal(signal.SIGTERM)
        until(lambda: not self.runs(), lambda: f"{self.name} does not end when it should")
        if self.process and self.process.returncode not in (0, -signal.SIGTERM):
            self.ended.append(self.process.returncode)
        self.process = None

    def ask(self, path: str, message: Message, seconds: float = 5) -> Message:
        """Raises NotSent, NoAnswer."""
        connection = Connection(self.host.address, seconds)
        try:
            return connection.ask(path, message)
        finally:
            connection.close()


class Cluster:
    """The three, and what can be said of them together."""

    def __init__(self, programs: dict[str, str], folder: str) -> None:
        """programs: by the members' names; any etcd will do."""
        hosts = connect(NAMES)
        some = FLAGS_OF_SOME + (FLAGS_OF_SOME_BESIDE_OTHERS if len(set(programs.values())) > 1 else [])
        self.replacing = threading.Lock()  # two at once would leave one that can't decide alone
        self.members = {}
        for name in NAMES:
            flags = FLAGS + known_flags(programs[name], some)
            self.members[name] = Member(name, hosts[name], programs[name], flags, folder)
        for member in self.members.values():
            self.start(member)

    def start(self, member: Member) -> None:
        member.start(self.everybody())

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
        endpoints = ",".join(f"{m.host.address}:{PORT}" for m in self.members.values())
        ran = subprocess.run([CTL, "--endpoints", endpoints, "--command-timeout", f"{STUCK_SECONDS}s", "endpoint",
                              "hashkv", "--rev", str(revision), "-w", "json"], capture_output=True, text=True,
                             check=False)
        if ran.returncode:
            raise Stuck(f"no hashes: {ran.stderr}")
        return [each["HashKV"]["hash"] for each in json.loads(ran.stdout)]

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
        """Removes a member that does not run, and adds it anew, with an empty disk. A request that is not
        answered may be carried out all the same, so the list of members says what is done. Raises Stuck."""
        old = self.listed(member).get("ID")

        def is_removed() -> bool:
            if self.listed(member).get("ID") != old:
                return True
            self.try_all("/v3/cluster/member/remove", {"ID": old})
            return False

        def is_added() -> bool:
            if self.listed(member).get("ID", old) != old:
                return True
            self.try_all("/v3/cluster/member/add", {"peerURLs": [member.peer_url], "isLearner": learns})
            return False

        until(is_removed, lambda: f"{member.name} cannot be removed")
        until(is_added, lambda: f"{member.name} cannot be added")
        member.joins = True
        member.disk.clear()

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


def known_flags(program: str, flags: list[str]) -> list[str]:
    """Those of the flags that its help has."""
    told = subprocess.run([program, "--help"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return [flag for flag in flags if flag.partition("=")[0] in told.stdout]


def until(condition: Callable[[], Found | None], what: Callable[[], str]) -> Found:
    """Waits for it. Raises Stuck."""
    end = time.monotonic() + STUCK_SECONDS
    while not (found := condition()):
        if time.monotonic() > end:
            raise Stuck(f"{what()}, after {STUCK_SECONDS} s")
        time.sleep(0.05)
    return found
