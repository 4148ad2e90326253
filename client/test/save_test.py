# SPDX-License-Identifier: Apache-2.0
"""Where `etcdctl snapshot save` writes to: files, links, pipes, descriptors, standard output.

python3 -B -m client.test.save_test [NAME...]"""

import contextlib
import os
import socket
import stat
import subprocess
import tempfile
import threading
from collections.abc import Callable, Iterator

from server.test import testlib
from server.test.testlib import Server, equal

CTL = os.path.join(testlib.BIN, "etcdctl")
OLD = b"what was there before"


class Workspace:
    """A directory, a server, and the server's snapshot; a context manager."""

    def __enter__(self) -> "Workspace":
        self.cleanup = contextlib.ExitStack()
        self.server = self.cleanup.enter_context(Server())
        self.server.put("a", "b")
        self.dir = self.cleanup.enter_context(tempfile.TemporaryDirectory(prefix="raftlab-save-"))
        self.saves("whole")
        with open(self.path("whole"), "rb") as f:
            self.snapshot = f.read()
        os.unlink(self.path("whole"))
        return self

    def __exit__(self, *exc: object) -> None:
        self.cleanup.close()

    def path(self, name: str) -> str:
        return os.path.join(self.dir, name)

    def run(self, path: str, *args: str, **more: object) -> subprocess.CompletedProcess:
        """Runs `snapshot save`, and checks that it leaves no partial file."""
        more.setdefault("stdout", subprocess.PIPE)
        p = subprocess.run(
            [CTL, "--endpoints", self.server.url, "snapshot", "save", path, *args],
            cwd=self.dir,
            stdin=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            timeout=testlib.PATIENCE,
            **more,
        )
        assert b"Sanitizer" not in p.stderr and b"runtime error" not in p.stderr, p.stderr
        names = os.listdir(self.dir)
        assert not any(name.endswith(".part") for name in names), names
        return p

    def saves(self, path: str) -> None:
        p = self.run(path)
        equal((0, b"Snapshot saved at %s\n" % path.encode()), (p.returncode, p.stdout), p.stderr)

    def fails(self, path: str, reason: str, args: tuple[str, ...] = (), **more: object) -> None:
        p = self.run(path, *args, **more)
        last = p.stderr.decode().strip().split("\n")[-1]
        assert p.returncode not in (0, None) and reason in last, (p.returncode, last)

    def make(self, name: str, data: bytes = OLD) -> str:
        with open(self.path(name), "wb") as f:
            f.write(data)
        return self.path(name)

    def has(self, data: bytes, name: str) -> None:
        with open(self.path(name), "rb") as f:
            got = f.read()
        assert got == data, "%s has %d bytes, which begin with %r" % (name, len(got), got[:20])


@contextlib.contextmanager
def reader_of(path: str) -> Iterator[Callable[[], bytes]]:
    """Reads a named pipe in a thread. Yields a function that waits for all of its data."""
    got = []

    def read() -> None:
        with open(path, "rb") as pipe:
            got.append(pipe.read())

    reader = threading.Thread(target=read, daemon=True)
    reader.start()

    def ended() -> bytes:
        reader.join(testlib.PATIENCE)
        return got[0]

    yield ended


def test_links_lead_to_the_file() -> None:
    """Chains of links, relative links, and dangling links."""
    with Workspace() as p:
        os.mkdir(p.path("sub"))
        p.make("file")
        os.symlink("../file", p.path("sub/first"))
        os.symlink("sub/first", p.path("second"))
        os.symlink(p.path("sub/new"), p.path("dangling"))

        for link, file in (("second", "file"), ("dangling", "sub/new")):
            p.saves(link)
            p.has(p.snapshot, file)
        equal(
            ["../file", "sub/first", p.path("sub/new")],
            [os.readlink(p.path(link)) for link in ("sub/first", "second", "dangling")],
        )

        os.symlink("loop", p.path("loop"))
        p.fails("loop", "loop: too many levels of symbolic links")


def test_pipe_is_written_into() -> None:
    with Workspace() as p:
        os.mkfifo(p.path("pipe"))
        os.symlink("pipe", p.path("link"))
        for name in ("pipe", "link"):
            with reader_of(p.path("pipe")) as ended:
                p.saves(name)
                equal(p.snapshot, ended())
        assert stat.S_ISFIFO(os.lstat(p.path("pipe")).st_mode)


def test_standard_output() -> None:
    """Standard output gets the snapshot and nothing else, under any of its names."""
    with Workspace() as p:
        os.symlink("/proc/self/fd/1", p.path("output"))
        for name in ("-", "output"):
            got = p.run(name)
            equal((0, p.snapshot), (got.returncode, got.stdout), got.stderr)
            assert b"Snapshot saved at " + name.encode() in got.stderr, got.stderr

            # as from { echo before; save -; echo behind; } >file
            with open(p.make("file"), "ab") as f:
                equal(0, p.run(name, stdout=f).returncode)
                f.write(b"behind")
            p.has(OLD + p.snapshot + b"behind", "file")


def test_descriptor_of_a_shell() -> None:
    """`snapshot save >(gzip >file)` gets the name of a descriptor that the shell has opened."""
    with Workspace() as p:
        read, write = os.pipe()
        with os.fdopen(read, "rb") as f:
            got = []
            reader = threading.Thread(target=lambda: got.append(f.read()), daemon=True)
            reader.start()
            equal(0, p.run(f"/proc/self/fd/{write}", pass_fds=(write,)).returncode)
            os.close(write)
            reader.join(testlib.PATIENCE)
        equal(p.snapshot, got[0])


def test_what_cannot_be_written_to() -> None:
    """The target stays as it is, and no temporary file is left."""
    with Workspace() as p:
        os.mkdir(p.path("dir"))
        for name in ("dir", "dir/", "new/", "."):
            p.fails(name, "is a directory")
        p.fails("", "no such file")
        p.fails("none/file", "no such file")

        with socket.socket(socket.AF_UNIX) as s:
            s.bind(p.path("socket"))
            p.fails("socket", "socket")
        assert stat.S_ISSOCK(os.lstat(p.path("socket")).st_mode)

        read, write = os.pipe()
        os.close(read)
        p.fails(f"/proc/self/fd/{write}", "broken pipe", pass_fds=(write,))
        os.close(write)
        equal([], os.listdir(p.path("dir")))


def test_file_stays_its_owners() -> None:
    with Workspace() as p:
        p.make("file")
        os.chmod(p.path("file"), 0o640)
        if os.geteuid() == 0:
            os.chown(p.path("file"), 1234, 2345)

        before = os.stat(p.path("file"))
        p.saves("file")
        after = os.stat(p.path("file"))
        equal(
            (before.st_uid, before.st_gid, before.st_mode),
            (after.st_uid, after.st_gid, after.st_mode),
        )
        p.has(p.snapshot, "file")


def test_failed_save_leaves_the_old_file() -> None:
    with Workspace() as p:
        p.make("file")
        p.server.stop()
        p.fails("file", "context deadline exceeded", args=("--command-timeout=100ms",))
        p.has(OLD, "file")


def test_without_a_server() -> None:
    """With `--data-dir`, links and standard output work in the same way."""
    with Workspace() as p:
        p.server.stop()
        data = ("--data-dir", p.server.dir + "/data")
        p.make("file")
        os.symlink("file", p.path("link"))
        equal(b"Snapshot saved at link\n", p.run("link", *data).stdout)
        p.has(p.snapshot, "file")

        got = p.run("-", *data)
        equal((0, p.snapshot), (got.returncode, got.stdout), got.stderr)
        assert os.path.islink(p.path("link"))


if __name__ == "__main__":
    testlib.main(globals())
