#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Formats C, Python and JavaScript files, and sorts Python's imports: make format [ARGS="path..."]

The files in .ci/unlinted.txt stay as they are, even if you name them. In a clone, this also writes
lab/files.txt, the list of the files that git tracks."""

import os
import subprocess
import sys

import lint


def main(named: list[str]) -> int:
    os.chdir(lint.TOP)
    named = [os.path.relpath(path) for path in named]
    sources = lint.sources()
    unlinted = lint.unlinted()
    for path in named:
        if path not in sources:
            sys.exit(f"{path} is no C, Python or JavaScript file of this tree")
        if path in unlinted:
            print(f"{path} stays as it is: it is in {lint.LIST}")

    files = [path for path in named or sources if path not in unlinted]
    c_files = [path for path in files if path.endswith(lint.C)]
    scripts = [path for path in files if not path.endswith(lint.C)]
    status = 0
    if c_files:
        status |= subprocess.call([lint.CLANG_FORMAT, "-i", *c_files])
    if scripts:
        status |= subprocess.call([sys.executable, lint.NPM, "format", *scripts])
    if os.path.exists(".git") and os.path.exists("lab/files.txt"):
        status |= subprocess.call([sys.executable, "-B", "-m", "lab.base.tree_files", "--write"])
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
