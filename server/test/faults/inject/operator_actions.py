# SPDX-License-Identifier: Apache-2.0
"""An operator changes the members and saves backups during the faults. kinds.py lists the kinds."""

import binascii
import contextlib
import json
import time
from typing import Callable, Iterator

from server.test.faults.api.json_api import Connection, Message, NoAnswer, NotSent
from server.test.faults.inject import inject, syscall_faults
from server.test.faults.inject.inject import Busy, Injection, held
from server.test.faults.inject.recovery import EVERYTHING, WRITE
from server.test.faults.machines.cluster import Backup, Cluster, Member

LOCK_SECONDS = 5  # the operator waits this long for another fault to release a member
SLOW_LINK_MS = "20"  # so that a removal and the requests of a start overlap


def wait_for_last_change(cluster: Cluster) -> None:
    """While a member has missed a change, the loss of another member can destroy the quorum."""
    if any(member.url_was_proposed for member in cluster.present()):
        for member in cluster.present():
            cluster.ask_one_of([member], "/v3/kv/range", {"key": WRITE["key"]})


@contextlib.contextmanager
def changing_members(cluster: Cluster) -> Iterator[None]:
    """The operator makes one change at a time. Raises Busy, Stuck."""
    with held(cluster.replacing, LOCK_SECONDS):
        wait_for_last_change(cluster)
        yield
        wait_for_last_change(cluster)


@contextlib.contextmanager
def controlling(*members: Member) -> Iterator[None]:
    """No other fault ends or starts these members. Raises Busy."""
    with contextlib.ExitStack() as stack:
        for member in members:
            stack.enter_context(held(member.lock, LOCK_SECONDS))
            if member.failing_disks:
                raise Busy
        yield


def excuse_exit(member: Member) -> None:
    """A member exits by itself if it learns of its removal."""
    if not member.runs() and member.REMOVED in member.output(member.log_offset):
        member.note_end(0, 1)


def expel(cluster: Cluster, member: Member) -> None:
    """Removes a running member. Raises Stuck."""
    try:
        cluster.remove(member)
        time.sleep(0.2)
    finally:
        excuse_exit(member)
    member.kill()


@contextlib.contextmanager
def remove_running(cluster: Cluster, member: Member) -> Iterator[None]:
    with changing_members(cluster), controlling(member):
        expel(cluster, member)
        yield
        cluster.add(member, learns=False)
        cluster.join(member)


@contextlib.contextmanager
def remove_starting(cluster: Cluster, member: Member, milliseconds: str) -> Iterator[None]:
    with changing_members(cluster), controlling(member):
        member.stop()
        request = {"ID": cluster.listed(member)["ID"]}
        asked = cluster.leader() or cluster.peers_of(member)[0]
        with inject.delay(cluster, asked, SLOW_LINK_MS):
            cluster.start(member)
            time.sleep(int(milliseconds) / 1000)
            with contextlib.suppress(NotSent, NoAnswer):
                asked.ask("/v3/cluster/member/remove", request)
        expel(cluster, member)
        yield
        cluster.add(member, learns=False)
        cluster.join(member)


@contextlib.contextmanager
def learner(cluster: Cluster, member: Member) -> Iterator[None]:
    with changing_members(cluster):
        with controlling(member):
            member.kill()
            cluster.replace(member, learns=True)
            cluster.join(member)
        yield
        cluster.promote(member)


@contextlib.contextmanager
def power_joining(cluster: Cluster, member: Member, later: str) -> Iterator[None]:
    with changing_members(cluster), controlling(member):
        member.kill()
        cluster.replace(member, learns=False)
        member.host.simulated.aim("sync *", step=1 + int(later))
        cluster.start(member)
        syscall_faults.wait_for_aim(member, "first-start")
        if not member.has_started_raft():
            member.note_end(1)  # it may not have reached the others
        member.lose_power()
        yield
        cluster.join(member)


@contextlib.contextmanager
def kill_joining(cluster: Cluster, member: Member, syncs: str) -> Iterator[None]:
    with changing_members(cluster), controlling(member):
        member.kill()
        cluster.replace(member, learns=False)
        member.host.simulated.aim("sync */;" * int(syncs) + "sync */", step=2, fails=True)
        cluster.start(member)
        syscall_faults.wait_for_aim(member, "first-start")
        if not member.has_started_raft():
            member.note_end(1)  # it may not have reached the others
        member.kill()
        yield
        cluster.join(member)


def leave_as_leader(cluster: Cluster, member: Member, peer: Member) -> None:
    """The peer commits its own removal, and the member does not learn the commit index."""
    delay_ms = str(member.options.heartbeat_ms)
    with (
        inject.lead(cluster, peer),
        inject.slow_link(cluster, peer, member, delay_ms),
        contextlib.suppress(NotSent, NoAnswer),
    ):
        peer.ask("/v3/kv/put", WRITE)  # a new leader accepts no change before its first commit
        peer.ask("/v3/cluster/member/remove", {"ID": peer.member_id()})
        with inject.refuse(cluster, peer):
            excuse_exit(peer)
            peer.kill()
            time.sleep(0.2)


@contextlib.contextmanager
def remove_peers(cluster: Cluster, member: Member, last_leads: bool = False) -> Iterator[None]:
    with changing_members(cluster), controlling(*cluster.peers_of(member)):
        peers = cluster.peers_of(member)
        for peer in peers[:-1]:
            expel(cluster, peer)
        if last_leads:
            leave_as_leader(cluster, member, peers[-1])
        expel(cluster, peers[-1])
        with member.lock:
            member.lose_power()
            cluster.start(member)
        yield
        for peer in peers:
            cluster.add(peer, learns=True)
            cluster.join(peer)
            cluster.promote(peer)


def remove_leading_peers(cluster: Cluster, member: Member) -> Injection:
    return remove_peers(cluster, member, last_leads=True)


@contextlib.contextmanager
def move(cluster: Cluster, member: Member) -> Iterator[None]:
    with changing_members(cluster), controlling(member):
        if member.url_was_proposed:
            raise Busy
        member.url_was_proposed = True
        member_id = cluster.listed(member)["ID"]
        member.peer_port += 1
        request = {"ID": member_id, "peerURLs": [member.peer_url]}
        cluster.ask_any("/v3/cluster/member/update", request)
        member.stop()
        yield
        cluster.start(member)


class Download(Connection):
    """Reads a whole stream of blobs: the answer is {"data": their bytes}."""

    def exchange(self, path: str, message: Message) -> Message:
        self.post(path, message)
        _, body = self.read_response()
        blobs = []
        for line in body.splitlines():
            result = json.loads(line).get("result")
            if result is None:
                raise NoAnswer(line.decode())
            blobs.append(binascii.a2b_base64(result.get("blob", "")))
        return {"data": b"".join(blobs)}


def save_backup(cluster: Cluster, member: Member) -> None:
    """The member must not restart between the read and the snapshot, or it may be behind."""
    download = Download(member.host.address, 5)
    with contextlib.closing(download), contextlib.suppress(NotSent, NoAnswer):
        started = member.started
        before = member.ask("/v3/kv/range", EVERYTHING)
        data = download.ask("/v3/maintenance/snapshot", {})["data"]
        if member.started == started:
            cluster.backup = Backup(member.name, before, data)


@contextlib.contextmanager
def backup(cluster: Cluster, member: Member) -> Iterator[None]:
    save_backup(cluster, member)
    yield


MAKES: dict[str, Callable[..., Injection]] = {
    "remove-running": remove_running,
    "remove-starting": remove_starting,
    "learner": learner,
    "power-joining": power_joining,
    "kill-joining": kill_joining,
    "remove-peers": remove_peers,
    "remove-leading-peers": remove_leading_peers,
    "move": move,
    "backup": backup,
}
