#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs ESLint on files of the tree, for `make lint`: .ci/eslint/run.py FILE...

Prints a line for each finding, as a compiler does. npm installs ESLint into build/lint/eslint at the first run, and
again when package-lock.json changes."""

import fcntl
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
INSTALLED = Path("build/lint/eslint")
NPM_TIMEOUT_S = 300


def install() -> None:
    lock, stamp = (HERE / "package-lock.json").read_bytes(), INSTALLED / "node_modules/installed-lock.json"
    if stamp.exists() and stamp.read_bytes() == lock:
        return
    for name in ("package.json", "package-lock.json"):
        shutil.copy(HERE / name, INSTALLED)
    subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"], cwd=INSTALLED,
                   stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=NPM_TIMEOUT_S, check=True)
    stamp.write_bytes(lock)


def main(files: list[str]) -> int | str:
    if not files:
        return str(__doc__)
    if not shutil.which("node") or not shutil.which("npm"):
        return "ESLint needs node and npm: ./build.sh --deps lint"
    INSTALLED.mkdir(parents=True, exist_ok=True)
    fcntl.flock(os.open(INSTALLED, os.O_RDONLY), fcntl.LOCK_EX)  # until the end: lint_test.py uses the folder, too
    try:
        install()
    except (subprocess.CalledProcessError, subprocess.TimeoutExpired) as error:
        reason = error.stderr if isinstance(error, subprocess.CalledProcessError) else error
        return f"npm could not install ESLint. Check the network, and try again.\n{reason}"
    config = shutil.copy(HERE / "config.mjs", INSTALLED)
    ran = subprocess.run(["node", INSTALLED / "node_modules/eslint/bin/eslint.js", "--config", config,
                          "--format=json", "--max-warnings=0", "--", *files], stdout=subprocess.PIPE, check=False)
    for result in json.loads(ran.stdout or "[]"):
        for found in result["messages"]:
            print(f"{os.path.relpath(result['filePath'])}:{found.get('line', 1)}: {found['message']} "
                  f"[{found['ruleId'] or 'syntax'}]")
    return ran.returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
