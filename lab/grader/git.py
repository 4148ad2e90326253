# SPDX-License-Identifier: Apache-2.0
"""Runs git for grader and handout."""

import os
import subprocess

from lab.courses.description import TOP


def git(*args: str, folder: str = TOP) -> subprocess.CompletedProcess[bytes]:
    """Runs git in a folder, without the variables that a hook may have set for another repository. If git is not
    installed, the status is 127."""
    env = {k: v for k, v in os.environ.items() if not k.startswith("GIT_")}
    try:
        return subprocess.run(["git", *args], cwd=folder, env=env, stdin=subprocess.DEVNULL, capture_output=True,
                              check=False)
    except OSError as error:
        why = f"git: {error.strerror} (on Debian: apt-get install git)"
        return subprocess.CompletedProcess(args, 127, b"", why.encode())


def says(*args: str, folder: str = TOP) -> str:
    """The output of git; "" if there is no git, or no repository."""
    return os.fsdecode(git(*args, folder=folder).stdout)
