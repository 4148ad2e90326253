# SPDX-License-Identifier: Apache-2.0
"""A suite's command, in a process group of its own."""

import contextlib
import os
import signal
import subprocess
import threading
import time

POLL_SECONDS = 0.05
GRACE_SECONDS = 10  # from SIGINT to SIGKILL


class Process:
    def __init__(self, command: str, env: dict[str, str]) -> None:
        self.popen = subprocess.Popen(
            ["sh", "-c", command],
            env=env,
            umask=0o022,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        self.cpu_seconds = 0.0

    def has_exited(self) -> bool:
        """The process stays a zombie, so no other process group can get its number."""
        return bool(os.waitid(os.P_PID, self.popen.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT))

    def wait(self, seconds: float, stop: threading.Event) -> None:
        deadline = time.monotonic() + seconds
        while not self.has_exited() and not stop.is_set() and time.monotonic() < deadline:
            stop.wait(POLL_SECONDS)

    def end(self) -> int:
        """Ends all processes of the group. Returns: the command's exit status."""
        if not self.has_exited():
            os.killpg(self.popen.pid, signal.SIGINT)  # Python then shows where it was
            self.wait(GRACE_SECONDS, threading.Event())
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.popen.pid, signal.SIGKILL)
        _, status, usage = os.wait4(self.popen.pid, 0)
        self.cpu_seconds = usage.ru_utime + usage.ru_stime
        self.popen.returncode = os.waitstatus_to_exitcode(status)
        return self.popen.returncode
