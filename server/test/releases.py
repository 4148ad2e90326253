# SPDX-License-Identifier: Apache-2.0
"""Finds the real etcds of this machine: the installed one, the one that $REAL names, and those that
fetch_etcd.sh has unpacked. Each has its etcdctl beside it."""

import os
import re
import subprocess

CACHE = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "raftlab")
DEBIAN_13 = CACHE + "/etcd/trixie/bin/etcd"
UNSTABLE = CACHE + "/etcd/unstable/bin/etcd"
NO_REAL = "there is no real etcd here (see server/test/README.md)"
NO_3_5 = "there is no etcd 3.5 here (server/test/fetch_etcd.sh unpacks one)"


def version_of(program: str) -> str:
    """The version that an etcd reports, such as "3.4.23"; empty if the program does not exist."""
    if not os.path.exists(program):
        return ""
    result = subprocess.run([program, "--version"], stdout=subprocess.PIPE, text=True, check=False)
    match = re.search(r"etcd Version: (\S+)", result.stdout)
    return match[1] if match else ""


def is_at_least(version: str, minor: str) -> bool:
    """Whether a version, such as "3.6.14", belongs to this minor release or to a later one."""

    def numbers(text: str) -> list[int]:
        return [int(number) for number in re.findall(r"\d+", text)]

    return numbers(version) >= numbers(minor)


def by_minor() -> dict[str, str]:
    """Maps each minor release, such as "3.4", to its program: $REAL, or else the newest."""
    if os.environ.get("GATE") == "1":  # `make test` uses no real etcd
        return {}

    found: dict[str, str] = {}
    for program in os.environ.get("REAL", ""), UNSTABLE, DEBIAN_13, "/usr/bin/etcd":
        version = version_of(program)
        if version:
            minor = ".".join(version.split(".")[:2])
            found.setdefault(minor, program)
    return found
