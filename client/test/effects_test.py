#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What bin/etcdctl makes of its server, of files and of other clusters, and how it exits.

effects_test.py [WORD...]"""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable

sys.path.append(
    os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "server", "test")
)
import testlib
from ports import free_port
from testlib import Server, equal, until

CTL = os.path.join(testlib.BIN, "etcdctl")


def ctl(s: Server, *args: str) -> str:
    """Runs etcdctl, which has to succeed. Returns: what it prints."""
    code, out, err = s.ctl(*args, binary=CTL)
    equal((0, ""), (code, err), " ".join(args))
    return out


class Running:
    """An etcdctl that goes on until it is interrupted; a context manager."""

    def __init__(
        self,
        s: Server,
        *args: str,
        stdin: int = subprocess.DEVNULL,
        stderr: int = subprocess.DEVNULL,
    ) -> None:
        self.proc = subprocess.Popen(
            [CTL, "--endpoints", s.url, *args],
            stdin=stdin,
            stdout=subprocess.PIPE,
            stderr=stderr,
            text=True,
        )

    def types(self, line: str) -> None:
        self.proc.stdin.write(line + "\n")
        self.proc.stdin.flush()

    def lines(self, n: int) -> list[str]:
        """The next n lines that it prints."""
        return [self.proc.stdout.readline().rstrip("\n") for _ in range(n)]

    def ends(self) -> tuple[int, str]:
        """Waits for its end. Returns: its status, and what else it has printed."""
        out = self.proc.communicate(timeout=testlib.PATIENCE)[0]
        return self.proc.returncode, out

    def interrupt(self) -> None:
        self.proc.send_signal(signal.SIGINT)
        self.proc.wait()

    def __enter__(self) -> "Running":
        return self

    def __exit__(self, *exc: object) -> None:
        self.proc.kill()
        self.proc.wait()
        self.proc.stdout.close()


# --- exit status ------------------------------------------------------------------------


def test_status_when_an_endpoint_is_dead() -> None:
    """What is done to several endpoints has failed if one of them has."""
    with Server() as s:
        dead = "127.0.0.1:%d" % free_port()
        for command in ("endpoint health", "endpoint status", "endpoint hashkv", "defrag"):
            p = subprocess.run(
                [
                    CTL,
                    "--endpoints",
                    s.url + "," + dead,
                    "--command-timeout=1s",
                    "--dial-timeout=1s",
                    *command.split(),
                ],
                capture_output=True,
                check=False,
            )
            equal(1, p.returncode, command)


def test_status_of_a_lease_that_is_gone() -> None:
    with Server() as s:
        lease = ctl(s, "lease", "grant", "1000").split()[1]
        ctl(s, "lease", "keep-alive", "--once", lease)
        ctl(s, "lease", "revoke", lease)
        code, out, err = s.ctl("lease", "keep-alive", "--once", lease, binary=CTL)
        equal((2, "", "Error: etcdserver: requested lease not found\n"), (code, out, err))


# --- users ------------------------------------------------------------------------------


def test_password_with_colons() -> None:
    with Server() as s:
        equal("User u created\n", ctl(s, "user", "add", "u:a:b"))
        equal("u\n", ctl(s, "user", "list"))


def test_role_of_all_keys() -> None:
    with Server() as s:
        ctl(s, "role", "add", "all")
        ctl(s, "role", "grant-permission", "all", "read", "", "--prefix")
        equal("Role all\nKV Read:\n\t[\0, <open ended>\nKV Write:\n", ctl(s, "role", "get", "all"))


# --- locks ------------------------------------------------------------------------------


def line(s: Server) -> list[str]:
    """The keys of who has the lock l, and who waits for it."""
    return ctl(s, "get", "--prefix", "--keys-only", "--sort-by=create", "l/").split()


def test_lock_that_is_given_up() -> None:
    """Who no longer waits for a lock is not in the line any more."""
    with Server() as s, Running(s, "lock", "l") as holder:
        holder.lines(1)
        with Running(s, "lock", "l") as other:
            until(lambda: len(line(s)) == 2)
            other.interrupt()
        equal(1, len(line(s)))


def test_status_of_a_command_under_a_lock() -> None:
    """It is that of the command, as a shell tells it."""
    with Server() as s:
        for command, status, error in (
            ("exit 0", 0, ""),
            ("exit 7", 7, "Error: exit status 7\n"),
            ("kill -9 $$", 137, "Error: signal: killed\n"),
        ):
            code, _, err = s.ctl("lock", "l", "--", "sh", "-c", command, binary=CTL)
            equal((status, error), (code, err), command)
        for program, status in (("/no/such", 127), ("no-such-program", 127), (s.dir, 126)):
            equal(status, s.ctl("lock", "l", program, binary=CTL)[0], program)
        equal([], line(s))


def lose_key(s: Server) -> None:
    ctl(s, "del", line(s)[1])


def lose_lease(s: Server) -> None:
    ctl(s, "lease", "revoke", line(s)[1][2:])


def lost_while_waiting(
    s: Server, command: list[str], lose: Callable[[Server], None], asleep: bool
) -> str:
    """Returns: what a waiter says at last whose place in the line is lost, awake or asleep."""
    with Running(s, "lock", "l") as holder:
        holder.lines(1)
        with Running(s, *command, stderr=subprocess.STDOUT) as waiter:
            until(lambda: len(line(s)) == 2)
            if asleep:
                waiter.proc.send_signal(signal.SIGSTOP)
            lose(s)
            if asleep:
                holder.interrupt()
                equal("next\n", ctl(s, "lock", "l", "--", "echo", "next"))
                waiter.proc.send_signal(signal.SIGCONT)
            status, out = waiter.ends()
        holder.interrupt()
        equal((1, []), (status, line(s)))
        return out.splitlines()[-1]


def test_lock_lost_while_waiting() -> None:
    """Who has lost it is not given it."""
    commands = {
        "Error: mutex: session is expired": ["lock", "l", "--", "echo", "ran"],
        "Error: elect: session expired": ["elect", "l", "me"],
    }
    with Server() as s:
        for expired, command in commands.items():
            for lose, asleep in (lose_key, False), (lose_lease, True):
                equal(
                    expired, lost_while_waiting(s, command, lose, asleep), "%s %s" % (lose, asleep)
                )


def compact_behind(s: Server, p: Running, *change: str) -> None:
    """Has a client come back to a server that has changed meanwhile, and forgotten its history."""
    p.proc.send_signal(signal.SIGSTOP)
    s.kill()
    s.start()
    ctl(s, *change)
    ctl(s, "put", "behind", "it")
    ctl(s, "compaction", "--physical", s.range("behind")[1]["header"]["revision"])
    p.proc.send_signal(signal.SIGCONT)


def test_lock_compacted_while_waiting() -> None:
    """A waiter whose connection comes back when all that it has seen is compacted waits on."""
    with Server() as s, Running(s, "lock", "l") as holder:
        holder.lines(1)
        with Running(s, "lock", "l", "--", "echo", "ran") as waiter:
            until(lambda: len(line(s)) == 2)
            compact_behind(s, waiter, "put", "a", "1")
            # its watches are there again
            until(
                lambda: re.search(
                    r"\netcd_debugging_mvcc_watcher_total [1-9]", s.http("GET", "/metrics")[2]
                )
            )
            equal(2, len(line(s)))
            holder.interrupt()
            equal((0, "ran\n"), waiter.ends())


def test_observer_of_an_election_after_a_compaction() -> None:
    """It looks anew at who leads."""
    with Server() as s, Running(s, "elect", "-l", "e") as p:
        compact_behind(s, p, "put", "e/1", "one")
        equal(["e/1", "one"], p.lines(2))
        compact_behind(s, p, "put", "e/1", "two")
        equal(["e/1", "two"], p.lines(2))


def test_lock_lost_while_a_command_runs() -> None:
    """The command goes on, and its status counts; but whoever looks learns of it."""
    with Server(args=testlib.TICKS) as s:
        flag = os.path.join(s.dir, "flag")
        command = "echo runs >%s; while [ -e %s ]; do sleep 0.02; done; exit 3" % (flag, flag)
        with Running(
            s, "lock", "--ttl=2", "l", "--", "sh", "-c", command, stderr=subprocess.STDOUT
        ) as p:
            until(lambda: os.path.exists(flag))
            for key in line(s):
                ctl(s, "lease", "revoke", key[2:])
            equal(
                ["Warning: the lock is lost because its session expired; the command continues"],
                p.lines(1),
            )
            os.unlink(flag)
            equal((3, "Error: exit status 3\n"), p.ends())


# --- watches and mirrors ----------------------------------------------------------------


def test_watch_while_the_server_starts_again() -> None:
    """Each event is shown once."""
    with Server() as s, Running(s, "watch", "k", "--rev=2") as watch:
        ctl(s, "put", "k", "1")
        equal(["PUT", "k", "1"], watch.lines(3))
        s.kill()
        s.start()
        ctl(s, "put", "k", "2")
        equal(["PUT", "k", "2"], watch.lines(3))


def test_watch_reports_progress() -> None:
    """And goes on behind that, where the server starts again."""
    with (
        Server(args=["--experimental-watch-progress-notify-interval=100ms"]) as s,
        Running(s, "watch", "k", "--rev=2", "--progress-notify") as watch,
    ):
        ctl(s, "put", "k", "1")
        until(lambda: watch.lines(1) == ["PUT"])
        equal(["k", "1", "progress notify: 2"], watch.lines(3))
        s.kill()
        s.start()
        ctl(s, "put", "k", "2")
        until(lambda: watch.lines(1) == ["PUT"])
        equal(["k", "2"], watch.lines(2))


def test_watch_that_has_been_told_of_progress() -> None:
    """It does not show what was before that again."""
    with Server() as s, Running(s, "watch", "-i", stdin=subprocess.PIPE) as watch:
        watch.types("watch --rev=2 k")
        ctl(s, "put", "k", "1")
        equal(["PUT", "k", "1"], watch.lines(3))
        watch.types("progress")
        equal(["progress notify: 2"], watch.lines(1))
        s.kill()
        s.start()
        ctl(s, "put", "k", "2")
        equal(["PUT", "k", "2"], watch.lines(3))


def mirrored(args: tuple[str, ...], change: Callable[[Server], object], want: str) -> None:
    """Mirrors the keys below a/, and a change that follows."""
    with Server() as source, Server() as to:
        ctl(source, "put", "a/1", "1")
        with Running(source, "make-mirror", "--prefix=a/", *args, to.url):
            until(lambda: ctl(to, "get", "--prefix", ""))
            change(source)
            # a change behind it, so that a lost one is noticed at once
            ctl(source, "put", "a/end", "")
            until(lambda: "end" in ctl(to, "get", "--prefix", "", "--keys-only"))
            equal(want, ctl(to, "get", "--prefix", ""))


def test_mirror_of_a_prefix() -> None:
    mirrored((), lambda s: ctl(s, "put", "a/2", "2"), "a/1\n1\na/2\n2\na/end\n\n")


def test_mirror_below_another_prefix() -> None:
    mirrored(("--dest-prefix=b/",), lambda s: ctl(s, "del", "a/1"), "b/end\n\n")


# --- snapshots --------------------------------------------------------------------------


def test_snapshot_is_for_its_owner() -> None:
    with Server() as s:
        path = os.path.join(s.dir, "snapshot")
        equal(0, s.ctl("snapshot", "save", path, binary=CTL)[0])
        equal("0o600", oct(os.stat(path).st_mode & 0o777))


if __name__ == "__main__":
    testlib.main(globals())
