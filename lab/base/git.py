# SPDX-License-Identifier: Apache-2.0
"""Runs git for grader and handout."""

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path

from lab.base.description import TOP

AUTHOR = "raftlab@localhost"  # of the commits that RaftLab makes
SETTINGS = (
    "init.defaultBranch=main",
    "core.autocrlf=false",
    "core.hooksPath=/dev/null",
    "commit.gpgSign=false",
    "merge.verifySignatures=false",
    "gc.auto=0",
)


def git(
    *args: str, folder: str = TOP, env: Mapping[str, str] | None = None, stdin: bytes = b""
) -> subprocess.CompletedProcess[bytes]:
    """Runs git in a folder, without the variables that a hook may have set for another repository.
    If git is not installed, the status is 127."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    env = inherited | dict(env or {})
    try:
        return subprocess.run(
            ["git", *args], cwd=folder, env=env, input=stdin, capture_output=True, check=False
        )
    except OSError as error:
        reason = f"git: {error.strerror} (on Debian: apt-get install git)"
        return subprocess.CompletedProcess(args, 127, b"", reason.encode())


def says(*args: str, folder: str = TOP) -> str:
    """The output of git; "" if there is no git, or no repository."""
    return os.fsdecode(git(*args, folder=folder).stdout)


class Repository:
    """The repository of a folder, for commands that must succeed. The user's hooks and line endings
    don't apply. work_tree and index, if given, replace the repository's own."""

    def __init__(
        self, folder: Path, work_tree: Path | None = None, index: Path | None = None
    ) -> None:
        self.folder = work_tree or folder
        self.env = {
            "GIT_LITERAL_PATHSPECS": "1",
            "GIT_AUTHOR_NAME": "RaftLab",
            "GIT_AUTHOR_EMAIL": AUTHOR,
            "GIT_COMMITTER_NAME": "RaftLab",
            "GIT_COMMITTER_EMAIL": AUTHOR,
        }
        if work_tree:
            self.env |= {
                "GIT_DIR": str(folder.resolve() / ".git"),
                "GIT_WORK_TREE": str(work_tree.resolve()),
                "GIT_INDEX_FILE": str(index),
            }

    def run(self, *args: str, stdin: str = "") -> str:
        """The output of git, without its last newline. Raises ValueError with git's message."""
        options = []
        for setting in SETTINGS:
            options += ["-c", setting]
        done = git(*options, *args, folder=str(self.folder), env=self.env, stdin=os.fsencode(stdin))
        if done.returncode:
            message = os.fsdecode(done.stdout + done.stderr).strip()
            raise ValueError(f"git {args[0]} failed: {message}")
        return os.fsdecode(done.stdout).removesuffix("\n")

    def names(self, command: str, *args: str) -> list[str]:
        """The paths that ls-files or a diff lists."""
        options = ["-z"] if command == "ls-files" else ["-z", "--name-only", "--no-renames"]
        return self.run(command, *options, *args).split("\0")[:-1]
