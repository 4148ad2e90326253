# SPDX-License-Identifier: Apache-2.0
"""Watches, and lists that are read in pages."""

from typing import Iterator

from server.test.faults.history import NOTHING, Listing, Watch
from server.test.faults.promises import COMPACT, PAGES, PROGRESS, WATCH, Violation
from server.test.faults.truth import Truth


def check_watch(watch: Watch, truth: Truth) -> Iterator[Violation]:
    """It has seen each change of its keys once, in order, whole, and nothing else."""

    def broken(what: str, at: int = 0, promise: str = WATCH) -> Violation:
        return Violation(
            promise,
            f"a watch of {watch.keys} from revision {watch.first} on, at member {watch.member}, "
            f"{what}",
            at,
            watch.member,
        )

    wanted = truth.changes(watch.keys, watch.first)
    for place, event in enumerate(watch.events):
        revision, changes = wanted[place] if place < len(wanted) else (0, {})
        if event.revision != revision:
            yield broken(
                f"has revision {event.revision}, where {revision or 'nothing'} should come",
                event.at,
            )
            return
        if event.changes != changes:
            yield broken(
                f"has {event.changes} in revision {event.revision}, where it was {changes}",
                event.at,
            )
            return
        before = {key: truth.pair(key, revision - 1) for key in changes}
        # What was there before may be compacted when a watch is behind.
        if event.before != before and not (
            revision <= truth.maybe_compacted(event.at)
            and all(pair in (NOTHING, before[key]) for key, pair in event.before.items())
        ):
            yield broken(
                f"says that {event.before} was there before revision {revision}; it was {before}",
                event.at,
            )
    if len(watch.events) < len(wanted) and not watch.ends:
        yield broken(f"ends before revision {wanted[len(watch.events)][0]}, of {truth.last}")
    for notice in watch.notices:
        if notice.told < len(wanted) and wanted[notice.told][0] <= notice.revision:
            yield broken(
                f"was told that it has all up to revision {notice.revision}, before "
                f"{wanted[notice.told][0]} came",
                notice.at,
                PROGRESS,
            )
    if (end := watch.compacted) and not watch.first < end.revision <= truth.maybe_compacted(end.at):
        yield broken(
            f"was told that the history begins at revision {end.revision}", end.at, COMPACT
        )
    for error in watch.errors:
        yield broken(f"was refused: {error}")


def check_listing(listing: Listing, truth: Truth) -> Iterator[Violation]:
    """All of it was there at the one revision, and all that was there is in it."""
    wanted = truth.state(listing.keys, listing.at)
    if listing.pairs != wanted:
        yield Violation(
            PAGES,
            f"a list of {listing.keys} at member {listing.member}, revision {listing.at}, has "
            f"{listing.pairs}; there was {wanted}",
            member=listing.member,
        )
    elif any(before + count != len(wanted) for before, count in listing.counts):
        yield Violation(
            PAGES,
            f"a list of {listing.keys} at member {listing.member}, revision {listing.at}, says how "
            f"many there are: {listing.counts}, of {len(wanted)}",
            member=listing.member,
        )
