# SPDX-License-Identifier: Apache-2.0
"""Makes a PATH with only the programs that a minimal Debian has after `./build.sh --deps GROUP...`.

With this PATH, a test that needs an undeclared package fails on every machine, not only on a new
user's."""

import functools
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from runner.environment import TOP

PROGRAM = re.compile(r"(?:/usr)?/s?bin/[^/]+")
ALTERNATIVES = "/etc/alternatives"
FIELDS = (
    "${db:Status-Status}\t${Package}\t${binary:Package}\t${Essential}\t"
    "${Provides}\t${Pre-Depends},${Depends}\n"
)
# A minimal Debian has these packages besides the essential ones.
BASE = ("apt", "mawk")
# `make test` installs none of these programs, but uses them if the user has them.
OPTIONAL = ("gdb",)
# The user's GCC may be newer than Debian's.
COMPILERS = ("cc", "gcc", "gcc-16", "c++", "g++", "gcov")


@dataclass
class Package:
    name: str
    full_name: str  # with the architecture, where dpkg needs it
    is_essential: bool
    provides: list[str]
    depends: list[list[str]]  # one of each list is enough


def output(*command: str) -> str:
    return subprocess.run(
        command, cwd=TOP, stdout=subprocess.PIPE, text=True, errors="replace", check=True
    ).stdout


def names(field: str, separator: str) -> list[str]:
    """The package names in a field such as "a (>= 1), b:any"."""
    return [re.split(r"[ :(]", one.strip())[0] for one in field.split(separator) if one.strip()]


def installed(table: str) -> list[Package]:
    """Parses dpkg-query's output for FIELDS."""
    packages = []
    for line in table.splitlines():
        status, name, full_name, essential, provides, depends = line.split("\t")
        if status != "installed":
            continue
        package = Package(
            name=name,
            full_name=full_name,
            is_essential=essential == "yes",
            provides=names(provides, ","),
            depends=[names(choice, "|") for choice in depends.split(",")],
        )
        packages.append(package)
    return packages


def with_dependencies(wanted: Iterable[str], table: str) -> set[str]:
    """These packages, the essential ones, and all that they depend on. Of several alternatives, the
    first installed one counts."""
    packages = installed(table)
    providers: dict[str, list[Package]] = {}
    for package in packages:
        providers.setdefault(package.name, []).append(package)
    for package in packages:
        for name in package.provides:
            providers.setdefault(name, [package])

    todo = list(wanted)
    todo += [package.name for package in packages if package.is_essential]
    found: set[str] = set()
    while todo:
        name = todo.pop()
        for package in providers.get(name, []):
            if package.full_name in found:
                continue
            found.add(package.full_name)
            for alternatives in package.depends:
                available = [other for other in alternatives if other in providers]
                todo += available[:1]
    return found


def is_debian() -> bool:
    return bool(shutil.which("dpkg-query")) and os.path.isdir(ALTERNATIVES)


@functools.cache
def packages_of(*groups: str) -> list[str]:
    """The installed packages that these groups of build.sh bring."""
    wanted = output("sh", "build.sh", "--list", *groups).split()
    return sorted(with_dependencies([*wanted, *BASE], output("dpkg-query", "-W", "-f", FIELDS)))


def versions(groups: list[str]) -> str:
    """A line for each package of these groups; "" on a system without dpkg."""
    if not groups or not is_debian():
        return ""
    return output("dpkg-query", "-W", *packages_of(*groups))


def programs(groups: list[str]) -> dict[str, str]:
    """{name: path} of the programs that these groups of build.sh bring."""
    files = output("dpkg-query", "-L", *packages_of(*groups)).splitlines()
    paths = filter(PROGRAM.fullmatch, files)
    found = {os.path.basename(path): path for path in paths if os.path.exists(path)}
    # No package owns names such as cc and awk. They may lead to an undeclared program: the user has
    # chosen it.
    for name in os.listdir(ALTERNATIVES):
        path = os.path.join("/usr/bin", name)
        if os.path.exists(path) and not set(found.values()).isdisjoint(alternatives_of(name)):
            found[name] = path
    return found


def alternatives_of(name: str) -> list[str]:
    """The programs that update-alternatives can choose from for this name."""
    record = Path("/var/lib/dpkg/alternatives", name)
    if not record.exists():
        return []
    return record.read_text(encoding="utf-8", errors="replace").splitlines()[2:]


def chosen_by_user(groups: list[str]) -> list[str]:
    """The names of the programs that come from the user's PATH."""
    words = []
    for variable in ("CC", "CXX", "AR", "OBJCOPY"):
        words += os.environ.get(variable, "").split()
    if "lint" in groups:  # Node.js comes from no package of Debian
        words += ["node", "npm"]
    return [word for word in words if "/" not in word]


def users_node() -> str:
    """The user's Node.js; "" if there is none that runs the pages' scripts."""
    command = ["sh", ".make/requirements.sh", "--node"]
    found = subprocess.run(command, cwd=TOP, stdout=subprocess.PIPE, check=False)
    return os.fsdecode(found.stdout).strip()


def has_debians_tools(groups: list[str]) -> bool:
    """Whether dpkg has installed all of these groups, and no other environment hides them."""
    if not is_debian():
        return False
    wanted = output("sh", "build.sh", "--list", *groups).split()
    present = {name.partition(":")[0] for name in packages_of(*groups)}
    protoc = os.path.realpath(shutil.which("protoc") or "")
    return present.issuperset(wanted) and protoc.startswith("/usr/bin/")


def make_path(folder: str, groups: list[str]) -> bool:
    """Fills a folder with links to the programs. Returns: False if the tools come from elsewhere
    than dpkg, so that nothing is known."""
    if not has_debians_tools(groups):
        return False
    found = programs(groups)
    # The user's Python. Its name in the PATH may be a wrapper that needs the rest of that PATH.
    found["python3"] = sys.executable
    node = users_node()  # optional: without it, tests of JavaScript are skipped
    if node:
        found["node"] = node
    for name in [*COMPILERS, *OPTIONAL, *chosen_by_user(groups)]:
        path = shutil.which(name)
        if path:
            found[name] = os.path.abspath(path)
    for name, path in found.items():
        os.symlink(path, os.path.join(folder, name))
    return True
