# SPDX-License-Identifier: Apache-2.0
"""`make sim-coverage`: which branches and probes do the seeds of `make sim-server` reach?

A probe is a branch that stands for a rare event. probes.txt lists them."""

import argparse
import os
import shutil
import subprocess
import sys
from collections import Counter
from pathlib import Path

import coverage

PROBES = Path(".ci/probes.txt")
FOLDERS = ("etcdserver", "mvcc", "wal", "lease", "auth", "membership", "rafthttp")
BATCH_SEEDS = 50


def run_seeds(folder: Path, seeds: range) -> bool:
    """Returns: whether all have passed."""
    command = [sys.executable, "-B", "-m", "server.test.faults.sim_server", "--no-shrink"]
    command += [f"--bin={folder}/bin", f"--seed={seeds.start}", f"--seeds={len(seeds)}"]
    env = {**os.environ, "LLVM_PROFILE_FILE": f"{folder.resolve()}/profiles/%c%m.profraw"}
    return subprocess.run(command, env=env, check=False).returncode == 0


def main() -> int:
    """Returns: the exit status."""
    parser = argparse.ArgumentParser(prog="sim-coverage", description=__doc__)
    parser.add_argument("folder", type=Path, help="of the build with coverage")
    parser.add_argument("--seed", type=int, default=1, help="the first seed (1)")
    parser.add_argument("--seeds", type=int, default=300, help="how many (300)")
    parser.add_argument("--check", action="store_true", help="stop when all probes are reached")
    args = parser.parse_args()
    if args.seed < 0 or args.seeds < 1:
        parser.error("SEED must be 0 or more, and SEEDS 1 or more")

    probes = coverage.read_probes(PROBES)
    shutil.rmtree(args.folder / "profiles", ignore_errors=True)
    seeds = range(args.seed, args.seed + args.seeds)
    passed = True
    for start in range(0, len(seeds), BATCH_SEEDS):
        passed &= run_seeds(args.folder, seeds[start : start + BATCH_SEEDS])
        counts = coverage.branches(coverage.export(args.folder, [f"{args.folder}/bin/etcd"]))
        coverage.require_counters(probes, counts)
        missed = [event for event, branch in probes.items() if not counts[branch]]
        if args.check and not missed:
            break

    coverage.print_probes(probes, counts)
    wanted = {each: count for each, count in counts.items() if each.file.split("/")[1] in FOLDERS}
    coverage.write_report(args.folder, Counter(wanted))
    if args.check and missed:
        print(f"FAIL no seed reaches these probes of {PROBES}: {'; '.join(missed)}")
        return 1
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
