# SPDX-License-Identifier: Apache-2.0
"""A disk that can be full, and lose power: a file system of its own in a file, which is in
memory."""

import errno
import os
import subprocess

from server.test.faults.network import run

MEGABYTES = 400


class Disk:
    """Mounted where its name says. What is made of files and mounts lives in the mount namespace of
    the process that makes it, and goes with that."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.image = f"{path}.image"
        os.makedirs(path)
        self.clear()

    def clear(self) -> None:
        """A new one."""
        if os.path.ismount(self.path):
            run("umount", self.path)
        if os.path.exists(self.image):
            os.unlink(self.image)
        with open(self.image, "wb") as image:
            image.truncate(MEGABYTES << 20)
        run("mkfs.ext4", "-q", "-m", "0", self.image)
        self.mount()

    def mount(self) -> None:
        run("mount", "-o", "loop", self.image, self.path)

    def fill(self) -> None:
        """Leaves no room."""
        with open(f"{self.path}/filler", "ab") as filler:
            for size in 1 << 20, 1 << 12:
                try:
                    while True:
                        os.posix_fallocate(filler.fileno(), filler.seek(0, os.SEEK_END), size)
                except OSError as full:
                    if full.errno != errno.ENOSPC:
                        raise

    def free(self) -> None:
        if os.path.exists(f"{self.path}/filler"):
            os.unlink(f"{self.path}/filler")

    def lose_power(self) -> None:
        """Leaves what had reached the disk: what a program had not synced is lost, as far as the
        system has not written it by itself. Nobody may use it now."""
        after = f"{self.image}.after"
        # What is the same when it is looked at again was all there at one moment between.
        while True:
            run("cp", "--sparse=always", self.image, after)
            if subprocess.run(["cmp", "-s", self.image, after], check=False).returncode == 0:
                break
        run("umount", self.path)
        os.replace(after, self.image)
        self.mount()
