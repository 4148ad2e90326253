# SPDX-License-Identifier: Apache-2.0
"""Attaches gdb to a member of a simulated run. The clock stops while gdb holds the member.

Each process of the member asks for gdb by itself (server/simulation/debugger.c), and
follow_member.py answers inside gdb."""

import contextlib
import os
import re
import socket
import subprocess
from typing import Mapping

from server.simulation.simulation import ROOT
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.plan.schedule import NAMES

SOCKET = "debugger"


class Debugger:
    """gdb for one member, from a given second to the end of the run."""

    def __init__(self, text: str) -> None:
        """text: as in "b@12.5". Raises ValueError."""
        found = re.fullmatch(rf"([{NAMES}])(?:@(\d{{1,9}}(?:\.\d*)?))?", text)
        if not found:
            raise ValueError(f"GDB={text}: name a member and a second, as in GDB=b@12.5")
        self.name = found[1]
        self.second = float(found[2] or 0)
        self.gdb: subprocess.Popen[bytes] | None = None

    def watch(self, machines: Mapping[str, SimulatedMachine]) -> None:
        """Starts gdb. Requires: the member has not started yet."""
        machine = machines[self.name]
        machine.env["SIMULATION_PTRACE"] = "1"
        machine.env["SIMULATION_STOP_NS"] = str(round(self.second * 1e9))

        command = ["gdb", "-q"]
        command += ["-iex", "set print thread-events off"]
        command += ["-iex", "set print symbol-loading off"]
        command += ["-iex", "set auto-load python-scripts off"]
        command += ["-ex", f"directory {ROOT}"]
        command += ["-x", f"{ROOT}/raft/raft-gdb.py"]
        command += ["-x", f"{ROOT}/server/test/faults/machines/follow_member.py"]
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(SOCKET)
            listener.listen()
            env = {**os.environ, "MEMBER": self.name, "LISTENER": str(listener.fileno())}
            self.gdb = subprocess.Popen(command, env=env, pass_fds=[listener.fileno()])

    def wait(self) -> None:
        """Reports the end of the run to gdb by an empty message, and waits until gdb has ended."""
        assert self.gdb
        with socket.socket(socket.AF_UNIX) as connection, contextlib.suppress(ConnectionError):
            connection.connect(SOCKET)
        self.gdb.wait()
