# SPDX-License-Identifier: Apache-2.0
"""Runs git for grader and handout. The user's settings decide only which repositories git trusts,
and which untracked files it ignores."""

import io
import os
import stat
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path

from lab.base.description import TOP

AUTHOR = "raftlab@localhost"  # of the commits that RaftLab makes
NO_USER_SETTINGS = {
    "GIT_CONFIG_GLOBAL": os.devnull,
    "GIT_CONFIG_NOSYSTEM": "1",
    "GIT_ATTR_NOSYSTEM": "1",
}
# These override git's defaults, and the repository's own settings, which a template may have set.
SETTINGS = (
    "init.defaultBranch=main",
    "core.autocrlf=false",
    "core.eol=lf",
    "core.safecrlf=false",
    "core.attributesFile=/dev/null",
    "core.fsmonitor=",
    "core.quotePath=false",
    "log.showSignature=false",
    "log.follow=false",
    "core.hooksPath=/dev/null",
    "commit.gpgSign=false",
    "merge.verifySignatures=false",
    "gc.auto=0",
)


def _run(
    args: Sequence[str], folder: str, env: Mapping[str, str], stdin: bytes = b""
) -> subprocess.CompletedProcess[bytes]:
    # A hook may have set variables for another repository.
    variables = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    if os.path.lexists(Path(folder, ".git")):
        # If .git is damaged, git must not use a repository around the folder.
        variables["GIT_CEILING_DIRECTORIES"] = str(Path(folder).resolve().parent)
    variables.update(env)

    command = ["git"]
    for setting in SETTINGS:
        command += ["-c", setting]
    command += args
    try:
        return subprocess.run(
            command, cwd=folder, env=variables, input=stdin, capture_output=True, check=False
        )
    except OSError as error:
        reason = f"git: {error.strerror} (on Debian: apt-get install git)"
        return subprocess.CompletedProcess(args, 127, b"", reason.encode())


def with_user_settings(*args: str, folder: str = TOP) -> str:
    """The output of git with the user's settings; "" if git fails."""
    env = {name: value for name, value in os.environ.items() if name.startswith("GIT_CONFIG_")}
    return os.fsdecode(_run(args, folder, env).stdout)


def git(
    *args: str, folder: str = TOP, env: Mapping[str, str] | None = None, stdin: bytes = b""
) -> subprocess.CompletedProcess[bytes]:
    """Runs git in a folder, without the user's settings and variables. If git is not installed, the
    status is 127."""
    variables = NO_USER_SETTINGS | dict(env or {})
    done = _run(args, folder, variables, stdin)
    if not done.returncode:
        return done

    # Git refuses a repository of another owner, unless the user has listed it in safe.directory.
    is_refused = b"safe.directory" in _run(["rev-parse"], folder, variables).stderr
    if not is_refused:
        return done
    trusted = with_user_settings("rev-parse", "--show-toplevel", folder=folder).removesuffix("\n")
    if not trusted:
        return done
    variables |= {"GIT_DIR": f"{trusted}/.git", "GIT_WORK_TREE": trusted}
    return _run(args, folder, variables, stdin)


def untracked(folder: str, *paths: str) -> list[str]:
    """The files that git neither tracks nor ignores, without repositories inside the folder."""
    options = ("--others", "--exclude-standard", "-z")
    listed = with_user_settings("ls-files", *options, "--", *paths, folder=folder)
    return [name for name in listed.split("\0") if name and not name.endswith("/")]


def says(*args: str, folder: str = TOP) -> str:
    """The output of git; "" if there is no git, or no repository."""
    return os.fsdecode(git(*args, folder=folder).stdout)


class Repository:
    """The repository of a folder, for commands that must succeed. work_tree and index, if given,
    replace the repository's own."""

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
        done = git(*args, folder=str(self.folder), env=self.env, stdin=os.fsencode(stdin))
        if done.returncode:
            message = os.fsdecode(done.stdout + done.stderr).strip()
            raise ValueError(f"git {args[0]} failed: {message}")
        return os.fsdecode(done.stdout).removesuffix("\n")

    def names(self, command: str, *args: str) -> list[str]:
        """The paths that ls-files or a diff lists."""
        options = ["-z"] if command == "ls-files" else ["-z", "--name-only", "--no-renames"]
        return self.run(command, *options, *args).split("\0")[:-1]

    def edited(self, *args: str) -> list[str]:
        """The paths that `git diff` lists, unless only their modes or line endings differ."""
        names = self.names("diff", "--relative", "--diff-filter=ADT", *args)
        options = ("--relative", "--diff-filter=MU", "--no-renames", "--ignore-cr-at-eol")
        rows = self.run("diff", "--numstat", "-z", *options, *args).split("\0")[:-1]
        for row in rows:
            added, removed, name = row.split("\t", 2)
            if added != "0" or removed != "0":
                names.append(name)
        return sorted(names)

    def export(self, commit: str, to: Path) -> None:
        """Writes a commit's files as they are stored. `git archive` would apply attributes."""
        rows = self.run("ls-tree", "-r", "-z", commit).split("\0")[:-1]
        blobs = [row for row in rows if row.split()[1] == "blob"]
        ids = "".join(row.split()[2] + "\n" for row in blobs)
        output = self.run("cat-file", "--batch=%(objectsize)", stdin=ids)
        contents = io.BytesIO(os.fsencode(output))
        for row in blobs:
            size = int(contents.readline())
            data = contents.read(size)
            contents.readline()

            mode = int(row.split()[0], 8)
            path = to / row.partition("\t")[2]
            path.parent.mkdir(parents=True, exist_ok=True)
            if stat.S_ISLNK(mode):
                path.symlink_to(os.fsdecode(data))
            else:
                path.write_bytes(data)
                path.chmod(stat.S_IMODE(mode))
