# SPDX-License-Identifier: Apache-2.0
"""`make sim-server`: real servers go through the faults of many seeds on one simulated clock.

A failed seed leaves its schedule, history, logs and timeline in build/sim-server/. So does a seed
that runs alone."""

import argparse
import contextlib
import itertools
import multiprocessing
import os
import resource
import shlex
import shutil
import signal
import sys
from multiprocessing.connection import Connection
from typing import Generator

from server.simulation import simulation
from server.test.faults import options, schedule
from server.test.faults.debugger import Debugger
from server.test.faults.promises import RUNS, Violation, describe
from server.test.faults.schedule import NAMES, Fault
from server.test.faults.shrink import shrink
from server.test.faults.simulate import PROGRAMS, Outcome, Plan, Report, empty_folder, simulate

FOLDER = "build/sim-server"
FILES = "timeline.html, schedule, history.json, the members' logs"
MOST_REPORTS = 3  # later failures get one line each
GDB_LEAD_SECONDS = 0.2


def plan_of(args: argparse.Namespace, seed: int) -> Plan:
    chosen = options.change(PROGRAMS[args.program].draw_options(seed), args.options)
    faults = (
        PROGRAMS[args.program].draw_faults(seed, chosen) if args.faults is None else args.faults
    )
    if schedule.needs_peers(faults):
        chosen = chosen._replace(members=len(NAMES))
    return Plan(
        args.program, os.path.abspath(os.path.join(args.bin, args.program)), seed, chosen, faults
    )


def command(args: argparse.Namespace, seed: int, path: str = "") -> str:
    """The command that repeats a run."""
    values = {
        "PROGRAM": args.program if args.program != "etcd" else "",
        "SAN": args.sanitizer,
        "SEED": str(seed),
        "OPTIONS": args.options,
        "SCHEDULE": path or args.schedule,
    }
    return " ".join(
        [
            "make sim-server",
            *(f"{name}={shlex.quote(value)}" for name, value in values.items() if value),
        ]
    )


def place_for_gdb(violation: Violation) -> str:
    """A moment just before the request that was answered wrongly, or before the violation
    showed."""
    if violation.promise == RUNS:  # its time is the start of the process that has ended
        return f"{violation.member}@{max(0, violation.at - 1) / 1e6:.6f}"
    at = violation.ops[0].call if violation.ops else violation.at
    return f"{violation.member or NAMES[0]}@{max(0, at / 1e6 - GDB_LEAD_SECONDS):.1f}"


def run_with_report(args: argparse.Namespace, plan: Plan) -> tuple[str, Outcome]:
    """Returns: the folder of the report, too."""
    folder = f"{FOLDER}/{plan.program}-{plan.seed}" + (
        "-played" if args.schedule or args.options else ""
    )
    report = Report(
        empty_folder(folder), f"{plan.program}, seed {plan.seed}", command(args, plan.seed)
    )
    schedule.save(f"{folder}/schedule", plan.faults, report.title)
    return folder, simulate(plan, report, args.debugger)


def explain(args: argparse.Namespace, plan: Plan, folder: str, outcome: Outcome) -> None:
    """Prints all that is needed to understand a failure."""
    first = outcome.violations[0]
    print(
        f"{describe(outcome.violations)}\n     options: {PROGRAMS[plan.program].describe(plan.options)}\n"
        f"     see {folder}/: {FILES}\n"
        f"     again: {command(args, plan.seed)}\n"
        f"     in gdb: {command(args, plan.seed)} GDB={place_for_gdb(first)}",
        flush=True,
    )
    if args.debugger or args.schedule or args.no_shrink:
        return

    def fails(faults: list[Fault]) -> bool:
        return any(
            v.promise == first.promise for v in simulate(plan._replace(faults=faults)).violations
        )

    needed = shrink(plan.faults, fails)
    schedule.save(f"{folder}/shrunk", needed, f"{plan.program}, seed {plan.seed}, shrunk")
    print(
        f"     {len(needed)} of the {len(plan.faults)} faults are enough:",
        *(f"     {fault}" for fault in needed),
        f"     with only these: {command(args, plan.seed, f'{folder}/shrunk')}",
        sep="\n",
        flush=True,
    )


def work(args: argparse.Namespace, seeds: range, processor: int, outcomes: Connection) -> None:
    """Sends the outcome of each seed, or the exception that ends the work."""
    os.sched_setaffinity(0, {processor})
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # so that the scratch folder is removed
    for seed in seeds:
        try:
            outcomes.send(simulate(plan_of(args, seed)))
        except simulation.Failed as error:
            outcomes.send(simulation.Failed(f"{error}\nagain: {command(args, seed)}"))
            return


def run_all(args: argparse.Namespace, seeds: range) -> Generator[Outcome, None, None]:
    """The outcomes in the order of the seeds. There is a worker for each processor. (A
    multiprocessing.Pool would need /dev/shm, which some containers lack.) Raises
    simulation.Failed."""
    context = multiprocessing.get_context("fork")
    processors = sorted(os.sched_getaffinity(0))[: args.jobs or None][: len(seeds)]
    with contextlib.ExitStack() as workers:
        pipes = []
        for number, processor in enumerate(processors):
            ours, theirs = context.Pipe(duplex=False)
            worker = context.Process(
                target=work, args=(args, seeds[number :: len(processors)], processor, theirs)
            )
            worker.start()
            workers.callback(worker.join)
            workers.callback(worker.terminate)
            theirs.close()
            pipes.append(ours)
        for _, pipe in zip(seeds, itertools.cycle(pipes)):
            outcome = pipe.recv()
            if isinstance(outcome, simulation.Failed):
                raise outcome
            yield outcome


def line(seed: int, outcome: Outcome) -> str:
    return f"{'FAIL' if outcome.violations else 'ok  '} seed {seed}: {outcome.summary}; digest {outcome.digest}"


def run_one(args: argparse.Namespace) -> int:
    """Returns: the number of failures."""
    plan = plan_of(args, args.seed)
    folder, outcome = run_with_report(args, plan)
    print(line(plan.seed, outcome))
    if outcome.violations:
        explain(args, plan, folder, outcome)
    else:
        print(
            f"     options: {PROGRAMS[plan.program].describe(plan.options)}\n     see {folder}/: {FILES}"
        )
    return int(bool(outcome.violations))


def processor_seconds() -> float:
    """Of this process, and of its children that have ended."""
    return sum(
        sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)
    )


def run_many(args: argparse.Namespace) -> int:
    """Returns: the number of failures."""
    seeds = range(args.seed, args.seed + args.seeds)
    failed = 0
    seconds = 0.0
    with contextlib.closing(run_all(args, seeds)) as outcomes:
        for seed, outcome in enumerate(outcomes, seeds.start):
            print(line(seed, outcome), flush=True)
            seconds += outcome.seconds
            failed += bool(outcome.violations)
            if outcome.violations and failed <= MOST_REPORTS:
                plan = plan_of(args, seed)
                explain(args, plan, run_with_report(args, plan)[0], outcome)
            elif outcome.violations:
                print(
                    f"     {outcome.violations[0].promise}; again: {command(args, seed)}",
                    flush=True,
                )
    print(f"{seconds:.0f} simulated seconds in {processor_seconds():.1f} s of processor time")
    return failed


def count(text: str) -> int:
    if not text.isdecimal() or int(text) >= 1 << 63:
        raise argparse.ArgumentTypeError(f"{text!r} is not a whole number from 0 on, such as 17")
    return int(text)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="sim-server", description=__doc__, usage=argparse.SUPPRESS
    )
    parser.add_argument("--program", choices=PROGRAMS, default="etcd")
    parser.add_argument(
        "--bin",
        default="build/points/bin",
        help="the folder of the program, built with crash points",
    )
    parser.add_argument(
        "--sanitizer", default="", help="the program's, for the commands that are printed"
    )
    parser.add_argument("--seed", type=count, default=1, help="the first seed (1)")
    parser.add_argument("--seeds", type=count, default=1, help="how many (1)")
    parser.add_argument(
        "--jobs", type=count, default=0, help="how many at once (one for each processor)"
    )
    parser.add_argument(
        "--schedule", default="", help="a file with a schedule, instead of the seed's"
    )
    parser.add_argument(
        "--options",
        default="",
        help="options instead of the seed's, as in 'writers=1 think_ms=500'",
    )
    parser.add_argument(
        "--gdb", default="", help="attach gdb to a member at a second, as in b@12.5"
    )
    parser.add_argument(
        "--no-shrink", action="store_true", help="do not look for the faults that a failure needs"
    )
    args = parser.parse_args()
    if not args.seeds or args.gdb and args.seeds > 1:
        parser.error("SEEDS must be 1 or more, and 1 with GDB")
    if args.gdb and not shutil.which("gdb"):
        parser.error("gdb is not installed: run apt install gdb")
    if not os.access(os.path.join(args.bin, args.program), os.X_OK):
        parser.error(f"there is no {args.bin}/{args.program}: run make sim-server")
    try:
        options.change(options.Options(), args.options)
        args.debugger = Debugger(args.gdb) if args.gdb else None
        args.faults = (
            schedule.load(args.schedule, PROGRAMS[args.program].KINDS) if args.schedule else None
        )
    except (ValueError, schedule.Wrong) as error:
        parser.error(str(error))
    if (
        args.debugger
        and args.debugger.name not in NAMES[: plan_of(args, args.seed).options.members]
    ):
        parser.error(f"seed {args.seed} has only one member: use GDB={NAMES[0]}")
    return args


def main() -> int:
    """Returns: the exit status."""
    simulation.preload()
    args = arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if args.debugger:
        signal.signal(signal.SIGINT, lambda *_: None)  # Ctrl-C belongs to gdb
    try:
        failed = run_one(args) if args.seeds == 1 else run_many(args)
    except simulation.Failed as error:
        print(f"sim-server: {error}", file=sys.stderr)
        return 2
    print(f"{args.seeds - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (KeyboardInterrupt, BrokenPipeError):
        sys.exit("stopped")
