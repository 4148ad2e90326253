# SPDX-License-Identifier: Apache-2.0
"""Checks watches."""

from typing import Iterator

from server.test.faults.model.history import NOTHING, Event, Pair, State, Watch
from server.test.faults.model.promises import COMPACT, PROGRESS, WATCH, Violation
from server.test.faults.model.store_history import StoreHistory


def broken(watch: Watch, what: str, at: int = 0, promise: str = WATCH, since: int = 0) -> Violation:
    subject = f"a watch of {watch.keys} from revision {watch.first} on, at member {watch.member}"
    return Violation(promise, f"{subject}, {what}", at, watch.member, since=since)


def check_watch(watch: Watch, store_history: StoreHistory) -> Iterator[Violation]:
    """A watch receives each change of its keys once, in order and complete, and nothing else."""
    wanted = wanted_changes(watch, store_history)
    for place, event in enumerate(watch.events):
        difference = compare_event(event, wanted, place)
        if difference:
            yield broken(watch, difference, event.at, since=event.since)
            return
        yield from check_previous_values(watch, event, store_history)

    revisions = [revision for revision, _ in wanted]
    missing = revisions[len(watch.events) :]
    if missing and not watch.ends:
        yield broken(watch, f"ends before revision {missing[0]}, of {store_history.last}")

    yield from check_progress(watch, revisions)
    yield from check_cancellation(watch, store_history)


def wanted_changes(watch: Watch, store_history: StoreHistory) -> list[tuple[int, State]]:
    def passes(pair: Pair) -> bool:
        return watch.filter != ("NODELETE" if pair == NOTHING else "NOPUT")

    wanted = []
    for revision, changes in store_history.changes(watch.keys, watch.first):
        passed = {key: pair for key, pair in changes.items() if passes(pair)}
        if passed:
            wanted.append((revision, passed))
    return wanted


def compare_event(event: Event, wanted: list[tuple[int, State]], place: int) -> str:
    """Returns: how the event differs from wanted[place], or ""."""
    if place >= len(wanted):
        return f"has revision {event.revision}, where nothing should come"
    revision, changes = wanted[place]
    if event.revision != revision:
        return f"has revision {event.revision}, where {revision} should come"
    if event.changes != changes:
        return f"has {event.changes} in revision {event.revision}, where it was {changes}"
    return ""


def check_previous_values(
    watch: Watch, event: Event, store_history: StoreHistory
) -> Iterator[Violation]:
    before = {key: store_history.pair(key, event.revision - 1) for key in event.changes}
    if not watch.prev_kv:
        before = dict.fromkeys(before, NOTHING)
    if event.before == before:
        return

    # If a watch is behind, a compaction may have removed the previous values.
    maybe_compacted = event.revision <= store_history.maybe_compacted(event.at)
    only_missing = all(pair in (NOTHING, before[key]) for key, pair in event.before.items())
    if maybe_compacted and only_missing:
        return

    what = f"says that {event.before} was there before revision {event.revision}; it was {before}"
    yield broken(watch, what, event.at, since=event.since)


def check_progress(watch: Watch, revisions: list[int]) -> Iterator[Violation]:
    """A progress notice overtakes no event. revisions: of the events that the watch must get."""
    for notice in watch.notices:
        if notice.told >= len(revisions):
            continue
        pending = revisions[notice.told]
        if pending <= notice.revision:
            what = f"got a progress notice for revision {notice.revision} before event {pending}"
            yield broken(watch, what, notice.at, PROGRESS, notice.since)


def check_cancellation(watch: Watch, store_history: StoreHistory) -> Iterator[Violation]:
    """The server cancels a watch only if its first revision is compacted."""
    end = watch.compacted
    if end and not watch.first < end.revision <= store_history.maybe_compacted(end.at):
        what = f"was told that the history begins at revision {end.revision}"
        yield broken(watch, what, end.at, COMPACT, end.since)
    for error in watch.errors:
        yield broken(watch, f"was refused: {error}")
