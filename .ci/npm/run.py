#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the tools of `make lint` and `make format` that come from npm, in the top of the tree.

    .ci/npm/run.py install
    .ci/npm/run.py eslint|prettier|ruff|tsc FILE... print a line for each finding
    .ci/npm/run.py format FILE...                   rewrite Python and JavaScript files

npm installs them into build/lint/npm at the first run, and when package-lock.json changes."""

import fcntl
import filecmp
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
INSTALLED = Path("build/lint/npm")
ESLINT = INSTALLED / "node_modules/eslint/bin/eslint.js"
PRETTIER = INSTALLED / "node_modules/prettier/bin/prettier.cjs"
TSC = INSTALLED / "node_modules/typescript/bin/tsc"
# Without --checkJs, tsc reports only on the files that begin with `// @ts-check`.
TSC_FLAGS = (
    "--allowJs",
    "--noEmit",
    "--strict",
    "--skipLibCheck",
    *("--target", "es2025"),
    *("--module", "preserve"),
    *("--moduleDetection", "force"),
    *("--types", "node"),
    *("--typeRoots", str(INSTALLED / "node_modules/@types")),
)
# These two scripts import packages, so they run from copies next to node_modules.
ESLINT_CONFIG = INSTALLED / "eslint.config.mjs"
RUFF = INSTALLED / "ruff.mjs"
# With more room for new objects, the garbage collector runs less often. A run is so short that
# inlining costs more than it saves.
NODE = ("node", "--max-semi-space-size=64", "--no-turbo-inlining")
# Optimising all of ruff's WebAssembly would take longer than checking the whole tree.
RUN_RUFF = ("node", "--liftoff-only", str(RUFF))
NPM_TIMEOUT_S = 300


def is_current(copy: Path) -> bool:
    return copy.exists() and filecmp.cmp(HERE / copy.name, copy, shallow=False)


def install_packages() -> None:
    stamp = INSTALLED / "node_modules/package-lock.json"
    if is_current(stamp):
        return
    for name in ("package.json", "package-lock.json"):
        shutil.copy(HERE / name, INSTALLED)
    command = ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"]
    try:
        subprocess.run(
            command,
            cwd=INSTALLED,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            timeout=NPM_TIMEOUT_S,
            check=True,
        )
    except subprocess.SubprocessError:
        sys.exit("npm could not install the linters. Check the network, and try again.")
    shutil.copy(HERE / stamp.name, stamp)


def install() -> None:
    if not shutil.which("node") or not shutil.which("npm"):
        sys.exit("ESLint, Prettier, ruff and tsc need Node.js 26: ./build.sh --deps lint")
    INSTALLED.mkdir(parents=True, exist_ok=True)
    with open(INSTALLED / "lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # the tools start side by side
        install_packages()
        for script in (ESLINT_CONFIG, RUFF):
            if not is_current(script):
                shutil.copy(HERE / script.name, script)


def node(*args: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([*NODE, *args], stdout=subprocess.PIPE, encoding="utf-8", check=False)


def eslint(files: list[str]) -> int:
    ran = node(ESLINT, "--config", ESLINT_CONFIG, "--format=json", "--max-warnings=0", "--", *files)
    for result in json.loads(ran.stdout or "[]"):
        path = os.path.relpath(result["filePath"])
        for finding in result["messages"]:
            rule = finding["ruleId"] or "syntax"
            print(f"{path}:{finding.get('line', 1)}: {finding['message']} [{rule}]")
    return ran.returncode


def prettier(files: list[str]) -> int:
    ran = subprocess.run(
        [*NODE, PRETTIER, "--no-color", "--list-different", "--", *files],
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
    for path in ran.stdout.splitlines():
        print(f"{path}:1: the layout differs: run make format")
    for line in ran.stderr.splitlines():
        print(line.removeprefix("[error] "))
    return ran.returncode


def ruff(files: list[str]) -> int:
    return subprocess.call([*RUN_RUFF, "--check", *files])


def tsc(files: list[str]) -> int:
    ran = node(TSC, *TSC_FLAGS, *files)
    print(re.sub(r"^(.+?)\((\d+),\d+\):", r"\1:\2:", ran.stdout, flags=re.M), end="")
    return ran.returncode


def format_files(files: list[str]) -> int:
    python = [file for file in files if file.endswith(".py")]
    javascript = [file for file in files if not file.endswith(".py")]
    status = subprocess.call([*RUN_RUFF, "--write", *python])
    if javascript:
        status |= node(PRETTIER, "--write", "--", *javascript).returncode
    return status


COMMANDS = {
    "eslint": eslint,
    "prettier": prettier,
    "ruff": ruff,
    "tsc": tsc,
    "format": format_files,
}


def main(args: list[str]) -> int:
    if args == ["install"]:
        install()
        return 0
    if len(args) < 2 or args[0] not in COMMANDS:
        sys.exit(__doc__)
    install()
    return COMMANDS[args[0]](args[1:])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
