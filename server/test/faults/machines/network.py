# SPDX-License-Identifier: Apache-2.0
"""A private network: each host is a network namespace, and a bridge joins them. The network
disappears with the namespaces of the process that creates it."""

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
    """Raises RuntimeError, with the output, if the command fails."""
    ran = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    if ran.returncode:
        output = ran.stderr.strip() or ran.stdout.strip()
        raise RuntimeError(f"{' '.join(command)}: {output}")


class Host:
    """One host, and the faults of its links."""

    def __init__(self, name: str, number: int) -> None:
        self.name = name
        self.number = number
        self.address = f"{SUBNET}.{number}"
        # A reference count for each element of each set in RULES.
        self.elements: Counter[tuple[str, str]] = Counter()
        self.changing = threading.Lock()  # protects `elements`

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
        """Wraps a command so that it runs on this host, without an extra process."""
        return ["nsenter", f"--net=/run/netns/{self.name}", *command]

    def nft(self, rules: str) -> None:
        run(*self.inside("nft", "-f", "-"), text=rules)

    def change(self, where: str, element: str, on: bool) -> None:
        """Adds a reference to an element of a set in RULES, or drops one.

        The sets `cut` and `refused` hold the addresses of senders, and `closed` holds ports."""
        with self.changing:
            self.elements[where, element] += 1 if on else -1
            references = self.elements[where, element]
            if on and references == 1:
                self.nft(f"add element inet faults {where} {{ {element} }}")
            elif not on and references == 0:
                self.nft(f"delete element inet faults {where} {{ {element} }}")

    def lose(self, percent: int) -> None:
        """Drops this share of the packets to the host."""
        rules = "flush chain inet faults loss\n"
        if percent:
            rules += f"add rule inet faults loss numgen random mod 100 < {percent} drop\n"
        self.nft(rules)

    def delay(self, milliseconds: int) -> None:
        """Delays the host's packets in both directions, with a jitter of 20 percent.

        Some kernels lack netem. So the link moves to a bridge of its own, and wirefilter carries
        the packets between that bridge and the common one."""
        near = f"near-{self.name}"
        far = f"far-{self.name}"
        own = f"slow-{self.name}"
        switch = f"/run/vde-{self.name}"
        if not os.path.exists(switch):
            for tap in near, far:
                run("ip", "tuntap", "add", tap, "mode", "tap")
            run("ip", "link", "add", own, "type", "bridge")
            run("ip", "link", "set", own, "up")
            run("ip", "link", "set", near, "master", own, "up")
            run("ip", "link", "set", far, "master", "hosts", "up")
            run("vde_switch", "--daemon", "--hub", "--tap", near, "--sock", switch)

        jitter = milliseconds // 5
        # wirefilter exits when its input is closed.
        self.wire = subprocess.Popen(
            ["wirefilter", "-v", f"{switch}:tap://{far}", "-d", f"{milliseconds}+{jitter}"],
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
    """Creates a host for each letter. The calling process can reach all of them."""
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "hosts", "type", "bridge")
    run("ip", "address", "add", f"{SUBNET}.254/24", "dev", "hosts")
    run("ip", "link", "set", "hosts", "up")
    return {name: Host(name, number) for number, name in enumerate(names, 1)}
