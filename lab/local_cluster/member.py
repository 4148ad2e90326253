# SPDX-License-Identifier: Apache-2.0
"""A member's process. It logs to a file, so a stalled terminal does not block it."""

import ctypes
import pathlib
import signal
import socket
import subprocess

NAMES = "abc"
PR_SET_PDEATHSIG = 1


class Member:
    """One process, its log and its state."""

    def __init__(self, name: str, program: str, port: int, folder: pathlib.Path) -> None:
        self.name = name
        self.program = program
        self.port = port
        self.client = f"http://127.0.0.1:{port}"
        self.peer = f"http://127.0.0.1:{port + 1}"
        self.data = folder / name
        self.log = folder / f"{name}.log"
        self.cut_file = folder / f"{name}.cut"  # it exists while the member is cut off
        self.read = self.log.stat().st_size if self.log.exists() else 0  # an offset in the log
        self.rest = b""  # an incomplete last line
        self.process: subprocess.Popen[bytes] | None = None
        self.paused = False

    def start(self, command: list[str], env: dict[str, str]) -> None:
        libc = ctypes.CDLL(None)  # before the fork
        # A separate session keeps Ctrl-C from the member. PR_SET_PDEATHSIG stops it when this
        # program is killed. Only SIGKILL ends a paused member.
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=env,
                start_new_session=True,
                preexec_fn=lambda: libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL),
            )
        self.paused = False

    def runs(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def is_active(self) -> bool:
        return self.runs() and not self.paused

    def listens(self) -> bool:
        with socket.socket() as probe:
            probe.settimeout(1)
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def signal(self, number: signal.Signals) -> None:
        if self.process and self.runs():
            self.process.send_signal(number)

    def new_lines(self) -> list[bytes]:
        """The complete lines that were logged since the last call."""
        if not self.log.exists():
            return []
        with open(self.log, "rb") as log:
            log.seek(self.read)
            new = log.read()
        self.read += len(new)
        *lines, self.rest = (self.rest + new).split(b"\n")
        return lines
