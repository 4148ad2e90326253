# SPDX-License-Identifier: Apache-2.0
"""The driver of the simulation for `gdb cluster`: it starts the members, is their client, and
causes faults. gdb starts it as `python3 -m lab.student.in_raft.gdb.cluster_driver ETCD`, and
attaches to it (in_gdb/processes.py).

The driver passes a checkpoint every CHECKPOINT_NS, after actions, when an answer arrives, and when
gdb interrupts it. At a checkpoint it writes a report to stdout, calls getsid(), in which gdb has a
breakpoint, and does the actions that gdb has written to stdin. Each report and each action is a
line of JSON."""

import hashlib
import http.client
import json
import os
import sys
import threading
from collections.abc import Sequence
from typing import Any

from lab.local_cluster.kv_request import Request
from server.simulation import simulation
from server.simulation.simulation import Host

SEED = 1
CHECKPOINT_NS = 100_000_000
CLIENT_PORT = 2379
PEER_PORT = 2380
TOKEN = "raftlab-2651"  # with it, the id of each member begins with the member's name
# The time that a packet takes. Since c is farther away, the answers of b arrive first.
DELAY_NS = {"ab": 4_000_000, "ac": 12_000_000, "bc": 12_000_000}
ANSWER_DELAY_NS = 25_000_000  # when the client has its answer, all members have applied the entry
ADDR_NO_RANDOMIZE = 0x40000


def peer_url(host: Host) -> str:
    return f"http://{host.address}:{PEER_PORT}"


def member_id(host: Host) -> int:
    """Computes the id as the server's membership_member_id() does."""
    digest = hashlib.sha1((peer_url(host) + TOKEN).encode()).digest()
    return int.from_bytes(digest[:8], "big")


class Driver:
    """The actions are start, kill, pause, cut and request."""

    def __init__(self, etcd: str) -> None:
        self.etcd = etcd
        self.hosts = {
            name: Host(name, number, power_cuts=False) for number, name in enumerate("abc", 1)
        }
        self.observer = simulation.Observer(".")
        self.report: dict[str, Any] = {}
        for pair, delay_ns in DELAY_NS.items():
            for link in self.links(*pair):
                link.delay_ns = delay_ns
        for host in self.hosts.values():
            host.link_to_driver().delay_ns = ANSWER_DELAY_NS

    def links(self, one: str, other: str) -> list[simulation.Link]:
        """Both directions between two members."""
        first = self.hosts[one]
        second = self.hosts[other]
        return [first.link_from(second), second.link_from(first)]

    def run(self) -> None:
        """Returns when gdb has closed stdin."""
        ids = {name: member_id(host) for name, host in self.hosts.items()}
        write({"pid": os.getpid(), "folder": os.getcwd(), "delays": DELAY_NS, "ids": ids})
        self.start(*self.hosts)

        while True:
            write(self.report)
            self.report = {}
            os.getsid(0)  # gdb's breakpoint

            lines = sys.stdin.buffer.read()
            if lines is None:  # stdin does not block, and has no action
                simulation.wait_for_interrupt(CHECKPOINT_NS)
                continue
            if not lines:
                return
            for line in lines.splitlines():
                name, *args = json.loads(line)
                action = getattr(self, name)
                action(*args)

    def start(self, *names: str) -> None:
        """Reports the ids of the new processes, and waits for a line: gdb has then attached to
        them."""
        pids = {}
        for name in names:
            pids[name] = self.start_member(self.hosts[name])
        write(pids)

        os.set_blocking(0, True)
        sys.stdin.buffer.readline()
        os.set_blocking(0, False)

    def start_member(self, host: Host) -> int:
        """Returns: the process id. Pre-vote is off, so that elections follow the paper."""
        client_url = f"http://{host.address}:{CLIENT_PORT}"
        cluster = ",".join(f"{member.name}={peer_url(member)}" for member in self.hosts.values())
        command = [
            self.etcd,
            f"--name={host.name}",
            f"--data-dir={host.disk}",
            "--log-level=error",
            "--log-format=console",
            "--direct-dispatch=false",
            "--pre-vote=false",
            f"--listen-client-urls={client_url}",
            f"--advertise-client-urls={client_url}",
            f"--listen-peer-urls={peer_url(host)}",
            f"--initial-advertise-peer-urls={peer_url(host)}",
            f"--initial-cluster={cluster}",
            f"--initial-cluster-token={TOKEN}",
        ]
        host.start(command, {"SIMULATION_PTRACE": "1"})
        return host.pid

    def kill(self, name: str) -> None:
        self.observer.interrupt()  # no member runs before the next action
        self.hosts[name].kill()

    def pause(self, name: str, paused: bool) -> None:
        self.hosts[name].pause(paused)

    def cut(self, one: str, other: str, is_cut: bool) -> None:
        for link in self.links(one, other):
            link.cut = is_cut

    def request(self, name: str, key: str, value: str | None) -> None:
        def client() -> None:
            try:
                answer = Request(self.hosts[name].address, CLIENT_PORT, key, value).answer()
            except (OSError, http.client.HTTPException) as error:
                answer = {"error": str(error)}
            self.report["answer"] = answer
            self.observer.interrupt()

        threading.Thread(target=client, daemon=True).start()


def write(report: dict[str, Any]) -> None:
    print(json.dumps(report), flush=True)


def main(args: Sequence[str]) -> int:
    simulation.preload()
    # Without randomization, each run has the same addresses. Some containers forbid this.
    simulation.native.personality(ADDR_NO_RANDOMIZE)
    try:
        simulation.run(SEED, lambda: Driver(args[0]).run())
    except simulation.Failed as error:
        print(error, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
