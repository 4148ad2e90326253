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
from dataclasses import dataclass
from typing import IO, Any

from lab.grader.kinds import begins_as

MOST = 256 << 20  # bytes of an archive, and of its content if it is compressed as a whole
MEMBERS = 100_000
# An archive on the disk may hold a class of whole handouts, so its limits grow with its size.
EXPANSION = 10
BYTES_PER_MEMBER = 500
MEMORY = 2 << 30  # bytes of address space while an archive is open
HEAD = 1 << 10  # bytes that are enough to tell zip from tar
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


@dataclass(slots=True)
class Member:
    """A file or a folder in a folder or an archive."""

    name: str  # includes the enclosing folders; a folder's name ends in /
    path: str  # as reports print it
    read: Callable[[int], bytes]  # read(n) returns its first n bytes
    is_on_disk: bool = False  # whether open() can read the path


class CannotOpen(Exception):
    """An archive can't be opened. The text is the kind of its message in words/."""


@contextlib.contextmanager
def opened(packed: Member) -> Iterator[list[Member]]:
    """The files in an archive. Opening the archive or reading a file may raise CannotOpen."""
    try:
        with _limited_memory(), _open(packed) as file:
            yield _members(packed, file)
    except RuntimeError as error:  # zipfile raises this if a password is needed
        kind = "archive-password" if "password" in str(error) else "archive-broken"
        raise CannotOpen(kind) from None
    except MemoryError:
        raise CannotOpen("archive-big") from None
    except BROKEN:
        raise CannotOpen("archive-broken") from None


@contextlib.contextmanager
def _limited_memory() -> Iterator[None]:
    soft, hard = resource.getrlimit(resource.RLIMIT_AS)
    is_unlimited = hard < 0
    limit = MEMORY if is_unlimited else min(MEMORY, hard)
    resource.setrlimit(resource.RLIMIT_AS, (limit, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_AS, (soft, hard))


def _open(packed: Member) -> IO[bytes]:
    if packed.is_on_disk:
        return open(packed.path, "rb")
    return io.BytesIO(packed.read(MOST + 1))


def _members(packed: Member, file: IO[bytes]) -> list[Member]:
    size = file.seek(0, os.SEEK_END)
    if size > MOST and not packed.is_on_disk:
        raise CannotOpen("archive-big")

    file.seek(0)
    if begins_as(packed.read(HEAD)) in ("zip", "office"):
        files = _in_zip(file, size)
    else:
        files = _in_tar_or_compressed(file, size)

    # A single file that is compressed has the name of the archive.
    stem = os.path.splitext(os.path.basename(packed.name))[0]
    members = []
    for name, read in files:
        path = f"{packed.path}/{name}".rstrip("/")
        members.append(Member(name=name or stem, path=path, read=read))
    return members


def _most_members(size: int) -> int:
    return max(MEMBERS, size // BYTES_PER_MEMBER)


def _in_zip(file: IO[bytes], size: int) -> Files:
    archive = zipfile.ZipFile(file)
    members = archive.infolist()
    if len(members) > _most_members(size):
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


def _open_tar(file: IO[bytes]) -> tarfile.TarFile | None:
    """Returns None if this is no tar file. Closing `file` is enough to release the result."""
    try:
        return tarfile.open(fileobj=file, mode="r:*")
    except tarfile.ReadError:
        return None


def _in_tar_or_compressed(file: IO[bytes], size: int) -> Files:
    """The files in a tar file, or a single compressed file."""
    archive = _open_tar(file)
    if archive is None:
        return [("", functools.partial(_unpacked, file))]

    most_bytes = max(MOST, EXPANSION * size)
    files: Files = []
    for member in archive:
        if archive.offset > most_bytes or len(files) > _most_members(size):
            raise CannotOpen("archive-big")
        read = functools.partial(_read_from_tar, archive, member)
        if member.isdir():
            files.append((member.name + "/", read))
        elif member.isreg() or member.islnk():
            files.append((member.name, read))
    return files


def _read_from_tar(archive: tarfile.TarFile, member: tarfile.TarInfo, most: int) -> bytes:
    content = archive.extractfile(member)
    return content.read(most) if content else b""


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
