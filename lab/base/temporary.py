# SPDX-License-Identifier: Apache-2.0
"""Finds a temporary folder in which programs may run. Many shared servers mount /tmp noexec."""

import contextlib
import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

from lab.base.words import say

TOP = Path(__file__).resolve().parents[2]
SYSTEM_FOLDERS = ("/tmp", "/var/tmp", "/dev/shm")


def can_hold_programs(folder: str) -> bool:
    if not os.path.isdir(folder) or not os.access(folder, os.W_OK | os.X_OK):
        return False
    return not os.statvfs(folder).f_flag & os.ST_NOEXEC


def candidates() -> Iterator[str]:
    """The best folder comes first. The lab's own folders are made only if they are needed."""
    for variable in ("TMPDIR", "TEMP", "TMP"):
        yield os.environ.get(variable, "")
    yield from SYSTEM_FOLDERS

    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    for folder in (Path(cache, "raftlab"), TOP / "build" / "tmp"):
        if folder.is_absolute():
            with contextlib.suppress(OSError):
                folder.mkdir(mode=0o700, parents=True)
            yield str(folder)


def choose_folder(lang: str = "en") -> None:
    """Makes this process and its children keep temporary files where programs may run.

    Raises OSError, with a sentence for the user, if there is no such folder."""
    for folder in candidates():
        if can_hold_programs(folder):
            tempfile.tempdir = os.path.abspath(folder)
            os.environ["TMPDIR"] = tempfile.tempdir
            return
    raise OSError(say(lang, "no-folder-for-programs"))
