# SPDX-License-Identifier: Apache-2.0
"""After a simulated run, one client plays a few scenarios on the quiet cluster.

During the faults, a client gives up or reconnects when it gets no answer. Here no fault excuses a
silence, so each wait must end. A scenario leaves all members running and connected."""

import contextlib
import random
import re
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Iterator

from server.test.faults import inject
from server.test.faults.api import Message, NoAnswer, WatchStream, decode, encode, revision
from server.test.faults.auth_model import DENIED
from server.test.faults.check_services import NO_SPACE
from server.test.faults.clock import now
from server.test.faults.cluster import DEAD_PEER_SECONDS, Cluster, Member, until
from server.test.faults.model import NO_LEASE
from server.test.faults.promises import (
    ACCESS,
    ALARM,
    COMPACT,
    KEYS,
    LEASE,
    PEERS,
    WAKES,
    WATCH,
    Violation,
)
from server.test.faults.recovery import WRITE, crash_all
from server.test.faults.watching import span

OWN_KEYS = span(("q/", "q0"))
TIMEOUT_SECONDS = 30
MAX_MISSED_ENTRIES = 130
LARGE_BYTES = 100_000
MANY_CHANGES = 1200
TTL_SECONDS = 3
PEER_STATE = re.compile(r'peer became (\w+).*"peer-id":"(\w+)"')
Change = tuple[int, str]  # a revision, and an encoded key


class Broken(Exception):
    """Ends the scenarios with a violation."""

    def __init__(self, promise: str, member: Member, what: str) -> None:
        super().__init__(what)
        self.violation = Violation(promise, f"member {member.name} {what}", now(), member.name)


def error_of(member: Member, path: str, request: Message, expected: str) -> str:
    """Returns: the expected error, or "" after a success. Raises NotSent, NoAnswer."""
    try:
        member.ask(path, request)
    except NoAnswer as error:
        if str(error) != expected:
            raise
        return expected
    return ""


class Scenarios:
    """Its methods raise Stuck. They raise NotSent or NoAnswer if a request is in doubt."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        self.cluster = cluster
        self.rng = random.Random(f"scenarios {seed}")
        self.members = cluster.present()
        self.member = self.rng.choice(self.members)  # the one that is tested
        self.other = self.rng.choice(cluster.peers_of(self.member) or self.members)
        self.options = self.member.options

    def run(self) -> Iterator[Violation]:
        possible = [self.contend_for_lock, self.watch_backlog, self.exceed_quota, self.keep_lease]
        if len(self.members) > 1:
            possible += [self.lose_leader, self.change_urls]
        if not self.options.compaction_batch:  # small batches would take too long
            possible.append(self.compact_twice)
        if self.options.auth:
            possible.append(self.watch_as_user)
        self.rng.shuffle(possible)

        for scenario in possible[: self.options.scenarios]:
            self.settle()
            try:
                scenario()
            except Broken as broken:
                yield broken.violation
                return
            self.cluster.ask_any("/v3/kv/deleterange", OWN_KEYS)
        self.settle()

    def settle(self) -> None:
        """Waits until each member has a leader, and has applied all changes."""
        for member in self.members:
            self.cluster.ask_one_of([member], "/v3/kv/range", {"key": WRITE["key"]})

    def restart_all(self, *flags: str) -> None:
        crash_all(self.cluster)
        for member in self.members:
            self.cluster.start(member, *flags)
        self.settle()

    @contextlib.contextmanager
    def outage(self) -> Iterator[None]:
        """The tested member misses the changes, and with most options it needs a snapshot."""
        entries = self.options.snapshot_count + self.options.catchup_entries
        no_change = {"key": encode("q/none")}
        with inject.refuse(self.cluster, self.member):
            self.cluster.ask_one_of([self.other], "/v3/kv/range", no_change)
            yield
            if entries <= MAX_MISSED_ENTRIES:
                for _ in range(entries):
                    self.other.ask("/v3/kv/deleterange", no_change)
                time.sleep(1)
        self.settle()

    @contextlib.contextmanager
    def preemption(self) -> Iterator[None]:
        """The threads of the tested member overtake each other."""
        faults = self.member.host.simulated.faults
        faults.preempt_per_mille = 500
        faults.preempt_max_ns = 5 * inject.MS_NS
        yield
        faults.preempt_per_mille = self.options.preempt_per_mille
        faults.preempt_max_ns = 0

    # --- watches ---

    @contextlib.contextmanager
    def stream(self, fields: str = "", token: str = "") -> Iterator[WatchStream]:
        try:
            address = self.member.host.address
            stream = WatchStream(address, TIMEOUT_SECONDS, fields=fields, token=token)
            with contextlib.closing(stream):
                yield stream
        except TimeoutError as error:
            raise Broken(WAKES, self.member, "lets a watch stream go silent") from error
        except (OSError, EOFError) as error:
            raise NoAnswer(f"a watch stream has ended: {error}") from error

    def write(self, count: int, size: int = 1) -> list[Change]:
        keys = [encode(f"q/{number:03}") for number in range(count)]
        puts = [{"request_put": {"key": key, "value": encode("1" * size)}} for key in keys]
        written = revision(self.other.ask("/v3/kv/txn", {"success": puts}))
        return [(written, key) for key in keys]

    def write_many(self) -> list[Change]:
        """More changes than the server reads or compacts in one slice."""
        changes: list[Change] = []
        while len(changes) < MANY_CHANGES:
            changes += self.write(self.rng.randint(60, 128))
        return changes

    def watch_backlog(self) -> None:
        """A watch begins far behind, in changes or in bytes. Its client reads only at the end."""
        wanted = []
        for _ in range(self.rng.choice((0, 10))):
            wanted += self.write(1, LARGE_BYTES)
        wanted += self.write_many()
        self.settle()

        with self.stream() as stream:
            request = {**OWN_KEYS, "start_revision": str(wanted[0][0]), "prev_kv": True}
            request["progress_notify"] = self.rng.random() < 0.5
            stream.send({"create_request": request})
            stream.next()
            with self.outage():
                wanted += self.write_many()
            self.expect_events(stream, wanted)

    def expect_events(self, stream: WatchStream, wanted: list[Change]) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while wanted:
            result = stream.next().get("result")
            if not result or time.monotonic() > deadline:
                raise Broken(WAKES, self.member, f"never sends revision {wanted[0][0]} to a watch")
            pairs = [event["kv"] for event in result.get("events", [])]
            found = [(int(pair["mod_revision"]), pair["key"]) for pair in pairs]
            reached = found[-1][0] if found else revision(result)
            due = [change for change in wanted if change[0] <= reached]
            if found != due:
                what = f"sends {len(found)} events up to revision {reached}, for {len(due)} changes"
                raise Broken(WATCH, self.member, what)
            wanted = wanted[len(due) :]

    def lose_leader(self) -> None:
        """A silent partition ends the streams that require a leader, and no others."""
        with self.stream() as plain, self.stream("Grpc-Metadata-Hasleader: true\r\n") as strict:
            for stream in plain, strict:
                stream.send({"create_request": OWN_KEYS})
                if "result" not in stream.next():
                    raise NoAnswer("a watch was refused")
            with inject.cut(self.cluster, self.member):
                time.sleep(DEAD_PEER_SECONDS)
                states = PEER_STATE.findall(self.member.output(self.member.log_offset))
                latest = {peer: state for state, peer in states}
                if "active" in latest.values():
                    raise Broken(PEERS, self.member, f"is cut off, and its peers are {latest}")
                answer = strict.next()
                if "no leader" not in str(answer):
                    raise Broken(WAKES, self.member, f"has no leader, and tells a watch {answer}")
                wanted = self.write(1)
            self.settle()
            self.expect_events(plain, wanted)

    def watch_as_user(self) -> None:
        if not self.other.ask("/v3/auth/status", {}).get("enabled"):
            return
        login = {"name": "viewer", "password": "blue"}
        access = self.rng.choice(("READ", "READWRITE", "WRITE"))
        permission = {**span(("q/2", "q/6")), "permType": access}
        with self.outage():
            self.other.ask("/v3/auth/user/add", login)
            self.other.ask("/v3/auth/role/add", {"name": "view"})
            self.other.ask("/v3/auth/role/grant", {"name": "view", "perm": permission})
            self.other.ask("/v3/auth/user/grant", {"user": "viewer", "role": "view"})

        token = self.member.ask("/v3/auth/authenticate", login)["token"]
        with self.stream(token=token) as stream:
            for _ in range(20):
                low, high = sorted(self.rng.sample(range(1, 8), 2))
                start = f"q/{low}"
                end = self.rng.choice((f"q/{high}", f"q/{high}", start + "\0", "\0"))
                is_allowed = access != "WRITE" and "q/2" <= start < end <= "q/6"
                stream.send({"create_request": span((start, end))})
                answer = stream.next()
                if is_allowed == (DENIED in str(answer)):
                    what = f"answers a watch of {start, end} with {answer}"
                    raise Broken(ACCESS, self.member, f"{what}; the user may {access} q/2 to q/6")

    # --- locks and leases ---

    def contend_for_lock(self) -> None:
        """Each owner leaves at once, so it often leaves while the next one begins to wait."""
        members = [self.member, *self.rng.choices(self.members, k=self.rng.randint(1, 2))]
        with self.preemption(), ThreadPoolExecutor(len(members)) as pool:
            turns = [pool.submit(self.take_turns, member) for member in members]
        # result() raises first if a request is in doubt, because its key may block the others.
        finished = [turn.result() for turn in turns]
        if not all(finished):
            raise Broken(WAKES, members[finished.index(False)], "does not grant a free lock")

    def take_turns(self, member: Member) -> bool:
        """Returns: whether each wait has ended."""
        lease = member.ask("/v3/lease/grant", {"TTL": "1000"})["ID"]
        request = {"name": encode("q/lock"), "lease": lease}
        for _ in range(20):
            try:
                key = member.ask("/v3/lock/lock", request, TIMEOUT_SECONDS)["key"]
            except NoAnswer as error:
                if isinstance(error.__cause__, TimeoutError):
                    return False
                raise
            time.sleep(self.rng.choice((0, self.rng.uniform(0, 0.003))))
            member.ask("/v3/lock/unlock", {"key": key})
        member.ask("/v3/lease/revoke", {"ID": lease})
        return True

    def keep_lease(self) -> None:
        """A lease with any ID outlives its TTL, while leaders change and return, and a restart."""
        lease = str(self.rng.choice((-1, -(1 << 63), (1 << 63) - 1, -self.rng.getrandbits(62))))
        renewed = time.monotonic()
        self.member.ask("/v3/lease/grant", {"ID": lease, "TTL": str(TTL_SECONDS)})
        detached = encode("q/detached")
        for key in encode("q/attached"), detached:
            self.member.ask("/v3/kv/put", {"key": key, "lease": lease})
        self.member.ask("/v3/kv/put", {"key": detached})

        for leader, seconds in (self.member, 1), (self.other, TTL_SECONDS + 1), (self.member, 1):
            with inject.lead(self.cluster, leader):
                for _ in range(seconds):
                    time.sleep(1)
                    asked = time.monotonic()
                    answer = self.member.ask("/v3/lease/keepalive", {"ID": lease})
                    if "TTL" in answer["result"]:
                        renewed = asked
                    elif time.monotonic() < renewed + TTL_SECONDS:
                        raise Broken(LEASE, leader, f"has ended lease {lease} despite its renewals")

        self.restart_all()
        error_of(self.member, "/v3/lease/revoke", {"ID": lease}, NO_LEASE)
        for member in self.members:
            left = [decode(kv["key"]) for kv in member.ask("/v3/kv/range", OWN_KEYS).get("kvs", [])]
            if left != ["q/detached"]:
                raise Broken(KEYS, member, f"has {left} after a lease, in place of q/detached")

    # --- operations ---

    def defragmented_size(self) -> int:
        self.settle()
        self.member.ask("/v3/maintenance/defragment", {})
        return int(self.member.ask("/v3/maintenance/status", {})["dbSize"])

    def compact_twice(self) -> None:
        """A compaction frees its revisions, even if it arrives during another one."""
        before = self.defragmented_size()
        first, _ = self.write_many()[-1]
        for _ in range(6):
            self.write(1, LARGE_BYTES)
        [(second, _)] = self.write(1)
        with inject.stall(self.cluster, self.member, "compact_before_commit_batch", "20"):
            self.other.ask("/v3/kv/compaction", {"revision": str(first)})
            time.sleep(self.rng.uniform(0, 0.02))
            self.member.ask("/v3/kv/compaction", {"revision": str(second), "physical": True})
        growth = self.defragmented_size() - before
        if growth > 4 * LARGE_BYTES:
            raise Broken(COMPACT, self.member, f"keeps {growth} bytes of compacted revisions")

    def exceed_quota(self) -> None:
        """The alarm outlives a restart with a larger quota, and one member misses its end."""
        quota = self.defragmented_size() + 2 * LARGE_BYTES
        self.restart_all(f"--quota-backend-bytes={quota}")
        large = {"key": encode("q/large"), "value": encode("1" * LARGE_BYTES)}
        written = 0
        while not error_of(self.member, "/v3/kv/put", large, NO_SPACE):
            written += LARGE_BYTES
            if written > 2 * quota:
                raise Broken(ALARM, self.member, f"accepts {written} bytes with a quota of {quota}")
            time.sleep(0.2)
        until(self.alarms, lambda: "an exceeded quota raises no alarm")

        self.restart_all()
        for member in self.members:
            if not error_of(member, "/v3/kv/put", WRITE, NO_SPACE):
                raise Broken(ALARM, member, "accepts a write during NOSPACE")
        with self.outage():
            for alarm in self.alarms():
                self.other.ask("/v3/maintenance/alarm", {**alarm, "action": "DEACTIVATE"})
        for member in self.members:
            if error_of(member, "/v3/kv/put", WRITE, NO_SPACE):
                raise Broken(ALARM, member, "refuses a write after NOSPACE was cleared")

    def alarms(self) -> list[Message]:
        return self.cluster.ask_one_of([self.other], "/v3/maintenance/alarm", {}).get("alarms", [])

    def change_urls(self) -> None:
        """For a while, a running member also has peer URLs at which nobody listens."""
        ports = self.rng.sample((2001, 2002, 2999), self.rng.randint(1, 3))
        dead = [f"http://{self.member.host.address}:{port}" for port in ports]
        for urls in [*dead, self.member.peer_url], [self.member.peer_url]:
            request = {"ID": self.member.member_id(), "peerURLs": urls}
            self.other.ask("/v3/cluster/member/update", request)
            time.sleep(1)
            self.settle()
