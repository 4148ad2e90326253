# SPDX-License-Identifier: Apache-2.0
"""A name server for tests. It runs in a network namespace, so no query leaves the machine."""

import contextlib
import ctypes
import fcntl
import ipaddress
import os
import socket
import struct
import tempfile
import threading

# <sched.h>, <sys/mount.h>, <net/if.h>, <linux/sockios.h>
CLONE_NEWNS = 0x20000
CLONE_NEWUSER = 0x10000000
CLONE_NEWNET = 0x40000000
MS_BIND = 0x1000
MS_REC = 0x4000
MS_PRIVATE = 0x40000
IFF_UP = 1
SIOCSIFFLAGS = 0x8914

# RFC 1035, RFC 2782 and RFC 3596
TYPE_A = 1
TYPE_PTR = 12
TYPE_AAAA = 28
TYPE_SRV = 33
CLASS_INTERNET = 1
HEADER_BYTES = 12
RESPONSE_FLAGS = 0x8580  # a response, authoritative, recursion desired and available
POINTER_TO_QUESTION = b"\xc0\x0c"
NO_ERROR = 0
NO_SUCH_NAME = 3
TTL_SECONDS = 60

libc = ctypes.CDLL(None, use_errno=True)
own_networks: set[str] = set()  # the namespaces that leave_network() has created


def checked(result: int) -> None:
    if result:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def enter_namespaces() -> None:
    """Enters a new mount and network namespace. An ordinary user needs a user namespace, too."""
    uid = os.getuid()
    gid = os.getgid()
    if uid == 0:
        checked(libc.unshare(CLONE_NEWNS | CLONE_NEWNET))
        return

    checked(libc.unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWUSER))
    settings = {"setgroups": "deny", "uid_map": f"0 {uid} 1", "gid_map": f"0 {gid} 1"}
    for name, text in settings.items():
        with open("/proc/self/" + name, "w", encoding="ascii") as f:
            f.write(text)


def mount_over(path: str, text: str) -> None:
    """Hides a file behind one with this text."""
    with tempfile.NamedTemporaryFile("w") as f:
        f.write(text)
        f.flush()
        os.chmod(f.name, 0o644)
        checked(libc.mount(f.name.encode(), path.encode(), None, MS_BIND, None))


def current_network() -> str:
    """The network namespace of this thread, such as "net:[4026531840]"."""
    return os.readlink("/proc/thread-self/ns/net")


def is_in_own_network() -> bool:
    return current_network() in own_networks


def leave_network() -> None:
    """Leaves this process with only a loopback of its own, and the name server 127.0.0.1.

    Call it before you start threads. Raises OSError if the system does not allow namespaces."""
    enter_namespaces()
    checked(libc.mount(b"none", b"/", None, MS_REC | MS_PRIVATE, None))
    mount_over("/etc/resolv.conf", "nameserver 127.0.0.1\n")
    mount_over("/etc/nsswitch.conf", "hosts: files dns\n")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        fcntl.ioctl(s, SIOCSIFFLAGS, struct.pack("16sH14x", b"lo", IFF_UP))
    own_networks.add(current_network())


def encode_name(name: str) -> bytes:
    labels = [bytes([len(label)]) + label.encode() for label in name.split(".")]
    return b"".join(labels) + b"\0"


def decode_name(query: bytes, at: int) -> tuple[str, int]:
    """Returns the name at this offset, and the offset after it."""
    labels = []
    while query[at]:
        end = at + 1 + query[at]
        labels.append(query[at + 1 : end].decode().lower())
        at = end
    return ".".join(labels), at + 1


class NameServer:
    """Answers queries for the records that were added to it; a context manager."""

    def __init__(self) -> None:
        self.records: dict[tuple[str, int], list[bytes]] = {}
        self.asked: set[str] = set()  # the names of all queries so far
        self.silent: set[str] = set()  # queries for these names wait in `held`
        self.held: list[tuple[bytes, tuple[str, int]]] = []
        self.lock = threading.Lock()
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)  # for bursts
        self.socket.bind(("127.0.0.1", 53))
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def __enter__(self) -> "NameServer":
        return self

    def __exit__(self, *exc: object) -> None:
        with contextlib.suppress(OSError):  # fails on a UDP socket, but still wakes the thread
            self.socket.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.socket.close()

    def add_address(self, name: str, address: str = "127.0.0.1") -> None:
        parsed = ipaddress.ip_address(address)
        kind = TYPE_A if parsed.version == 4 else TYPE_AAAA
        self.records.setdefault((name, kind), []).append(parsed.packed)

    def add_service(self, name: str, host: str, port: int, priority: int = 0) -> None:
        data = struct.pack(">HHH", priority, 0, port) + encode_name(host)
        self.records.setdefault((name, TYPE_SRV), []).append(data)

    def add_pointers(self, address: str, *hosts: str) -> None:
        name = ipaddress.ip_address(address).reverse_pointer
        self.records.setdefault((name, TYPE_PTR), []).extend(map(encode_name, hosts))

    def end_silence(self) -> None:
        with self.lock:
            self.silent = set()
            for query, sender in self.held:
                self.socket.sendto(self.answer(query), sender)
            self.held = []

    def forget_services(self) -> None:
        self.records = {
            (name, kind): data for (name, kind), data in self.records.items() if kind != TYPE_SRV
        }

    def serve(self) -> None:
        with contextlib.suppress(OSError, IndexError):  # after the shutdown, the query is empty
            while True:
                query, sender = self.socket.recvfrom(4096)
                self.receive(query, sender)

    def receive(self, query: bytes, sender: tuple[str, int]) -> None:
        name, _ = decode_name(query, HEADER_BYTES)
        with self.lock:
            self.asked.add(name)
            if name in self.silent:
                self.held.append((query, sender))
            else:
                self.socket.sendto(self.answer(query), sender)

    def answer(self, query: bytes) -> bytes:
        query_id = query[:2]
        name, end = decode_name(query, HEADER_BYTES)
        kind = int.from_bytes(query[end : end + 2], "big")
        question = query[HEADER_BYTES : end + 4]  # the name, the type and the class

        found = self.records.get((name, kind), [])
        is_known = any(known == name for known, _ in list(self.records))
        code = NO_ERROR if is_known else NO_SUCH_NAME

        response = query_id + struct.pack(">HHHHH", RESPONSE_FLAGS | code, 1, len(found), 0, 0)
        response += question
        for data in found:
            head = struct.pack(">HHIH", kind, CLASS_INTERNET, TTL_SECONDS, len(data))
            response += POINTER_TO_QUESTION + head + data
        return response
