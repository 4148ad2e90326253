# SPDX-License-Identifier: Apache-2.0
# make test-all
"""The model accepts the answers of a real etcd to the random requests of `make sim-server`.

python3 -B -m server.test.faults.model_test [NAME...]"""

import collections
import contextlib
import os
import threading
from types import SimpleNamespace

from server.test import releases, testlib
from server.test.faults.api import json_api
from server.test.faults.api.grpc_api import GrpcConnection, GrpcWatchStream
from server.test.faults.check.check_calls import check_calls, check_revisions
from server.test.faults.check.check_services import check_services
from server.test.faults.clients.auth_clients import Administrator, User
from server.test.faults.clients.client import plain, value_base
from server.test.faults.clients.lease_client import LeaseClient
from server.test.faults.clients.maintenance_clients import AlarmRaiser
from server.test.faults.clients.random_requests import RandomRequests
from server.test.faults.model import auth_model, kv_model, promises
from server.test.faults.model.history import FIRST_REVISION, NOTHING, Event, History
from server.test.faults.model.store_history import StoreHistory
from server.test.faults.plan.options import Options
from server.test.testlib import PATIENCE, Server

HOST = "127.0.0.1"
FLAGS = [
    "--unsafe-no-fsync",
    "--bcrypt-cost=4",
    "--heartbeat-interval=10",
    "--election-timeout=100",
    "--backend-batch-limit=1",  # until its next commit, etcd checks the passwords of deleted users
]
SEED = int(os.environ.get("SEED", "1"))
EVERYTHING = {"key": json_api.encode("\0"), "range_end": json_api.encode("\0")}
# The clients treat it as one of ours, so they leave no request out.
MEMBER = SimpleNamespace(
    name="a",
    host=SimpleNamespace(address=HOST),
    options=Options(members=1),
    is_ours=True,
    started=0,
)


class NoPauses(threading.Event):
    def wait(self, timeout=None):
        return False


def connected(client, server):
    """The clients take turns, and no lease expires, so a seed always gives the same run."""
    client.connection = GrpcConnection(HOST, PATIENCE, server.port)
    client.ends = NoPauses()
    client.ttl_seconds = (3600, 7200)
    return client


def store_history_of(server, last):
    events = {}
    with contextlib.closing(GrpcWatchStream(HOST, PATIENCE, server.port)) as stream:
        stream.send({"create_request": {**EVERYTHING, "start_revision": str(FIRST_REVISION)}})
        while last not in events:
            for told in stream.next()["result"].get("events", []):
                key, pair = plain({"kv": {"create_revision": 0, "version": 0} | told["kv"]})["kv"]
                event = events.setdefault(pair.modified, Event(pair.modified, 0, {}))
                event.changes[key] = NOTHING if told.get("type") == "DELETE" else pair
    return StoreHistory(list(events.values()))


def judge(server, holder, other, *outcomes):
    """outcomes: kinds with their errors, which the run must contain."""
    store_history = store_history_of(server, holder.put("last"))
    calls = sorted(holder.calls + other.calls, key=lambda call: call.start)
    history = History(calls=calls, leases=holder.leases)
    found = [
        *check_revisions(calls),
        *check_calls(calls, store_history),
        *check_services(history, store_history),
    ]
    assert not found, promises.describe(found)
    counts = collections.Counter((call.kind, call.error) for call in calls)
    assert all(counts[outcome] for outcome in outcomes), counts


def recent_release():
    """3.4.23 lacks AuthStatus, some checks of permissions, and a header in the answer to Alarm."""
    if not os.path.exists(releases.UNSTABLE):
        testlib.skip(releases.NO_3_5)
    return releases.UNSTABLE


def run_without_auth(program, alarms=()):
    """alarms: the rounds that raise one."""
    with Server(program, FLAGS) as server:
        holder = connected(LeaseClient(MEMBER, SEED), server)
        raiser = connected(AlarmRaiser([MEMBER], SEED), server)
        requests = RandomRequests(holder.rng, value_base(MEMBER, 1))

        def send_some(has_alarm=False):
            for _ in range(10):
                kind, request = requests.draw()
                if has_alarm and any(
                    "request_txn" in each for each in kv_model.operations(request)
                ):
                    continue  # etcd's NOSPACE overlooks the puts of nested transactions
                answer = holder.attempt(kind, request)
                requests.revision = answer.get("revision", requests.revision)

        for number in range(1, 61):
            holder.step()
            lease = holder.leases[-1]
            requests.lease = lease.id
            send_some()
            holder.inspect(lease)
            holder.attempt("lease_revoke", {"ID": lease.id})
            if number in alarms:
                raiser.send("ACTIVATE", number)
            send_some(number in alarms)
            if number in alarms:
                raiser.finish()
        judge(server, holder, raiser, ("put", kv_model.NO_LEASE), ("lock", ""), ("proclaim", ""))


def run_with_auth(*flags):
    json_api.root_tokens[HOST] = ""
    with Server(recent_release(), [*FLAGS, *flags]) as server:
        administrator = connected(Administrator([MEMBER], SEED), server)
        user = connected(User(MEMBER, SEED, administrator), server)
        for _ in range(200):
            administrator.step()
            user.step()
        judge(server, user, administrator, ("txn", auth_model.DENIED), ("authenticate", ""))


@testlib.with_real
def test_keys_leases_and_locks():
    run_without_auth(testlib.REAL)


@testlib.with_real
def test_the_same_with_alarms():
    run_without_auth(recent_release(), alarms=(20, 30, 40))


@testlib.with_real
def test_auth():
    run_with_auth()


@testlib.with_real
def test_auth_with_jwt():
    run_with_auth(f"--auth-token=jwt,sign-method=HS256,ttl=10h,priv-key={testlib.ROOT}/LICENSE")


if __name__ == "__main__":
    testlib.main(globals())
