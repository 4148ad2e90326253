# SPDX-License-Identifier: Apache-2.0
"""For tests that run real servers on a simulated clock (server/simulation/). Such a test is exact
and repeats, and waiting costs it nothing. Its suite has the line `# needs: simulation`, and calls
simulation.preload() first."""

import functools
import glob
import os
import pathlib
import re
from collections.abc import Callable, Sequence
from typing import Any

from server.simulation import simulation
from server.test import http1
from server.test.faults import clock
from server.test.faults.api.json_api import encode
from server.test.faults.machines.cluster import Cluster, Member, until
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.plan import schedule
from server.test.faults.plan.options import Options
from server.test.faults.simulate import PROGRAMS, Outcome, Plan, simulate
from server.test.faults.trial import WRITE, Trial

SEED = int(os.environ.get("SEED", "1"))
BIN = os.path.join(simulation.ROOT, os.environ.get("BIN_DIR", "bin"))
# These programs have crash points.
POINTS_BIN = BIN if "/address/" in BIN else os.path.join(simulation.BUILD, "points/bin")
ETCD = os.path.join(POINTS_BIN, "etcd")
SANITIZER_REPORT = re.compile(r"(WARNING|ERROR): \w+Sanitizer|: runtime error: ")
MAX_REPORT_CHARS = 6000
DEFAULT_OPTIONS = Options()

Test = Callable[[], None]


def check_sanitizer_reports() -> None:
    """Fails if a log in the current folder has a report."""
    for path in glob.glob("*.log"):
        text = pathlib.Path(path).read_text(encoding="utf-8", errors="replace")
        report = SANITIZER_REPORT.search(text)
        if report:
            start = report.start()
            raise AssertionError(text[start : start + MAX_REPORT_CHARS])


def test(function: Test) -> Test:
    """Marks a test that runs inside the simulation, in a scratch folder. clock.now() counts from
    its beginning."""

    def inside() -> None:
        clock.restart()
        function()
        check_sanitizer_reports()

    @functools.wraps(function)
    def run() -> None:
        simulation.run(SEED, inside)

    return run


def test_each(*cases: object) -> Callable[[Callable[[Any], None]], Test]:
    """Like test(), with one simulation for each case. The case is the test's argument."""

    def run(function: Callable[[Any], None]) -> None:
        for case in cases:
            run_case = test(functools.partial(function, case))
            run_case()

    return lambda function: functools.partial(run, function)


def new_machines(names: str) -> dict[str, SimulatedMachine]:
    return {name: SimulatedMachine(name, number) for number, name in enumerate(names, 1)}


def cluster(
    names: str = "abc", options: Options = DEFAULT_OPTIONS, flags: Sequence[str] = ()
) -> Cluster:
    """Starts a member of bin/etcd for each letter. The flags win over the options."""
    return Cluster(new_machines(names), dict.fromkeys(names, ETCD), options, flags)


def under_load(
    names: str, options: Options, **env: str
) -> Callable[[Callable[[Cluster], None]], Test]:
    """Marks a test that gets a cluster while the clients of `make sim-server` use it. The test
    leaves all members running, and then the judge must find nothing. env: variables for the
    members."""

    def mark(function: Callable[[Cluster], None]) -> Test:
        class Scripted(Trial):
            """The test takes the place of a schedule."""

            def play(self, *_: object) -> None:
                function(self.cluster)

        def inside() -> None:
            machines = new_machines(names)
            for machine in machines.values():
                machine.env = env
            trial = Scripted(machines, dict.fromkeys(names, ETCD), options, SEED)
            summary = trial.run([])
            assert not trial.violations, (summary, trial.violations[:3])

        return test(inside)

    return mark


def play(
    text: str, options: Options = DEFAULT_OPTIONS, seed: int = SEED, program: str = "etcd"
) -> Outcome:
    """Runs the clients of `make sim-server` through a schedule. Call it outside a simulation."""
    faults = schedule.read(text, PROGRAMS[program].KINDS)
    return simulate(Plan(program, os.path.join(POINTS_BIN, program), seed, options, faults))


def roles(of: Cluster) -> list[Member]:
    """Waits until each member accepts a write. Returns: the leader, and then the followers."""
    for member in of.members.values():
        of.ask_one_of([member], "/v3/kv/put", WRITE)
    leader = until(of.leader, lambda: "nobody leads")
    followers = [member for member in of.members.values() if member is not leader]
    return [leader, *followers]


def put(into: Cluster, value: str) -> None:
    """Writes the key k, and retries until a member acknowledges it."""
    into.ask_any("/v3/kv/put", {"key": encode("k"), "value": encode(value)})


def log(member: Member) -> str:
    with open(member.host.log, encoding="utf-8") as file:
        return file.read()


def http_request(
    member: Member, port: int, path: str, body: str | None = None, **headers: str
) -> tuple[int, str]:
    """Returns: the status and the body of the response."""
    url = f"http://{member.host.address}:{port}{path}"
    response = http1.request(url, body or None, headers, timeout=60)
    return response.status, response.text
