# SPDX-License-Identifier: Apache-2.0
"""After a simulated run, one client plays a few scenarios on the quiet cluster.

During the faults, a client gives up or reconnects when it gets no answer. Here no fault excuses a
silence or a refusal. A scenario leaves all members running and connected, without flags of its
own, and without an alarm."""

import math
import random
from typing import Callable

from server.test.faults.api.json_api import NoAnswer, NotSent, revision
from server.test.faults.check.check_membership import check_membership
from server.test.faults.inject.recovery import WRITE, restart
from server.test.faults.machines.cluster import Cluster
from server.test.faults.model.promises import SAME, Violation
from server.test.faults.scenarios import (
    alarms,
    compactions,
    disks,
    keys,
    leases,
    locks,
    members,
    membership,
    state,
    users,
    watches,
)
from server.test.faults.scenarios.context import OWN_KEYS, Broken, Context, ask, expect, refusal_of
from server.test.waiting import Stuck

Scenario = Callable[[Context], None]
FOR_ANY_CLUSTER: list[Scenario] = [
    alarms.exceed_quota,
    alarms.raise_alarms,
    compactions.compact_by_revision,
    compactions.interrupt_compaction,
    compactions.read_during_compaction,
    disks.damage_wal,
    disks.fail_syncs,
    disks.purge_wal,
    disks.tear_writes,
    keys.page_through_changes,
    keys.send_invalid_requests,
    keys.stream_range,
    keys.use_unusual_keys,
    leases.expire_on_time,
    leases.keep_lease,
    leases.renew_on_one_stream,
    locks.contend_for_lock,
    locks.observe_election,
    locks.queue_for_lock,
    members.read_while_behind,
    members.send_burst,
    members.stop_while_busy,
    membership.add_at_once,
    state.keep_state,
    state.restore_state,
    users.end_tokens,
    users.exceed_permissions,
    users.expire_tokens,
    users.watch_as_user,
    watches.watch_backlog,
    watches.watch_quiet_key,
]
WITH_PEERS: list[Scenario] = [
    alarms.damage_database,
    compactions.install_during_compaction,
    disks.interrupt_snapshot,
    disks.overwrite_log,
    disks.replace_long_log,
    disks.stall_installation,
    leases.depose_expiring_leader,
    members.confirm_reads_late,
    members.keep_leader,
    members.read_without_quorum,
    membership.change_urls,
    membership.force_cluster,
    membership.guard_quorum,
    membership.miss_move,
    membership.remove_leader_of_two,
    membership.return_as_learner,
    membership.set_majority_back,
    disks.interrupt_snapshot,  # twice, because it has the most variants
    users.revoke_during_call,
    watches.lose_leader,
    watches.watch_across_compaction,
]
# A journal would make these too slow.
WITHOUT_POWER_CUTS: list[Scenario] = [
    disks.write_large_entries,
    keys.load_long_history,
    leases.expire_many,
    watches.overflow_feed,
]
# With these options, an election is rare, and many keys are cheap.
CALM = {
    "heartbeat_ms": 100,
    "election_ms": 1000,
    "pre_vote": True,
    "progress_ms": 100,
    "corruption_check_ms": 0,
    "compaction_batch": 0,
    "auth": True,
}


def draw(cluster: Cluster, seed: int) -> list[Scenario]:
    """Consecutive seeds take turns, so each scenario comes up at regular intervals."""
    member, *peers = cluster.present()
    count = member.options.scenarios
    scenarios = FOR_ANY_CLUSTER + WITH_PEERS
    cycle, turn = divmod(seed - 1, math.ceil(len(scenarios) / count))
    random.Random(f"scenario order {cycle}").shuffle(scenarios)
    chosen = scenarios[turn * count : (turn + 1) * count]
    if not peers:
        return [scenario for scenario in chosen if scenario in FOR_ANY_CLUSTER]
    if not member.host.simulated.journal:
        chosen.append(WITHOUT_POWER_CUTS[seed % len(WITHOUT_POWER_CUTS)])
    return chosen


def clean_up(c: Context) -> None:
    for lease in ask(c.other, "lease/leases", {}).get("leases", []):
        refusal_of(c.other, "lease/revoke", lease)
    ask(c.other, "kv/deleterange", OWN_KEYS)
    c.compact()
    c.settle()


def play(scenario: Scenario, c: Context) -> list[Violation]:
    """Afterwards, all members have the same history and the same members."""
    scenario(c)
    for stream in c.streams:
        stream.close()
    c.settle()
    last = revision(c.cluster.ask_any("/v3/kv/put", WRITE))
    hashes = c.cluster.hashes(last)
    for member, found in zip(c.members, hashes, strict=True):
        expect(SAME, member, f"the hash at revision {last}", found, max(hashes, key=hashes.count))
    clean_up(c)
    return list(check_membership(c.cluster, "its end"))


def play_scenarios(cluster: Cluster, seed: int) -> list[Violation]:
    """Raises Stuck. Raises NotSent or NoAnswer if a request is in doubt."""
    rng = random.Random(f"scenarios {seed}")
    c = Context(cluster, rng)
    options = c.member.options
    c.set_options(CALM)
    violations = list(restart(cluster, c.member))
    if violations:
        return violations
    for scenario in clean_up, *draw(cluster, seed):
        note = f", in the scenario {scenario.__name__}"
        try:
            violations = play(scenario, Context(cluster, rng))
        except Broken as broken:
            violations = [broken.violation]
        except Stuck as stuck:
            raise Stuck(f"{stuck}{note}") from stuck
        except (NotSent, NoAnswer, OSError, EOFError) as error:
            raise NoAnswer(f"{error}{note}") from error
        if violations:
            return [each._replace(what=each.what + note) for each in violations]
    c.set_options(options._asdict())
    return []
