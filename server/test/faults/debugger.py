# SPDX-License-Identifier: Apache-2.0
"""Attaches gdb to a member of a simulated run. The clock stops while gdb holds the member."""

import os
import re
import subprocess
from typing import Mapping

from server.simulation.simulation import ROOT
from server.test.faults.clock import SECOND_US, now
from server.test.faults.schedule import NAMES
from server.test.faults.simulated_machine import SimulatedMachine


class Debugger:
    """gdb for the first process of one member that runs at a given second, or later."""

    def __init__(self, text: str) -> None:
        """text: as in "b@12.5". Raises ValueError."""
        found = re.fullmatch(rf"([{NAMES}])(?:@(\d+(?:\.\d*)?))?", text)
        if not found:
            raise ValueError(f"GDB={text}: name a member and a second, as in GDB=b@12.5")
        self.name = found[1]
        self.second = float(found[2] or 0)
        self.machine: SimulatedMachine | None = None
        self.gdb: subprocess.Popen[bytes] | None = None

    def watch(self, machines: Mapping[str, SimulatedMachine]) -> None:
        self.machine = machines[self.name]
        self.machine.env["SIMULATION_PTRACE"] = "1"
        self.machine.after_start = self.attach_if_due

    def attach_if_due(self) -> None:
        if self.gdb or not self.machine:
            return
        if self.machine.runs() and now() >= self.second * SECOND_US:
            self.attach(self.machine.pid)

    def attach(self, pid: int) -> None:
        """Returns when gdb has stopped the process. gdb reports that through a pipe."""
        second = now() / SECOND_US
        print(
            f"gdb has member {self.name} at second {second:.2f}. "
            "Set breakpoints, and type `continue`.",
            flush=True,
        )

        attached, notify = os.pipe()
        command = ["gdb", "-q"]
        command += ["-iex", "set print thread-events off"]
        command += ["-iex", "set print symbol-loading off"]
        command += ["-iex", "set auto-load python-scripts off"]
        command += ["-p", str(pid)]
        command += ["-ex", f"directory {ROOT}"]
        command += ["-x", f"{ROOT}/raft/raft-gdb.py"]
        command += ["-ex", "handle SIGTERM SIGUSR1 nostop noprint pass"]
        command += ["-ex", f"python import os; os.write({notify}, b'.')"]
        self.gdb = subprocess.Popen(command, pass_fds=[notify])

        os.close(notify)
        os.read(attached, 1)
        os.close(attached)

    def wait(self) -> None:
        if self.gdb:
            self.gdb.wait()
        else:
            print(
                f"gdb was not started: member {self.name} does not run "
                f"at second {self.second:g} or later"
            )
