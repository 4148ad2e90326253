# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""The simulation itself: its clocks, network, disks and processes. The programs on the hosts are
Python, too.

    python3 -B -m server.simulation.simulation_test [NAME...]"""

import ctypes
import errno
import os
import signal
import socket
import sys
import threading
import time

from server.simulation import power_cut, simulation
from server.simulation.simulation import Host
from server.test import simulated, testlib
from server.test.testlib import equal, thorough, unsanitized

ECHO = """
import _socket
listener = _socket.socket()
listener.bind(("0.0.0.0", 7))
listener.listen()
while True:
    fd, _ = listener._accept()
    connection = _socket.socket(_socket.AF_INET, _socket.SOCK_STREAM, 0, fd)
    while data := connection.recv(1 << 20):
        connection.sendall(data)
"""
FILE_HELPERS = """
def create(name):
    return os.open("a/" + name, os.O_RDWR | os.O_CREAT)

def sync_names():
    os.fsync(os.open("a", os.O_RDONLY))
"""
TRY_TO_WRITE = """
try:
    f = os.open("a/f", os.O_RDWR | os.O_CREAT)
    os.write(f, b"x")
    os.fsync(f)
    print("ok")
except OSError as error:
    print(error.strerror)
"""


def start(host, code):
    host.start([sys.executable, "-IS", "-c", "import os, time\n" + code])
    return host


def run_to_end(host, code):
    """Returns: the output."""
    start(host, code)
    while host.runs():
        time.sleep(0.01)
    with open(host.log, encoding="utf-8") as log:
        return log.read()


def echo():
    host = start(Host("a", 1), ECHO)
    time.sleep(1)
    return host, socket.create_connection((host.address, 7), 1000)


def round_trip(connection):
    """Returns: the seconds that it takes."""
    began = time.monotonic()
    connection.sendall(b"x")
    equal(b"x", connection.recv(1))
    return time.monotonic() - began


def raises(kind, function, *arguments):
    try:
        function(*arguments)
    except kind as error:
        return str(error)
    raise AssertionError(f"no {kind.__name__}")


@simulated.test
def test_other_clocks_and_waits_of_libc():
    libc = simulation.native
    timestamp = (ctypes.c_long * 2)()
    libc.gettimeofday(timestamp, None)
    equal(int(time.time()), timestamp[0])
    timestamp[0] = 0
    libc.timespec_get(timestamp, 1)
    equal(int(time.time()), timestamp[0])

    for take, wait in (
        (libc.pthread_mutex_lock, libc.pthread_mutex_timedlock),
        (libc.pthread_rwlock_rdlock, libc.pthread_rwlock_timedwrlock),
    ):
        lock = (ctypes.c_long * 16)()
        take(lock)
        timestamp[:] = [int(time.time()) + 3600, 0]
        equal(errno.ETIMEDOUT, wait(lock, timestamp))
        equal(timestamp[0], round(time.time()))

    before = time.time()
    timestamp[:] = [1, 0]
    libc.poll(None, 0, 1000)
    libc.pselect(0, None, None, None, timestamp, None)
    libc.thrd_sleep(timestamp, None)
    equal(3, round(time.time() - before))


@unsanitized
def test_the_seed_decides_the_order_of_threads():
    def take_turns(number, ran):
        for _ in range(9):
            time.sleep(0)
            ran.append(number)

    def order():
        ran = []
        threads = [threading.Thread(target=take_turns, args=(number, ran)) for number in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        return tuple(ran), simulation.digest()

    first_order, first_digest = simulation.run(1, order)
    equal((first_order, first_digest), simulation.run(1, order))

    other_order, other_digest = simulation.run(2, order)
    assert other_order != first_order, other_order
    assert other_digest != first_digest, other_digest


@unsanitized
@simulated.test
def test_clocks_drift_and_jump():
    host = Host("a", 1)
    host.set_drift(250_000)
    host.faults.wall_offset_ns = -7200 * 10**9
    began = time.time()
    printed = run_to_end(host, "time.sleep(100); print(time.time())")
    equal(80, round(time.time() - began))
    equal(100 - 7200, round(float(printed) - began))


@unsanitized
@simulated.test
def test_bytes_arrive_in_order_despite_losses():
    host, connection = echo()
    host.link_from(None).loss_percent = 20
    host.link_to_driver().loss_percent = 20

    sent = bytes(range(251)) * 9000  # more than all buffers hold
    received = b""
    threading.Thread(target=connection.sendall, args=[sent]).start()
    while len(received) < len(sent):
        received += connection.recv(100_000)
    assert sent == received


@unsanitized
@simulated.test
def test_links_are_slow_cut_and_reset():
    host, connection = echo()
    link = host.link_from(None)
    assert round_trip(connection) < 0.001

    link.delay_ns = 10**9
    assert 0.8 <= round_trip(connection) < 1.001

    link.delay_ns = 0
    link.cut = True
    threading.Timer(2, setattr, [link, "cut", False]).start()
    equal(3.0, round(round_trip(connection), 1), "retransmissions after 0.2, 0.4, 0.8 and 1.6 s")

    link.refused = True
    raises(ConnectionResetError, round_trip, connection)
    raises(ConnectionRefusedError, socket.create_connection, (host.address, 7))


@unsanitized
@simulated.test
def test_a_killed_process_sends_fin_but_a_power_cut_is_silent():
    host, connection = echo()
    round_trip(connection)
    host.kill()
    equal((-signal.SIGKILL, b""), (host.status, connection.recv(1)))

    host, connection = echo()
    round_trip(connection)
    host.lose_power()
    raises(TimeoutError, connection.recv, 1)
    start(host, ECHO)
    raises(ConnectionResetError, round_trip, connection)


@unsanitized
@simulated.test
def test_a_keep_alive_probe_reveals_a_power_cut():
    host, connection = echo()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 30)
    round_trip(connection)
    began = time.monotonic()
    host.lose_power()
    start(host, ECHO)
    raises(ConnectionResetError, connection.recv, 1)
    equal(30, round(time.monotonic() - began))


@unsanitized
@simulated.test
def test_a_keep_alive_probe_reveals_a_reset_of_the_other_end():
    host, connection = echo()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 30)
    host.link_to_driver().refused = 1
    raises(ConnectionResetError, round_trip, connection)


@unsanitized
@simulated.test
def test_a_paused_process_answers_later():
    host, connection = echo()
    host.pause()
    threading.Timer(30, host.pause, [False]).start()
    equal(30, round(round_trip(connection)))


def after_power_cuts(*lines):
    """Returns: the different contents of the disk that 60 power cuts leave after this program."""
    program = "\n".join([FILE_HELPERS, *lines, "os._exit(0)"])

    def cuts():
        found = set()
        host = Host("a", 1)
        equal("", run_to_end(host, program))
        for _ in range(60):
            found.add(cut_a_copy(host))
        return found

    return simulation.run(1, cuts)


def cut_a_copy(host):
    """Cuts the power, and afterwards restores the files, with their inodes."""
    names = []
    for folder in host.disk, host.journal:
        names += [f"{folder}/{name}" for name in os.listdir(folder)]
    before = {name: contents(name) for name in names}
    for number, name in enumerate(names):
        os.link(name, f"kept{number}")

    host.lose_power()
    left = disk(**{name: contents(f"a/{name}") for name in os.listdir("a")})

    host.clear_disk()
    for number, name in enumerate(names):
        os.rename(f"kept{number}", name)
        with open(name, "wb") as file:
            file.write(before[name])
    return left


def disk(**files):
    """The contents of a disk, in a form that a set can hold."""
    return tuple(sorted(files.items()))


def contents(path):
    with open(path, "rb") as file:
        return file.read()


@unsanitized
def test_a_power_cut_tears_only_what_is_not_synced():
    old = b"o" * 512
    new = b"n" * 512
    found = after_power_cuts(
        "f = create('f')",
        "sync_names()",
        "os.write(f, b'o' * 1536)",
        "os.fdatasync(f)",
        "os.pwrite(f, b'n' * 1024, 512)",
    )
    tails = (old + old, old + new, new + old, new + new)
    equal({disk(f=old + tail) for tail in tails}, found)


@unsanitized
def test_a_power_cut_undoes_names_in_order():
    replace = (
        "f = create('f')",
        "os.write(f, b'old')",
        "os.fsync(f)",
        "sync_names()",
        "g = create('g')",
        "os.write(g, b'new')",
        "os.fsync(g)",
        "os.rename('a/g', 'a/f')",
    )
    equal({disk(f=b"old"), disk(f=b"old", g=b"new"), disk(f=b"new")}, after_power_cuts(*replace))
    equal({disk(f=b"new")}, after_power_cuts(*replace, "sync_names()"))


@unsanitized
def test_a_power_cut_undoes_sizes():
    found = after_power_cuts(
        "f = create('f')",
        "os.write(f, b'abcd')",
        "os.fsync(f)",
        "sync_names()",
        "os.ftruncate(f, 1)",
    )
    equal({disk(f=b"abcd"), disk(f=b"a")}, found)


@unsanitized
@simulated.test
def test_a_power_cut_comes_at_its_step():
    program = "os.fsync(create('f')); os.rename('a/f', 'a/g'); sync_names(); os.unlink('a/g')"
    for pattern, step, status, names in (
        ("rename */f", 1, -signal.SIGKILL, ["f"]),
        ("rename */f", 2, -signal.SIGKILL, ["g"]),
        ("sync */", 3, -signal.SIGKILL, ["g"]),
        ("sync */", 4, -signal.SIGKILL, []),
        ("sync */f", 0, 0, []),
    ):
        host = Host("a", 1)
        host.aim(pattern, step)
        run_to_end(host, FILE_HELPERS + program)
        equal((status, names), (host.status, os.listdir("a")), f"{pattern} {step}")
        assert host.has_reached_aim()


def record(position, kind, offset, old=b""):
    return power_cut.Record(
        position, kind, inode=1, offset=offset, length=len(old), size=8192, payload=memoryview(old)
    )


def test_a_page_is_lost_after_a_failed_sync_unless_it_is_written_again():
    file = power_cut.File()
    file.unsynced.append(record(0, power_cut.WRITE, offset=0, old=bytes(8192)))
    file.sync(record(1, power_cut.FAILED_SYNC, offset=1))
    file.unsynced.append(record(2, power_cut.WRITE, offset=5000, old=b"x"))
    file.sync(record(3, power_cut.SYNC, offset=3))
    equal([], file.unsynced)
    equal({0: [(0, bytes(4096))]}, file.dropped)


@unsanitized
@simulated.test
def test_disks_are_full_slow_and_failing():
    host = Host("a", 1)
    host.faults.disk_full = True
    run_to_end(host, TRY_TO_WRITE)

    host.faults.disk_full = False
    host.faults.disk_error_percent = 100
    run_to_end(host, TRY_TO_WRITE)

    host.faults.disk_error_percent = 0
    host.faults.sync_delay_ns = 10 * 10**9
    began = time.monotonic()
    output = run_to_end(host, TRY_TO_WRITE)
    equal(["No space left on device", "Input/output error", "ok"], output.splitlines())
    assert 5 <= time.monotonic() - began < 10.1


@unsanitized
@simulated.test
def test_a_process_that_ends_passes_the_turn_on():
    host = Host("a", 1)
    for code, status in ("os._exit(3)", 3), ("os.abort()", -signal.SIGABRT):
        run_to_end(host, code)
        equal(status, host.status)
    host.start(["/no/such/program"])
    equal(127, host.status)


@unsanitized
def test_a_failure_inside_is_raised_outside():
    def fail():
        return 1 // 0

    def fail_in_thread():
        threading.Thread(target=fail).start()
        time.sleep(1)

    for function in fail, fail_in_thread:
        assert "ZeroDivisionError" in raises(simulation.Failed, simulation.run, 1, function)


@unsanitized
@thorough("it spins for ten seconds")
@simulated.test
def test_an_endless_loop_is_ended():
    host = Host("a", 1)
    assert "without waiting" in run_to_end(host, "while True: pass")
    equal(-signal.SIGABRT, host.status)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
