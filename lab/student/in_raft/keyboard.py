# SPDX-License-Identifier: Apache-2.0
"""Reads single keys from the terminal, without Enter."""

import contextlib
import os
import select
import termios
import time
import tty
from typing import Any

LOCAL_MODES = 3  # their index in the result of tcgetattr()


class Keyboard:
    """Call restore() before the program ends."""

    def __init__(self, fd: int = 0) -> None:
        self.fd = fd
        self.saved_modes: list[Any] = []

    def is_available(self) -> bool:
        """A job in the background would be stopped if it used the terminal."""
        try:
            return os.tcgetpgrp(self.fd) == os.getpgrp()
        except OSError:
            return False

    def read(self, seconds: float) -> str:
        """The next key, or "" if none is pressed in time."""
        if not self.is_available():
            time.sleep(seconds)
            return ""
        modes = termios.tcgetattr(self.fd)
        if modes[LOCAL_MODES] & termios.ICANON:  # at first, and again after Ctrl-Z and `fg`
            self.saved_modes = modes
            tty.setcbreak(self.fd, termios.TCSANOW)
        readable, _, _ = select.select([self.fd], [], [], seconds)
        if not readable or not self.is_available():
            return ""
        return os.read(self.fd, 1).decode("ascii", "ignore").lower()

    def restore(self) -> None:
        if self.saved_modes and self.is_available():
            with contextlib.suppress(termios.error):  # the terminal may be closed
                termios.tcsetattr(self.fd, termios.TCSAFLUSH, self.saved_modes)
