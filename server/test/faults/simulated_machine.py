# SPDX-License-Identifier: Apache-2.0
"""A machine of the simulation (server/simulation/simulation.py)."""

from typing import Callable, Mapping, Sequence

from server.simulation.simulation import HOSTS, Host, faults_of


class SimulatedMachine(Host):
    """A Machine; machine.py describes the methods."""

    def __init__(self, name: str, number: int, power_cuts: bool = True) -> None:
        super().__init__(name, number, power_cuts)
        self.delay_ns = 0
        self.env: dict[str, str] = {}  # for each process
        self.after_start: Callable[[], None] = lambda: None

    @property
    def simulated(self) -> Host:
        return self

    def start(self, command: Sequence[str], env: Mapping[str, str] | None = None) -> None:
        super().start(command, {**self.env, **(env or {})})
        self.after_start()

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
