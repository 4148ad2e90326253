# SPDX-License-Identifier: Apache-2.0
"""Finds the browser for tests and screenshots: Debian's Chromium, driven by Playwright."""

import contextlib
import fcntl
import json
import os
import shutil
import subprocess
from collections.abc import Iterator

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.dirname(os.path.dirname(os.path.dirname(HERE)))
BUILT = os.path.join(TOP, os.environ.get("BUILD", "build"))
# The headless shell takes half the processor time of the whole browser.
CHROMIUM = "/usr/bin/chromium-headless-shell"


class Absent(Exception):
    """This machine lacks something that a test in a browser needs."""


@contextlib.contextmanager
def locked(name: str) -> Iterator[None]:
    """Holds a lock in build/, because suites run side by side."""
    os.makedirs(BUILT, exist_ok=True)
    with open(os.path.join(BUILT, name + ".lock"), "w", encoding="utf-8") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def _installed_version(folder: str, package: str) -> str | None:
    lock_file = os.path.join(folder, "node_modules", ".package-lock.json")
    try:
        with open(lock_file, encoding="utf-8") as file:
            return json.load(file)["packages"][f"node_modules/{package}"]["version"]
    except (OSError, KeyError, ValueError):
        return None


def _install(folder: str) -> None:
    os.makedirs(folder, exist_ok=True)
    for name in ("package.json", "package-lock.json"):
        shutil.copy(os.path.join(HERE, name), folder)

    try:
        done = subprocess.run(
            ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"],
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=120,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise Absent("npm ci does not come to an end") from None
    if done.returncode:
        lines = done.stdout.decode(errors="replace").strip().splitlines()
        raise Absent(f"npm ci: {lines[-1:]}")


@locked("browser")
def playwright() -> str:
    """The path of Playwright's module. If necessary, npm installs it into build/browser."""
    for program in ("node", "npm", CHROMIUM):
        if not shutil.which(program):
            raise Absent(f"there is no {program} (./build.sh --deps browser)")

    with open(os.path.join(HERE, "package.json"), encoding="utf-8") as file:
        dependencies = json.load(file)["dependencies"]
    (name,) = dependencies

    folder = os.path.join(BUILT, "browser")
    if _installed_version(folder, name) != dependencies[name]:
        _install(folder)
    return os.path.join(folder, "node_modules", name, "index.mjs")
