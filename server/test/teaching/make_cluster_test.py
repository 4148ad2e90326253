# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clock
"""Tests `make cluster`. Its three members elect a leader, survive its loss, let it rejoin, and exit
when their terminal closes."""

import contextlib
import json
import os
import pty
import re
import subprocess
import sys
import tempfile
import time

from lab.base.layout import width
from server.test import testlib
from server.test.ports import free_ports
from server.test.testlib import BIN, PATIENCE, ROOT, SANITIZER, equal, until

SCREEN_LINES = 24
STATUS_TABLE = re.compile(
    r"^member +role +term +committed +applied\n(a .*)\n(b .*)\n(c .*)\n", re.M
)


class Terminal:
    """Runs lab/local_cluster/etcd/main.py in a terminal of its own, and collects its output."""

    def __init__(self, folder, lang="en"):
        self.port = free_ports()
        self.keyboard, terminal = pty.openpty()
        self.out = os.path.join(folder, "shown")
        flags = ["--data", folder + "/data", "--port", str(self.port)]
        with open(self.out, "wb") as out:
            self.proc = subprocess.Popen(
                [sys.executable, "-B", ROOT + "/lab/local_cluster/etcd/main.py", BIN, *flags],
                stdin=terminal,
                stdout=out,
                stderr=out,
                start_new_session=True,
                env={
                    **os.environ,
                    "ETCDCTL_ENDPOINTS": f"127.0.0.1:{self.port}",
                    "COLUMNS": "80",
                    "RAFTLAB_LANG": lang,
                },
            )
        os.close(terminal)

    def close(self):
        """Closes the terminal, and waits until the program exits."""
        os.close(self.keyboard)
        self.proc.wait(PATIENCE)

    def text(self):
        with open(self.out, encoding="utf-8") as f:
            return f.read()

    def text_after(self, marker):
        return self.text().partition(marker)[2]

    def wait_for(self, text, failure):
        until(lambda: text in self.text(), failure)

    def type(self, line):
        os.write(self.keyboard, line.encode() + b"\n")

    def answer(self, command):
        """The output of a command, in one line."""
        before = len(self.text())
        self.type(f"{command}\npause nobody")
        until(lambda: "no such member" in self.text()[before:], f"{command} does not end")
        return " ".join(self.text()[before:].split())

    def status(self):
        """Types `status`. Returns: {name: [role, term, committed, applied]}."""
        before = len(self.text())
        self.type("status")
        until(lambda: STATUS_TABLE.search(self.text(), before), "no table is shown")
        lines = STATUS_TABLE.search(self.text(), before).groups()
        assert all(len(line) <= 60 for line in lines), lines
        return {line[0]: re.split("  +", line)[1:] for line in lines}

    def pids(self):
        return [int(pid) for pid in re.findall(r"starts, process (\d+)", self.text())]

    def ctl(self, member, *words):
        port = self.port + 2 * "abc".index(member)
        command = [BIN + "/etcdctl", "--endpoints", f"127.0.0.1:{port}", *words]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return done.stdout if done.returncode == 0 else ""

    def put_at_each(self, members, value):
        """Returns whether each of the members accepts a write."""
        return all(self.ctl(member, "put", "k", value) for member in members)

    def leader(self, among):
        """The member among these that says that it leads."""
        for name in among:
            output = self.ctl(name, "endpoint", "status", "-w", "json")
            status = json.loads(output)[0]["Status"] if output else {}
            if status.get("leader", 0) == status.get("header", {}).get("member_id"):
                return name
        return ""


def is_running(pid):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, 0)
        return True
    return False


def is_settled(table):
    """Whether one member leads, and all have applied the same entries."""
    roles = sorted(row[0] for row in table.values())
    numbers = {tuple(row[1:]) for row in table.values()}
    if roles != ["follower", "follower", "leader"] or len(numbers) != 1:
        return False
    _, committed, applied = numbers.pop()
    return committed == applied and applied != "0"


def test_the_advice_is_on_the_screen_when_the_cluster_is_ready():
    """The port is not etcdctl's default, so its commands need the line with `export`."""
    with (
        tempfile.TemporaryDirectory(prefix="raftlab-") as folder,
        contextlib.closing(Terminal(folder)) as terminal,
    ):
        terminal.wait_for("Type put", "the commands are not listed")
        output = terminal.text().partition("Type put")[0]
        screen = output.splitlines()[-(SCREEN_LINES - 2) :]  # that line and the prompt follow
        advice = "\n".join(line for line in screen if line.startswith("  "))
        assert "export ETCDCTL_ENDPOINTS=" in advice, output

        def has_answer():
            done = subprocess.run(["sh", "-ec", advice], capture_output=True, check=False)
            if done.returncode != 0:
                print(f"repeat the advice: {done.stderr.decode()}")
                return False
            equal(b"OK\ngreeting\nhello\n", done.stdout)
            return True

        until(has_answer, "the advice does not work")


def test_the_leader_is_killed_and_comes_back():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        with contextlib.closing(Terminal(folder)) as terminal:
            terminal.wait_for("LEADS in term", "nobody leads")
            until(lambda: terminal.ctl("a", "put", "k", "1"), "nothing can be written")

            old = terminal.leader("abc") or "a"
            before = len(terminal.text())
            terminal.type("kill " + old)
            terminal.wait_for(f"{old} | has ended (SIGKILL)", "the leader is still there")
            others = "abc".replace(old, "")
            until(lambda: terminal.leader(others), "no other leads")
            until(lambda: "LEADS in term" in terminal.text()[before:], "it does not say so")

            output = terminal.text()[before:]
            assert f"is refused by {old}, whose process must have ended" in output, output
            assert "asks at once who would vote for it" in output, output
            assert "times out in term" not in output, output
            equal(["down", "-", "-", "-"], terminal.status()[old])
            until(lambda: terminal.ctl(others[0], "put", "k", "2"), "two cannot write")

            terminal.type("start")
            until(
                lambda: terminal.ctl(old, "get", "k", "--print-value-only") == "2\n",
                "it does not catch up",
            )
            equal(4, len(terminal.pids()))
            until(
                lambda: is_settled(terminal.status()),
                "status does not show one leader and equal progress",
            )

        equal([], [pid for pid in terminal.pids() if is_running(pid)])
        for name in "abc":
            with open(f"{folder}/data/{name}.log", encoding="utf-8") as log:
                assert not SANITIZER.search(log.read()), name


def test_a_pause_leads_to_an_election_timeout():
    """With a and b paused, c times out whatever its role is, because a leader without a majority
    steps down."""
    with (
        tempfile.TemporaryDirectory(prefix="raftlab-") as folder,
        contextlib.closing(Terminal(folder)) as terminal,
    ):
        until(lambda: terminal.put_at_each("abc", "1"), "nothing can be written")

        terminal.type("pause a\npause b")
        terminal.wait_for("b | is paused", "the pause is not reported")
        timeout = "c | times out in term"
        until(lambda: timeout in terminal.text_after("b | is paused"), "c does not time out")
        assert "at once who" not in terminal.text_after("a | is paused"), terminal.text()
        until(lambda: terminal.status()["c"][0] == "no leader", "status shows a leader for c")
        for name in "ab":
            equal(["paused", "-", "-", "-"], terminal.status()[name])

        terminal.type("continue")
        until(lambda: terminal.put_at_each("ab", "2"), "they do not continue")


def test_a_leader_that_is_cut_off_does_not_commit():
    with (
        tempfile.TemporaryDirectory(prefix="raftlab-") as folder,
        contextlib.closing(Terminal(folder)) as terminal,
    ):
        terminal.wait_for("Type put", "the commands are not listed")
        assert "LEADS" not in terminal.text_after("Type put"), terminal.text()
        until(lambda: "commits (r4) OK" in terminal.answer("put x 1"), "no commit is described")

        old = re.search(r"(\w) \| is cut off", terminal.answer("cut"))[1]
        until(lambda: "LEADS" in terminal.text_after("is cut off"), "the others elect nobody")
        time.sleep(2.5)  # without --lab-hold-file, it would step down meanwhile
        answer = terminal.answer(f"put x 2 {old}")
        entry = re.search(rf"{old} appends (\d+/\d+) ", answer)[1]
        assert "1 of 3: not committed The request failed" in answer, answer
        answer = terminal.answer("log")
        equal(1, answer.count(f"{entry} x=2, not committed"))
        assert "(empty)" in answer, answer
        assert "is refused" not in terminal.text(), terminal.text()

        terminal.type("heal")
        until(lambda: "x=2" not in terminal.answer("log"), "the entry is not replaced")
        until(lambda: "x 1" in terminal.answer(f"get x {old}"), "it does not catch up")


def test_the_old_leader_follows_in_80_columns():
    check_failover("en", "is paused", "steps down")
    check_failover("zh", "已暂停", "退位")


def check_failover(lang, paused, steps_down):
    with (
        tempfile.TemporaryDirectory(prefix="raftlab-") as folder,
        contextlib.closing(Terminal(folder, lang)) as terminal,
    ):

        def answers(command, answer):
            before = len(terminal.text())
            terminal.type(command)
            terminal.type("put 'k")  # bad input gets the help, which marks the end of the answer
            until(lambda: "Ctrl-C" in terminal.text()[before:], "no help is shown")
            return answer in terminal.text()[before:]

        until(lambda: answers("put k 1", "OK\n"), "nothing can be written")
        until(lambda: answers("pause", paused), "no leader is paused")
        old = terminal.text().partition(" | " + paused)[0][-1]
        until(lambda: answers("put k 'a b'", "OK\n"), "two cannot write")
        terminal.type("resume")
        until(lambda: f"{old} | {steps_down}" in terminal.text_after(paused), "it still leads")
        until(lambda: answers(f"get k {old}", "k\na b\n"), "it does not catch up")
        if lang == "zh":
            until(lambda: answers("put '' 1", "键不能为空"), "etcd's error is not translated")
        lines = terminal.text().replace(BIN, "bin").replace(folder, "").splitlines()
        equal([], [line for line in lines if width(line) > 80])


if __name__ == "__main__":
    testlib.main(globals())
