# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: simulation
"""Each sync of the servers is left out in turn, and the judge of `make sim-server` must notice.
sync_sites.py finds the syncs. unseen_syncs.txt lists those that no run notices, with reasons.

    python3 -B -m server.test.faults.syncs_test

SEED=n in the environment. SYNCS='wal/*' tries only these, even if they are listed."""

import fnmatch
import functools
import itertools
import os
import pathlib
import random
import tempfile
from unittest import mock

from server.simulation import simulation
from server.test import testlib
from server.test.faults import sync_sites
from server.test.faults.inject import recovery
from server.test.faults.plan import schedule
from server.test.faults.plan.options import Options
from server.test.faults.simulate import PROGRAMS, Plan, simulate
from server.test.simulated import SEED
from server.test.testlib import equal, unsanitized

UNSEEN = pathlib.Path(__file__).with_name("unseen_syncs.txt")
MOST_SEEDS = 100  # for one sync; the rarest ones need about ten
# With these settings, a run is cheap, and rare steps are frequent.
OPTIONS = Options(
    snapshot_count=5,
    catchup_entries=1,
    segment_bytes=4000,
    max_wals=1,
    writers=1,
    think_ms=1000,
    large_values=False,
    listers=False,
    holders=0,
    fuzzers=0,
    ends_with_new_cluster=True,
)


def unseen():
    """The shell patterns of the list."""
    lines = UNSEEN.read_text(encoding="utf-8").splitlines()
    return [line.split()[0] for line in lines if line and not line.startswith("#")]


def aimed_faults(seed):
    """Unlike a usual schedule, this one consists of faults of the disks."""
    rng = random.Random(seed)
    lines = ["0.5 0 backup a"]
    for second, member in zip(range(1, 17, 2), itertools.cycle("abc")):
        kind = rng.choice(("kill-at", "fail-at"))
        event = rng.choice(schedule.KINDS[kind].events)
        lines.append(f"{second} 0.1 {kind} {member} {event}")
    lines.append(f"19 0.1 kill-joining c {seed % 7}")
    return schedule.read("\n".join(lines))


def cuts_after_starts(seed):
    """For bin/raftstore, which has most of its own syncs in a start."""
    rng = random.Random(seed)
    lines = []
    for second in range(1, 17, 2):
        lines.append(f"{second} 0.1 blackout-after {rng.choice('abc')} start {rng.randrange(600)}")
    return schedule.read("\n".join(lines), PROGRAMS["raftstore"].KINDS)


def plan_of(programs, program, seed):
    options = OPTIONS
    faults = aimed_faults(seed)
    if program == "raftstore":
        options = OPTIONS._replace(writers=2, think_ms=200)
        faults = cuts_after_starts(seed)
    return Plan(program, f"{programs.folder}/{program}", seed, options, faults)


@functools.cache
def reached_by(programs, program, seed):
    """The sites of a run with all syncs, which must pass."""
    programs.leave_out(None)
    plan = plan_of(programs, program, seed)
    equal([], simulate(plan).violations, f"no sync is left out: {plan}")
    return programs.reached()


def is_noticed(programs, site):
    program = "raftstore" if site.name.startswith("raftstore/") else "etcd"
    for seed in range(SEED, SEED + MOST_SEEDS):
        if site not in reached_by(programs, program, seed):
            continue
        programs.leave_out(site)
        try:
            violations = simulate(plan_of(programs, program, seed)).violations
        except simulation.Failed:  # a broken cluster can use up the simulation's sockets
            continue
        if violations:
            print(f"     {site.name}, seed {seed}: {violations[0].what[:200]}", flush=True)
            return True
    return False


def is_chosen(site):
    if "SYNCS" in os.environ:
        return fnmatch.fnmatch(site.name, os.environ["SYNCS"])
    return not any(fnmatch.fnmatch(site.name, pattern) for pattern in unseen())


def test_the_list_has_only_syncs_that_exist():
    names = [site.name for site in sync_sites.find(sync_sites.read_sources())]
    equal([], [pattern for pattern in unseen() if not fnmatch.filter(names, pattern)])


@unsanitized
def test_each_missing_sync_is_noticed():
    with tempfile.TemporaryDirectory() as folder:
        programs = sync_sites.Programs(pathlib.Path(folder))
        sites = [site for site in programs.sites if is_chosen(site)]
        assert sites, "SYNCS matches none of " + " ".join(site.name for site in programs.sites)
        programs.build()
        with mock.patch.object(recovery, "ETCDUTL", f"{folder}/etcdutl"):
            missed = [site.name for site in sites if not is_noticed(programs, site)]
    equal([], missed, f"add a rule to check_disks.py, or a reason to {UNSEEN.name}")


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
