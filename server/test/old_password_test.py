# SPDX-License-Identifier: Apache-2.0
"""A signed token ends with its user's password, and with no other change.
server/v3rpc/access_test.c tests the same for streams."""

import os
import tempfile

from server.test import testlib
from server.test.auth_test import COST, call, enable, login
from server.test.testlib import Server, equal

OLD = "etcdserver: revision of auth store is old"


def set_password(s, name, password, token):
    """Returns: the error, or None."""
    _, answer = call(s, "auth/user/changepw", {"name": name, "password": password}, token)
    return answer.get("error")


def test_a_signed_token_ends_with_its_password():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        key = os.path.join(folder, "key")
        with open(key, "w", encoding="ascii") as f:
            f.write("some secret")
        with Server(args=[*COST, f"--auth-token=jwt,priv-key={key},sign-method=HS256"]) as s:
            enable(s)
            old = login(s, "root", "x")
            equal(None, set_password(s, "root", "y", old))
            new = login(s, "root", "y")
            for when in "at once", "after a restart":
                equal(OLD, set_password(s, "root", "stolen", old), when)
                equal(None, set_password(s, "u", "one", new), when)
                equal(None, set_password(s, "u", "two", new), when)
                s.stop()
                s.start()


if __name__ == "__main__":
    testlib.main(globals())
