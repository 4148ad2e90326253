# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""Metrics move when their event happens, and by the right amount. metrics_test.py compares only
their shapes with etcd's."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

from server.simulation import simulation
from server.test import metrics, simulated, testlib
from server.test.faults.api.json_api import encode
from server.test.simulated_server import Server, error, members, ok, peer_url, until
from server.test.testlib import equal

FAILED_READ_INDEXES = "etcd_server_read_indexes_failed_total"
SLOW_READ_INDEXES = "etcd_server_slow_read_indexes_total"
SLOW_APPLIES = "etcd_server_slow_apply_total"
READ_TXN = {"success": [{"request_range": {"key": encode("k")}}]}


def metric(server, series):
    return metrics.value(server.http("/metrics")[1], series)


def logged(server, message):
    lines = map(json.loads, server.log_text().splitlines())
    return [line for line in lines if line["msg"] == message]


def slow_requests(server):
    return logged(server, "apply request took too long")


def read_together(server, count):
    """Sends the reads a millisecond apart. Returns: their errors."""
    with ThreadPoolExecutor(count) as pool:
        reads = []
        for _ in range(count):
            reads.append(pool.submit(server.range, "k"))
            time.sleep(0.001)
    return {error(read.result())[1] for read in reads}


# --- reads ----------------------------------------------------------------------------------------


@simulated.test
def test_a_read_index_fails_with_its_leader():
    leader, follower, other = members()
    ok(follower.range("k"))
    leader.pause()
    assert "etcdserver: leader changed" in read_together(follower, 5)
    equal(1, metric(follower, FAILED_READ_INDEXES))
    equal(0, metric(follower, SLOW_READ_INDEXES), "a retry does not count")
    ok(other.put("k"))
    equal(0, metric(other, FAILED_READ_INDEXES), "no read has waited here")


@simulated.test
def test_reads_that_time_out_together_share_a_read_index():
    *gone, left = members()
    for server in gone:
        server.kill()
    until(lambda: not left.leader(), pause=0.2)
    for rounds in 1, 2:
        equal({"etcdserver: request timed out"}, read_together(left, 10))
        equal(rounds, metric(left, SLOW_READ_INDEXES))
    equal(0, metric(left, FAILED_READ_INDEXES))


@simulated.test
def test_a_late_answer_makes_a_slow_read_index_and_a_slow_range():
    leader, follower, _ = members()
    ok(follower.put("k", "v"))
    ok(follower.range("k"))
    equal(0, metric(follower, SLOW_READ_INDEXES))
    equal(0, metric(follower, SLOW_APPLIES))

    # Each read index is retried once, and both attempts get an answer.
    for read in lambda: follower.range("k"), lambda: follower.post("kv/txn", **READ_TXN):
        leader.pause()
        with ThreadPoolExecutor(1) as pool:
            answer = pool.submit(read)
            time.sleep(0.6)
            leader.pause(False)
        ok(answer.result())
        time.sleep(0.3)
    equal(2, metric(follower, SLOW_READ_INDEXES))

    # As in etcd, the wait counts for a range, but not for a txn.
    equal(1, metric(follower, SLOW_APPLIES))
    (warning,) = slow_requests(follower)
    equal(("read-only range ", 'key:"k" '), (warning["prefix"], warning["request"]))
    assert warning["response"].startswith("range_response_count:1 size:"), warning


# --- snapshots ------------------------------------------------------------------------------------


@simulated.test
def test_the_first_snapshot_of_a_new_member():
    size = 400_000
    old = Server("--snapshot-count=5", "--snapshot-catchup-entries=1")
    ok(old.put("large", "x" * size))
    for _ in range(20):
        ok(old.put("k"))
    ok(old.post("cluster/member/add", peerURLs=[peer_url("b")], isLearner=True))
    new = Server("--initial-cluster-state=existing", name="b", peers="ab")
    until(lambda: logged(new, "ready to serve client requests"), pause=0.1)

    sender = f"{int(old.id):x}"
    from_old = f'{{From="{sender}"}}'
    to_new = f'{{To="{int(new.id):x}"}}'
    equal(1, metric(old, "etcd_network_snapshot_send_success" + to_new))
    equal(1, metric(new, "etcd_network_snapshot_receive_success" + from_old))
    (line,) = logged(new, "received and saved database snapshot")
    equal(sender, line["remote-snapshot-sender-id"])

    sent = metric(old, "etcd_network_peer_sent_bytes_total" + to_new)
    received = metric(new, "etcd_network_peer_received_bytes_total" + from_old)
    assert size < sent < 2 * size, sent
    assert abs(sent - received) < 5000, (sent, received)

    for name, counts in (
        ("etcd_disk_backend_snapshot_duration_seconds", [1, 0]),
        ("etcd_snap_db_save_total_duration_seconds", [0, 1]),
        ("etcd_snap_db_fsync_duration_seconds", [0, 1]),
    ):
        equal(counts, [metric(server, name + "_count") for server in (old, new)], name)
    saving = metric(new, "etcd_snap_db_save_total_duration_seconds_sum")
    syncing = metric(new, "etcd_snap_db_fsync_duration_seconds_sum")
    assert 0 < syncing < saving, (syncing, saving)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
