# SPDX-License-Identifier: Apache-2.0
"""The kinds of faults that a schedule can have.

inject.py, syscall_faults.py, torn_writes.py, operator_actions.py and member_changes.py implement
them."""

import dataclasses
from typing import Sequence

from server.test import crash_points

POINTS = crash_points.names()
# A change of this list changes the schedule of each recorded seed. While a member serves,
# wal_before_reopen directly follows wal_after_cut.
DRAWN_POINTS = [name for name in POINTS if name != "wal_before_reopen"]
NAMES = "abcde"  # a cluster has the first few
THREE_NAMES = NAMES[:3]

# The disk events at which a power cut can aim, with their patterns for Host.aim().
EVENTS = {
    "wal-sync": "sync *.wal",
    "db-sync": "sync */db",
    "db-second-sync": "sync */db;sync */db",  # often that of a meta page
    "directory-sync": "sync */",
    "segment-sync": "sync *.tmp",
    "segment-rename": "rename *.tmp",
    "segment-unlink": "unlink *.wal",
    "defrag-rename": "rename *.defrag",
    "snapshot-sync": "sync *.db",
    "snapshot-rename": "rename *.db",
    "snapshot-record": "rename *.db;sync *.wal",
    "snapshot-install": "rename */received-*.db",
    "election": "sync *.wal",  # the first one after the leader is cut off
    "start": "sync *",  # the first one after a restart
}


@dataclasses.dataclass(frozen=True)
class Kind:
    """A kind of fault: which words follow it, how often it is drawn, and for how long.

    In `words`, m is a member, n is another member, p is a crash point, e is a disk event, and
    5-40 is a number."""

    words: str
    weight: int = 0
    seconds: tuple[float, float] = (0, 0)  # at least, and at most
    points: Sequence[str] = tuple(POINTS)
    events: Sequence[str] = tuple(EVENTS)
    names: str = THREE_NAMES


REAL_KINDS = {
    # The member is partitioned from its peers; clients still reach it.
    "cut": Kind("m", weight=6, seconds=(1.5, 6)),
    # Two members are partitioned from each other; the third reaches both.
    "cut-between": Kind("m n", weight=3, seconds=(1.5, 6)),
    # Packets from the first member to the second are lost.
    "cut-one-way": Kind("m n", weight=4, seconds=(1.5, 6)),
    # The member's connections with its peers are reset, and new ones are refused.
    "refuse": Kind("m", weight=3, seconds=(0.1, 5)),
    # Like refuse, but only between two members.
    "refuse-between": Kind("m n", weight=2, seconds=(0.1, 5)),
    # New connections to the member's peer port are refused.
    "close-port": Kind("m", weight=2, seconds=(0.5, 6)),
    # This percentage of the packets to the member is lost.
    "lose": Kind("m 5-40", weight=3, seconds=(2, 8)),
    # Packets from and to the member are delayed by this many milliseconds.
    "delay": Kind("m 10-150", weight=3, seconds=(2, 8)),
    # SIGKILL.
    "kill": Kind("m", weight=5, seconds=(0.1, 5)),
    # SIGTERM; a leader transfers its leadership first.
    "stop": Kind("m", weight=2, seconds=(0.1, 3)),
    # SIGSTOP.
    "pause": Kind("m", weight=5, seconds=(0.5, 6)),
    # SIGKILL, and unsynced data is lost.
    "power": Kind("m", weight=3, seconds=(0.1, 4)),
    # All members lose power at once.
    "blackout": Kind("", weight=2, seconds=(0.1, 1)),
    # SIGKILL at this crash point, or anywhere if the member does not get there soon.
    "crash": Kind("m p", weight=10, seconds=(0.1, 3)),
    # Like crash, and unsynced data is lost.
    "crash-power": Kind("m p", weight=10, seconds=(0.1, 3)),
    # Like crash-power, when the member restarts after an outage.
    "crash-back": Kind("m p", weight=10, seconds=(0.1, 5)),
    # Each thread that passes this crash point sleeps for 0.2 seconds.
    "stall": Kind("m p", weight=6, seconds=(0.5, 4)),
    # The member's disk is full.
    "fill": Kind("m", weight=2, seconds=(1, 4)),
    # The leadership is transferred to the member.
    "lead": Kind("m", weight=2, seconds=(0.1, 1)),
    # The member's clock jumps ahead by this many hours, and then back.
    "clock": Kind("m 1-9000", weight=1, seconds=(1, 6)),
    # The member is removed from the cluster, and returns as a new member.
    "replace": Kind("m", weight=3, seconds=(0.1, 3)),
    # Like replace, but the member is a learner until it has caught up.
    "relearn": Kind("m", weight=2, seconds=(0.1, 3)),
}

# The simulation has these, too.
SIMULATED_KINDS = {
    # Packets from the first member to the second are answered by RST.
    "refuse-one-way": Kind("m n", weight=3, seconds=(0.1, 3)),
    # Packets from the member to its peers are lost.
    "cut-from": Kind("m", weight=16, seconds=(1.5, 6)),
    # Packets from its peers to the member are lost.
    "cut-to": Kind("m", weight=4, seconds=(1.5, 6)),
    # Packets from the member to its peers are delayed by this many milliseconds.
    "slow-from": Kind("m 50-4000", weight=12, seconds=(1, 8)),
    # Like slow-from, in the other direction; the delay grows gradually.
    "slow-to": Kind("m 50-5000", weight=24, seconds=(3, 10)),
    # Packets from the first member to the second are delayed by this many milliseconds.
    "slow-link": Kind("m n 50-4000", weight=12, seconds=(1, 8)),
    # Like slow-link, on half of the connections, so that messages are reordered.
    "slow-streams": Kind("m n 50-4000", weight=12, seconds=(1, 8)),
    # Requests from half of the member's clients are delayed by this many milliseconds.
    "slow-clients": Kind("m 50-4000", weight=3, seconds=(1, 6)),
    # Each sync is delayed by up to this many milliseconds.
    "slow-disk": Kind("m 10-3000", weight=10, seconds=(1, 6)),
    # This percentage of the writes and syncs fails with EIO.
    "failing-disk": Kind("m 1-100", weight=10, seconds=(0.1, 4)),
    # Each thread that passes this crash point sleeps for this many milliseconds.
    "hang": Kind("m p 50-6000", weight=12, seconds=(0.1, 3)),
    # The member's database is defragmented.
    "defragment": Kind("m", weight=8, seconds=(0, 0)),
    # The member's clocks run fast by this percentage.
    "fast-clock": Kind("m 1-10", weight=1, seconds=(2, 10)),
    # The member's clocks run slow by this percentage.
    "slow-clock": Kind("m 1-50", weight=1, seconds=(2, 10)),
}

# Each of the next three groups runs beside the bursts, and its weights count only in the group.
AIMED_KINDS = {
    # The member loses power at a disk event: 0 is just before it, and 1 just after it. Higher
    # numbers count the starts and ends of the next syncs, renames and unlinks.
    "power-at": Kind("m e 0-9", weight=3, seconds=(0.1, 2)),
    # All running members lose power, this many milliseconds after the member's disk event.
    "blackout-after": Kind("m e 0-600", weight=1, seconds=(0.1, 2)),
    # One sync fails: that of the disk event, or else the next one of a directory.
    "fail-at": Kind("m e", weight=4, seconds=(0.1, 1)),
    # Like fail-at, and SIGKILL follows at once. The next process finds data that is not durable.
    "kill-at": Kind("m e", weight=4, seconds=(0, 0.5)),
}
FULL_DISK_KINDS = {
    # Like fill, but other faults may end and start the member meanwhile.
    "full-disk": Kind("m", weight=1, seconds=(1, 8)),
    # Like full-disk, with copy-on-write: overwrites, syncs and renames fail, too.
    "full-cow-disk": Kind("m", weight=1, seconds=(1, 8)),
}
OPERATOR_KINDS = {
    # The member is removed while it runs, and returns as a new member.
    "remove-running": Kind("m", weight=2, seconds=(0.1, 2)),
    # Like remove-running, this many milliseconds after a restart with slow links.
    "remove-starting": Kind("m 0-250", weight=4, seconds=(0.1, 2)),
    # Like relearn, but the member stays a learner for a while, and other faults may strike it.
    "learner": Kind("m", weight=4, seconds=(3, 12)),
    # Like replace, and the new member loses power in its first start. power-at has the number.
    "power-joining": Kind("m 0-50", weight=2, seconds=(0.1, 1)),
    # Like power-joining, but as in kill-at, after this many syncs of directories have succeeded.
    "kill-joining": Kind("m 0-6", weight=2, seconds=(0.1, 1)),
    # All other members are removed while they run, and the member loses power. Then they return.
    "remove-peers": Kind("m", weight=2, seconds=(0.1, 3)),
    # Like remove-peers, but the last of them leads, and ends as soon as it has removed itself.
    "remove-leading-peers": Kind("m", weight=2, seconds=(0.1, 3)),
    # The member gets another peer URL, and restarts there.
    "move": Kind("m", weight=3, seconds=(0.1, 2)),
    # The member sends a snapshot. A cluster is restored from the last one when the run has ended.
    "backup": Kind("m", weight=3, seconds=(0, 0)),
}
SIDE_KINDS = AIMED_KINDS | FULL_DISK_KINDS | OPERATOR_KINDS
KINDS = {
    name: dataclasses.replace(kind, names=NAMES)
    for name, kind in (REAL_KINDS | SIMULATED_KINDS | SIDE_KINDS).items()
}

# Only a run in rounds has the next two groups. draw_rounds.py decides on weights and times.
ROUND_KINDS = {
    # The round ends, and the cluster must make progress.
    "progress": Kind(""),
    # The member loses power in a write to its WAL, after this many syncs. Some records survive.
    "tear": Kind("m 0-3", names=NAMES),
    # Like tear, when the member restarts after an outage.
    "tear-back": Kind("m 0-3", names=NAMES),
    # Like cut, from the moment at which the member passes this crash point.
    "cut-at": Kind("m p", names=NAMES),
    # Like cut-at, with refuse. So the messages in flight are lost.
    "refuse-at": Kind("m p", names=NAMES),
    # Like refuse-at, and the thread sleeps there for this many milliseconds.
    "hang-refuse": Kind("m p 2000-6000", names=NAMES),
    # No sync ends.
    "hung-disk": Kind("m", names=NAMES),
}
ETCD_ROUND_KINDS = {
    # A new voter or learner takes the first vacant place.
    "add": Kind(""),
    "add-learner": Kind(""),
    # The learner becomes a voter.
    "promote": Kind(""),
    # The member is removed. If it still runs at the end of the fault, it is killed.
    "remove": Kind("m", names=NAMES),
    # Like full-cow-disk, at all members at once.
    "full-disks": Kind(""),
    # Each sync takes five to ten election timeouts.
    "very-slow-disk": Kind("m", names=NAMES),
    # The apply thread stops at the next entry.
    "hung-apply": Kind("m", names=NAMES),
}
# These faults can stay while a round demands progress. The numbers are their weights.
LASTING = {
    "kill": 2,
    "power": 1,
    "cut": 2,
    "refuse": 1,
    "tear-back": 6,
    "cut-from": 1,
    "cut-to": 1,
    "full-disk": 1,
    "full-cow-disk": 3,
    "full-disks": 2,
    "hung-disk": 1,
    "very-slow-disk": 1,
    "hung-apply": 1,
}
# The victim of these faults receives no message.
OUTAGES = ("kill", "power", "cut", "refuse", "tear-back", "cut-to")

LOCAL_POWER_CUTS = ("power", "blackout", "crash-power", "crash-back", *AIMED_KINDS)
POWER_CUTS = (
    *LOCAL_POWER_CUTS,
    "power-joining",
    "kill-joining",
    "remove-peers",
    "remove-leading-peers",
)
DELAYS = ("slow-from", "slow-to", "slow-link", "slow-streams", "slow-disk", "hang")
# The faults that a cluster of one member can have.
WITHOUT_PEERS = (
    "kill",
    "stop",
    "pause",
    "stall",
    "hang",
    "crash",
    *LOCAL_POWER_CUTS,
    *FULL_DISK_KINDS,
    "backup",
    "fill",
    "slow-disk",
    "failing-disk",
    "defragment",
    "slow-clients",
    "clock",
    "fast-clock",
    "slow-clock",
)
