#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""No test builds the Containerfile: it takes an engine and a network. What it, devcontainer.json
and README.md take from each other and from build.sh is there."""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

from transcript import Tally, runs_twice  # beside this file

TOP = pathlib.Path(__file__).resolve().parent.parent


def read(name: str) -> str:
    return (TOP / name).read_text(encoding="utf-8")


def packages(containerfile: str) -> set[str]:
    """Those that build.sh installs there."""
    groups = re.findall(r"build\.sh --deps ([\w -]+?) &&", containerfile)
    done = subprocess.run(
        ["sh", "build.sh", "--list", *" ".join(groups).split()],
        cwd=TOP,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    return set(done.stdout.split()) if groups and done.returncode == 0 else set()


def forwarded(addresses: str) -> set[str]:
    """The arguments with which enter.sh starts socat for port 2379, if `hostname -i` prints these
    addresses."""
    with tempfile.TemporaryDirectory() as folder:
        for name, script in (
            ("hostname", f"echo {addresses}"),
            ("socat", 'echo "$@"'),
            ("stat", "echo 0:0"),
        ):
            pathlib.Path(folder, name).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
            pathlib.Path(folder, name).chmod(0o755)
        output = subprocess.check_output(
            ["sh", TOP / ".devcontainer/enter.sh", "true"],
            cwd=folder,
            text=True,
            env={"PATH": f"{folder}:{os.environ['PATH']}"},
        )
    return {
        line.partition(",fork")[0]
        for line in output.splitlines()
        if line.endswith(":127.0.0.1:2379")
    }


def main() -> int:
    if runs_twice():
        print("nothing here is compiled with sanitizers\n0 passed, 0 failed")
        return 0
    tally = Tally("python3 Documentation/container_test.py")
    containerfile = read("Containerfile")
    enter = read(".devcontainer/enter.sh")
    missing = {
        "make",
        "gcc",
        "python3",
        "protobuf-compiler",
        "clang",
        "gdb",
        "git",
        "socat",
    } - packages(containerfile)
    tally.check(not missing, "the container gets what it is for", *sorted(missing))
    for name in re.findall(r"^COPY (\S+)", containerfile, re.M):
        tally.check((TOP / name).is_file(), f"{name} is there to be copied")

    editor = json.loads(read(".devcontainer/devcontainer.json"))
    tally.check(
        (TOP / ".devcontainer" / editor["build"]["dockerfile"]).resolve() == TOP / "Containerfile",
        "editors build the Containerfile",
    )
    tally.check(
        f"useradd --create-home --shell /bin/bash {editor['remoteUser']}\n" in containerfile,
        "editors work as a user that it has",
    )

    folder = re.findall(r"^WORKDIR (\S+)", containerfile, re.M)[-1]
    ports = re.findall(r"\d+", re.findall(r"for port in (.*);", enter)[0])
    # not every course has it there
    for command in re.findall(r"^ +docker run .*", read("README.md"), re.M):
        first, last = re.findall(r":(\d+)-(\d+) ", command)[0]
        tally.check(
            f':{folder}"' in command,
            "README.md has the tree mounted where the container looks",
            command,
        )
        tally.check(
            all(first <= port <= last for port in ports),
            "README.md publishes the servers' ports",
            command,
        )
    listening = forwarded("2001:db8::2 192.0.2.2 127.0.0.1")
    tally.check(
        listening == {"TCP6-LISTEN:2379,bind=[2001:db8::2]", "TCP4-LISTEN:2379,bind=192.0.2.2"},
        "a published port answers on each address of the container",
        *listening,
    )
    print(f"{tally.passed} passed, {tally.failed} failed")
    return int(tally.failed != 0)


if __name__ == "__main__":
    sys.exit(main())
