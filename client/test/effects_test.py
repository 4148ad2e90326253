# SPDX-License-Identifier: Apache-2.0
"""The effects of bin/etcdctl on its server, on files and on other clusters, and its exit status.

python3 -B -m client.test.effects_test [NAME...]"""

import os
import signal
import subprocess
from collections.abc import Callable

from server.test import http1, testlib
from server.test.ports import free_port
from server.test.testlib import Server, equal, until

CTL = os.path.join(testlib.BIN, "etcdctl")


def ctl(s: Server, *args: str) -> str:
    """Runs etcdctl, which must succeed. Returns its output."""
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

    def type_line(self, line: str) -> None:
        self.proc.stdin.write(line + "\n")
        self.proc.stdin.flush()

    def lines(self, n: int) -> list[str]:
        """The next n lines that it prints."""
        return [self.proc.stdout.readline().rstrip("\n") for _ in range(n)]

    def finish(self) -> tuple[int, str]:
        """Waits until it exits. Returns its status and the rest of its output."""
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
    """A command for several endpoints fails if one of them fails."""
    with Server() as s:
        dead = f"127.0.0.1:{free_port()}"
        flags = [f"--endpoints={s.url},{dead}", "--command-timeout=1s", "--dial-timeout=1s"]
        for command in ("endpoint health", "endpoint status", "endpoint hashkv", "defrag"):
            result = subprocess.run([CTL, *flags, *command.split()], capture_output=True)
            equal(1, result.returncode, command)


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


def lock_queue(s: Server) -> list[str]:
    """The keys of the holder of lock l and of its waiters, oldest first."""
    return ctl(s, "get", "--prefix", "--keys-only", "--sort-by=create", "l/").split()


def test_lock_that_is_given_up() -> None:
    """A waiter that is interrupted leaves the queue."""
    with Server() as s, Running(s, "lock", "l") as holder:
        holder.lines(1)
        with Running(s, "lock", "l") as other:
            until(lambda: len(lock_queue(s)) == 2)
            other.interrupt()
        equal(1, len(lock_queue(s)))


def test_status_of_a_command_under_a_lock() -> None:
    """etcdctl exits with the status that a shell would report for the command."""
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
        equal([], lock_queue(s))


def lose_key(s: Server) -> None:
    ctl(s, "del", lock_queue(s)[1])


def lose_lease(s: Server) -> None:
    waiter_key = lock_queue(s)[1]
    ctl(s, "lease", "revoke", waiter_key.removeprefix("l/"))


def lost_while_waiting(
    s: Server, command: list[str], lose: Callable[[Server], None], asleep: bool
) -> str:
    """Removes a waiter from the queue while it runs or is stopped. Returns its last line."""
    with Running(s, "lock", "l") as holder:
        holder.lines(1)
        with Running(s, *command, stderr=subprocess.STDOUT) as waiter:
            until(lambda: len(lock_queue(s)) == 2)
            if asleep:
                waiter.proc.send_signal(signal.SIGSTOP)
            lose(s)
            if asleep:
                holder.interrupt()
                equal("next\n", ctl(s, "lock", "l", "--", "echo", "next"))
                waiter.proc.send_signal(signal.SIGCONT)
            status, out = waiter.finish()

        holder.interrupt()
        equal((1, []), (status, lock_queue(s)))
        return out.splitlines()[-1]


def test_lock_lost_while_waiting() -> None:
    """A waiter that has lost its key or its lease does not get the lock."""
    commands = {
        "Error: mutex: session is expired": ["lock", "l", "--", "echo", "ran"],
        "Error: elect: session expired": ["elect", "l", "me"],
    }
    with Server() as s:
        for expired, command in commands.items():
            for lose, asleep in (lose_key, False), (lose_lease, True):
                last_line = lost_while_waiting(s, command, lose, asleep)
                equal(expired, last_line, f"{lose} {asleep}")


def compact_behind(s: Server, p: Running, *change: str) -> None:
    """Stops a client while its server restarts, applies a change and compacts its history."""
    p.proc.send_signal(signal.SIGSTOP)
    s.kill()
    s.start()
    ctl(s, *change)
    ctl(s, "put", "behind", "it")
    ctl(s, "compaction", "--physical", s.range("behind")[1]["header"]["revision"])
    p.proc.send_signal(signal.SIGCONT)


def test_lock_compacted_while_waiting() -> None:
    """A waiter keeps waiting if it reconnects after its revision was compacted."""
    with Server() as s, Running(s, "lock", "l") as holder:
        holder.lines(1)
        with Running(s, "lock", "l", "--", "echo", "ran") as waiter:
            until(lambda: len(lock_queue(s)) == 2)
            compact_behind(s, waiter, "put", "a", "1")
            # The waiter has reconnected if it watches both keys. The holder watches its own.
            until(lambda: http1.watchers(s.url) >= 3)
            equal(2, len(lock_queue(s)))
            holder.interrupt()
            equal((0, "ran\n"), waiter.finish())


def test_observer_of_an_election_after_a_compaction() -> None:
    """The observer reads the current leader again."""
    with Server() as s, Running(s, "elect", "-l", "e") as p:
        compact_behind(s, p, "put", "e/1", "one")
        equal(["e/1", "one"], p.lines(2))
        compact_behind(s, p, "put", "e/1", "two")
        equal(["e/1", "two"], p.lines(2))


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
    """After a restart of the server, the watch resumes from the reported revision."""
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
    """After a restart of the server, the watch does not repeat earlier events."""
    with Server() as s, Running(s, "watch", "-i", stdin=subprocess.PIPE) as watch:
        watch.type_line("watch --rev=2 k")
        ctl(s, "put", "k", "1")
        equal(["PUT", "k", "1"], watch.lines(3))
        watch.type_line("progress")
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
            # Once this last change is mirrored, the earlier one must be mirrored, too.
            ctl(source, "put", "a/end", "")
            until(lambda: "end" in ctl(to, "get", "--prefix", "", "--keys-only"))
            equal(want, ctl(to, "get", "--prefix", ""))


def test_mirror_of_a_prefix() -> None:
    mirrored((), lambda s: ctl(s, "put", "a/2", "2"), "a/1\n1\na/2\n2\na/end\n\n")


def test_mirror_below_another_prefix() -> None:
    mirrored(("--dest-prefix=b/",), lambda s: ctl(s, "del", "a/1"), "b/end\n\n")


def test_mirror_of_a_user_who_may_read_only_its_prefix() -> None:
    with Server(args=["--bcrypt-cost=4"]) as source, Server() as to:
        for command in (
            "put a/1 1",
            "user add root:secret",
            "role add root",
            "user grant-role root root",
            "user add reader:secret",
            "role add a",
            "role grant-permission a read a/ --prefix",
            "user grant-role reader a",
            "auth enable",
        ):
            ctl(source, *command.split())
        flags = ["--user=reader:secret", "--prefix=a/", "--dial-timeout=600s"]
        with Running(source, "make-mirror", *flags, to.url) as p:
            ctl(source, "--user=root:secret", "put", "a/2", "2")
            until(lambda: p.proc.poll() is not None or ctl(to, "get", "a/2"))
        equal("a/1\n1\na/2\n2\n", ctl(to, "get", "a/", "--prefix"))


# --- snapshots --------------------------------------------------------------------------


def test_snapshot_is_for_its_owner() -> None:
    with Server() as s:
        path = os.path.join(s.dir, "snapshot")
        equal(0, s.ctl("snapshot", "save", path, binary=CTL)[0])
        equal("0o600", oct(os.stat(path).st_mode & 0o777))


if __name__ == "__main__":
    testlib.main(globals())
