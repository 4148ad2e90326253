# SPDX-License-Identifier: Apache-2.0
"""A machine that consists of a network namespace, a disk image and a preloaded clock."""

import os
import subprocess
from typing import Mapping, Sequence

from server.simulation import simulation
from server.test.faults.machines.disk import Disk
from server.test.faults.machines.network import Host
from server.test.wrong_clock import Clock

CLOCK = "build/faults/clock.so"


class RealMachine:
    """A Machine; machine.py describes the methods."""

    def __init__(self, host: Host, folder: str) -> None:
        """The log goes to the folder."""
        self.host = host
        self.address = host.address
        self.disk = f"/run/disks/{host.name}"
        self.log = os.path.join(folder, f"{host.name}.log")
        self.file_system = Disk(self.disk)
        self.clock = Clock(os.path.abspath(CLOCK), f"{self.disk}.clock")
        self.process: subprocess.Popen[bytes] | None = None

    @property
    def status(self) -> int | None:
        return self.process.poll() if self.process else 0

    @property
    def simulated(self) -> simulation.Host:
        raise RuntimeError("only make sim-server has this fault")

    def start(self, command: Sequence[str], env: Mapping[str, str]) -> None:
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                self.host.inside(*command),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env={**os.environ, **self.clock.env, **env},
            )

    def signal(self, number: int) -> None:
        if self.process:
            self.process.send_signal(number)

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def lose_power(self) -> None:
        self.kill()
        self.file_system.lose_power()

    def clear_disk(self) -> None:
        self.file_system.clear()

    def fill_disk(self, on: bool) -> None:
        if on:
            self.file_system.fill()
        else:
            self.file_system.free()

    def cut(self, sender: "RealMachine", on: bool) -> None:
        self.host.change("cut", sender.address, on)

    def refuse(self, sender: "RealMachine", on: bool) -> None:
        self.host.change("refused", sender.address, on)

    def close_port(self, port: int, on: bool) -> None:
        self.host.change("closed", str(port), on)

    def lose(self, percent: int) -> None:
        self.host.lose(percent)

    def delay(self, milliseconds: int) -> None:
        if milliseconds:
            self.host.delay(milliseconds)
        else:
            self.host.hurry()

    def jump_clock(self, seconds: int) -> None:
        self.clock.jump(seconds)
