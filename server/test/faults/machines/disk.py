# SPDX-License-Identifier: Apache-2.0
"""A disk that can fill up and lose power. It is an ext4 image in memory, on a loop device."""

import errno
import os
import subprocess

from server.test.faults.machines.network import run

MEGABYTE = 1 << 20
BLOCK_BYTES = 4096
DISK_BYTES = 400 * MEGABYTE


class Disk:
    """Mounted at `path`. The image and the mount disappear with our mount namespace."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.image = f"{path}.image"
        os.makedirs(path)
        self.clear()

    def clear(self) -> None:
        """Replaces the file system with an empty one."""
        if os.path.ismount(self.path):
            run("umount", self.path)
        if os.path.exists(self.image):
            os.unlink(self.image)

        with open(self.image, "wb") as image:
            image.truncate(DISK_BYTES)
        run("mkfs.ext4", "-q", "-m", "0", self.image)
        self.mount()

    def mount(self) -> None:
        run("mount", "-o", "loop", self.image, self.path)

    def fill(self) -> None:
        """Leaves no room."""
        with open(f"{self.path}/filler", "ab") as filler:
            for size in MEGABYTE, BLOCK_BYTES:
                try:
                    while True:
                        end = filler.seek(0, os.SEEK_END)
                        os.posix_fallocate(filler.fileno(), end, size)
                except OSError as full:
                    if full.errno != errno.ENOSPC:
                        raise

    def free(self) -> None:
        if os.path.exists(f"{self.path}/filler"):
            os.unlink(f"{self.path}/filler")

    def lose_power(self) -> None:
        """Drops the data that is only in the page cache. Requires: no process uses the disk."""
        after = f"{self.image}.after"
        # The kernel may write back during the copy. A copy that equals the image is consistent.
        while True:
            run("cp", "--sparse=always", self.image, after)
            if subprocess.run(["cmp", "-s", self.image, after], check=False).returncode == 0:
                break

        run("umount", self.path)
        os.replace(after, self.image)
        self.mount()
