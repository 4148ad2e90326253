# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""Nodes of bin/raftstore are killed, lose their data and are replaced, on a simulated clock.

python3 -B -m server.raftstore.faults_test [NAME...]"""

import contextlib
import itertools
import os
import tarfile
import time
from pathlib import Path

from server.simulation import simulation
from server.test import http1, simulated
from server.test.faults.api.json_api import PORT, NoAnswer, NotSent, decode, encode
from server.test.faults.clients import services
from server.test.faults.inject import inject
from server.test.faults.inject.syscall_faults import run_tool
from server.test.faults.machines.cluster import until
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.model.promises import describe
from server.test.faults.plan.kinds import NAMES
from server.test.faults.plan.options import Options, StoreOptions
from server.test.faults.plan.schedule import SECONDS, THREE_NAMES
from server.test.faults.raftstore.nodes import Node, StoreCluster, retire
from server.test.testlib import ROOT, equal, main, slow, thorough

PROGRAM = os.path.join(simulated.POINTS_BIN, "raftstore")
KEY = {"key": encode("k")}
ALL_KEYS = {"key": encode("\0"), "range_end": encode("\0")}
DEADLINE_EXCEEDED = 4
UNAVAILABLE = 14
DISK_FAULTS = (inject.full_disk, inject.full_cow_disk, inject.hung_disk, inject.very_slow_disk)
RECOVERY_SECONDS = 5
NEWEST_IS_GONE = "the newest file"
ALL_LIMITS_SMALL = 3509  # a seed that shrinks each limit of CRASH_POINT_SIZE


def start(ranges=1, prepare=lambda: None):
    """Returns: the cluster, and its three nodes."""
    machines = {
        name: SimulatedMachine(name, number, power_cuts=False)
        for number, name in enumerate(THREE_NAMES, 1)
    }
    prepare()
    options = Options(raftstore=StoreOptions(initial_ranges=ranges))
    cluster = StoreCluster(machines, dict.fromkeys(THREE_NAMES, PROGRAM), options)
    return cluster, *cluster.nodes


def put(cluster, node, value):
    cluster.ask_one_of([node], "/v3/kv/put", {**KEY, "value": encode(value)})


def values(cluster, node):
    answer = cluster.ask_one_of([node], "/v3/kv/range", ALL_KEYS)
    return [decode(pair["value"]) for pair in answer.get("kvs", [])]


def error_of(node):
    try:
        node.ask("/v3/kv/put", KEY)
    except (NoAnswer, NotSent) as error:
        return error
    return None


def log(node):
    with open(node.host.log, encoding="utf-8") as file:
        return file.read()


def wait_for_log(node, text):
    until(
        lambda: text in log(node),
        lambda: f"{node.name} does not log {text!r}:\n{log(node)[-1500:]}",
    )


def wait_for_mismatch(node):
    until(
        lambda: "data does not match" in str(error_of(node)),
        lambda: f"{node.name} answers {error_of(node)}",
    )


def table(node, path):
    return [line.split() for line in node.page(path).splitlines()[1:]]


def wait_for_move(cluster):
    """Each node sees the current nodes, and no others, as the members of all ranges."""
    names = sorted(node.node_name for node in cluster.nodes)

    def has_moved(node):
        if not node.fetch_view():
            return False
        members = [sorted(row[2].split(",")) for row in table(node, "/ranges")]
        if any(each != names for each in members):
            return False
        if "raftstore_ranges_moving 0\n" not in node.page("/metrics"):
            return False
        return bool(table(node, "/ranges"))

    until(lambda: all(map(has_moved, cluster.nodes)), lambda: "the ranges do not move")


def replace(cluster, node):
    node.kill()
    node.host.clear_disk()
    cluster.name_successor(node, node.node_name)
    cluster.start(node)


def wait_for_exit(node):
    """Returns: the status."""
    until(lambda: not node.runs(), lambda: f"{node.node_name} does not end")
    return node.host.status


def play(text, **store):
    """Within ten election timeouts after the faults, all nodes must serve all keys, and all ranges
    must sleep."""
    options = Options(writers=2, think_ms=300, large_values=False, raftstore=StoreOptions(**store))
    outcome = simulated.play(text, options, program="raftstore")
    assert not outcome.violations, describe(outcome.violations)
    assert outcome.seconds < SECONDS + 10, outcome
    return outcome.summary


@slow
def test_nodes_crash_while_ranges_split_and_move():
    summary = play(
        """
        1 0 crash-power b store_before_split
        3 0 crash a store_after_split
        6 3 kill c
        9.01 0 crash c store_after_snapshot
        12 1 replace a
        13 1 crash b store_before_conf_change
        19.5 0 retire b
        19.9 0.1 blackout""",
        keys=50,
        value_bytes=1500,
        move_bytes=16 << 20,
    )
    for wanted in ("before_split", "after_snapshot", "before_conf_change", "after_split"):
        assert wanted in summary, summary


@thorough("full_ready_test.c cuts the log at the same places")
def test_nodes_crash_between_the_records_of_one_write():
    """Slow syncs let the log grow while a checkpoint waits for the database."""
    summary = play(
        """
        2 0 crash a store_inside_checkpoint
        4 0 crash b store_inside_checkpoint
        6 2 kill c
        8.01 0 crash c store_inside_ready
        12 0 crash a store_inside_checkpoint""",
        keys=10,
        value_bytes=1500,
        range_bytes=100_000,
        log_bytes=8000,
        sync_ms=100,
        small_limits=ALL_LIMITS_SMALL,
    )
    for wanted in ("inside_checkpoint", "inside_ready"):
        assert wanted in summary, summary


@thorough("the random seeds cross most of these limits")
def test_ranges_move_while_all_limits_are_small():
    play(
        """
        3 4 kill b
        10 0 retire c""",
        initial_ranges=10,
        range_bytes=100_000,
        keys=100,
        value_bytes=1500,
        latency_ms=40,
        sync_ms=30,
        small_limits=ALL_LIMITS_SMALL,
    )


@simulated.test
def test_a_clients_time_is_up():
    """etcd's clients retry after DEADLINE_EXCEEDED, so a write ends with another code."""
    cluster, a, b, c = start()
    put(cluster, a, "v")
    b.stop()
    c.stop()

    codes = {"range": DEADLINE_EXCEEDED, "put": UNAVAILABLE, "deleterange": UNAVAILABLE}
    for path, code in codes.items():
        connection = a.TRANSPORT(a.host.address, 5)
        connection.connect()
        connection.seconds = 0.3  # for the call's deadline; the socket waits longer
        try:
            equal("an error", connection.ask(f"/v3/kv/{path}", KEY))
        except NoAnswer as error:
            equal(code, error.code, path)


@simulated.test
def test_a_node_without_its_data_is_not_believed():
    cluster, a, _, c = start()
    put(cluster, a, "v")
    c.stop()
    equal(0, c.host.status)
    cluster.start(c)
    equal(["v"], values(cluster, c))

    c.kill()
    c.host.clear_disk()
    cluster.start(c)
    wait_for_log(a, "has lost its data")
    wait_for_log(c, "--replaces")
    wait_for_mismatch(c)


@simulated.test
def test_a_lost_majority_names_the_backup():
    """Node b is wiped, and its flags name a new node. So it has another cluster id."""
    cluster, a, b, c = start()
    put(cluster, a, "v")
    b.kill()
    b.host.clear_disk()
    replace(cluster, c)
    b.cluster_flags = []
    cluster.start(b)

    wait_for_log(a, "restore a backup")
    wait_for_log(c, "restore a backup")
    wait_for_mismatch(b)
    assert '"false"' in a.page("/health")


@simulated.test
def test_one_node_of_an_earlier_cluster_cannot_remove_a_node():
    cluster, a, b, c = start()
    put(cluster, b, "earlier")
    replace(cluster, a)
    wait_for_move(cluster)
    for node in a, b, c:
        node.stop()

    a.node_name = "a"
    a.cluster_flags = b.cluster_flags
    a.host.clear_disk()
    b.host.clear_disk()
    for node in c, a, b:
        cluster.start(node)
    wait_for_log(a, "one node reports that this node was replaced")

    time.sleep(10)
    put(cluster, a, "now")
    equal(["now"], values(cluster, b))
    equal(list("abc"), [row[0] for row in table(b, "/nodes")])


def unpack_format_1():
    """A directory of format 1. Its node wrote key00 to key39 with --initial-ranges=2
    --range-bytes=1024, and was killed."""
    with tarfile.open(os.path.join(ROOT, "server/test/records/raftstore-format-1.tar.xz")) as tar:
        tar.extraction_filter = getattr(tarfile, "data_filter", None)
        tar.extractall("old")
    for name in THREE_NAMES:
        os.rename(f"old/{name}", f"{name}/data")


@slow
@simulated.test
def test_data_of_format_1_opens_and_a_lost_node_is_replaced():
    written = [f"value{i:02}" * 20 for i in range(40)]
    cluster, a, b, c = start(prepare=unpack_format_1)
    equal(written, values(cluster, c))

    replace(cluster, c)
    wait_for_move(cluster)
    predecessors = [(row[0], row[4]) for row in table(c, "/nodes")]
    equal([("a", "-"), ("b", "-"), ("c", "-"), ("c2", "c")], predecessors)

    for node in a, b, c:
        node.kill()
    cluster.start(c)
    cluster.start(b)  # its flags still name the first nodes
    equal(written, values(cluster, c))

    a.cluster_flags = []
    cluster.start(a)
    equal(written, values(cluster, a))


@simulated.test
def test_a_running_node_is_replaced_and_stops():
    cluster, a, _, c = start(ranges=10)
    put(cluster, a, "v")
    with retire(cluster, c):  # it leads the first range, and the new node does not ask it
        equal(0, wait_for_exit(c))
    wait_for_move(cluster)
    equal(["v"], values(cluster, cluster.members["c"]))

    cluster.start(c)
    equal(0, wait_for_exit(c))
    equal(2, log(c).count("this node has been replaced"))


@simulated.test
def test_mistakes_in_replacing():
    cluster, a, _, c = start()
    put(cluster, a, "v")
    c.stop()
    c.node_name = "d"
    c.cluster_flags = []
    new = [*cluster.flags(c), "--data-dir", "c/new"]
    wrong_nodes = cluster.everybody().replace("b=", "x=")

    for flags, want in (
        (["--replaces=x"], 'no node \\"x\\". Check --replaces'),
        ([], "give --replaces again"),
        (["--replaces=c", "--initial-cluster", wrong_nodes], "Check --initial"),
        (["--replaces=c", "--data-dir", "c/data"], "has the data of an existing node"),
    ):
        before = len(log(c))
        c.start([*new, *flags])
        status = wait_for_exit(c)
        output = log(c)[before:]
        assert status and want in output, (flags, output)

    equal(3, len(table(a, "/nodes")))
    c.start([*new, "--replaces=c"])
    equal(["v"], values(cluster, c))


@simulated.test
def test_the_successor_of_a_single_node_loses_power():
    """The old node has stopped, so it cannot help to commit its removal again."""
    cluster = StoreCluster(
        {"a": SimulatedMachine("a", 1)},
        {"a": PROGRAM},
        Options(raftstore=StoreOptions(log_bytes=1 << 20)),
    )
    old = cluster.nodes[0]
    put(cluster, old, "kept")

    new = Node("b", SimulatedMachine("b", 2), PROGRAM, old.options)
    new.cluster_flags = ["--initial-cluster", f"a={old.peer_url},b={new.peer_url}", "--replaces=a"]
    cluster.start(new)
    wait_for_log(new, "all ranges have moved")

    old.kill()
    new.lose_power()
    cluster.start(new)
    equal(["kept"], values(cluster, new))


def lose_power_often(cluster, nodes):
    """A power cut may keep the database's last commit, and lose the unsynced end of the log."""
    for turn in range(12):
        for _ in range(1 + turn % 3):
            put(cluster, nodes[0], f"{turn:300}")
        time.sleep((0, 0.1, 1, 3)[turn % 4])
        for node in nodes:
            node.lose_power()
        for node in nodes:
            cluster.start(node)
        for node in nodes:
            equal([f"{turn:300}"], values(cluster, node))
            assert NEWEST_IS_GONE not in log(node)


def restore_all(cluster):
    put(cluster, cluster.nodes[0], "saved")
    address = cluster.nodes[0].host.address
    with contextlib.closing(http1.send(f"http://{address}:{PORT}/backup")) as connection:
        Path("backup").write_bytes(connection.getresponse().read())
    for node in cluster.nodes:
        node.kill()
        node.host.clear_disk()
        equal("", run_tool(node, [PROGRAM, *cluster.flags(node), "--restore=backup"]))
    for node in cluster.nodes:
        cluster.start(node)


def retire_first(cluster):
    old = cluster.nodes[0]
    with retire(cluster, old):
        equal(0, wait_for_exit(old))
    wait_for_move(cluster)


def do_nothing(_):
    pass


@thorough("it takes six clusters through many power cuts")
@simulated.test_each(*itertools.product((do_nothing, restore_all, retire_first), ("a", "abc")))
def test_only_a_node_without_its_newest_log_file_reports_that(case):
    """The earlier log is longer than that of a restored or a new node."""
    change, names = case
    options = Options(segment_bytes=4000, raftstore=StoreOptions(log_bytes=6000))
    cluster = StoreCluster(simulated.new_machines(names), dict.fromkeys(names, PROGRAM), options)
    for _ in range(30):
        put(cluster, cluster.nodes[0], "earlier")
    change(cluster)
    lose_power_often(cluster, cluster.nodes)

    node = cluster.nodes[0]
    node.stop()
    cluster.start(node, "--log-bytes=1000000")
    for value in "x" * 4000, "last":  # the first fills a segment
        put(cluster, node, value)
    time.sleep(1)
    node.stop()
    max(Path(node.host.disk).glob("data/log/*.wal")).unlink()
    cluster.start(node)
    wait_for_log(node, NEWEST_IS_GONE)
    equal(1, wait_for_exit(node))


def check_sick_node(fault, role, size):
    names = NAMES[:size]
    cluster = StoreCluster(simulated.new_machines(names), dict.fromkeys(names, PROGRAM), Options())
    for node in cluster.nodes:
        put(cluster, node, "v")
    leader = until(cluster.leader, lambda: "nobody leads")
    sick = leader if role == "leader" else cluster.peers_of(leader)[0]
    healthy = cluster.peers_of(sick)
    with fault(cluster, sick):
        services.writes(healthy[0])
        time.sleep(RECOVERY_SECONDS)
        for node in healthy:
            assert services.writes(node), (fault, role, size)
            assert services.reads(node), (fault, role, size)


@thorough("it takes twenty-four clusters")
@simulated.test_each(*itertools.product(DISK_FAULTS, ("leader", "follower"), (3, 4, 5)))
def test_the_others_write_and_read_while_a_disk_is_full_or_hangs(case):
    check_sick_node(*case)


if __name__ == "__main__":
    simulation.preload()
    main(globals())
