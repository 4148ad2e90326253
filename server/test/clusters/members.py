# SPDX-License-Identifier: Apache-2.0
"""Clusters whose members are ours, or real etcds, or both, and how tests talk to them."""

import base64
import contextlib
import functools
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time
from typing import Any, Callable, NamedTuple, Sequence

from server.test import http1, metrics, releases, testlib
from server.test.clusters.links import Links
from server.test.command_line import etcd_flags
from server.test.testlib import BIN, OURS, PATIENCE, b64, free_port, until

Headers = dict[str, str]

MINORS = ("3.4", "3.5", "3.6", "3.7")
# The program of each kind of member.
PROGRAMS = {
    "ours": OURS,
    **{minor: path for minor, path in releases.by_minor().items() if minor in MINORS},
}

# Elections are quick, but a short stall of a busy machine does not cause one.
TICKS = ("--heartbeat-interval=50", "--election-timeout=1000", "--bcrypt-cost=4")
# Logs are cut soon, so that few entries are enough for a snapshot. etcd 3.4 always keeps 5000.
SHORT_LOGS = {
    "ours": ("--snapshot-catchup-entries=50",),
    "3.4": ("--snapshot-count=100",),
    "3.5": ("--snapshot-count=100", "--experimental-snapshot-catchup-entries=50"),
    "3.6": ("--snapshot-count=100", "--snapshot-catchup-entries=50"),
    "3.7": ("--snapshot-count=100", "--snapshot-catchup-entries=50"),
}
# A member that misses this many entries needs a snapshot, by the kind of the leader.
BEHIND = {"ours": 1300, "3.4": 5300, "3.5": 300, "3.6": 300, "3.7": 300}

# A sanitized build has its programs in a folder of its own, such as build/address/bin.
LOAD = os.path.join(os.path.dirname(BIN) if testlib.SANITIZED else f"{testlib.ROOT}/build", "load")

# A request is retried after these errors, which occur while the leader changes.
PASSING = re.compile(
    r"request timed out|no leader|leader changed|deadline exceeded|too many requests"
    r"|proposal dropped|server stopped|unhealthy cluster|transport is closing"
    r"|connection refused|connection error"
)
# A retry gets one of these errors if the first attempt took effect.
DONE = re.compile("already exists|not found|not granted|lease is already|not enabled")
INSTALLED_SNAPSHOT = re.compile(
    "took up the leader's snapshot|applied snapshot|applied incoming Raft snapshot"
)
COMPACTED = "etcdserver: mvcc: required revision has been compacted"


class Refused(Exception):
    """The server answered with an error."""


def is_permanent(error: Exception) -> bool:
    return isinstance(error, Refused) and not PASSING.search(str(error))


class Member:
    """A member's addresses, its data directory and its current process."""

    def __init__(self, cluster: "Cluster", name: str, kind: str) -> None:
        self.cluster = cluster
        self.name = name
        self.kind = kind
        self.dir = os.path.join(cluster.dir, f"{name}-{free_port()}")
        self.client = f"http://127.0.0.1:{free_port()}"
        self.listens = f"{cluster.scheme}://127.0.0.1:{free_port()}"
        self.peer = self.listens  # the advertised URL, which may become that of a proxy
        self.flags: list[str] = []
        self.proc: Any = None
        self.id: Any = None  # known when it has answered
        self.paused = False

    def __repr__(self) -> str:
        return f"{self.name} ({self.kind})"

    @property
    def address(self) -> str:
        """The host and the port for clients."""
        return self.client.split("/")[2]

    # --- the process ---

    def start(
        self, state: str = "new", others: Sequence["Member"] = (), kind: str | None = None
    ) -> None:
        """`state` and `others` matter only if the member has no data directory yet."""
        self.kind = kind or self.kind
        everybody = {member.name: member.peer for member in [*others, self]}

        command = [PROGRAMS[self.kind], "--logger", "zap"]
        command += etcd_flags(
            name=self.name,
            data_dir=self.dir,
            client_url=self.client,
            peer_url=self.peer,
            listen_peer_url=self.listens,
            cluster=dict(sorted(everybody.items())),
        )
        command += ["--initial-cluster-state", state]
        command += ["--initial-cluster-token", self.cluster.token]
        command += self.cluster.flags
        command += SHORT_LOGS[self.kind]
        if self.kind == "ours":
            command += self.cluster.flags_of_ours
        command += self.flags

        with open(self.dir + ".log", "ab") as log:
            self.proc = subprocess.Popen(command, stdout=log, stderr=log)

    def runs(self) -> bool:
        return self.proc is not None and self.proc.poll() is None

    def kill(self) -> None:
        """kill -9"""
        if self.proc:
            self.proc.kill()
            self.proc.wait()
        self.paused = False

    def stop(self) -> None:
        """Shuts the member down cleanly."""
        self.proc.terminate()
        self.proc.wait(PATIENCE)

    def pause(self) -> None:
        self.proc.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.proc.pid, os.WSTOPPED)  # the signal takes a moment
        self.paused = True

    def go_on(self) -> None:
        self.proc.send_signal(signal.SIGCONT)
        self.paused = False

    def log(self) -> str:
        if self.proc:
            testlib.await_log(self.proc.pid)
        with open(self.dir + ".log", encoding="utf-8", errors="replace") as f:
            return f.read()

    def snapshots(self) -> int:
        """The number of snapshots that the member has installed."""
        return len(INSTALLED_SNAPSHOT.findall(self.log()))

    # --- requests ---

    def http(
        self,
        path: str,
        body: str | None = None,
        timeout: float = PATIENCE,
        headers: Headers | None = None,
    ) -> tuple[int, str]:
        """Sends one request, by default with the cluster's token. Returns: status and body."""
        if headers is None:
            headers = self.cluster.who

        answer = http1.request(f"http://{self.address}{path}", body, headers, timeout=timeout)
        return answer.status, answer.text

    def metric(self, name: str, missing: float = 0) -> float:
        _, page = self.http("/metrics")
        return metrics.value(page, name, missing)

    def ask(
        self, path: str, timeout: float = PATIENCE, headers: Headers | None = None, **body: Any
    ) -> Any:
        """Calls the API once, and returns the answer. Raises Refused."""
        status, reply = self.http("/v3/" + path, json.dumps(body), timeout, headers)
        answer = json.loads(reply)
        if status != 200:
            raise Refused(answer.get("error") or answer.get("message"))
        return answer

    def call(self, path: str, may_be_done: bool = True, **body: Any) -> Any:
        """Like ask(), but retries after transient errors.

        An attempt without an answer may have taken effect. With may_be_done, an error that shows
        this counts as a success."""
        end = time.monotonic() + PATIENCE
        repeated = False
        while True:
            try:
                return self.ask(path, **body)
            except (OSError, http.client.HTTPException, Refused) as error:
                if is_permanent(error):
                    if repeated and may_be_done and DONE.search(str(error)):
                        return {}
                    raise
                if not isinstance(error, ConnectionRefusedError):
                    repeated = True
                if time.monotonic() > end:
                    log = self.log()[-3000:]
                    raise AssertionError(f"{self!r} does not answer: {error}\n{log}") from error
            time.sleep(0.02)

    def refuses(self, path: str, **body: Any) -> str:
        """Sends a request that must fail. Returns: the error."""
        try:
            answer = self.call(path, may_be_done=False, **body)
        except Refused as e:
            return str(e)
        raise AssertionError(f"{self!r} takes {path} {body}: {answer}")

    def put(self, key: str, value: str, **more: Any) -> Any:
        return self.call("kv/put", key=b64(key), value=b64(value), **more)

    def get(self, key: str, **more: Any) -> str | None:
        """The value of a key; None: there is none."""
        kvs = self.range(key, **more)
        return kvs[0][1] if kvs else None

    def range(self, key: str, **more: Any) -> list[tuple[str, str]]:
        """Keys and their values. A key that ends with / is a prefix."""
        answer = self.call("kv/range", **span(key), **more)
        return [(text(kv["key"]), text(kv.get("value", ""))) for kv in answer.get("kvs", [])]

    def delete(self, key: str) -> int:
        """Returns: the number of deleted keys."""
        return int(self.call("kv/deleterange", **span(key)).get("deleted", 0))

    def status(self) -> Any:
        return self.call("maintenance/status")

    def watchers(self) -> int:
        return http1.watchers(f"http://{self.address}")

    def member_list(self) -> list[Any]:
        return self.call("cluster/member/list")["members"]

    def leader_id(self) -> str:
        """The id of the leader that this member knows, or "0"."""
        return self.status().get("leader", "0")

    def revision(self) -> int:
        return revision_of(self.call("kv/range", key=b64("\1")))


def until_each(members: Sequence[Member], condition: Callable[[Member], Any], failure: str) -> None:
    """Waits for a condition at one member after the other."""
    for member in members:
        until(functools.partial(condition, member), f"{member!r} {failure}")


def revision_of(answer: Any) -> int:
    return int(answer["header"]["revision"])


def text(encoded: str) -> str:
    return base64.b64decode(encoded).decode()


def span(key: str) -> dict[str, Any]:
    """The fields of a request for a key. A key that ends with / is a prefix."""
    fields = {"key": b64(key)}
    if key.endswith("/"):
        fields["range_end"] = b64(key[:-1] + "0")  # "0" follows "/" in ASCII
    return fields


class Client(NamedTuple):
    process: subprocess.Popen[bytes]
    log: pathlib.Path

    def output(self) -> str:
        return self.log.read_text()

    def await_output(self, wanted: str) -> None:
        until(lambda: self.process.poll() is not None or wanted in self.output())
        assert wanted in self.output(), f"{self.process.args!r} has ended:\n{self.output()}"


class Cluster:
    """Members a, b and c of these kinds, of which the first kind leads; a context manager."""

    def __init__(
        self,
        kinds: Sequence[str],
        flags: Sequence[str] = (),
        links: Links | None = None,
        begins: bool = True,
        scheme: str = "http",
    ) -> None:
        self.kinds = list(kinds)
        self.links = links
        self.scheme = scheme
        self.flags = [*TICKS, "--strict-reconfig-check=false", *flags]
        oldest = min(kinds)  # versions sort before "ours"
        self.flags_of_ours = ["--max-cluster-version=" + oldest] if oldest != "ours" else []
        self.dir = tempfile.mkdtemp(prefix="raftlab-")
        self.token = os.path.basename(self.dir)
        self.members = [Member(self, name, kind) for name, kind in zip("abc", kinds, strict=False)]
        self.gone: list[Member] = []
        self.clients: list[Client] = []
        self.who: Headers = {}  # the token for all requests

        if links:
            for member in self.members:
                member.peer = links.lead_to(member)
        if begins:
            for member in self.members:
                member.start(others=self.members)

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *exc: Any) -> None:
        for client in self.clients:
            client.process.kill()
            client.process.wait()
        for member in self.members + self.gone:
            member.kill()
        if self.links:
            self.links.close()

        logs = []
        if testlib.has_failed(exc):
            self.keep_logs()
        elif testlib.SANITIZED:
            logs = [member.log() for member in self.members + self.gone if member.proc]
        shutil.rmtree(self.dir, ignore_errors=True)

        for log in logs:  # TSan only warns
            report = testlib.SANITIZER.search(log)
            if report:
                raise AssertionError(log[report.start() :][:6000])

    def start_client(self, *command: str) -> Client:
        """Starts a program that ends with the cluster, and gives it all endpoints."""
        endpoints = "--endpoints=" + ",".join(member.address for member in self.members)
        fd, path = tempfile.mkstemp(".log", "client-", self.dir)
        with open(fd, "wb") as log:
            process = subprocess.Popen([*command, endpoints], stdout=log, stderr=log, cwd=self.dir)
        self.clients.append(Client(process, pathlib.Path(path)))
        return self.clients[-1]

    def keep_logs(self) -> None:
        def all_but_logs(_: str, names: list[str]) -> list[str]:
            return [name for name in names if not name.endswith(".log")]

        kept = os.path.join(testlib.ROOT, "build", "clusters", self.token)
        shutil.copytree(self.dir, kept, ignore=all_but_logs)
        print("the logs of the members are in " + kept, flush=True)

    def ids(self) -> dict[str | None, Member]:
        """The members by their ids."""
        for member in self.members:
            if not member.id and member.runs():
                member.id = member.status()["header"]["member_id"]
        return {member.id: member for member in self.members}

    def leader(self, among: list[Member] | None = None) -> Member:
        """Waits until these members agree on one of them as the leader. Default: all that run."""
        asked = among or [member for member in self.members if member.runs() and not member.paused]
        leader = None

        def agreed() -> bool:
            nonlocal leader
            ids = self.ids()
            reported = [member.leader_id() for member in asked]
            if len(set(reported)) != 1:
                return False
            leader = ids.get(reported[0])
            return leader in asked

        until(agreed, "they agree on no leader")
        assert leader
        return leader

    def others(self, member: Member) -> list[Member]:
        return [other for other in self.members if other is not member]

    def followers(self) -> list[Member]:
        return self.others(self.leader())

    def make_lead(self, wanted: Member, among: list[Member] | None = None) -> None:
        """Transfers the leadership to a member. among: as for leader()."""
        while True:
            leader = self.leader(among)
            if leader is wanted:
                return
            with contextlib.suppress(Refused):
                leader.ask("maintenance/transfer-leadership", targetID=wanted.id)

    def all_run(self) -> None:
        for member in self.members:
            if not member.runs():
                log = member.log()[-3000:]
                raise AssertionError(f"{member!r} has ended with {member.proc.returncode}:\n{log}")

    def settle(self) -> None:
        """Makes a member of the first kind lead, and waits until all members accept writes."""
        self.all_run()
        leader = self.leader()
        if leader.kind != self.kinds[0]:
            self.make_lead(next(member for member in self.members if member.kind == self.kinds[0]))
        for member in self.members:
            member.put("settled", member.name)

    def hashes(self) -> set[tuple[tuple[int, int], int]]:
        """The distinct ((revision, compacted revision), hash) of the members, if all answer."""
        command = [BIN + "/etcdctl", "--endpoints", self.members[0].client]
        command += ["endpoint", "hashkv", "--cluster", "-w", "json"]
        ran = subprocess.run(command, capture_output=True, text=True, check=False)
        self.no_hashes = ran.stderr
        if ran.returncode:
            return set()
        answers = [entry["HashKV"] for entry in json.loads(ran.stdout)]
        if len(answers) < len(self.members):
            return set()

        hashes = set()
        for answer in answers:
            revisions = (answer["header"]["revision"], answer.get("compact_revision", 0))
            hashes.add((revisions, answer["hash"]))
        return hashes

    def same(self) -> None:
        """Waits until all members have the same hash."""
        end = time.monotonic() + PATIENCE
        while True:
            hashes = self.hashes()
            if len(hashes) == 1:
                return
            self.all_run()
            at_same_revision = len({revisions for revisions, _ in hashes}) == 1
            if at_same_revision or time.monotonic() > end:
                raise AssertionError(f"hashes differ: {hashes} {self.no_hashes}")

    def outgrow_log(self) -> None:
        """Writes until the leader has dropped the entries that its log has now."""
        leader = self.leader()
        command = [LOAD, "json-put", "--clients", "32", "--requests", str(BEHIND[leader.kind])]
        command += ["--keys", "500", "--value", "100", leader.address]
        # The load generator leaves its connections to its exit. The members keep their leak check.
        env = os.environ | {"LSAN_OPTIONS": "detect_leaks=0"}
        subprocess.run(command, check=True, capture_output=True, env=env)

    # --- membership ---

    def change(self, by: Member, what: str, done: Callable[[list[Any]], bool], **body: Any) -> Any:
        """Retries a change of the membership until it succeeds, or done(member list) is true.

        etcd silently drops a change that closely follows another one, or meets a new leader."""
        while True:
            by.put("before", what)
            try:
                return by.ask("cluster/member/" + what, timeout=20, **body)
            except (OSError, http.client.HTTPException, Refused) as error:
                if done(by.member_list()):
                    return None
                if is_permanent(error):
                    raise

    def remove(self, member: Member, by: Member) -> None:
        """Removes a member, which need not run."""
        self.ids()
        self.change(by, "remove", lacks_id(member.id), ID=member.id)
        self.members.remove(member)
        self.gone.append(member)

    def add(self, kind: str, by: Member, name: str | None = None, learner: bool = False) -> Member:
        """Adds a member, and starts it."""
        member = Member(self, name or f"m{free_port()}", kind)
        if self.links:
            member.peer = self.links.lead_to(member)
        self.change(by, "add", has_url(member.peer), peerURLs=[member.peer], isLearner=learner)
        member.start("existing", self.members)
        self.members.append(member)
        return member


def lacks_id(member_id: str) -> Callable[[list[Any]], bool]:
    """A condition for Cluster.change()."""
    return lambda listed: all(entry["ID"] != member_id for entry in listed)


def has_url(peer_url: str) -> Callable[[list[Any]], bool]:
    """A condition for Cluster.change()."""
    return lambda listed: any(peer_url in entry["peerURLs"] for entry in listed)
