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
from server.test.faults.clock import SECOND_US
from server.test.faults.machines.debugger import Debugger
from server.test.faults.model.promises import Violation, describe
from server.test.faults.plan import draw_rounds, options, schedule
from server.test.faults.plan.schedule import NAMES, Fault
from server.test.faults.plan.shrink import shrink
from server.test.faults.simulate import PROGRAMS, Outcome, Plan, Report, empty_folder, simulate

FOLDER = "build/sim-server"
FILES = "timeline.html, schedule, history.json, the members' logs"
MOST_REPORTS = 3  # later failures get one line each
MAX_COUNT = (1 << 63) - 1


def has_rounds(args: argparse.Namespace, seed: int) -> bool:
    """The options decide, or else a written schedule, or else the seed."""
    program = PROGRAMS[args.program]
    kinds = {fault.kind for fault in args.faults or ()}
    rounds = draw_rounds.has_rounds(seed) and kinds <= program.ROUND_KINDS.keys()
    rounds |= not kinds <= program.KINDS.keys()
    return options.change(options.Options(rounds=rounds), args.options).rounds


def plan_of(args: argparse.Namespace, seed: int) -> Plan:
    program = PROGRAMS[args.program]
    faults = args.faults
    if has_rounds(args, seed):
        chosen = options.change(program.draw_round_options(seed), args.options)
        if faults is None:
            faults = draw_rounds.draw_faults(seed, chosen, program.ROUND_KINDS, program.CHANGES)
        members = max(chosen.members, schedule.members_named(faults))
        vacancies = min(chosen.vacancies, members - 1)
    else:
        chosen = options.change(program.draw_options(seed), args.options)
        if faults is None:
            faults = program.draw_faults(seed, chosen)
        members = max(chosen.members, schedule.members_needed(faults))
        vacancies = 0
    chosen = chosen._replace(members=members, vacancies=vacancies)

    path = os.path.abspath(os.path.join(args.bin, args.program))
    return Plan(program=args.program, path=path, seed=seed, options=chosen, faults=faults)


def command(args: argparse.Namespace, seed: int, path: str = "") -> str:
    """The command that repeats a run."""
    values = {
        "PROGRAM": args.program if args.program != "etcd" else "",
        "SAN": args.sanitizer,
        "SEED": str(seed),
        "OPTIONS": args.options,
        "SCHEDULE": path or args.schedule,
    }
    variables = [f"{name}={shlex.quote(value)}" for name, value in values.items() if value]
    return " ".join(["make sim-server", *variables])


def place_for_gdb(violation: Violation) -> str:
    """The member, and the last whole millisecond before it can have gone wrong."""
    member = violation.member or NAMES[0]
    at = violation.since - violation.since % 1000
    return f"{member}@{at / SECOND_US:.3f}"


def run_with_report(args: argparse.Namespace, plan: Plan) -> tuple[str, Outcome]:
    """Returns: the folder of the report, and the outcome."""
    folder = f"{FOLDER}/{plan.program}-{plan.seed}"
    if args.schedule or args.options:
        folder += "-played"

    report = Report(
        folder=empty_folder(folder),
        title=f"{plan.program}, seed {plan.seed}",
        command=command(args, plan.seed),
    )
    schedule.save(f"{folder}/schedule", plan.faults, report.title)
    return folder, simulate(plan, report, args.debugger)


def print_details(plan: Plan, folder: str) -> None:
    program = PROGRAMS[plan.program]
    print(f"     options: {program.describe(plan.options)}")
    print(f"     see {folder}/: {FILES}")


def explain(args: argparse.Namespace, plan: Plan, folder: str, outcome: Outcome) -> None:
    """Prints all that is needed to understand a failure."""
    first = outcome.violations[0]
    again = command(args, plan.seed)
    print(describe(outcome.violations))
    print_details(plan, folder)
    print(f"     again: {again}")
    print(f"     in gdb: {again} GDB={place_for_gdb(first)}", flush=True)
    if args.debugger or args.schedule or args.no_shrink:
        return

    def fails(faults: list[Fault]) -> bool:
        violations = simulate(plan._replace(faults=faults)).violations
        return any(violation.promise == first.promise for violation in violations)

    needed = shrink(plan.faults, fails)
    path = f"{folder}/shrunk"
    schedule.save(path, needed, f"{plan.program}, seed {plan.seed}, shrunk")

    print(f"     {len(needed)} of the {len(plan.faults)} faults are enough:")
    for fault in needed:
        print(f"     {fault}")
    print(f"     with only these: {command(args, plan.seed, path)}", flush=True)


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
    """The outcomes in the order of the seeds. Raises simulation.Failed.

    Each processor gets a worker. A multiprocessing.Pool would need /dev/shm, which some containers
    lack."""
    context = multiprocessing.get_context("fork")
    processors = sorted(os.sched_getaffinity(0))[: len(seeds)]
    if args.jobs:
        processors = processors[: args.jobs]

    with contextlib.ExitStack() as workers:
        pipes = []
        for number, processor in enumerate(processors):
            ours, theirs = context.Pipe(duplex=False)
            share = seeds[number :: len(processors)]
            worker = context.Process(target=work, args=(args, share, processor, theirs))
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
    verdict = "FAIL" if outcome.violations else "ok  "
    return f"{verdict} seed {seed}: {outcome.summary}; digest {outcome.digest}"


def run_one(args: argparse.Namespace) -> int:
    """Returns: the number of failures."""
    plan = plan_of(args, args.seed)
    folder, outcome = run_with_report(args, plan)
    print(line(plan.seed, outcome))
    if outcome.violations:
        explain(args, plan, folder, outcome)
        return 1
    print_details(plan, folder)
    return 0


def processor_seconds() -> float:
    """The processor time of this process, and of its children that have ended."""
    own = resource.getrusage(resource.RUSAGE_SELF)
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return own.ru_utime + own.ru_stime + children.ru_utime + children.ru_stime


def run_many(args: argparse.Namespace) -> int:
    """Returns: the number of failures."""
    seeds = range(args.seed, args.seed + args.seeds)
    failed = 0
    seconds = 0.0
    with contextlib.closing(run_all(args, seeds)) as outcomes:
        for seed, outcome in enumerate(outcomes, seeds.start):
            print(line(seed, outcome), flush=True)
            seconds += outcome.seconds
            if not outcome.violations:
                continue

            failed += 1
            if failed <= MOST_REPORTS:
                plan = plan_of(args, seed)
                folder, _ = run_with_report(args, plan)
                explain(args, plan, folder, outcome)
            else:
                promise = outcome.violations[0].promise
                print(f"     {promise}; again: {command(args, seed)}", flush=True)

    print(f"{seconds:.0f} simulated seconds in {processor_seconds():.1f} s of processor time")
    return failed


def count(text: str) -> int:
    if not text.isdecimal() or int(text) > MAX_COUNT:
        raise argparse.ArgumentTypeError(f"{text!r} is not a whole number from 0 on, such as 17")
    return int(text)


def argument_parser() -> argparse.ArgumentParser:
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
    return parser


def arguments() -> argparse.Namespace:
    parser = argument_parser()
    args = parser.parse_args()
    if not args.seeds or (args.gdb and args.seeds > 1):
        parser.error("SEEDS must be 1 or more, and 1 with GDB")
    if args.gdb and not shutil.which("gdb"):
        parser.error("gdb is not installed: run apt install gdb")
    if not os.access(os.path.join(args.bin, args.program), os.X_OK):
        parser.error(f"there is no {args.bin}/{args.program}: run make sim-server")

    try:
        chosen = options.change(options.Options(), args.options)
        if args.program == "raftstore" and chosen.vacancies:
            parser.error("raftstore runs with vacancies=0")
        args.debugger = Debugger(args.gdb) if args.gdb else None
        args.faults = None
        if args.schedule:
            program = PROGRAMS[args.program]
            args.faults = schedule.load(args.schedule, program.KINDS | program.ROUND_KINDS)
            # One run can't have kinds of both sets.
            kinds = program.ROUND_KINDS if has_rounds(args, args.seed) else program.KINDS
            args.faults = schedule.load(args.schedule, kinds)
    except (ValueError, schedule.Wrong) as error:
        parser.error(str(error))

    if args.debugger:
        members = plan_of(args, args.seed).options.members
        if args.debugger.name not in NAMES[:members]:
            parser.error(f"seed {args.seed} has no member {args.debugger.name}: use GDB={NAMES[0]}")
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
