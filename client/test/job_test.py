# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""The command under a lock gets each signal once, and the lock outlasts all its processes."""

import contextlib
import fcntl
import os
import pty
import shlex
import signal
import subprocess
import sys
import termios
from pathlib import Path

from client.test.effects_test import CTL, ctl, lock_queue
from client.test.repeated_signal_test import has_pending_signal
from server.test import http1, testlib
from server.test.testlib import PATIENCE, Server, equal, thorough, until

END_SIGNALS = (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM)
CTRL_C = b"\3"
CTRL_Z = b"\x1a"

# Prints its pid, and each signal. At SIGQUIT, it prints the pending ones, too, and ends.
RECORDER = """
import os, signal, sys
if "own group" in sys.argv:
    os.setpgid(0, 0)
wanted = {signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM}
signal.pthread_sigmask(signal.SIG_BLOCK, wanted)
print(os.getpid(), flush=True)
while (number := signal.sigwait(wanted)) != signal.SIGQUIT:
    print(number.name, flush=True)
for number in signal.sigpending():
    print(number.name)
"""
RECORD = [sys.executable, "-c", RECORDER]
RECORD_IN_SHELL = shlex.join(RECORD)


def take_terminal():
    fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    for number in END_SIGNALS:
        signal.signal(number, signal.SIG_DFL)


def state_of(pid):
    """Returns: the letter that ps shows; empty if the process is gone."""
    try:
        return Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rpartition(") ")[2][0]
    except (FileNotFoundError, ProcessLookupError):
        return ""


class Job:
    """`etcdctl lock` on a terminal of its own; a context manager. `before` may wrap etcdctl."""

    def __init__(self, s, *command, before=()):
        self.server = s
        self.keyboard, self.terminal = pty.openpty()
        flags = ["--endpoints", s.url, f"--dial-timeout={PATIENCE}s", "--ttl=600"]
        self.proc = subprocess.Popen(
            [*before, CTL, "lock", *flags, "l", "--", *command],
            stdin=self.terminal,
            stdout=subprocess.PIPE,
            stderr=self.terminal,
            text=True,
            start_new_session=True,
            preexec_fn=take_terminal,
        )

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        if self.proc.poll() is None:
            os.killpg(self.proc.pid, signal.SIGKILL)
        self.proc.wait()
        self.proc.stdout.close()
        os.close(self.keyboard)
        os.close(self.terminal)

    def line(self):
        return self.proc.stdout.readline().rstrip("\n")

    def pid_among(self, n):
        """Reads n lines, which several processes print in any order."""
        [pid] = [int(line) for line in [self.line() for _ in range(n)] if line.isdigit()]
        return pid

    def signal_group(self, number):
        os.killpg(self.proc.pid, number)

    def press(self, keys):
        os.write(self.keyboard, keys)

    @contextlib.contextmanager
    def paused(self):
        """The job gets a signal to the group first, so the kernel can't merge it with a second."""
        self.proc.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.proc.pid, os.WSTOPPED)
        yield
        self.proc.send_signal(signal.SIGCONT)
        until(lambda: not has_pending_signal(self.proc))

    def finish(self):
        """Returns: the status, and the rest of the output."""
        rest = self.proc.stdout.read().split()
        status = self.proc.wait(PATIENCE)
        equal([], lock_queue(self.server))
        return status, rest

    def end_recorder(self):
        """etcdctl handles one signal after the other, so this one comes after any duplicate."""
        self.proc.send_signal(signal.SIGQUIT)
        return self.finish()


# --- one signal arrives once ------------------------------------------------------------


def test_a_signal_to_the_group_arrives_once():
    with Server() as s:
        for options in [], ["own group"]:
            with Job(s, *RECORD, *options) as job:
                job.line()
                for number in signal.SIGTERM, signal.SIGHUP, signal.SIGINT:
                    with job.paused():
                        job.signal_group(number)
                        first = "" if options else job.line()
                    equal(number.name, first or job.line())
                equal((0, []), job.end_recorder(), options)


def test_a_signal_to_etcdctl_and_then_to_the_group_arrives_once():
    """timeout(1) sends these two."""
    with Server() as s, Job(s, *RECORD) as job:
        job.line()
        with job.paused():
            job.proc.terminate()
            job.signal_group(signal.SIGTERM)
            equal("SIGTERM", job.line())
        equal((0, []), job.end_recorder())


def test_a_signal_to_the_group_hides_no_later_one():
    with Server() as s, Job(s, *RECORD) as job:
        job.line()
        job.signal_group(signal.SIGTERM)
        equal("SIGTERM", job.line())
        until(lambda: not has_pending_signal(job.proc))
        for number in signal.SIGHUP, signal.SIGTERM:  # in a row, SIGTERM would be a repeat
            job.proc.send_signal(number)
            equal(number.name, job.line())
        equal((0, []), job.end_recorder())


def test_no_child_runs_the_program_etcdctl():
    """Otherwise `kill $(pidof etcdctl)` would look like a signal to the group."""
    with Server() as s, Job(s, *RECORD) as job:
        job.line()
        children = Path(f"/proc/{job.proc.pid}/task/{job.proc.pid}/children")
        pids = children.read_text(encoding="ascii").split()
        until(lambda: not any(Path(f"/proc/{pid}/exe").samefile(CTL) for pid in pids))


def test_ctrl_c_arrives_once():
    with Server() as s:
        for options in [], ["own group"]:
            with Job(s, *RECORD, *options) as job:
                job.line()
                for _ in range(2):
                    with job.paused():
                        job.press(CTRL_C)
                        equal(b"^C", os.read(job.keyboard, 2))  # the echo follows the signal
                        first = "" if options else job.line()
                    equal("SIGINT", first or job.line())
                equal((0, []), job.end_recorder(), options)


def test_ctrl_c_reaches_a_job_under_timeout():
    with Server() as s, Job(s, "timeout", "600", *RECORD) as job:
        pid = int(job.line())
        job.press(CTRL_C)
        equal("SIGINT", job.line())
        os.kill(pid, signal.SIGQUIT)
        equal(0, job.finish()[0])


def test_the_job_has_the_terminal_and_obeys_ctrl_z():
    """A shell with job control runs etcdctl in a pipe, and resumes it when we type a line."""
    shell = ["bash", "-mc", '"$@" | cat; echo stopped; read; fg >&2', "bash"]
    script = "echo $$; read word </dev/tty; echo $word"
    with Server() as s, Job(s, "sh", "-c", script, before=shell) as job:
        pid = int(job.line())
        job.press(CTRL_Z)
        equal("stopped", job.line())
        until(lambda: state_of(pid) == "T")
        job.press(b"\ntyped\n")
        equal((0, ["typed"]), job.finish())


def test_a_hangup_under_nohup_cuts_no_job_short():
    with Server() as s:
        script = f"{RECORD_IN_SHELL} 'own group' & read word </dev/tty"
        with Job(s, "sh", "-c", script, before=["sh", "-c", "trap '' HUP; exec \"$@\"", ""]) as job:
            daemon = int(job.line())
            job.signal_group(signal.SIGHUP)
            job.press(b"\n")
            equal(0, job.proc.wait(PATIENCE))
            os.kill(daemon, signal.SIGQUIT)
            equal((0, []), job.finish())


# --- the lock outlasts the job ----------------------------------------------------------


def check_lock_outlasts(job, pid, status):
    """The recorder has got one signal, and has outlived its shell."""
    equal((None, 1), (job.proc.poll(), len(lock_queue(job.server))))
    os.kill(pid, signal.SIGQUIT)
    equal((status, []), job.finish())


def test_the_rest_of_the_job_ends_before_the_lock():
    scripts = ["{}; echo next step", "({} &); sleep 600", "setsid {} & wait"]
    with Server() as s:
        for script, number in zip(
            scripts, (signal.SIGTERM, signal.SIGHUP, signal.SIGTERM), strict=True
        ):
            with Job(s, "sh", "-c", script.format(RECORD_IN_SHELL)) as job:
                pid = int(job.line())
                job.proc.send_signal(number)
                equal("SIGTERM", job.line(), script)
                check_lock_outlasts(job, pid, 128 + number)


def test_the_rest_ends_if_only_the_command_is_killed():
    with Server() as s, Job(s, "sh", "-c", f"echo $$; {RECORD_IN_SHELL}; echo next step") as job:
        shell, pid = int(job.line()), int(job.line())
        os.kill(shell, signal.SIGKILL)
        equal("SIGTERM", job.line())
        check_lock_outlasts(job, pid, 128 + signal.SIGKILL)


def test_only_a_process_that_a_signal_to_the_group_has_missed_gets_another():
    """The shell ends by itself, and not by the signal."""
    marker = "trap 'echo ended; exit' TERM; echo ready; while :; do sleep 0.01; done"
    script = f"""trap exit TERM; setsid sh -c "{marker}" & {RECORD_IN_SHELL} & wait"""
    with Server() as s, Job(s, "sh", "-c", script) as job:
        pid = job.pid_among(2)
        with job.paused():
            job.signal_group(signal.SIGTERM)
            equal("SIGTERM", job.line())
        equal("ended", job.line())
        equal(1, len(lock_queue(s)))
        os.kill(pid, signal.SIGQUIT)
        equal([], job.finish()[1])


def test_ctrl_c_ends_a_background_process_that_ignores_it():
    with Server() as s, Job(s, "sh", "-c", f"{RECORD_IN_SHELL} & wait") as job:
        pid = int(job.line())
        job.press(CTRL_C)
        equal({"SIGINT", "SIGTERM"}, {job.line(), job.line()})  # it blocks SIGINT, so it sees it
        check_lock_outlasts(job, pid, 128 + signal.SIGINT)


def test_a_lost_lock_ends_a_detached_process():
    with Server() as s, Job(s, "sh", "-c", f"({RECORD_IN_SHELL} &); sleep 600") as job:
        pid = int(job.line())
        ctl(s, "del", "--prefix", "l/")
        equal("SIGTERM", job.line())
        equal(None, job.proc.poll())
        os.kill(pid, signal.SIGQUIT)
        equal((128 + signal.SIGTERM, []), job.finish())


def test_a_lost_lock_is_noticed_after_a_signal():
    with Server() as s, Job(s, *RECORD) as job:
        job.line()
        until(lambda: http1.watchers(s.url) == 1)
        for number in signal.SIGINT, signal.SIGHUP:  # the second shows that the first is handled
            job.proc.send_signal(number)
            equal(number.name, job.line())
        equal(1, http1.watchers(s.url))
        ctl(s, "del", "--prefix", "l/")
        equal("SIGTERM", job.line())
        equal((1, []), job.end_recorder())


def test_a_child_from_before_the_job_gets_no_signal():
    shell = ["sh", "-c", f'setsid {RECORD_IN_SHELL} & exec "$@"', "sh"]
    with Server() as s, Job(s, "sh", "-c", "echo runs; sleep 600", before=shell) as job:
        pid = job.pid_among(2)
        job.proc.terminate()
        equal(128 + signal.SIGTERM, job.proc.wait(PATIENCE))
        os.kill(pid, signal.SIGQUIT)
        equal([], job.finish()[1])


def test_a_job_that_ends_normally_leaves_its_daemon():
    with Server() as s, Job(s, "sh", "-c", f"setsid {RECORD_IN_SHELL} & read w </dev/tty") as job:
        daemon = int(job.line())
        job.press(b"\n")
        equal((0, []), (job.proc.wait(PATIENCE), lock_queue(s)))
        os.kill(daemon, signal.SIGQUIT)
        equal((0, []), job.finish())


@thorough("it waits for 30 seconds")
def test_a_process_that_outlasts_sigterm_is_killed():
    with Server() as s, Job(s, "sh", "-c", f"{RECORD_IN_SHELL}; echo next step") as job:
        pid = int(job.line())
        job.proc.terminate()
        equal((128 + signal.SIGTERM, ["SIGTERM"]), job.finish())
        equal("", state_of(pid))


if __name__ == "__main__":
    testlib.main(globals())
