# SPDX-License-Identifier: Apache-2.0
"""`make test-faults`: three members on hosts of their own go through partitions, crashes and full
disks, while clients write, read, watch and hold leases. Then the judge checks all promises.

    python3 -B -m server.test.faults.run [--seed N] [--seeds N] [--schedule FILE]

Hosts, disks and processes live in namespaces that end with this program, however it ends. A failed
run leaves its schedule, history, logs and timeline in build/faults/."""

import argparse
import os
import shlex
import shutil
import signal
import subprocess
import sys
import time
from typing import Any

from server.test import wrong_clock
from server.test.faults.clock import SECOND_US, now
from server.test.faults.machines.network import connect
from server.test.faults.machines.real_machine import CLOCK, RealMachine
from server.test.faults.model.promises import describe
from server.test.faults.plan import schedule
from server.test.faults.plan.options import Options
from server.test.faults.plan.schedule import THREE_NAMES, Fault
from server.test.faults.report import timeline
from server.test.faults.report.diagnosis import diagnose
from server.test.faults.trial import Trial

FOLDER = "build/faults"
OURS = "build/points/bin/etcd"
NEEDED = {
    "unshare": "util-linux",
    "ip": "iproute2",
    "nft": "nftables",
    "vde_switch": "vde-switch",
    "wirefilter": "vde-wirefilter",
    "mkfs.ext4": "e2fsprogs",
}
# The network, mounts and processes of a run end with its first process, which ends with ours.
DIE_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"]
UNSHARE = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
SANDBOX = DIE_WITH_PARENT + UNSHARE
# This script fails if we lack a permission that a run needs.
PROBE = (
    "mount -t tmpfs none /run && truncate -s 9M /run/i && "
    "mkfs.ext4 -q /run/i && mount -o loop /run/i /mnt"
)


def inside(options: argparse.Namespace) -> int:
    """The first process of the sandbox. Returns: its exit status."""
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
    os.makedirs("/run/netns")
    with open(f"{options.inside}/schedule", encoding="utf-8") as file:
        faults = schedule.read(file.read())

    began = time.time() - now() / SECOND_US
    start = time.monotonic()
    machines = {
        name: RealMachine(host, options.inside) for name, host in connect(THREE_NAMES).items()
    }
    trial = Trial(machines, programs(options), Options(), options.seed)
    summary = trial.run(faults)
    trial.violations = diagnose(trial)
    trial.save_history(options.inside)
    if not trial.violations:
        seconds = time.monotonic() - start
        print(f"ok   {options.title}: {summary}, {seconds:.0f} s", flush=True)
        return 0

    timeline.write(options.inside, options.title, options.again, began, trial)
    print(f"FAIL {options.title}: {summary}\n{describe(trial.violations)}")
    print(
        f"     see {options.inside}/: timeline.html, schedule, history.json, the members' logs\n"
        f"     again: {options.again}",
        flush=True,
    )
    return 1


# --- all runs, outside ------------------------------------------------------------------------


def programs(options: argparse.Namespace) -> dict[str, str]:
    """The program of each member."""
    found = dict.fromkeys(THREE_NAMES, os.path.abspath(options.etcd))
    if options.real:
        found[THREE_NAMES[-1]] = options.real
    return found


def skip_reason() -> str:
    """Returns: why this machine cannot run the test, or ""."""
    missing = [package for program, package in NEEDED.items() if not shutil.which(program)]
    if missing:
        return f"not installed: {' '.join(missing)}"

    tried = subprocess.run(
        [*SANDBOX, "sh", "-c", PROBE], capture_output=True, text=True, check=False
    )
    if tried.returncode:
        return f"no right to make namespaces, mounts or loop devices: {tried.stderr.strip()}"
    return ""


def repeat_command(options: argparse.Namespace, seed: int) -> str:
    """The command that repeats a run."""
    variables = {"SEED": seed, "SCHEDULE": options.schedule, "REAL": options.real}
    if options.etcd != OURS:
        variables["ETCD"] = options.etcd

    command = "make test-faults"
    for name, value in variables.items():
        if value:
            command += f" {name}={shlex.quote(str(value))}"
    return command


def play(options: argparse.Namespace, seed: int, faults: list[Fault]) -> int:
    """One run in a sandbox. Returns: its exit status."""
    title = f"seed {seed}"
    folder = f"{FOLDER}/seed-{seed}"
    if options.schedule:
        title = options.schedule
        folder = f"{FOLDER}/played"
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder)
    schedule.save(f"{folder}/schedule", faults, title)

    command = [*SANDBOX, sys.executable, "-B", "-m", "server.test.faults.run"]
    command += ["--inside", folder, "--seed", str(seed)]
    command += ["--title", title, "--again", repeat_command(options, seed)]
    command += ["--etcd", options.etcd, "--real", options.real]
    with subprocess.Popen(command) as process:
        try:
            status = process.wait()
        finally:
            process.kill()

    if status == 0 and not options.keep and not options.schedule:
        shutil.rmtree(folder)
    return status


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description="Tests three members under faults of the network, the disks and the processes."
    )
    parser.add_argument("--seed", type=int, default=1, help="the first schedule (1)")
    parser.add_argument("--seeds", type=int, default=1, help="how many, one after the other (1)")
    parser.add_argument(
        "--schedule", default="", help="a file with a schedule, instead of a seed's"
    )
    parser.add_argument("--etcd", default=OURS, help="the program of the members (ours)")
    parser.add_argument(
        "--real", default="", help="another program for the third member, such as /usr/bin/etcd"
    )
    parser.add_argument(
        "--keep", action="store_true", help="keep logs and history of runs that go well"
    )
    for internal in "--inside", "--title", "--again":
        parser.add_argument(internal, default="", help=argparse.SUPPRESS)
    return parser.parse_args()


def stop(number: int, frame: Any) -> None:
    raise KeyboardInterrupt


def main() -> int:
    """Returns: the exit status."""
    options = arguments()
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, stop)
    if options.inside:
        return inside(options)

    reason = skip_reason()
    if reason:
        print(f"skip faults on a real network: {reason}\n0 passed, 0 failed, 1 skipped")
        return 0

    played = None
    if options.schedule:
        try:
            played = schedule.load(options.schedule, schedule.REAL_KINDS)
        except schedule.Wrong as err:
            print(f"test-faults: {err}", file=sys.stderr)
            return 2

    os.makedirs(FOLDER, exist_ok=True)
    wrong_clock.build(CLOCK)
    passed = 0
    failed = 0
    for seed in range(options.seed, options.seed + options.seeds):
        faults = schedule.draw(seed) if played is None else played
        status = play(options, seed, faults)
        if status == 0:
            passed += 1
        else:
            failed += 1
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(1 if "--inside" in sys.argv else "stopped")
