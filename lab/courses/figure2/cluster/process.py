# SPDX-License-Identifier: Apache-2.0
"""The event loop of a process that the prompt starts, and its end after an error."""

import asyncio
import fcntl
import json
import os
import signal
import traceback
from collections.abc import Awaitable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NoReturn

from . import events, records
from .transport import DISCONNECTED


def fail(error: BaseException) -> NoReturn:
    if isinstance(error, events.Fault):
        events.stop(*error.args)
    if isinstance(error, OSError):
        events.stop("system-error", error)
    events.stop("logs-error", "".join(traceback.format_exception(error)))


def on_loop_error(loop: asyncio.AbstractEventLoop, context: dict) -> None:
    """An error on one socket is harmless. After any other, such as a failed fsync, we must stop."""
    error = context.get("exception")
    if error and "socket" not in context and not isinstance(error, DISCONNECTED):
        fail(error)


def lock_folder(folder: Path) -> None:
    folder.mkdir(exist_ok=True)
    records.sync_folder(folder.parent)
    fd = os.open(folder / "lock", os.O_CREAT | os.O_WRONLY, 0o644)
    try:
        fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise events.Fault("locked", folder) from None


def block_alarms() -> None:
    """The watchdog's signal must reach the thread that runs the Raft."""
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])


def settings() -> dict[str, Any]:
    return json.loads(os.environ[events.SETTINGS_VARIABLE])


def run(main: Awaitable[None]) -> None:
    loop = asyncio.new_event_loop()
    loop.set_exception_handler(on_loop_error)
    loop.set_default_executor(ThreadPoolExecutor(2, initializer=block_alarms))
    try:
        loop.run_until_complete(main)
    except Exception as error:
        fail(error)
