# SPDX-License-Identifier: Apache-2.0
"""A cluster that an operator runs by the manual: the commands come from its text, unchanged.

The process needs its own network and mounts (enter_own_network), where 10.0.0.1 and its neighbours
are loopback addresses. Each member has a folder as its machine, on a small disk of its own."""

import contextlib
import errno
import fcntl
import os
import re
import shlex
import socket
import struct
import subprocess
import textwrap
from pathlib import Path
from typing import Any, Sequence

from lab.base.toolchain import native
from server.test import dns
from server.test.clusters.members import Cluster, Member
from server.test.testlib import BIN, ROOT

NAMES = "abcde"  # the manual gives the n-th member the address 10.0.0.n
SIOCSIFADDR = 0x8916
MNT_DETACH = 2
DISK_OPTIONS = b"size=200m"
# The time limit is generous, but a command waits this long for a member that is down.
ENVIRONMENT = {"ETCDCTL_COMMAND_TIMEOUT": "30s", "wal_segment_size": "4000000"}
STATUS_MARK = "exit status of the command: "

# A library for LD_PRELOAD. Syncs wait while the file `hangs` is in the working directory.
HANGING_DISK = r"""
#include <sys/syscall.h>
#include <unistd.h>

int fdatasync(int fd)
{
    while (access("hangs", F_OK) == 0)
        usleep(10000);
    return syscall(SYS_fdatasync, fd);
}

/* ASan would refuse to start after a preloaded library. */
const char *__asan_default_options(void)
{
    return "verify_asan_link_order=0";
}
"""


def enter_own_network() -> None:
    """Raises OSError if the system does not allow namespaces."""
    dns.leave_network()
    address = socket.inet_aton("10.0.0.1")  # on a loopback device, all of 10/8 becomes local
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        fcntl.ioctl(s, SIOCSIFADDR, struct.pack("16sH2x4s16x", b"lo:1", socket.AF_INET, address))


def host_of(name: str) -> str:
    return f"10.0.0.{NAMES.index(name) + 1}"


def environment() -> dict[str, str]:
    kept = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith("ETCD") and not name.lower().endswith("_proxy")
    }
    return kept | ENVIRONMENT


class Section:
    """The text of the manual from one heading to the next."""

    def __init__(self, page: str, heading: str) -> None:
        text = Path(ROOT, "Documentation", page).read_text(encoding="utf-8")
        found = re.search(rf"^#+ {re.escape(heading)}\n(.*?)(?=^#+ |\Z)", text, re.S | re.M)
        assert found, f"{page} has no section {heading!r}"
        self.text = found[1]

    def block(self, words: str) -> list[str]:
        """The commands of the example that contains these words."""
        for block in re.findall(r"^```console\n(.*?)^```", self.text, re.S | re.M):
            if words in block:
                return re.findall(r"^\$ (.*)", block, re.M)
        for block in re.findall(r"(?:^ {4}.*\n)+", self.text, re.M):
            if words in block:
                return textwrap.dedent(block).replace("\\\n", "").splitlines()
        raise AssertionError(f"no example has {words!r}:\n{self.text}")

    def code(self, words: str) -> str:
        """The first `quoted code` that contains these words."""
        prose = re.sub(r"^```.*?^```", "", self.text, flags=re.S | re.M)
        for code in re.findall(r"`([^`]+)`", prose):
            if words in code:
                return str(code)
        raise AssertionError(f"no quoted code has {words!r}:\n{self.text}")

    def steps(self) -> list[str]:
        """The items of its numbered list, each in one line."""
        items = re.findall(r"^\d\. (.*\n(?:   .*\n)*)", self.text, re.M)
        return [" ".join(item.split()) for item in items]


class TypedMember(Member):
    """Its flags are those of the manual's member a, with its own name and address."""

    def __init__(self, cluster: "TypedCluster", name: str) -> None:
        super().__init__(cluster, name, "ours")
        self.host = host_of(name)
        self.client = f"http://{self.host}:2379"
        self.peer = f"http://{self.host}:2380"
        self.flags = list(cluster.flags)
        self.env = environment()

        self.machine = Path(self.dir)
        self.machine.mkdir()
        dns.checked(dns.libc.mount(b"none", bytes(self.machine), b"tmpfs", 0, DISK_OPTIONS))
        cluster.cleanup.callback(dns.libc.umount2, bytes(self.machine), MNT_DETACH)
        (self.machine / "bin").symlink_to(BIN)

    def adapt(self, command: str) -> str:
        """Converts a command for member a. The list of all members stays."""
        command = command.replace("--name a", f"--name {self.name}")
        command = command.replace("a.etcd", f"{self.name}.etcd")
        return command.replace(" http://10.0.0.1:", f" http://{self.host}:")

    def start(
        self, state: str = "new", others: Sequence[Member] = (), kind: str | None = None
    ) -> None:
        """Starts the member with its present flags."""
        (command,) = Section("cluster.md", "Start a cluster").block("bin/etcd --name a")
        words = [*shlex.split(self.adapt(command)), *self.flags]
        with open(self.dir + ".log", "ab") as log:
            self.proc = subprocess.Popen(
                words, cwd=self.machine, env=self.env, stdout=log, stderr=log
            )

    def run(self, command: str) -> None:
        """Types a command for member a on this member's machine."""
        words = ["bash", "-c", self.adapt(command)]
        done = subprocess.run(words, cwd=self.machine, capture_output=True, text=True, check=False)
        assert done.returncode == 0, f"`{command}` has failed:\n{done.stderr}"

    def fill_disk(self, free_bytes: int = 0) -> Path:
        """Returns: the file that takes the space."""
        filler = self.machine / "filler"
        with open(filler, "wb", buffering=0) as file:
            try:
                while True:
                    file.write(bytes(1 << 20))
            except OSError as full:
                if full.errno != errno.ENOSPC:
                    raise
            file.truncate(file.tell() - free_bytes)
        return filler


class TypedCluster(Cluster):
    """The manual's cluster, and the operator's shell. The members don't run yet."""

    def __init__(self, *flags: str, names: str = "abc") -> None:
        super().__init__(["ours"], begins=False)
        self.cleanup = contextlib.ExitStack()
        self.flags = list(flags)
        self.members = [TypedMember(self, name) for name in names]
        Path(self.dir, "bin").symlink_to(BIN)
        self.shell: Any = subprocess.Popen(
            ["bash"],
            cwd=self.dir,
            env=environment() | {"ETCDCTL_ENDPOINTS": self.members[0].client},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def __exit__(self, *exc: Any) -> None:
        self.shell.communicate()
        self.cleanup.close()
        super().__exit__(*exc)

    def start(self) -> None:
        for member in self.members:
            member.start()
        self.settle()

    def let_disks_hang(self) -> None:
        """Members that start from now on obey the file `hangs` on their machine."""
        library = self.dir + "/hanging_disk.so"
        command = [*native.compiler(), "-shared", "-fPIC", "-x", "c", "-o", library, "-"]
        subprocess.run(command, input=HANGING_DISK, text=True, check=True)
        for member in self.members:
            assert isinstance(member, TypedMember)
            member.env["LD_PRELOAD"] = library

    def attempt(self, command: str) -> tuple[int, str]:
        """Types a command into the shell. Returns: its exit status, and its output."""
        self.shell.stdin.write(f'{{ {command}\n}} </dev/null\necho "{STATUS_MARK}$?"\n')
        self.shell.stdin.flush()
        output = ""
        for line in self.shell.stdout:
            text, mark, status = line.partition(STATUS_MARK)
            output += text
            if mark:
                return int(status), output
        raise AssertionError(f"the shell has ended at `{command}`:\n{output}")

    def type(self, *commands: str) -> str:
        """Types commands that must succeed. Returns: the output of the last one."""
        output = ""
        for command in commands:
            status, output = self.attempt(command)
            assert status == 0, f"`{command}` has failed:\n{output}"
        return output

    def use_endpoints(self, members: Sequence[Member]) -> None:
        self.type("export ETCDCTL_ENDPOINTS=" + ",".join(member.client for member in members))
