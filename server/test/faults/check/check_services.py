# SPDX-License-Identifier: Apache-2.0
"""Checks the calls of all services but KV and Watch. The checks of alarms and hashes are here."""

import dataclasses
import sys
from collections import defaultdict
from typing import Iterator

from server.test.faults.check.check_auth import check_auth
from server.test.faults.check.check_calls import broken, describe, put_keys
from server.test.faults.check.check_leases import check_lease_calls
from server.test.faults.check.check_locks import check_locks
from server.test.faults.clients.maintenance_clients import own_alarms
from server.test.faults.model import kv_model
from server.test.faults.model.history import Call, History, Instant
from server.test.faults.model.promises import ALARM, COMPACT, SAME, Violation
from server.test.faults.model.store_history import StoreHistory

NEVER = (sys.maxsize, 0)
NO_SPACE = "etcdserver: mvcc: database space exceeded"


@dataclasses.dataclass
class Alarm:
    """An alarm is certainly active from `raised` to `clearing`, and gone from `cleared` on."""

    raised: Instant = NEVER
    clearing: Instant = NEVER
    cleared: Instant = NEVER

    def covers(self, call: Call) -> bool:
        return self.raised <= call.start and call.end <= self.clearing


def check_services(history: History, store_history: StoreHistory) -> Iterator[Violation]:
    yield from check_auth(history.calls, store_history)
    yield from check_lease_calls(history.calls, history.leases, store_history)
    yield from check_locks(history.calls, store_history)
    yield from check_alarms(history.calls)
    yield from check_hashes(history.calls, store_history)


def alarms_of(calls: list[Call]) -> dict[int, Alarm]:
    """The client raises an alarm once, and clears it only after it has seen it in a list."""
    alarms: dict[int, Alarm] = defaultdict(Alarm)
    for call in calls:
        if call.kind != "alarm" or not call.request:
            continue
        alarm = alarms[call.request["memberID"]]
        acknowledged = call.end if call.answer else NEVER
        if call.request["action"] == "ACTIVATE":
            alarm.raised = acknowledged
        else:
            alarm.clearing = min(alarm.clearing, call.start)
            alarm.cleared = min(alarm.cleared, acknowledged)
    return alarms


def adds_data(call: Call) -> bool:
    kinds = ("lease_grant", "lock", "campaign", "proclaim")
    return call.kind in kinds or bool(put_keys(call.kind, call.request))


def check_alarms(calls: list[Call]) -> Iterator[Violation]:
    alarms = alarms_of(calls)
    for call in calls:
        if call.error == NO_SPACE and not adds_data(call):
            yield broken(call, ALARM, "it adds no data")
        if not call.answer:
            continue

        active = {number for number, alarm in alarms.items() if alarm.covers(call)}
        if active and adds_data(call):
            yield broken(call, ALARM, f"the alarms {active} were active")
        if call.kind == "alarm" and not call.request:
            listed = own_alarms(call.answer)
            possible = {number for number, alarm in alarms.items() if call.start < alarm.cleared}
            if not active <= listed <= possible:
                what = f"it lists the alarms {sorted(listed)}, and {sorted(active)} were active"
                yield broken(call, ALARM, what)


def check_hashes(calls: list[Call], store_history: StoreHistory) -> Iterator[Violation]:
    """A hash depends only on its revision, and on that of the last compaction."""
    firsts: dict[tuple[int, int], Call] = {}
    for call in calls:
        if call.kind != "hash":
            continue
        at = call.request.get("revision", call.revision)
        if call.error == kv_model.COMPACTED and at >= store_history.maybe_compacted(call.ended):
            yield broken(call, COMPACT, "that revision was not compacted")
        if call.answer:
            first = firsts.setdefault((at, call.answer.get("compact_revision", 0)), call)
            if first.answer.get("hash") != call.answer.get("hash"):
                yield broken(call, SAME, f"the hash was different when {describe(first)}")
