# SPDX-License-Identifier: Apache-2.0
"""Runs a function of Python, and the programs that it starts, on one simulated clock. simulation.h
says how.

    preload()

    def scenario():
        a = Host("a", 1)
        url = f"http://{a.address}:2379"
        a.start([etcd, "--data-dir", a.disk, "--listen-client-urls", url, ...])
        time.sleep(3600)  # takes no real time
        a.lose_power()

    run(seed, scenario)

Inside run(), `time`, `threading` and TCP sockets are simulated. Simulated time stands still while
the function waits for something real, such as a pipe or subprocess.run(). The programs must be
linked with libc dynamically."""

import contextlib
import ctypes
import gc
import mmap
import os
import pickle
import random
import resource
import shutil
import signal
import sys
import tempfile
import threading
import traceback
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NoReturn, TypeVar

from server.simulation.power_cut import cut_power

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BUILD = os.path.join(ROOT, os.environ.get("SIMULATION_BUILD", "build"))
LIBRARY = os.path.join(BUILD, "libsimulation.so")
HOSTS = 8  # the driver is host 0
PR_SET_PDEATHSIG = 1
STATE_FILE = "simulation"
INHERITED = ("SAN_OPTIONS", "PROFILE_FILE")  # the endings of environment variables
SCRATCH_BYTES = 2 << 30
Result = TypeVar("Result")

native = ctypes.CDLL(None)  # libc, and the library if it is preloaded
rng = random.Random()  # for power cuts


class Link(ctypes.Structure):
    """struct link of simulation.h."""

    _fields_ = [
        ("cut", ctypes.c_int64),
        ("refused", ctypes.c_int64),
        ("loss_percent", ctypes.c_int64),
        ("delay_ns", ctypes.c_int64),
        ("lag_ns", ctypes.c_int64),
    ]


class Faults(ctypes.Structure):
    """struct faults of simulation.h. You can change a field at any time."""

    _fields_ = [
        ("paused", ctypes.c_int64),
        ("powered_off", ctypes.c_int64),
        ("closed_port", ctypes.c_int64),
        ("wall_offset_ns", ctypes.c_int64),
        ("preempt_per_mille", ctypes.c_int64),
        ("preempt_max_ns", ctypes.c_int64),
        ("disk_full", ctypes.c_int64),
        ("copy_on_write", ctypes.c_int64),
        ("disk_error_percent", ctypes.c_int64),
        ("sync_delay_ns", ctypes.c_int64),
        ("disk_hung", ctypes.c_int64),
        ("aim_pattern", ctypes.c_char * 64),
        ("aim_steps", ctypes.c_int64),
        ("aim_fails", ctypes.c_int64),
        ("links", Link * HOSTS),
    ]


def faults_of(host: int) -> Faults:
    return Faults.from_address(native.simulation_faults(host))


class Failed(Exception):
    """The function of run() has raised an exception, or its process has died."""


class Host:
    """A machine with an address, a clock, a disk, and at most one process.

    `disk` is the folder for the data of the process, and the file `log` gets its output. Both paths
    are relative, so that logs do not depend on where a run takes place."""

    def __init__(self, name: str, number: int, power_cuts: bool = True) -> None:
        """Without power_cuts, the disk is faster, and lose_power() must not be called."""
        assert 0 < number < HOSTS
        self.name = name
        self.number = number
        self.address = f"127.99.0.{number}"
        self.disk = name
        self.log = f"{name}.log"
        self.journal = f"{name}.journal" if power_cuts else ""
        self.faults = faults_of(number)
        # A journal begins with a start, and ends with a power cut or with clear_disk().
        self.before_journal: Callable[[], None] = lambda: None
        self.after_journal: Callable[[], None] = lambda: None
        self.clear_disk()

    def start(self, command: Sequence[str], env: Mapping[str, str] | None = None) -> None:
        """command[0] is an absolute path. Of our environment, the process gets only the options of
        sanitizers and of coverage."""
        variables = {name: value for name, value in os.environ.items() if name.endswith(INHERITED)}
        variables.update(env or {})
        variables["SIMULATION"] = STATE_FILE
        variables["LD_PRELOAD"] = "./libsimulation.so"
        if self.journal:
            variables["SIMULATION_JOURNAL"] = self.journal
            if not self.has_records():
                self.before_journal()
        environment = strings([f"{name}={value}" for name, value in variables.items()])

        self.faults.powered_off = False
        self.faults.paused = False
        native.simulation_start(self.number, strings(command), environment, os.fsencode(self.log))

    @property
    def pid(self) -> int:
        """0 if no process runs."""
        return int(native.simulation_pid(self.number))

    def runs(self) -> bool:
        return self.pid != 0

    @property
    def status(self) -> int | None:
        """As Popen.poll(): None while the process runs, and negative if a signal has ended it."""
        if self.runs():
            return None
        return os.waitstatus_to_exitcode(native.simulation_status(self.number))

    @property
    def ended_ns(self) -> int:
        """When the last process ended, from the beginning of the simulation."""
        return int(native.simulation_ended_ns(self.number))

    def signal(self, number: int) -> None:
        """After SIGKILL, the process is gone."""
        if number in (signal.SIGSTOP, signal.SIGCONT):
            self.pause(number == signal.SIGSTOP)
        elif self.runs():
            native.simulation_signal(self.number, int(number))

    def kill(self) -> None:
        self.signal(signal.SIGKILL)

    def pause(self, paused: bool = True) -> None:
        """No thread of the process runs. Its clock goes on, and packets arrive."""
        self.faults.paused = paused

    def link_from(self, sender: "Host | None") -> Link:
        """The link that carries packets to this host. None stands for the driver."""
        link: Link = self.faults.links[sender.number if sender else 0]
        return link

    def link_to_driver(self) -> Link:
        link: Link = faults_of(0).links[self.number]
        return link

    def set_drift(self, ppm: int) -> None:
        """Makes the host's clocks run fast by `ppm` millionths, or slow if it is negative."""
        native.simulation_set_drift(self.number, ppm)

    def lose_power(self, loses_all: bool = False) -> None:
        """The process ends without sending FIN or RST, and unsynced data is lost or torn. Until
        the next start(), packets to the host are lost."""
        assert self.journal
        self.faults.powered_off = True
        self.kill()
        if self.has_records():
            self.after_journal()
            cut_power(self.disk, self.journal, None if loses_all else rng)

    def has_records(self) -> bool:
        return bool(self.journal) and os.path.exists(f"{self.journal}/journal")

    def aim(self, pattern: str, step: int = 0, fails: bool = False) -> None:
        """Watches for an operation that matches a shell pattern. The operations are "sync FILE",
        "sync DIRECTORY/", "rename SOURCE" and "unlink FILE". The pattern "" ends the watch.
        Patterns that are joined by ";" must match one after the other.

        Step 1 is just before that operation. Each start and each end of any operation is a
        further step. At the given one, the process dies as in a power cut: call lose_power()
        then. With step 0, the process goes on.

        With `fails`, the operation must be a sync, and fails with EIO. The host keeps its power."""
        self.faults.aim_fails = fails
        self.faults.aim_pattern = pattern.encode()
        self.faults.aim_steps = step

    def has_reached_aim(self) -> bool:
        return not self.faults.aim_pattern and not self.faults.aim_steps

    def clear_disk(self) -> None:
        if self.has_records():
            self.after_journal()
        for folder in self.disk, self.journal:
            if folder:
                shutil.rmtree(folder, ignore_errors=True)
                os.mkdir(folder)


class Observer:
    """A view of the run in this scratch folder. A debugger can use it from outside, while the run
    is stopped."""

    def __init__(self, folder: str) -> None:
        with open(os.path.join(folder, STATE_FILE), "r+b") as file:
            self.fields = memoryview(mmap.mmap(file.fileno(), 16)).cast("Q")

    def now_ns(self) -> int:
        return self.fields[0]

    def interrupt(self) -> None:
        """Ends wait_for_interrupt() at the next switch of threads, before any other thread runs."""
        self.fields[1] = 1


def wait_for_interrupt(duration_ns: int) -> None:
    """Sleeps, unless Observer.interrupt() is called. Requires: the caller is the thread of run()'s
    function."""
    native.simulation_wait_for_interrupt(ctypes.c_uint64(duration_ns))


def strings(texts: Sequence[str]) -> Any:
    """An array of C strings that ends with NULL."""
    encoded = [os.fsencode(text) for text in texts]
    array_type = ctypes.c_char_p * (len(encoded) + 1)
    return array_type(*encoded, None)


def digest() -> int:
    """A hash of which thread ran when, and of how much it sent."""
    return int(native.simulation_digest())


def preload() -> None:
    """Starts this program again with the library, unless it is loaded. Call it first."""
    if hasattr(native, "simulation_begin"):
        native.simulation_faults.restype = ctypes.c_void_p
        native.simulation_ended_ns.restype = ctypes.c_uint64
        native.simulation_digest.restype = ctypes.c_uint64
        return

    has_tried = os.environ.get("LD_PRELOAD", "").startswith("/proc/")
    if has_tried or not os.path.exists(LIBRARY):
        sys.exit(f"{LIBRARY} cannot be loaded: run make {os.path.relpath(LIBRARY, ROOT)}")

    # LD_PRELOAD cannot hold a path with a space or a colon.
    descriptor = os.open(LIBRARY, os.O_RDONLY)
    os.set_inheritable(descriptor, True)
    # gdb opens the library, too, and has another /proc/self.
    path = f"{os.path.realpath('/proc/self')}/fd/{descriptor}"

    env = {**os.environ, "LD_PRELOAD": path, "PYTHONHASHSEED": "0"}
    sys.stdout.flush()
    os.execve(sys.executable, [sys.executable, *sys.orig_argv[1:]], env)


def scratch_parent() -> str | None:
    """Memory is faster than a disk, but a container may have little of it in /dev/shm."""
    if os.access("/dev/shm", os.W_OK) and shutil.disk_usage("/dev/shm").free > SCRATCH_BYTES:
        return "/dev/shm"
    return None


def speed_up_switches() -> None:
    """Only one thread runs at a time, so all share one processor. With SCHED_BATCH, a woken thread
    does not preempt the thread that is about to sleep."""
    with contextlib.suppress(OSError, ValueError):  # some sandboxes have neither call
        os.sched_setaffinity(0, {native.sched_getcpu()})
        os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))


def call(function: Callable[[], object]) -> tuple[bool, object]:
    """Returns: True and the result; or False and the traceback of the first exception in any
    thread."""
    errors: list[str] = []
    threading.excepthook = lambda _: errors.append(traceback.format_exc())
    try:
        result = function()
    except Exception:
        errors.append(traceback.format_exc())
    if errors:
        return False, errors[0]
    return True, result


def drive(seed: int, function: Callable[[], object], folder: str, parent: int) -> NoReturn:
    """The child process of run(). Its processes end with it, and it ends with its parent."""
    try:
        native.prctl(PR_SET_PDEATHSIG, int(signal.SIGKILL))
        if os.getppid() != parent:
            os._exit(1)

        os.chdir(folder)
        os.symlink(LIBRARY, "libsimulation.so")
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        speed_up_switches()
        gc.disable()  # it would close sockets at times that depend on the parent's history
        rng.seed(seed)

        native.simulation_begin(os.fsencode(STATE_FILE), ctypes.c_uint64(seed))
        outcome = call(function)
        for number in range(1, HOSTS):
            if native.simulation_pid(number):
                native.simulation_signal(number, int(signal.SIGKILL))

        with open(os.path.join(folder, "outcome"), "wb") as file:
            pickle.dump(outcome, file)
        sys.stdout.flush()
        os._exit(0)
    except KeyboardInterrupt:
        os._exit(1)
    finally:
        traceback.print_exc()
        os._exit(1)


def run(seed: int, function: Callable[[], Result]) -> Result:
    """Calls the function in a new process, with an empty scratch folder as its working directory.

    Requires: preload(); the caller has no other threads. Raises Failed."""
    with tempfile.TemporaryDirectory(prefix="raftlab-simulation-", dir=scratch_parent()) as folder:
        sys.stdout.flush()
        parent = os.getpid()
        child = os.fork()
        if child == 0:
            drive(seed, function, folder, parent)

        try:
            _, wait_status = os.waitpid(child, 0)
        except BaseException:
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)
            raise

        status = os.waitstatus_to_exitcode(wait_status)
        if status:
            raise Failed(f"the simulation has ended with status {status}{last_words(folder)}")
        with open(os.path.join(folder, "outcome"), "rb") as file:
            returned, outcome = pickle.load(file)
        if not returned:
            raise Failed(outcome + last_words(folder))
    result: Result = outcome
    return result


def last_words(folder: str) -> str:
    """The ends of the logs."""
    text = ""
    for name in sorted(name for name in os.listdir(folder) if name.endswith(".log")):
        with open(os.path.join(folder, name), encoding="utf-8", errors="replace") as log:
            tail = "".join(log.readlines()[-5:]).rstrip()
        text += f"\n--- the end of {name}\n{tail}"
    return text
