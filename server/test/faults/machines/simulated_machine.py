# SPDX-License-Identifier: Apache-2.0
"""A machine of the simulation (server/simulation/simulation.py)."""

import dataclasses
import os
import signal
from typing import Mapping, Sequence

from server.simulation.simulation import HOSTS, Host, faults_of
from server.test.faults.clock import now

MILLION = 1_000_000


@dataclasses.dataclass
class Process:
    """One run of a member's program."""

    started: int
    log_begin: int  # the offsets of its output
    log_end: int | None = None
    ended: int = 0  # 0: it still runs
    status: int = 0
    lost_power: bool = False
    was_signaled: bool = False  # the test has sent it SIGTERM or SIGKILL

    def was_injected(self) -> bool:
        """Whether the test has caused its end."""
        return self.status in (0, -signal.SIGTERM, -signal.SIGKILL)

    def describe_end(self) -> str:
        if self.status == -signal.SIGKILL:
            return "lost power" if self.lost_power else "was killed"
        if self.was_injected():
            return "shut down"
        if self.status < 0:
            return f"died of {signal.Signals(-self.status).name}"
        return f"exited with status {self.status}"


class SimulatedMachine(Host):
    """A Machine; machine.py describes the methods."""

    def __init__(self, name: str, number: int, power_cuts: bool = True) -> None:
        super().__init__(name, number, power_cuts)
        self.delay_ns = 0
        self.env: dict[str, str] = {}  # for each process
        self.processes: list[Process] = []  # processes_of() completes the last one
        self.drifts: list[tuple[int, int]] = []  # the time of each change, and the new ppm

    @property
    def simulated(self) -> Host:
        return self

    def start(self, command: Sequence[str], env: Mapping[str, str] | None = None) -> None:
        self.record_end()
        self.processes.append(Process(now(), self.log_size()))
        super().start(command, {**self.env, **(env or {})})

    def signal(self, number: int) -> None:
        if self.runs() and number in (signal.SIGTERM, signal.SIGKILL):
            self.processes[-1].was_signaled = True
        super().signal(number)

    def log_size(self) -> int:
        return os.path.getsize(self.log) if os.path.exists(self.log) else 0

    def record_end(self) -> None:
        if not self.processes or self.status is None:
            return
        process = self.processes[-1]
        process.log_end = self.log_size()
        process.ended = self.ended_ns // 1000
        process.status = self.status
        process.lost_power = bool(self.faults.powered_off)

    def set_drift(self, ppm: int) -> None:
        self.drifts.append((now(), ppm))
        super().set_drift(ppm)

    def without_drift(self, local: int) -> int:
        """The time of the run at which this machine's clock showed `local`."""
        anchor = 0
        left = float(local)
        rate = 1.0
        for at, ppm in self.drifts:
            passed = (at - anchor) * rate
            if passed > left:
                break
            left -= passed
            anchor = at
            rate = 1 + ppm / MILLION
        return anchor + round(left / rate)

    def fill_disk(self, on: bool) -> None:
        self.faults.disk_full = on

    def cut(self, sender: Host, on: bool) -> None:
        self.link_from(sender).cut += 1 if on else -1

    def refuse(self, sender: Host, on: bool) -> None:
        self.link_from(sender).refused += 1 if on else -1

    def close_port(self, port: int, on: bool) -> None:
        self.faults.closed_port = port if on else 0

    def lose(self, percent: int) -> None:
        for link in self.faults.links:
            link.loss_percent = percent

    def delay(self, milliseconds: int) -> None:
        change = milliseconds * 1_000_000 - self.delay_ns
        self.delay_ns = milliseconds * 1_000_000
        for other in range(HOSTS):
            self.faults.links[other].delay_ns += change
            faults_of(other).links[self.number].delay_ns += change

    def jump_clock(self, seconds: int) -> None:
        self.faults.wall_offset_ns = seconds * 1_000_000_000


def processes_of(machine: object) -> list[Process]:
    """A real machine keeps no such record."""
    if not isinstance(machine, SimulatedMachine):
        return []
    machine.record_end()
    return machine.processes
