# SPDX-License-Identifier: Apache-2.0
"""Runs and judges one seed, with the cluster, its clients and its faults on a simulated clock."""

import glob
import hashlib
import os
import shutil
import time
from typing import NamedTuple

from server.simulation import simulation
from server.test.faults import clock
from server.test.faults.inject.inject import MS_NS
from server.test.faults.machines.debugger import Debugger
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.model.promises import Violation
from server.test.faults.plan.kinds import POWER_CUTS
from server.test.faults.plan.options import Options
from server.test.faults.plan.schedule import NAMES, SECONDS, Fault
from server.test.faults.raftstore.trial import StoreTrial
from server.test.faults.report import timeline
from server.test.faults.report.diagnosis import diagnose
from server.test.faults.storage.recorder_notes import RECORDING
from server.test.faults.trial import Trial

PROGRAMS: dict[str, type[Trial]] = {"etcd": Trial, "raftstore": StoreTrial}


class Plan(NamedTuple):
    """Everything that determines a run."""

    program: str  # a key of PROGRAMS
    path: str  # absolute
    seed: int
    options: Options
    faults: list[Fault]


class Report(NamedTuple):
    """Where a run leaves its logs, history and timeline."""

    folder: str  # absolute
    title: str
    command: str


class Outcome(NamedTuple):
    """The result of a run."""

    summary: str
    violations: list[Violation]
    digest: str  # of the order of threads, the members' logs and the clients' history
    seconds: float  # simulated


def simulate(plan: Plan, report: Report | None = None, debugger: Debugger | None = None) -> Outcome:
    """Neither a report nor a debugger changes the run.

    Requires: simulation.preload(). Raises simulation.Failed."""
    return simulation.run(plan.seed, lambda: inside(plan, report, debugger))


def machines_for(plan: Plan) -> dict[str, SimulatedMachine]:
    power_cuts = any(fault.kind in POWER_CUTS for fault in plan.faults)
    power_cuts |= plan.options.rounds or plan.options.tears_first_start
    # Some scenarios of bin/etcd need a run without journals.
    power_cuts |= plan.options.checks_duties and plan.program != "etcd"
    names = NAMES[: plan.options.members]
    machines = {}
    for number, name in enumerate(names, 1):
        machine = SimulatedMachine(name, number, power_cuts)
        machine.faults.preempt_per_mille = plan.options.preempt_per_mille
        machine.faults.preempt_max_ns = plan.options.preempt_max_ms * MS_NS
        for link in machine.faults.links[1:]:
            link.delay_ns = plan.options.peer_latency_ms * MS_NS
        if plan.options.checks_duties:
            machine.env = dict(RECORDING)
        machines[name] = machine
    return machines


def inside(plan: Plan, report: Report | None, debugger: Debugger | None) -> Outcome:
    clock.restart()
    began = time.time()
    machines = machines_for(plan)
    if debugger:
        debugger.watch(machines)

    trial_class = PROGRAMS[plan.program]
    programs = dict.fromkeys(NAMES, plan.path)
    trial = trial_class(machines, programs, plan.options, plan.seed)
    summary = trial.run(plan.faults, SECONDS)
    trial.violations = diagnose(trial)

    digest = hashlib.sha256(f"{simulation.digest()} {trial.history.ops}".encode())
    for machine in machines.values():
        with open(machine.log, "rb") as log:
            digest.update(log.read())

    if report:
        for path in glob.glob("*.log"):
            shutil.copy(path, report.folder)
        trial.save_history(report.folder)
        timeline.write(report.folder, report.title, report.command, began, trial)
    if debugger:
        debugger.wait()
    return Outcome(
        summary=summary,
        violations=trial.violations,
        digest=digest.hexdigest()[:12],
        seconds=clock.now() / clock.SECOND_US,
    )


def empty_folder(path: str) -> str:
    shutil.rmtree(path, ignore_errors=True)
    os.makedirs(path)
    return os.path.abspath(path)
