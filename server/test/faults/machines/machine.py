# SPDX-License-Identifier: Apache-2.0
"""The interface of a member's machine. real_machine.py and simulated_machine.py implement it."""

from typing import Any, Mapping, Protocol, Sequence

from server.simulation import simulation


class Machine(Protocol):
    """A host with an address, a disk, a clock and at most one process. A fault with `on` may be
    turned on several times, and lasts until it is turned off as often."""

    address: str
    disk: str  # a folder
    log: str  # the file that gets the output of the process

    @property
    def status(self) -> int | None:
        """As Popen.poll()."""

    @property
    def simulated(self) -> simulation.Host:
        """For the faults that only the simulation has."""

    def start(self, command: Sequence[str], env: Mapping[str, str]) -> None:
        """Starts the process."""

    def signal(self, number: int) -> None:
        """Does nothing if no process runs."""

    def kill(self) -> None:
        """Returns when the process is gone."""

    def lose_power(self) -> None:
        """Kills the process. Data that it has not synced is lost."""

    def clear_disk(self) -> None:
        """Requires: no process runs."""

    def fill_disk(self, on: bool) -> None:
        """Leaves no room on the disk."""

    def cut(self, sender: Any, on: bool) -> None:
        """Packets from that machine are lost."""

    def refuse(self, sender: Any, on: bool) -> None:
        """Packets from that machine are answered by RST."""

    def close_port(self, port: int, on: bool) -> None:
        """New connections to the port are refused."""

    def lose(self, percent: int) -> None:
        """Drops this share of the packets to the machine."""

    def delay(self, milliseconds: int) -> None:
        """Delays the packets from and to the machine."""

    def jump_clock(self, seconds: int) -> None:
        """Sets the wall clock ahead of the true time."""
