# SPDX-License-Identifier: Apache-2.0
"""Reads archives that were handed in: zip and tar, compressed or not. Nothing is unpacked to the
disk: the relevant files are read into memory. An archive that expands too much is refused."""

import bz2
import contextlib
import functools
import gzip
import io
import lzma
import os
import resource
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Iterator
from typing import IO, Any, NamedTuple

from lab.grader.kinds import begins_as

MOST = 256 << 20  # bytes of an archive, and of its content if it is compressed as a whole
MEMBERS = 100_000
# An archive on the disk may hold a class of whole handouts, so its limits grow with its size.
EXPANSION = 10
BYTES_PER_MEMBER = 500
MEMORY = 2 << 30  # while it is open
BROKEN = (
    zipfile.BadZipFile,
    tarfile.TarError,
    zlib.error,
    lzma.LZMAError,
    EOFError,
    OSError,
    ValueError,
    NotImplementedError,
    RecursionError,
    IndexError,
    KeyError,
)
Files = list[tuple[str, Callable[[int], bytes]]]  # names, and functions that read the files


class Member(NamedTuple):
    """A file or a folder in a folder or an archive."""

    name: str  # with the folders that it is in; that of a folder ends in /
    path: str  # the same for people, from where they are
    read: Callable[[int], bytes]  # read(n) returns its first n bytes
    is_on_disk: bool = False  # at its path


class CannotOpen(Exception):
    """An archive can't be opened. The text is the kind of its message in words/."""


@contextlib.contextmanager
def opened(packed: Member) -> Iterator[list[Member]]:
    """The files in an archive. Opening the archive or reading a file may raise CannotOpen."""
    before = resource.getrlimit(resource.RLIMIT_AS)
    resource.setrlimit(
        resource.RLIMIT_AS, (MEMORY if before[1] < 0 else min(MEMORY, before[1]), before[1])
    )
    try:
        with (
            open(packed.path, "rb")
            if packed.is_on_disk
            else io.BytesIO(packed.read(MOST + 1)) as file
        ):
            size = file.seek(0, os.SEEK_END)
            if size > MOST and not packed.is_on_disk:
                raise CannotOpen("archive-big")
            lister = _in_zip if begins_as(packed.read(1 << 10)) in ("zip", "office") else _in_tar
            # A single file that is compressed has the name of the archive.
            stem = os.path.splitext(os.path.basename(packed.name))[0]
            file.seek(0)
            yield [
                Member(name or stem, f"{packed.path}/{name}".rstrip("/"), read)
                for name, read in lister(file, size)
            ]
    except RuntimeError as error:  # zipfile raises this if a password is needed
        raise CannotOpen(
            "archive-password" if "password" in str(error) else "archive-broken"
        ) from None
    except MemoryError:
        raise CannotOpen("archive-big") from None
    except BROKEN:
        raise CannotOpen("archive-broken") from None
    finally:
        resource.setrlimit(resource.RLIMIT_AS, before)


def _in_zip(file: IO[bytes], size: int) -> Files:
    archive = zipfile.ZipFile(file)
    members = archive.infolist()
    if len(members) > max(MEMBERS, size // BYTES_PER_MEMBER):
        raise CannotOpen("archive-big")

    def read(member: zipfile.ZipInfo, most: int) -> bytes:
        try:
            with archive.open(member) as one:
                return one.read(most)
        except BROKEN:  # the other files may be whole
            raise CannotOpen("archive-broken") from None

    # Some programs of Windows separate folders by backslashes.
    return [
        (member.filename.replace("\\", "/"), functools.partial(read, member)) for member in members
    ]


def _in_tar(file: IO[bytes], size: int) -> Files:
    """The files in a tar file, or a single compressed file."""
    try:
        archive = tarfile.open(fileobj=file, mode="r:*")
    except tarfile.ReadError:
        return [("", functools.partial(_unpacked, file))]
    members: list[tarfile.TarInfo] = []
    for member in archive:
        if archive.offset > max(MOST, EXPANSION * size) or len(members) > max(
            MEMBERS, size // BYTES_PER_MEMBER
        ):
            raise CannotOpen("archive-big")
        if member.isreg() or member.isdir() or member.islnk():
            members.append(member)

    def read(member: tarfile.TarInfo, most: int) -> bytes:
        one = archive.extractfile(member)
        return one.read(most) if one else b""

    return [
        (member.name + "/" * member.isdir(), functools.partial(read, member)) for member in members
    ]


def _unpacked(file: IO[bytes], most: int) -> bytes:
    modules: tuple[Any, ...] = (gzip, bz2, lzma)
    for module in modules:
        file.seek(0)
        try:
            with module.open(file) as one:
                return bytes(one.read(most))
        except (OSError, lzma.LZMAError):
            continue
    raise tarfile.ReadError
