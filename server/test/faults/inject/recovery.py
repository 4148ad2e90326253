# SPDX-License-Identifier: Apache-2.0
"""After a simulated run, all members crash, and an operator brings the data back.

There are three ways: a restart, --force-new-cluster, and a backup."""

import contextlib
import pathlib
import random
import time
from typing import Iterator

from server.simulation.simulation import BUILD, ROOT
from server.test.faults.api.json_api import Message, NoAnswer, NotSent, decode, encode, revision
from server.test.faults.check.check_membership import check_membership
from server.test.faults.clients.client import OUT_OF_RANGE
from server.test.faults.clock import now
from server.test.faults.inject import inject
from server.test.faults.inject.syscall_faults import run_tool
from server.test.faults.machines.cluster import Backup, Cluster, Member, until
from server.test.faults.model.promises import DURABLE, Violation

EVERYTHING = {"key": encode("\0"), "range_end": encode("\0")}
WRITE = {"key": encode("writes"), "value": encode("1")}
# Where the Makefile puts it, without a sanitizer.
ETCDUTL = f"{ROOT}/bin/etcdutl" if f"{ROOT}/build" == BUILD else f"{BUILD}/bin/etcdutl"
BUMP = 1_000_000  # revisions


def recover(cluster: Cluster, seed: int) -> Iterator[Violation]:
    """Requires: the faults and the clients have ended. Raises Stuck."""
    rng = random.Random(f"recovery {seed}")
    survivor = rng.choice(cluster.present())
    if survivor.options.ends_with_restart:
        yield from restart(cluster, survivor)
    if survivor.options.ends_with_new_cluster:
        yield from force_new_cluster(cluster, survivor, rng)
    if cluster.backup:
        yield from restore(cluster, cluster.backup, rng)


def crash(member: Member) -> None:
    """Cuts the power, if the member's disk can simulate that."""
    if member.host.simulated.journal:
        member.lose_power()
    else:
        member.kill()


def write_and_read(cluster: Cluster, asked: Member) -> Message:
    """Returns: a read of all keys, after a last write that this member has acknowledged."""
    written = cluster.ask_one_of([asked], "/v3/kv/put", WRITE)
    request = {**EVERYTHING, "revision": str(revision(written))}
    answer = cluster.ask_one_of([asked], "/v3/kv/range", request)
    return {**answer, "header": written["header"]}


def crash_all(cluster: Cluster) -> None:
    for member in cluster.present():
        crash(member)


def leave_change_unapplied(cluster: Cluster, survivor: Member) -> None:
    """The survivor gets a change of members into its log, and stalls before it applies it."""
    asked = cluster.leader() or survivor
    stall = inject.stall(cluster, survivor, "before_apply_one_conf_change", "5000")
    with stall, contextlib.suppress(NotSent, NoAnswer):
        if cluster.spare:
            asked.ask("/v3/cluster/member/remove", {"ID": cluster.spare["ID"]}, 0.3)
        else:
            request = {"peerURLs": [f"http://{survivor.host.address}:2998"], "isLearner": True}
            asked.ask("/v3/cluster/member/add", request, 0.3)
        asked.ask("/v3/kv/put", WRITE, 0.3)  # its entry takes the commit index to the disk
        time.sleep(0.1)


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

    old = {entry["key"]: entry for entry in before.get("kvs", [])}
    new = {entry["key"]: entry for entry in after.get("kvs", [])}
    keys = {decode(key) for key in old | new if old.get(key) != new.get(key)}
    if keys:
        what = f"{subject} has changed {sorted(keys)} at revision {revision(before)}"
        yield Violation(DURABLE, what, now(), member.name)


def restart(cluster: Cluster, asked: Member) -> Iterator[Violation]:
    before = write_and_read(cluster, asked)
    crash_all(cluster)
    for member in cluster.present():
        cluster.start(member)
    for member in cluster.present():
        yield from check_data(member, before, "a restart")
    yield from check_membership(cluster, "a restart")


def force_new_cluster(
    cluster: Cluster, survivor: Member, rng: random.Random
) -> Iterator[Violation]:
    """One member goes on alone, and a second one joins it."""
    peers = cluster.peers_of(survivor)
    cluster.removed_ids += [cluster.listed(peer)["ID"] for peer in peers]
    before = write_and_read(cluster, survivor)
    if rng.random() < 0.5:
        leave_change_unapplied(cluster, survivor)
    crash_all(cluster)
    cluster.spare = {}
    cluster.removed.update(peer.name for peer in peers)
    cluster.start(survivor, "--force-new-cluster")
    yield from check_data(survivor, before, "--force-new-cluster")
    if peers:
        cluster.add(peers[0], learns=True)
        cluster.join(peers[0])
        cluster.promote(peers[0])
        yield from check_data(peers[0], before, "--force-new-cluster")
    yield from check_membership(cluster, "--force-new-cluster")
    if survivor.options.ends_with_restart:
        yield from restart(cluster, survivor)


def restore(cluster: Cluster, backup: Backup, rng: random.Random) -> Iterator[Violation]:
    """Up to three members become a new cluster."""
    for member in cluster.present():
        member.kill()
    size = rng.randint(1, 3)
    cluster.removed = set(list(cluster.members)[size:])
    cluster.removed_ids = []
    cluster.spare = {}

    pathlib.Path("backup").write_bytes(backup.data)
    bump = rng.choice((0, 0, BUMP))
    wal_folder = rng.choice(("data/member/wal", "wal"))
    for member in cluster.present():
        member.host.clear_disk()
        wal_flag = f"--wal-dir={member.host.disk}/{wal_folder}"
        flags = [f"--bump-revision={bump}", "--mark-compacted"] if bump else []
        error = run_restore(cluster, member, wal_flag, *flags)
        if error:
            what = f"the backup of member {backup.member} cannot be restored: {error}"
            yield Violation(DURABLE, what, now(), backup.member)
            return
        cluster.start(member, wal_flag)

    least = revision(backup.before) + bump
    for member in cluster.present():
        yield from check_data(member, backup.before, "a restore")
        reached = revision(cluster.ask_one_of([member], "/v3/kv/range", {"key": WRITE["key"]}))
        if reached < least:
            what = f"after a restore, member {member.name} is at revision {reached}, below {least}"
            yield Violation(DURABLE, what, now(), member.name)
    yield from check_membership(cluster, "a restore")


def run_restore(cluster: Cluster, member: Member, *more: str) -> str:
    """Returns: the error, or nothing."""
    everybody = ",".join(f"{name}={url}" for name, url in cluster.peer_urls().items())
    flags = [
        f"--name={member.name}",
        f"--data-dir={member.host.disk}/data",
        f"--initial-cluster={everybody}",
        f"--initial-advertise-peer-urls={member.peer_url}",
        "--initial-cluster-token=restored",
    ]
    return run_tool(member, [ETCDUTL, "snapshot", "restore", "backup", *flags, *more])
