#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests `make cluster`: three members that elect, lose their leader and go on, take it back,
and end with their terminal."""

import contextlib
import json
import os
import pty
import re
import subprocess
import sys
import tempfile

import testlib
from ports import free_port
from testlib import BIN, PATIENCE, ROOT, SANITIZER, equal, until


def six_ports():
    """The first of six free ports that follow each other."""
    while True:
        ports = [free_port() for _ in range(6)]
        if ports == list(range(ports[0], ports[0] + 6)):
            return ports[0]


class Shown:
    """The program in a terminal of its own, and what it has shown so far."""

    def __init__(self, folder):
        self.port = six_ports()
        self.keyboard, terminal = pty.openpty()
        self.out = os.path.join(folder, "shown")
        with open(self.out, "wb") as out:
            self.proc = subprocess.Popen(
                [
                    sys.executable,
                    "-B",
                    ROOT + "/server/cluster.py",
                    BIN,
                    "--data",
                    folder + "/data",
                    "--port",
                    str(self.port),
                ],
                stdin=terminal,
                stdout=out,
                stderr=out,
                start_new_session=True,
                env={**os.environ, "ETCDCTL_ENDPOINTS": f"127.0.0.1:{self.port}"},
            )
        os.close(terminal)

    def text(self):
        with open(self.out, encoding="utf-8") as f:
            return f.read()

    def type(self, line):
        os.write(self.keyboard, line.encode() + b"\n")

    def status(self):
        """Types `status`. Returns: {name: [role, term, committed, applied]}."""
        before = len(self.text())
        self.type("status")
        table = re.compile(
            r"^member +role +term +committed +applied\n(a .*)\n(b .*)\n(c .*)\n", re.M
        )
        until(lambda: table.search(self.text(), before), "no table is shown")
        lines = table.search(self.text(), before).groups()
        assert all(len(line) <= 60 for line in lines), lines
        return {line[0]: re.split("  +", line)[1:] for line in lines}

    def pids(self):
        return [int(pid) for pid in re.findall(r"starts, process (\d+)", self.text())]

    def ctl(self, member, *words):
        done = subprocess.run(
            [
                BIN + "/etcdctl",
                "--endpoints",
                f"127.0.0.1:{self.port + 2 * 'abc'.index(member)}",
                *words,
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        return done.stdout if done.returncode == 0 else ""

    def leader(self, among):
        """The member among these that says that it leads."""
        for name in among:
            output = self.ctl(name, "endpoint", "status", "-w", "json")
            status = json.loads(output)[0]["Status"] if output else {}
            if status.get("leader", 0) == status.get("header", {}).get("member_id"):
                return name
        return ""


def is_there(pid):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, 0)
        return True
    return False


def is_settled(table):
    """Whether one member leads, and all have applied the same entries."""
    numbers = {tuple(row[1:]) for row in table.values()}
    _, committed, applied = min(numbers)
    return (
        sorted(row[0] for row in table.values()) == ["follower", "follower", "leader"]
        and len(numbers) == 1
        and committed == applied != "0"
    )


def test_the_leader_is_killed_and_comes_back():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        shown = Shown(folder)
        try:
            until(lambda: "LEADS in term" in shown.text(), "nobody leads")
            until(lambda: shown.ctl("a", "put", "k", "1"), "nothing can be written")
            old = shown.leader("abc") or "a"
            before = len(shown.text())
            shown.type("kill " + old)
            until(
                lambda: f"{old} | has ended (SIGKILL)" in shown.text(), "the leader is still there"
            )
            others = "abc".replace(old, "")
            until(lambda: shown.leader(others), "no other leads")
            until(lambda: "LEADS in term" in shown.text()[before:], "it does not say so")
            output = shown.text()[before:]
            assert f"is refused by {old}, whose process must have ended" in output, output
            assert (
                "asks at once who would vote for it" in output and "times out in term" not in output
            ), output
            equal(["down", "-", "-", "-"], shown.status()[old])
            until(lambda: shown.ctl(others[0], "put", "k", "2"), "two cannot write")
            shown.type("start")
            until(
                lambda: shown.ctl(old, "get", "k", "--print-value-only") == "2\n",
                "it does not catch up",
            )
            equal(4, len(shown.pids()))
            until(
                lambda: is_settled(shown.status()),
                "status does not show one leader and equal progress",
            )
        finally:
            os.close(shown.keyboard)  # and with it the terminal
            shown.proc.wait(PATIENCE)
        equal([], [pid for pid in shown.pids() if is_there(pid)])
        for name in "abc":
            with open(f"{folder}/data/{name}.log", encoding="utf-8") as log:
                assert not SANITIZER.search(log.read()), name


def test_a_pause_leads_to_an_election_timeout():
    """With a and b paused, c times out whatever its role is, because a leader without a majority
    steps down."""
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        shown = Shown(folder)
        try:
            until(
                lambda: all(shown.ctl(name, "put", "k", "1") for name in "abc"),
                "nothing can be written",
            )
            shown.type("pause a\npause b")
            until(lambda: "b | is paused" in shown.text(), "the pause is not reported")
            until(
                lambda: "c | times out in term" in shown.text().partition("b | is paused")[2],
                "c does not time out",
            )
            assert "at once who" not in shown.text().partition("a | is paused")[2], shown.text()
            until(lambda: shown.status()["c"][0] == "no leader", "status shows a leader for c")
            equal([["paused", "-", "-", "-"]] * 2, [shown.status()[name] for name in "ab"])
            shown.type("continue")
            until(
                lambda: all(shown.ctl(name, "put", "k", "2") for name in "ab"),
                "they do not continue",
            )
        finally:
            os.close(shown.keyboard)
            shown.proc.wait(PATIENCE)


if __name__ == "__main__":
    testlib.main(globals())
