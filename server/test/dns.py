# SPDX-License-Identifier: Apache-2.0
"""A name server for tests, in a network that only this process and its children have: nobody else
is asked."""

import contextlib
import ctypes
import fcntl
import os
import socket
import struct
import tempfile
import threading
from typing import Dict, List, Tuple

# <sched.h>, <sys/mount.h>, <net/if.h>, <linux/sockios.h>
CLONE_NEWNS = 0x20000
CLONE_NEWUSER = 0x10000000
CLONE_NEWNET = 0x40000000
MS_BIND = 0x1000
MS_REC = 0x4000
MS_PRIVATE = 0x40000
IFF_UP = 1
SIOCSIFFLAGS = 0x8914

ADDRESS, SERVICE = 1, 33  # types of records: A and SRV
NO_ERROR = 0
NO_SUCH_NAME = 3
libc = ctypes.CDLL(None, use_errno=True)


def checked(result: int) -> None:
    if result:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def leave_network() -> None:
    """From now on this process has only a loopback of its own, and asks the name server at
    127.0.0.1. To be called before it has threads. Raises OSError where the system does not let
    it."""
    user = os.getuid(), os.getgid()
    checked(libc.unshare(CLONE_NEWNS | CLONE_NEWNET | (CLONE_NEWUSER if user[0] else 0)))
    if user[0]:
        for name, text in (
            ("setgroups", "deny"),
            ("uid_map", "0 %d 1" % user[0]),
            ("gid_map", "0 %d 1" % user[1]),
        ):
            with open("/proc/self/" + name, "w", encoding="ascii") as f:
                f.write(text)
    checked(libc.mount(b"none", b"/", None, MS_REC | MS_PRIVATE, None))
    for path, text in (
        ("/etc/resolv.conf", "nameserver 127.0.0.1\n"),
        ("/etc/nsswitch.conf", "hosts: files dns\n"),
    ):
        with tempfile.NamedTemporaryFile("w") as f:
            f.write(text)
            f.flush()
            os.chmod(f.name, 0o644)
            checked(libc.mount(f.name.encode(), path.encode(), None, MS_BIND, None))
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        fcntl.ioctl(s, SIOCSIFFLAGS, struct.pack("16sH14x", b"lo", IFF_UP))


def packed(name: str) -> bytes:
    return b"".join(struct.pack("B", len(part)) + part.encode() for part in name.split(".")) + b"\0"


class NameServer:
    """Answers for the names that it has been told, until it is closed; a context manager."""

    def __init__(self) -> None:
        self.records: Dict[Tuple[str, int], List[bytes]] = {}
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.1", 53))
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def __enter__(self) -> "NameServer":
        return self

    def __exit__(self, *exc: object) -> None:
        with contextlib.suppress(OSError):  # no connection: but the thread wakes up
            self.socket.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.socket.close()

    def add_address(self, name: str, address: str = "127.0.0.1") -> None:
        self.records.setdefault((name, ADDRESS), []).append(socket.inet_aton(address))

    def add_service(self, name: str, host: str, port: int, priority: int = 0) -> None:
        self.records.setdefault((name, SERVICE), []).append(
            struct.pack(">HHH", priority, 0, port) + packed(host)
        )

    def forget_services(self) -> None:
        self.records = {
            (name, kind): data for (name, kind), data in self.records.items() if kind != SERVICE
        }

    def serve(self) -> None:
        with contextlib.suppress(OSError, IndexError):  # nothing comes when it is closed
            while True:
                query, sender = self.socket.recvfrom(4096)
                self.socket.sendto(self.answer(query), sender)

    def answer(self, query: bytes) -> bytes:
        end = 12
        parts = []
        while query[end]:
            parts.append(query[end + 1 : end + 1 + query[end]].decode().lower())
            end += 1 + query[end]
        name = ".".join(parts)
        kind = int.from_bytes(query[end + 1 : end + 3], "big")
        found = self.records.get((name, kind), [])
        code = NO_ERROR if any(known == name for known, _ in self.records) else NO_SUCH_NAME
        head = query[:2] + struct.pack(">HHHHH", 0x8580 | code, 1, len(found), 0, 0)
        return (
            head
            + query[12 : end + 5]
            + b"".join(
                b"\xc0\x0c" + struct.pack(">HHIH", kind, 1, 60, len(data)) + data for data in found
            )
        )
