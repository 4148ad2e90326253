# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clock
"""In `lock` and `elect`, a signal that a program repeats within a second counts once. Any other
second signal ends them at once."""

import contextlib
import fcntl
import os
import pty
import signal
import subprocess
import termios
import time
from pathlib import Path

from client.test.effects_test import CTL, ctl
from server.test import testlib
from server.test.testlib import PATIENCE, Server, equal, until

HOLDERS = (["lock", "l"], ["elect", "e", "me"])
CTRL_C = b"\3"


def take_terminal():
    fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    signal.signal(signal.SIGINT, signal.SIG_DFL)


@contextlib.contextmanager
def holding(s, words):
    """Yields an etcdctl that has printed its first line, and the keyboard of its terminal."""
    keyboard, terminal = pty.openpty()
    with subprocess.Popen(
        [CTL, "--endpoints", s.url, f"--dial-timeout={PATIENCE}s", *words],
        stdin=terminal,
        stdout=subprocess.PIPE,
        start_new_session=True,
        preexec_fn=take_terminal,
    ) as holder:
        try:
            assert holder.stdout.readline()
            yield holder, keyboard
        finally:
            holder.kill()
            os.close(keyboard)
            os.close(terminal)


@contextlib.contextmanager
def paused(s):
    """No lease can be revoked meanwhile."""
    s.proc.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, s.proc.pid, os.WSTOPPED | os.WNOWAIT)
    yield
    s.proc.send_signal(signal.SIGCONT)


def has_pending_signal(process):
    lines = Path(f"/proc/{process.pid}/status").read_text(encoding="utf-8").splitlines()
    return any(line.startswith("ShdPnd:") and int(line.split()[1], 16) for line in lines)


def terminate(process):
    """Waits until the process has taken the signal, because the kernel merges pending ones."""
    process.terminate()
    until(lambda: process.poll() is not None or not has_pending_signal(process), pause=0.001)


def test_a_repeated_signal_releases_the_key():
    for words in HOLDERS:
        with Server() as s, holding(s, words) as (holder, _):
            with paused(s):
                terminate(holder)
                terminate(holder)
            equal(0, holder.wait(PATIENCE), words)
            equal("", ctl(s, "get", "--prefix", ""), words)


def test_a_repeated_signal_after_the_end_of_a_command_releases_the_lock():
    """The command survives a first SIGTERM. Only the later pair of signals ends it."""
    script = "trap 'trap - TERM; echo told' TERM; echo runs; echo $$; while :; do sleep 0.01; done"
    with Server() as s, holding(s, ["lock", "l", "--", "sh", "-c", script]) as (holder, _):
        command = Path(f"/proc/{int(holder.stdout.readline())}")
        terminate(holder)
        terminate(holder)
        equal(b"told\n", holder.stdout.readline())
        time.sleep(1.1)
        assert command.exists(), "the repeat has reached the command"

        with paused(s):
            terminate(holder)
            until(lambda: not command.exists())
            terminate(holder)
        equal(128 + signal.SIGTERM, holder.wait(PATIENCE))
        equal("", ctl(s, "get", "--prefix", ""))


def test_a_later_signal_ends_it():
    for words in HOLDERS:
        with Server() as s, holding(s, words) as (holder, _), paused(s):
            terminate(holder)
            time.sleep(1.5)
            terminate(holder)
            equal(-signal.SIGTERM, holder.wait(PATIENCE), words)


def test_a_second_ctrl_c_ends_it_at_once():
    for words in HOLDERS:
        with Server() as s, holding(s, words) as (holder, keyboard), paused(s):
            os.write(keyboard, CTRL_C)
            equal(b"^C", os.read(keyboard, 2))  # the echo follows the signal
            until(lambda: not has_pending_signal(holder), pause=0.001)
            os.write(keyboard, CTRL_C)
            equal(-signal.SIGINT, holder.wait(PATIENCE), words)


if __name__ == "__main__":
    testlib.main(globals())
