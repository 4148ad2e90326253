# SPDX-License-Identifier: Apache-2.0
"""After a simulated run, all members crash, and an operator brings the data back.

There are three ways: a restart, --force-new-cluster, and a backup."""

import pathlib
import signal
import subprocess
from typing import Iterator

from server.simulation.simulation import BUILD, ROOT
from server.test.faults.api import Message, NoAnswer, NotSent, decode, encode, revision
from server.test.faults.clock import now
from server.test.faults.cluster import Backup, Cluster, Member, until
from server.test.faults.promises import DURABLE, SAME, Violation

EVERYTHING = {"key": encode("\0"), "range_end": encode("\0")}
WRITE = {"key": encode("writes"), "value": encode("1")}
# Where the Makefile puts it, without a sanitizer.
ETCDUTL = f"{ROOT}/bin/etcdutl" if f"{ROOT}/build" == BUILD else f"{BUILD}/bin/etcdutl"
OUT_OF_RANGE = 11  # gRPC's status for a compacted or a future revision


def recover(cluster: Cluster, seed: int) -> Iterator[Violation]:
    """Requires: the faults and the clients have ended, and the members are paused. Raises Stuck."""
    members = cluster.present()
    survivor = members[seed % len(members)]
    if survivor.options.ends_with_restart or survivor.options.ends_with_new_cluster:
        for member in members:
            member.signal(signal.SIGCONT)
    if survivor.options.ends_with_restart:
        yield from restart(cluster, survivor)
    if survivor.options.ends_with_new_cluster:
        yield from force_new_cluster(cluster, survivor)
    if cluster.backup:
        yield from restore(cluster, cluster.backup)


def write_and_crash(cluster: Cluster, asked: Member) -> Message:
    """Returns: a read of all keys, after a last write that this member has acknowledged."""
    written = cluster.ask_one_of([asked], "/v3/kv/put", WRITE)
    request = {**EVERYTHING, "revision": str(revision(written))}
    answer = cluster.ask_one_of([asked], "/v3/kv/range", request)
    for member in cluster.present():
        if member.host.simulated.journal:
            member.lose_power()
        else:
            member.kill()
    return {**answer, "header": written["header"]}


def check_data(member: Member, before: Message, way: str) -> Iterator[Violation]:
    """A read of all keys gives the same answer as before, unless its revision is compacted."""
    request = {**EVERYTHING, "revision": str(revision(before))}

    def read() -> Message | None:
        try:
            return member.ask("/v3/kv/range", request)
        except NotSent:
            return None
        except NoAnswer as error:
            return {"error": str(error)} if error.code == OUT_OF_RANGE else None

    subject = f"after {way}, member {member.name}"
    after = until(read, lambda: f"{subject} answers no read")
    if "error" in after:
        if "compacted" not in after["error"]:
            what = f"{subject} lacks revision {revision(before)}"
            yield Violation(DURABLE, what, now(), member.name)
        return

    old = before.get("kvs", [])
    new = after.get("kvs", [])
    keys = {decode(entry["key"]) for entry in old + new if entry not in old or entry not in new}
    if keys:
        what = f"{subject} has changed {sorted(keys)} at revision {revision(before)}"
        yield Violation(DURABLE, what, now(), member.name)


def restart(cluster: Cluster, asked: Member) -> Iterator[Violation]:
    old_lists = cluster.member_lists()
    before = write_and_crash(cluster, asked)
    for member in cluster.present():
        cluster.start(member)
    for member in cluster.present():
        yield from check_data(member, before, "a restart")

    for name, listed in cluster.member_lists().items():
        if listed != old_lists[name]:
            what = f"member {name} listed {old_lists[name]}, and after a restart {listed}"
            yield Violation(SAME, what, now(), name)


def force_new_cluster(cluster: Cluster, survivor: Member) -> Iterator[Violation]:
    """One member goes on alone, and a second one joins it."""
    before = write_and_crash(cluster, survivor)
    peers = cluster.peers_of(survivor)
    cluster.removed.update(peer.name for peer in peers)
    cluster.start(survivor, "--force-new-cluster")
    yield from check_data(survivor, before, "--force-new-cluster")
    if peers:
        cluster.add(peers[0], learns=True)
        cluster.join(peers[0])
        cluster.promote(peers[0])
        yield from check_data(peers[0], before, "--force-new-cluster")


def restore(cluster: Cluster, backup: Backup) -> Iterator[Violation]:
    """The member that sent the backup becomes a cluster of one."""
    for each in cluster.present():
        each.kill()
    member = cluster.members[backup.member]
    cluster.removed = set(cluster.members) - {member.name}
    member.host.clear_disk()

    pathlib.Path("backup").write_bytes(backup.data)
    flags = [
        f"--name={member.name}",
        f"--data-dir={member.host.disk}/data",
        f"--initial-cluster={member.name}={member.peer_url}",
        f"--initial-advertise-peer-urls={member.peer_url}",
        "--initial-cluster-token=restored",
    ]
    ran = subprocess.run(
        [ETCDUTL, "snapshot", "restore", "backup", *flags],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    if ran.returncode:
        what = f"the backup of member {member.name} cannot be restored: {ran.stdout.strip()}"
        yield Violation(DURABLE, what, now(), member.name)
        return
    cluster.start(member)
    yield from check_data(member, backup.before, "a restore")
