# SPDX-License-Identifier: Apache-2.0
"""Makes gdb's `run` use the student's latest code. lab/rerun.sh does the work, and explains it."""

import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from lab.base.description import TOP

FOLDER = "RAFTLAB_RERUN"
NOTE = "RAFTLAB_RERUN_NOTE"  # a variable of gdb's environment: what else a restart drops
BEFORE_STEP = "RAFTLAB_RERUN_BEFORE_STEP"  # may name a command that `next` and `step` need


def gdb_options() -> list[str]:
    """These must be the last options before --args."""
    if FOLDER not in os.environ:
        return []
    return ["-x", os.path.join(os.environ[FOLDER], "gdb")]


def call_debugger(command: Sequence[str], folder: str | Path = TOP) -> int:
    """Returns: its exit status."""
    env = os.environ | {"SHELL": "/bin/sh", "DEBUGINFOD_URLS": ""}
    before = signal.signal(signal.SIGINT, lambda *_: None)  # Ctrl-C is for the debugger
    done = subprocess.run(command, cwd=folder, env=env, check=False)
    signal.signal(signal.SIGINT, before)
    return done.returncode


def _succeeds(lang: str, function: str, *arguments: str) -> bool:
    sys.stdout.flush()
    command = ["sh", "-c", '. ./lab/rerun.sh && "$@"', "sh", function, *arguments]
    env = os.environ | {"RAFTLAB_LANG": lang}
    return subprocess.run(command, cwd=TOP, env=env, check=False).returncode == 0


def loop(debug: Callable[[], int], files: Sequence[str], lang: str) -> int:
    """Calls debug(), and calls it again whenever the student types `run` after an edit of one of
    the files. Returns: the exit status of the last call."""
    with tempfile.TemporaryDirectory(prefix="raftlab.") as folder:
        os.environ[FOLDER] = folder
        try:
            while True:
                _succeeds(lang, "rerun_begin", *files)
                status = debug()
                if not _succeeds(lang, "rerun_wanted", str(status)):
                    return status
        finally:
            del os.environ[FOLDER]
