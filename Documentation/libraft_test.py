#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: libraft.a libraft.so
"""Builds raft/example/server_main.c as libraft.md says, and kills its processes. The last line is
"N passed, M failed"."""

import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import time

TOP = pathlib.Path(__file__).resolve().parent.parent
IDS = (1, 2, 3)
HANG_SECONDS = 300


class Cluster:
    """Three processes, and the values that their counter may have."""

    def __init__(self, home):
        self.home = home
        self.processes = {}
        self.least = self.most = 0
        # A socket that is bound keeps other tests away from the port, also while its node is down.
        self.reserved = [socket.socket() for _ in IDS]
        for reserved in self.reserved:
            reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            reserved.bind(("127.0.0.1", 0))
        self.ports = [reserved.getsockname()[1] for reserved in self.reserved]

    def start(self, *ids):
        for id_ in ids:
            with open(self.home / f"output{id_}", "wb") as output:
                self.processes[id_] = subprocess.Popen(
                    [
                        self.home / "server",
                        str(id_),
                        self.home / f"node{id_}",
                        *map(str, self.ports),
                    ],
                    stderr=output,
                )

    def kill(self, *ids):
        for id_ in ids:
            self.processes[id_].kill()
        for id_ in ids:
            self.processes.pop(id_).wait()

    def output(self, id_):
        return (self.home / f"output{id_}").read_text(encoding="utf-8")

    def ask(self, id_, command):
        """The answer of a node, when it listens."""
        while True:
            assert self.processes[id_].poll() is None, self.output(id_)
            try:
                with socket.create_connection(
                    ("127.0.0.1", self.ports[id_ - 1]), HANG_SECONDS
                ) as client:
                    client.sendall(command.encode() + b"\n")
                    return client.makefile().read().strip()
            except ConnectionRefusedError:
                time.sleep(0.02)

    def do(self, id_, command):
        """Repeats a command until it succeeds, and checks the value."""
        deadline = time.monotonic() + HANG_SECONDS
        while not (answer := self.ask(id_, command)).isdigit():
            assert answer in ("unknown", "no leader") and time.monotonic() < deadline, answer
            self.most += command == "inc" and answer == "unknown"
            time.sleep(0.05)
        self.least += command == "inc"
        self.most += command == "inc"
        assert self.least <= int(answer) <= self.most, (
            f"{answer} is not from {self.least} to {self.most}"
        )
        self.least = int(answer)


def each_node_writes_and_reads(cluster):
    cluster.start(*IDS)
    for id_ in IDS:
        cluster.do(id_, "inc")
        cluster.do(id_ % 3 + 1, "get")
    assert cluster.ask(1, "put") == "send inc or get"


def the_leader_is_killed_and_returns_by_a_snapshot(cluster):
    _, leader = max(
        (int(term), id_)
        for id_ in IDS
        for term in re.findall(r"became leader at term (\d+)", cluster.output(id_))
    )
    cluster.kill(leader)
    others = [id_ for id_ in IDS if id_ != leader]
    for i in range(120):
        cluster.do(others[i % 2], "inc")
    for id_ in others:
        cluster.do(id_, "get")
    cluster.start(leader)
    cluster.do(leader, "inc")
    assert "restored snapshot" in cluster.output(leader)


def all_are_killed_in_the_middle_of_a_record(cluster):
    cluster.kill(*IDS)
    for id_, torn in zip(IDS, (b"\0\0\1", b"\0\0\0\2sum.ab", bytes(40))):
        with open(cluster.home / f"node{id_}/log", "ab") as log:
            log.write(torn)
    for _ in range(2):  # the second start reads the records that follow the torn one
        cluster.start(*IDS)
        for id_ in IDS:
            cluster.do(id_, "inc")
        cluster.kill(*IDS)


def a_damaged_log_is_refused(cluster):
    with open(cluster.home / "node1/log", "r+b") as log:
        first = log.read()
        log.seek(8)
        log.write(b"\xff" + first[9:] + first)
    cluster.start(1)
    assert cluster.processes[1].wait(
        HANG_SECONDS
    ) == 1 and "the log is damaged at byte 0" in cluster.output(1)


def main():
    steps = [
        each_node_writes_and_reads,
        the_leader_is_killed_and_returns_by_a_snapshot,
        all_are_killed_in_the_middle_of_a_record,
        a_damaged_log_is_refused,
    ]
    page = (TOP / "Documentation/libraft.md").read_text(encoding="utf-8")
    commands = re.findall(r"^    (make install-libraft .*|cc .*server_main\.c.*)", page, re.M)
    with tempfile.TemporaryDirectory(prefix="raftlab-example.") as home:
        subprocess.run(
            ["sh", "-ec", "\n".join(commands)],
            cwd=TOP,
            env=os.environ | {"HOME": home},
            check=True,
            stdout=subprocess.DEVNULL,
        )
        cluster = Cluster(pathlib.Path(home))
        try:
            for passed, step in enumerate(steps):
                step(cluster)
        except (AssertionError, OSError) as error:
            print(f"FAIL {step.__name__}: {error!r}\n{passed} passed, 1 failed")
            return 1
        finally:
            cluster.kill(*cluster.processes)
    print(f"{len(steps)} passed, 0 failed")
    return 0


if __name__ == "__main__":
    sys.exit(main())
