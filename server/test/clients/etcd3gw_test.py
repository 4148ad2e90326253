# SPDX-License-Identifier: Apache-2.0
# make test-all
"""OpenStack's client etcd3gw, with bin/etcd and with a real etcd. It uses the JSON gateway, and
parses each HTTP chunk as one message.

    python3 -B -m server.test.clients.etcd3gw_test"""

import pathlib
import subprocess

from server.test import testlib
from server.test.testlib import OURS, PATIENCE, SIDES, Server

PYTHON = "/usr/bin/python3"  # it finds Debian's packages
CLIENT = pathlib.Path(__file__).with_name("python_etcd3gw.py")


def check_watches(program, value_bytes):
    if subprocess.run(
        [PYTHON, "-c", "import etcd3gw"], capture_output=True, check=False
    ).returncode:
        testlib.skip("python3-etcd3gw is not installed (./build.sh --deps test-all)")
    with Server(program) as s:
        command = [PYTHON, "-B", CLIENT, str(s.port), str(value_bytes)]
        subprocess.run(command, timeout=PATIENCE, check=True)


def test_watches_of_small_values():
    for program in SIDES:
        check_watches(program, 10)


def test_watches_of_large_values():
    """A real etcd sends the newline after a long message as a chunk of its own, which ends the
    watch of etcd3gw 2.0."""
    check_watches(OURS, 100_000)


if __name__ == "__main__":
    testlib.main(globals())
