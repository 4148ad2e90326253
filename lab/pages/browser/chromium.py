# SPDX-License-Identifier: Apache-2.0
"""Finds the browser for tests and screenshots: Debian's Chromium, driven by Playwright
(package.json)."""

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
# it takes half the processor time of the whole browser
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


@locked("browser")
def playwright() -> str:
    """The path of Playwright's module. npm installs it into build/browser if it is not there
    yet."""
    for program in ("node", "npm", CHROMIUM):
        if not shutil.which(program):
            raise Absent(f"there is no {program} (./build.sh --deps browser)")
    folder = os.path.join(BUILT, "browser")
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(HERE, "package.json"), encoding="utf-8") as file:
        ((name, version),) = json.load(file)["dependencies"].items()
    try:
        with open(
            os.path.join(folder, "node_modules", ".package-lock.json"), encoding="utf-8"
        ) as file:
            installed = json.load(file)["packages"][f"node_modules/{name}"]["version"] == version
    except (OSError, KeyError, ValueError):
        installed = False
    if not installed:
        for part in ("package.json", "package-lock.json"):
            shutil.copy(os.path.join(HERE, part), folder)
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
            raise Absent(
                f"npm ci: {done.stdout.decode(errors='replace').strip().splitlines()[-1:]}"
            )
    return os.path.join(folder, "node_modules", name, "index.mjs")
