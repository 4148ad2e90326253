# SPDX-License-Identifier: Apache-2.0
"""How passwords get into the log. clusters/mixed_test.py gives such a log to a real etcd."""

from pathlib import Path

from server.test import testlib
from server.test.testlib import VERSION_PAGE, Server, b64, equal, until


def test_a_lone_member_logs_hashes_as_etcd_does():
    """An etcd that joins later reads a hash only in base64, from the field hashedPassword."""
    with Server(args=["--bcrypt-cost=4"]) as server:
        until(lambda: server.http("GET", "/version")[2].strip() == VERSION_PAGE)
        for call in "add", "changepw":
            status, _ = server.post(f"/v3/auth/user/{call}", {"name": "ann", "password": call})
            equal(200, status)
        (segment,) = Path(server.dir).glob("data/member/wal/*.wal")
        with segment.open("rb") as file:
            log = file.read(100_000)
        equal(2, log.count(b64("$2a$04").encode()))


if __name__ == "__main__":
    testlib.main(globals())
