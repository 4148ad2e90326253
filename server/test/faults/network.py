# SPDX-License-Identifier: Apache-2.0
"""Hosts of the test's own: a network namespace for each, joined by a bridge. All of it lives in the
namespaces of the process that makes it, and goes with them."""

import os
import subprocess
import threading
from collections import Counter

SUBNET = "10.99.0"
RULES = """
table inet faults {
    set cut { type ipv4_addr; }
    set refused { type ipv4_addr; }
    set closed { type inet_service; }
    chain loss { }
    chain input {
        type filter hook input priority 0;
        ip saddr @cut drop
        ip saddr @refused tcp flags & rst != rst reject with tcp reset
        tcp flags & (syn | ack) == syn tcp dport @closed reject with tcp reset
        jump loss
    }
}
"""


def run(*command: str, text: str = "") -> None:
    """Raises RuntimeError if it fails, with what it said."""
    ran = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    if ran.returncode:
        raise RuntimeError(f"{' '.join(command)}: {ran.stderr.strip() or ran.stdout.strip()}")


class Host:
    """One host, and what is wrong with its links."""

    def __init__(self, name: str, number: int) -> None:
        self.name = name
        self.number = number
        self.address = f"{SUBNET}.{number}"
        # What the sets of the rules have, and for how many reasons.
        self.elements: Counter[tuple[str, str]] = Counter()
        self.changing = threading.Lock()  # elements
        run("ip", "netns", "add", name)
        run("ip", "link", "add", self.link, "type", "veth", "peer", "name", "eth0", "netns", name)
        run("ip", "link", "set", self.link, "master", "hosts", "up")
        run("ip", "-n", name, "link", "set", "lo", "up")
        run("ip", "-n", name, "address", "add", f"{self.address}/24", "dev", "eth0")
        run("ip", "-n", name, "link", "set", "eth0", "up")
        self.nft(RULES)

    @property
    def link(self) -> str:
        return f"to-{self.name}"

    def inside(self, *command: str) -> list[str]:
        """The command that runs there; it keeps the process id."""
        return ["nsenter", f"--net=/run/netns/{self.name}", *command]

    def nft(self, rules: str) -> None:
        run(*self.inside("nft", "-f", "-"), text=rules)

    def change(self, where: str, element: str, on: bool) -> None:
        """Adds the element to a set of the rules, or removes it once that has been asked for as
        often. The sets are cut and refused, with the addresses of senders, and closed, with
        ports."""
        with self.changing:
            self.elements[where, element] += 1 if on else -1
            if self.elements[where, element] == int(on):
                self.nft(f"{'add' if on else 'delete'} element inet faults {where} {{ {element} }}")

    def lose(self, percent: int) -> None:
        """So many packets to it are lost; 0: none."""
        rule = (
            f"add rule inet faults loss numgen random mod 100 < {percent} drop\n" if percent else ""
        )
        self.nft(f"flush chain inet faults loss\n{rule}")

    def delay(self, milliseconds: int) -> None:
        """Its packets, in both directions, take so much longer, and a fifth of it more or less.

        Not every kernel has netem; this works on all: the link goes to a bridge of its own, and
        wirefilter carries the packets from there to that of all hosts."""
        near, far, own, switch = (
            f"{what}-{self.name}" for what in ("near", "far", "slow", "/run/vde")
        )
        if not os.path.exists(switch):
            for tap in near, far:
                run("ip", "tuntap", "add", tap, "mode", "tap")
            run("ip", "link", "add", own, "type", "bridge")
            run("ip", "link", "set", own, "up")
            run("ip", "link", "set", near, "master", own, "up")
            run("ip", "link", "set", far, "master", "hosts", "up")
            run("vde_switch", "--daemon", "--hub", "--tap", near, "--sock", switch)
        # It ends when its input does.
        self.wire = subprocess.Popen(
            [
                "wirefilter",
                "-v",
                f"{switch}:tap://{far}",
                "-d",
                f"{milliseconds}+{milliseconds // 5}",
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        run("ip", "link", "set", self.link, "master", own)

    def hurry(self) -> None:
        """Ends the delay."""
        run("ip", "link", "set", self.link, "master", "hosts")
        self.wire.kill()
        self.wire.communicate()


def connect(names: str) -> dict[str, Host]:
    """Hosts of these names. Who makes them reaches them, too."""
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "hosts", "type", "bridge")
    run("ip", "address", "add", f"{SUBNET}.254/24", "dev", "hosts")
    run("ip", "link", "set", "hosts", "up")
    return {name: Host(name, number) for number, name in enumerate(names, 1)}
