# SPDX-License-Identifier: Apache-2.0
"""build_step.py [--open=FILE] STEP|--server runs lab.sh. Tasks of 1.7.0 and older call this file,
and `update` keeps a task that a student has changed."""

import argparse
import os

parser = argparse.ArgumentParser()
parser.add_argument("--open", default=".")
parser.add_argument("--server", action="store_true")
options, step = parser.parse_known_args()

task = "server" if options.server else "prepare"
os.execvp("sh", ["sh", ".vscode/lab.sh", task, options.open, " ".join(step)])
