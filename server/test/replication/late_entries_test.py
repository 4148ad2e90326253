# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""Entries that reach a member late, or only inside a snapshot.

python3 -B -m server.test.replication.late_entries_test [NAME...]"""

import contextlib
import json
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.faults.api.json_api import PORT, NoAnswer
from server.test.faults.inject import inject
from server.test.faults.plan.options import Options
from server.test.faults.trial import WRITE
from server.test.simulated import http_request, log, roles
from server.test.testlib import equal


@simulated.test
def test_a_member_is_removed_while_it_starts():
    """No sync of the other members ends before the leader has both entries in its log."""
    options = Options(snapshot_count=10000, catchup_entries=5000)
    cluster = simulated.cluster(options=options, flags=["--strict-reconfig-check=false"])
    leader, other, leaving = roles(cluster)
    its_id = leaving.ask("/v3/maintenance/status", {})["header"]["member_id"]
    leaving.stop()

    with inject.slow_disk(cluster, leader, "3000"), inject.slow_disk(cluster, other, "3000"):
        with contextlib.suppress(NoAnswer):
            leader.ask("/v3/cluster/member/remove", {"ID": its_id}, 0.1)
        cluster.start(leaving)
        time.sleep(2)

    for member in leader, other:
        cluster.ask_one_of([member], "/v3/kv/put", WRITE)
        assert "skipped attributes update of removed member" in log(member)
        equal(2, len(member.ask("/v3/cluster/member/list", {})["members"]))


@simulated.test
def test_a_first_https_peer_finds_no_ca_file():
    cluster = simulated.cluster("a", flags=["--peer-trusted-ca-file=missing.pem"])
    (member,) = roles(cluster)
    learner = {"peerURLs": [f"https://{member.host.address}:1"], "isLearner": True}
    member.ask("/v3/cluster/member/add", learner)
    time.sleep(1)
    assert "cannot set up TLS" in log(member)
    member.ask("/v3/kv/put", WRITE)


def call(member, path, body, token=None):
    headers = {"Authorization": token} if token else {}
    status, text = http_request(member, PORT, f"/v3/{path}", json.dumps(body), **headers)
    equal(200, status, text)
    return json.loads(text)


def login(member, name):
    return call(member, "auth/authenticate", {"name": name, "password": "p"})["token"]


def new_admin(name):
    return [
        ("auth/user/add", {"name": name, "password": "p"}),
        ("auth/user/grant", {"user": name, "role": "root"}),
    ]


ENABLE = ("auth/enable", {})


@testlib.slow
@simulated.test_each(
    [("auth/user/changepw", {"name": "ada", "password": "new"})],
    [("auth/user/delete", {"name": "ada"}), *new_admin("ada")],
    [("auth/disable", {}), ENABLE],
    [],
)
def test_a_snapshot_ends_the_tokens_that_its_entries_end(changes):
    options = Options(snapshot_count=5, catchup_entries=1)
    cluster = simulated.cluster(options=options, flags=["--bcrypt-cost=4"])
    leader, _, behind = roles(cluster)
    for path, body in [*new_admin("root"), *new_admin("ada"), ENABLE]:
        call(leader, path, body)
    old_token = login(behind, "ada")
    snapshots = log(behind).count("applied snapshot")

    with inject.refuse(cluster, behind):
        root_token = login(leader, "root")
        for path, body in changes:
            call(leader, path, body, root_token)
        root_token = login(leader, "root")
        for _ in range(30):
            call(leader, "kv/put", WRITE, root_token)
    time.sleep(5)

    assert log(behind).count("applied snapshot") > snapshots
    status, _ = http_request(behind, PORT, "/v3/kv/put", json.dumps(WRITE), Authorization=old_token)
    equal(401 if changes else 200, status)
    call(behind, "kv/put", WRITE, login(behind, "root"))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
