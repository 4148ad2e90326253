# SPDX-License-Identifier: Apache-2.0
"""The kinds of faults that a schedule can have. inject.py implements them."""

import dataclasses
from typing import Sequence

from server.test import crash_points

POINTS = crash_points.names()


@dataclasses.dataclass(frozen=True)
class Kind:
    """A kind of fault: which words follow it, how often it is drawn, and for how long.

    In `words`, m is a member, n is another member, p is a crash point, and 5-40 is a number."""

    words: str
    weight: int
    seconds: tuple[float, float]  # at least, and at most
    points: Sequence[str] = tuple(POINTS)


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
KINDS = REAL_KINDS | {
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

POWER_CUTS = ("power", "blackout", "crash-power", "crash-back")
DELAYS = ("slow-from", "slow-to", "slow-link", "slow-streams", "slow-disk", "hang")
# The faults that a cluster of one member can have.
WITHOUT_PEERS = (
    "kill",
    "stop",
    "pause",
    "stall",
    "hang",
    "crash",
    *POWER_CUTS,
    "fill",
    "slow-disk",
    "failing-disk",
    "defragment",
    "slow-clients",
    "clock",
    "fast-clock",
    "slow-clock",
)
