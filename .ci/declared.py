# SPDX-License-Identifier: Apache-2.0
"""Makes a PATH with only the programs that a minimal Debian has after `./build.sh --deps GROUP...`.

With this PATH, a test that needs an undeclared package fails on every machine, not only on a new
user's."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterable

TOP = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PROGRAM = re.compile(r"(?:/usr)?/s?bin/[^/]+")
ALTERNATIVES = "/etc/alternatives"
FIELDS = "${db:Status-Status}\t${Package}\t${binary:Package}\t${Essential}\t${Provides}\t${Pre-Depends},${Depends}\n"
# A minimal Debian has these packages besides the essential ones.
BASE = ("apt", "mawk")


def output(*command: str) -> str:
    return subprocess.run(
        command, cwd=TOP, stdout=subprocess.PIPE, text=True, errors="replace", check=True
    ).stdout


def names(field: str, separator: str) -> list[str]:
    """The package names in a field such as "a (>= 1), b:any"."""
    return [re.split(r"[ :(]", one.strip())[0] for one in field.split(separator) if one.strip()]


def with_dependencies(wanted: Iterable[str], table: str) -> set[str]:
    """These packages, the essential ones, and all that they depend on. table: dpkg-query's output
    for FIELDS. Of several alternatives, the first installed one counts."""
    rows = [row[1:] for line in table.splitlines() if (row := line.split("\t"))[0] == "installed"]
    providers: dict[str, list[list[str]]] = {}
    for row in rows:
        providers.setdefault(row[0], []).append(row)
    for row in rows:
        for name in names(row[3], ","):
            providers.setdefault(name, [row])
    todo = [*wanted, *(name for name, _, essential, _, _ in rows if essential == "yes")]
    found: set[str] = set()
    while todo:
        for _, package, _, _, depends in providers.get(todo.pop(), []):
            if package not in found:
                found.add(package)
                for choice in depends.split(","):
                    todo += [name for name in names(choice, "|") if name in providers][:1]
    return found


def programs(groups: list[str]) -> dict[str, str]:
    """{name: path} of the programs that these groups of build.sh bring."""
    wanted = output("sh", "build.sh", "--list", *groups).split()
    packages = with_dependencies([*wanted, *BASE], output("dpkg-query", "-W", "-f", FIELDS))
    paths = filter(PROGRAM.fullmatch, output("dpkg-query", "-L", *sorted(packages)).splitlines())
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
    try:
        with open(
            os.path.join("/var/lib/dpkg/alternatives", name), encoding="utf-8", errors="replace"
        ) as file:
            return file.read().splitlines()[2:]
    except FileNotFoundError:
        return []


def make_path(folder: str, groups: list[str]) -> bool:
    """Fills a folder with links to the programs. Returns: False on a system without dpkg, where
    nothing is known."""
    if not shutil.which("dpkg-query") or not os.path.isdir(ALTERNATIVES):
        return False
    found = programs(groups)
    for variable in ("CC", "CXX", "AR", "OBJCOPY"):  # the user's choice of tools
        for word in os.environ.get(variable, "").split():
            if "/" not in word and (path := shutil.which(word)):
                found[word] = os.path.abspath(path)
    if "lint" in groups:  # build.sh accepts any Node.js, so it lists no package once there is one
        found |= {
            name: os.path.abspath(path) for name in ("node", "npm") if (path := shutil.which(name))
        }
    for name, path in found.items():
        os.symlink(path, os.path.join(folder, name))
    return True
