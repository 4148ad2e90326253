# SPDX-License-Identifier: Apache-2.0
"""Clusters whose members are ours, or real etcds, or both, and how tests talk to them."""

import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from typing import Any, Callable, Dict, List, Optional, Sequence, Set, Tuple

import releases
import testlib
from clusters.links import Links
from testlib import BIN, OURS, PATIENCE, b64, free_port, until

Headers = Dict[str, str]

# The programs that a member may be, by what tests call them.
PROGRAMS = {
    "ours": OURS,
    **{minor: path for minor, path in releases.by_minor().items() if minor in ("3.4", "3.5")},
}

# An election takes no long time, and none begins since a busy machine was slow for a moment.
TICKS = ("--heartbeat-interval=50", "--election-timeout=1000", "--bcrypt-cost=4")
# Logs are cut soon, so that few entries are enough for a snapshot. etcd 3.4 always keeps 5000.
SHORT_LOGS = {
    "ours": ("--snapshot-catchup-entries=50",),
    "3.4": ("--snapshot-count=100",),
    "3.5": ("--snapshot-count=100", "--experimental-snapshot-catchup-entries=50"),
}
# so many entries, and the log has the first no more
BEHIND = {"ours": 1300, "3.4": 5300, "3.5": 300}

LOAD = os.path.join(testlib.ROOT, "build", "load")

# What members answer while there is no leader, or another one: it is asked again.
PASSING = re.compile(
    r"request timed out|no leader|leader changed|deadline exceeded|too many requests|proposal dropped"
    r"|server stopped|unhealthy cluster|transport is closing|connection refused|connection error"
)

DONE = re.compile("already exists|not found|not granted|lease is already|not enabled")


class Refused(Exception):
    """An answer that is an error, and stays one."""


class Member:
    """One process of a cluster, or its data between two of them."""

    def __init__(self, cluster: "Cluster", name: str, kind: str) -> None:
        self.cluster = cluster
        self.name = name
        self.kind = kind
        self.dir = os.path.join(cluster.dir, "%s-%d" % (name, free_port()))
        self.client = "http://127.0.0.1:%d" % free_port()
        self.peer = self.listens = "%s://127.0.0.1:%d" % (cluster.scheme, free_port())
        self.flags: List[str] = []
        self.proc: Any = None
        self.id: Any = None  # known when it has answered
        self.paused = False

    def __repr__(self) -> str:
        return "%s (%s)" % (self.name, self.kind)

    # --- the process ---

    def start(
        self, state: str = "new", others: Sequence["Member"] = (), kind: Optional[str] = None
    ) -> None:
        """Starts it; a data directory that is there knows the cluster already."""
        self.kind = kind or self.kind
        everybody = {m.name: m.peer for m in [*others, self]}
        with open(self.dir + ".log", "ab") as log:
            self.proc = subprocess.Popen(
                [
                    PROGRAMS[self.kind],
                    "--name",
                    self.name,
                    "--data-dir",
                    self.dir,
                    "--logger",
                    "zap",
                    "--listen-peer-urls",
                    self.listens,
                    "--initial-advertise-peer-urls",
                    self.peer,
                    "--listen-client-urls",
                    self.client,
                    "--advertise-client-urls",
                    self.client,
                    "--initial-cluster",
                    ",".join("%s=%s" % p for p in sorted(everybody.items())),
                    "--initial-cluster-state",
                    state,
                    "--initial-cluster-token",
                    self.cluster.token,
                    *self.cluster.flags,
                    *SHORT_LOGS[self.kind],
                    *(self.cluster.flags_of_ours if self.kind == "ours" else ()),
                    *self.flags,
                ],
                stdout=log,
                stderr=log,
            )

    def runs(self) -> bool:
        return self.proc is not None and self.proc.poll() is None

    def kill(self) -> None:
        """kill -9"""
        if self.proc:
            self.proc.kill()
            self.proc.wait()
        self.paused = False

    def stop(self) -> None:
        """Ends it in good order."""
        self.proc.terminate()
        self.proc.wait(PATIENCE)

    def pause(self) -> None:
        self.proc.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.proc.pid, os.WSTOPPED)  # it may go on for a moment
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
        """How often it has taken up a snapshot of a leader."""
        return len(
            re.findall(
                "took up the leader's snapshot|applied snapshot|applied incoming Raft snapshot",
                self.log(),
            )
        )

    # --- asking it ---

    def http(
        self,
        path: str,
        body: Optional[str] = None,
        timeout: float = PATIENCE,
        headers: Optional[Headers] = None,
    ) -> Tuple[int, str]:
        """One request, by whom the cluster takes us for unless headers say otherwise. Returns:
        status, body."""
        c = http.client.HTTPConnection(self.client.split("/")[2], timeout=timeout)
        with contextlib.closing(c):
            c.request(
                "GET" if body is None else "POST",
                path,
                body,
                self.cluster.who if headers is None else headers,
            )
            answer = c.getresponse()
            return answer.status, answer.read().decode()

    def ask(
        self, path: str, timeout: float = PATIENCE, headers: Optional[Headers] = None, **body: Any
    ) -> Any:
        """One call of the API. Returns: the answer; what is wrong ends in an exception."""
        status, reply = self.http("/v3/" + path, json.dumps(body), timeout, headers)
        answer = json.loads(reply)
        if status != 200:
            raise Refused(answer.get("error") or answer.get("message"))
        return answer

    def call(self, path: str, may_be_done: bool = True, **body: Any) -> Any:
        """The same, asked again as long as it can't be answered since there's no leader. What was
        lost may have been done: then it need not be done again, unless the request is expected to
        be refused."""
        end = time.monotonic() + PATIENCE
        repeated = False
        while True:
            try:
                return self.ask(path, **body)
            except (OSError, http.client.HTTPException, Refused) as e:
                if isinstance(e, Refused) and not PASSING.search(str(e)):
                    if repeated and may_be_done and DONE.search(str(e)):
                        return {}
                    raise
                repeated = repeated or not isinstance(e, ConnectionRefusedError)
                if time.monotonic() > end:
                    raise AssertionError(
                        "%r does not answer: %s\n%s" % (self, e, self.log()[-3000:])
                    ) from e
            time.sleep(0.02)

    def refuses(self, path: str, **body: Any) -> str:
        """Returns: the error that it answers, and goes on answering."""
        try:
            answer = self.call(path, may_be_done=False, **body)
        except Refused as e:
            return str(e)
        raise AssertionError("%r takes %s %s: %s" % (self, path, body, answer))

    def put(self, key: str, value: str, **more: Any) -> Any:
        return self.call("kv/put", key=b64(key), value=b64(value), **more)

    def get(self, key: str, **more: Any) -> Optional[str]:
        """The value of a key; None: there is none."""
        kvs = self.range(key, **more)
        return kvs[0][1] if kvs else None

    def range(self, key: str, **more: Any) -> List[Tuple[str, str]]:
        """The keys that begin with it, if it ends with /, and their values."""
        answer = self.call("kv/range", **span(key), **more)
        return [(text(kv["key"]), text(kv.get("value", ""))) for kv in answer.get("kvs", [])]

    def delete(self, key: str) -> int:
        """Returns: how many there were."""
        return int(self.call("kv/deleterange", **span(key)).get("deleted", 0))

    def status(self) -> Any:
        return self.call("maintenance/status")

    def leader_id(self) -> str:
        """Whom it takes for the leader; "0": nobody."""
        return self.status().get("leader", "0")

    def revision(self) -> int:
        return int(self.call("kv/range", key=b64("\1"))["header"]["revision"])


def text(encoded: str) -> str:
    return testlib.base64.b64decode(encoded).decode()


def span(key: str) -> Dict[str, Any]:
    """The fields that name a key, or all that begin with a/."""
    return (
        {"key": b64(key), "range_end": b64(key[:-1] + "0")}
        if key.endswith("/")
        else {"key": b64(key)}
    )


class Cluster:
    """Members a, b and c of these kinds, of which the first kind leads; a context manager."""

    def __init__(
        self,
        kinds: Sequence[str],
        flags: Sequence[str] = (),
        links: Optional[Links] = None,
        begins: bool = True,
        scheme: str = "http",
    ) -> None:
        self.kinds = list(kinds)
        self.links = links
        self.scheme = scheme
        self.flags = [*TICKS, "--strict-reconfig-check=false", *flags]
        oldest = min(kinds)  # a number comes before a word
        self.flags_of_ours = ["--max-cluster-version=" + oldest] if oldest != "ours" else []
        self.dir = tempfile.mkdtemp(prefix="raftlab-")
        self.token = os.path.basename(self.dir)
        self.members = [Member(self, name, kind) for name, kind in zip("abc", kinds)]
        self.gone: List[Member] = []
        self.who: Headers = {}
        if links:
            for m in self.members:
                m.peer = links.lead_to(m)
        for m in self.members if begins else ():
            m.start(others=self.members)

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *exc: Any) -> None:
        for m in self.members + self.gone:
            m.kill()
        if self.links:
            self.links.close()
        logs = [m.log() for m in self.members + self.gone if testlib.SANITIZED and m.proc]
        if any(exc):
            kept = os.path.join(testlib.ROOT, "build", "clusters", self.token)
            shutil.copytree(
                self.dir, kept, ignore=lambda _, names: [n for n in names if not n.endswith(".log")]
            )
            print("the logs of the members are in " + kept, flush=True)
        shutil.rmtree(self.dir, ignore_errors=True)
        for log in logs:  # TSan only warns
            report = testlib.SANITIZER.search(log)
            if report and not any(exc):
                raise AssertionError(log[report.start() :][:6000])

    def ids(self) -> Dict[Optional[str], Member]:
        """The members by their ids."""
        for m in self.members:
            if not m.id and m.runs():
                m.id = m.status()["header"]["member_id"]
        return {m.id: m for m in self.members}

    def leader(self, among: Optional[List[Member]] = None) -> Member:
        """Who leads, when all of these say so, or all that run."""
        asked = among or [m for m in self.members if m.runs() and not m.paused]
        found: List[Member] = []

        def agreed() -> bool:
            ids = self.ids()
            leaders = {m.leader_id() for m in asked}
            found[:] = [ids[i] for i in leaders if i in ids]
            return len(leaders) == 1 and found[:1] != [] and found[0] in asked

        until(agreed, "they agree on no leader")
        return found[0]

    def followers(self) -> List[Member]:
        leader = self.leader()
        return [m for m in self.members if m is not leader]

    def make_lead(self, wanted: Member, among: Optional[List[Member]] = None) -> None:
        """Hands the lead to a member. among: as for leader()."""
        while True:
            leader = self.leader(among)
            if leader is wanted:
                return
            with contextlib.suppress(Refused):
                leader.ask("maintenance/transfer-leadership", targetID=wanted.id)

    def all_run(self) -> None:
        for m in self.members:
            assert m.runs(), "%r has ended with %s:\n%s" % (m, m.proc.returncode, m.log()[-3000:])

    def settle(self) -> None:
        """All are there, have all, and one of the first kind leads."""
        self.all_run()
        leader = self.leader()
        if leader.kind != self.kinds[0]:
            self.make_lead(next(m for m in self.members if m.kind == self.kinds[0]))
        for m in self.members:
            m.put("settled", m.name)

    def hashes(self) -> Set[Tuple[Tuple[int, int], int]]:
        """What etcdctl endpoint hashkv --cluster says: a set of ((revision, compacted revision),
        hash)."""
        ran = subprocess.run(
            [
                BIN + "/etcdctl",
                "--endpoints",
                self.members[0].client,
                "endpoint",
                "hashkv",
                "--cluster",
                "-w",
                "json",
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        self.no_hashes = ran.stderr
        if ran.returncode:
            return set()
        kv = [one["HashKV"] for one in json.loads(ran.stdout)]
        if len(kv) < len(self.members):  # one has no answer yet
            return set()
        return {
            ((one["header"]["revision"], one.get("compact_revision", 0)), one["hash"]) for one in kv
        }

    def same(self) -> None:
        """All have the same, to the last byte."""
        end = time.monotonic() + PATIENCE
        while len(hashes := self.hashes()) != 1:
            self.all_run()
            if len({revisions for revisions, _ in hashes}) == 1 or time.monotonic() > end:
                raise AssertionError("hashes differ: %s %s" % (hashes, self.no_hashes))

    def outgrow_log(self) -> None:
        """Writes until the leader's log does not go back to what there is now."""
        leader = self.leader()
        subprocess.run(
            [
                LOAD,
                "json-put",
                "--clients",
                "32",
                "--requests",
                str(BEHIND[leader.kind]),
                "--keys",
                "500",
                "--value",
                "100",
                leader.client.split("/")[2],
            ],
            check=True,
            capture_output=True,
        )

    # --- membership ---

    def change(self, by: Member, what: str, done: Callable[[List[Any]], bool], **body: Any) -> Any:
        """Asks a member for a change of the members until it is done. etcd drops one without a word
        that comes a moment after another, or while the lead changes."""
        while True:
            by.put("before", what)
            try:
                return by.ask("cluster/member/" + what, timeout=20, **body)
            except (OSError, http.client.HTTPException, Refused) as e:
                if done(by.call("cluster/member/list")["members"]):
                    return None
                if isinstance(e, Refused) and not PASSING.search(str(e)):
                    raise

    def remove(self, member: Member, by: Member) -> None:
        """Removes one. It may have ended before."""
        self.ids()
        self.change(by, "remove", lambda all: all_but(all, member.id), ID=member.id)
        self.members.remove(member)
        self.gone.append(member)

    def add(
        self, kind: str, by: Member, name: Optional[str] = None, learner: bool = False
    ) -> Member:
        """Adds one, and starts it."""
        m = Member(self, name or "m%d" % free_port(), kind)
        if self.links:
            m.peer = self.links.lead_to(m)
        self.change(
            by,
            "add",
            lambda all: any(m.peer in one["peerURLs"] for one in all),
            peerURLs=[m.peer],
            isLearner=learner,
        )
        m.start("existing", self.members)
        self.members.append(m)
        return m


def all_but(listed: List[Any], member_id: str) -> bool:
    return all(one["ID"] != member_id for one in listed)
