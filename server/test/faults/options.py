# SPDX-License-Identifier: Apache-2.0
"""How members and clients are set up. In the simulation each seed chooses, so that rare paths are
common in some."""

import random
from typing import Any, NamedTuple

MOST = 100_000_000


class StoreOptions(NamedTuple):
    """Only for bin/raftstore. Four are its flags."""

    initial_ranges: int = 1
    range_bytes: int = 1024
    log_bytes: int = 1024
    move_bytes: int = 64 << 20
    keys: int = 40  # that the clients use in the end; at most 100
    value_bytes: int = 400  # at most
    # of all links between nodes, so that a fault often meets messages in flight
    latency_ms: int = 0
    sync_ms: int = 0  # of all disks


class Options(NamedTuple):
    """The defaults are those of `make test-faults`."""

    heartbeat_ms: int = 100
    election_ms: int = 1000
    members: int = 3
    pre_vote: bool = True
    snapshot_count: int = 100
    catchup_entries: int = 30  # a member that is further behind needs a snapshot
    segment_bytes: int = 300_000  # of the WAL
    progress_ms: int = 100  # between the progress notices of an idle watch
    early_election: bool = True
    # between commits of the database; 0 leaves the server's default, here and in the next three
    batch_ms: int = 0
    batch_limit: int = 0  # writes in one commit
    compaction_batch: int = 0
    max_wals: int = 0
    writers: int = 3  # for each member
    think_ms: int = 30  # a writer waits up to this long between an answer and its next request
    request_timeout_ms: int = 2000  # of the clients
    large_values: bool = True
    padding_bytes: int = 0  # the other values have up to so many
    # otherwise reads come only just after writes, and do not queue behind each other
    writers_read: bool = True
    listers: bool = True
    holders: int = 3  # so many members have a client that holds leases
    awaits_expiry: bool = False  # in the end, all leases must expire
    compacts_ahead: bool = False  # of the watches at members that are behind
    preempt_per_mille: int = 0  # at each unlock, wakeup and crash point
    preempt_max_ms: int = 0  # a few preempted threads sleep, for up to this time
    raftstore: StoreOptions = StoreOptions()

    def __str__(self) -> str:
        return " ".join(
            f"{name}={value}" for name, value in zip(self._fields, self) if name != "raftstore"
        )


def change(options: Options, text: str) -> Options:
    """text: some options, as they are printed. Raises ValueError."""
    values: dict[str, Any] = options._asdict() | options.raftstore._asdict()
    del values["raftstore"]
    for word in text.split():
        name, _, value = word.partition("=")
        if name not in values:
            raise ValueError(f"there is no option {name}; there are {', '.join(values)}")
        if isinstance(values[name], bool) and value not in ("True", "False"):
            raise ValueError(f"{word}: write {name}=True or {name}=False")
        if not isinstance(values[name], bool) and not (value.isdecimal() and int(value) <= MOST):
            raise ValueError(f"{word}: write a whole number up to {MOST}")
        values[name] = value == "True" if isinstance(values[name], bool) else int(value)
    if values["members"] not in (1, 3):
        raise ValueError("write members=1 or members=3")
    store = StoreOptions._make(values.pop(name) for name in StoreOptions._fields)
    return Options(**values, raftstore=store)


def draw(seed: int) -> Options:
    rng = random.Random(f"options {seed}")
    heartbeat_ms = rng.choices((100, 50, 20), (12, 3, 1))[0]
    preempt_per_mille = rng.choice((0, 10, 10, 100, 300))
    return Options(
        members=1 if rng.random() < 0.15 else 3,
        heartbeat_ms=heartbeat_ms,
        election_ms=heartbeat_ms * rng.choice((10, 10, 5)),
        pre_vote=rng.random() < 0.7,
        snapshot_count=rng.choice((5, 20, 100, 10000)),
        catchup_entries=rng.choice((1, 5, 30, 5000)),
        segment_bytes=rng.choice((4000, 20_000, 300_000, 4_000_000)),
        progress_ms=rng.choice((300, 1000, 1000, 2000)),
        early_election=rng.random() < 0.75,
        batch_ms=rng.choice((0, 0, 1, 100)),
        batch_limit=rng.choice((0, 0, 0, 1)),
        compaction_batch=rng.choice((0, 2)),
        max_wals=rng.choice((0, 1)),
        writers=rng.choice((1, 1, 2, 3)),
        think_ms=rng.choice((150, 400, 400, 1000)),
        request_timeout_ms=rng.choice((300, 1000, 2000, 10000)),
        large_values=rng.random() < 0.1,
        padding_bytes=rng.choice((0, 0, 5000)),
        writers_read=rng.random() < 0.5,
        listers=rng.random() < 0.6,
        holders=rng.choice((0, 0, 1, 2, 3)),
        awaits_expiry=True,
        compacts_ahead=rng.random() < 0.5,
        preempt_per_mille=preempt_per_mille,
        preempt_max_ms=rng.choice((1, 10, 100) if preempt_per_mille > 10 else (10, 100, 3000)),
    )
