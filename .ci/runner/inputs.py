# SPDX-License-Identifier: Apache-2.0
"""The digest of all that decides a suite's result: its command, settings, tools and files.

It covers sources, and not the programs that make builds from them, because those contain the
commit. So a pass also counts after a commit, and in another clone."""

import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from runner import areas, declared, environment
from runner.suite import Suite

# These variables say which suites run, and how. They decide no suite's result.
NO_SETTINGS = re.compile(r"PATH|MAKEFLAGS|MAKELEVEL|ONLY|PART|CONTINUE|V|(TEST_)?JOBS|TEST_TIMEOUT")
ASSIGNMENT = re.compile(r"(?:\\.|\S)+")  # in MAKEFLAGS, where a backslash protects a space
# The user's PATH may have other versions of these programs than Debian's.
PROGRAMS = (
    "cc",
    "gcc",
    "gcc-16",
    "clang-22",
    "make",
    "gdb",
    "node",
    "micromamba",
    "mamba",
    "conda",
)
IMPORT = re.compile(rb"^\s*(?:from|import) .*_test\b.*", re.M)
SUITE_MODULE = re.compile(rb"\w+_test\b")


class Unknown(Exception):
    """The files of the tree can't be listed."""


def settings() -> dict[str, str]:
    """The variables that a suite inherits. A make inside a suite also gets the assignments of the
    outer make's command line."""
    found = environment.inherited(environment.BUILD_VARIABLES)
    found |= environment.inherited(environment.TEST_VARIABLES)
    _, _, assignments = os.environ.get("MAKEFLAGS", "").partition("-- ")
    for assignment in ASSIGNMENT.findall(assignments):
        name, _, value = assignment.partition("=")
        found.setdefault(name, value)
    found["TEST_PRELOAD"] = os.environ.get("TEST_PRELOAD", "")
    return {name: value for name, value in found.items() if not NO_SETTINGS.fullmatch(name)}


def stamp(path: str | Path) -> tuple[int, int] | None:
    """Changes whenever the file does. Returns: None if there is no such file."""
    try:
        status = os.stat(path)
    except OSError:
        return None
    return status.st_size, status.st_mtime_ns


def tools(groups: list[str], downloads: bool) -> list[object]:
    """Describes the programs and libraries that the suites use. groups: of build.sh."""
    found: list[object] = [sys.version, os.geteuid() == 0, declared.versions(groups)]
    names = [*PROGRAMS, *declared.chosen_by_user([]), os.environ.get("REAL", "")]
    found += [stamp(shutil.which(name) or "") for name in names]
    if downloads:
        fetched = Path(environment.user_cache()).glob("raftlab/etcd/*/version")
        found += [path.read_bytes() for path in sorted(fetched)]
    return found


def tree_files(build: str) -> list[str]:
    """All files that .gitignore does not exclude, except for those in the folder `build`.
    Raises Unknown."""
    # With an empty repository, git also lists the files of an unpacked archive.
    with tempfile.TemporaryDirectory(prefix="raftlab-files.") as empty:
        git = ["git", f"--git-dir={empty}", "--work-tree=."]
        listing = ["ls-files", "-z", "--others", "--exclude-per-directory=.gitignore"]
        env = {"PATH": os.environ["PATH"]}
        try:
            subprocess.run([*git, "init", "--template="], env=env, capture_output=True, check=True)
            output = subprocess.check_output([*git, *listing], env=env)
        except (OSError, subprocess.CalledProcessError) as error:
            raise Unknown(f"git can't list the files: {error}") from error

    names = os.fsdecode(output).split("\0")
    inside_build = os.path.relpath(build) + "/"
    # A name that ends with / is another repository, such as a student's folder.
    return [name for name in names if os.path.basename(name) and not name.startswith(inside_build)]


def content(path: str) -> bytes:
    """Raises Unknown."""
    try:
        if os.path.islink(path):
            return os.fsencode(os.readlink(path))
        return Path(path).read_bytes()
    except OSError as error:
        raise Unknown(f"can't read {path}: {error.strerror}") from error


@dataclass(frozen=True)
class File:
    path: str
    stamp: tuple[int, int] | None
    digest: bytes  # of the path, the run bit and the content


class Inputs:
    """The inputs of suites, as they were when this object was made. Raises Unknown."""

    def __init__(self, build: str, groups: list[str], downloads: bool) -> None:
        self.shared = repr((sorted(settings().items()), tools(groups, downloads)))
        self.files: list[File] = []
        self.imported: set[bytes] = set()  # the suites in Python that another file imports
        for path in tree_files(build):
            before = stamp(path)
            data = content(path)
            heading = repr((path, os.access(path, os.X_OK))).encode()
            self.files.append(File(path, before, hashlib.sha256(heading + data).digest()))
            if path.endswith(".py"):
                self.imported.update(SUITE_MODULE.findall(b" ".join(IMPORT.findall(data))))

    def is_private(self, path: str) -> bool:
        """Whether a file is a suite that no other suite uses. If you mend it, the others of its
        area need not run again."""
        if not path.endswith("_test.py"):
            return False
        return os.fsencode(Path(path).stem) not in self.imported

    def files_of(self, suite: Suite) -> list[File]:
        named = [word for word in (suite.area, *suite.reads) if word in areas.AREAS]
        wanted = {""}.union(*map(areas.with_lower, named))
        paths = tuple(word for word in suite.reads if word not in areas.AREAS)

        def is_input(path: str) -> bool:
            if path.startswith(paths):
                return True
            if path == areas.CHANGELOG:
                return False
            if "tree" in wanted:
                return "manual" in named or not areas.is_prose(path)
            return areas.area_of(path) in wanted and not self.is_private(path)

        return [file for file in self.files if is_input(file.path)]

    def digest(self, suite: Suite) -> str:
        found = hashlib.sha256(repr((suite.name, suite.command, self.shared)).encode())
        for file in self.files_of(suite):
            found.update(file.digest)
        return found.hexdigest()

    def changed_file(self, suite: Suite) -> str:
        """An input of the suite that was written or removed meanwhile; "" if there is none."""
        changed = (file.path for file in self.files_of(suite) if stamp(file.path) != file.stamp)
        return next(changed, "")
