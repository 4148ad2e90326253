# SPDX-License-Identifier: Apache-2.0
"""For tests that run real servers on a simulated clock (server/simulation/). Such a test is exact and repeats, and
waiting costs it nothing. Its suite has the line `# needs: simulation`, and calls simulation.preload() first."""

import functools
import os
from typing import Callable, Sequence

from server.simulation import simulation
from server.test.faults import clock, schedule
from server.test.faults.cluster import Cluster
from server.test.faults.options import Options
from server.test.faults.simulate import PROGRAMS, Outcome, Plan, simulate
from server.test.faults.simulated_machine import SimulatedMachine

SEED = int(os.environ.get("SEED", "1"))
BIN = os.path.join(simulation.ROOT, os.environ.get("BIN_DIR", "bin"))
# These programs have crash points.
POINTS_BIN = BIN if "/address/" in BIN else os.path.join(simulation.BUILD, "points/bin")
ETCD = os.path.join(POINTS_BIN, "etcd")


def test(function: Callable[[], None]) -> Callable[[], None]:
    """Marks a test that runs inside the simulation, in a scratch folder. clock.now() counts from its beginning."""
    def inside() -> None:
        clock.restart()
        function()
    return functools.wraps(function)(lambda: simulation.run(SEED, inside))


def cluster(names: str = "abc", options: Options = Options(), flags: Sequence[str] = ()) -> Cluster:
    """Starts a member of bin/etcd for each letter. The flags win over the options."""
    machines = {name: SimulatedMachine(name, number) for number, name in enumerate(names, 1)}
    return Cluster(machines, dict.fromkeys(names, ETCD), options, flags)


def play(text: str, options: Options = Options(), seed: int = SEED, program: str = "etcd") -> Outcome:
    """Runs the clients of `make sim-server` through a schedule. The caller is outside the simulation."""
    faults = schedule.read(text, PROGRAMS[program].KINDS)
    return simulate(Plan(program, os.path.join(POINTS_BIN, program), seed, options, faults))
