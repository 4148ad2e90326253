# SPDX-License-Identifier: Apache-2.0
"""Reads archives that were handed in: zip and tar, compressed or not. Nothing is unpacked to the disk: the relevant
files are read into memory. An archive that expands too much is refused."""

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
MEMORY = 2 << 30  # while it is open
BROKEN = (zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError, EOFError, OSError, ValueError,
          NotImplementedError, RecursionError, IndexError, KeyError)
Files = list[tuple[str, Callable[[int], bytes]]]  # names, and functions that read the files


class Member(NamedTuple):
    """A file of a folder or of an archive."""

    name: str  # with the folders that it is in
    path: str  # the same for people, from where they are
    read: Callable[[int], bytes]  # read(n) returns its first n bytes


class CannotOpen(Exception):
    """An archive can't be opened. The text is the kind of its message in words/."""


@contextlib.contextmanager
def opened(packed: Member) -> Iterator[list[Member]]:
    """The files in an archive. Opening the archive or reading a file may raise CannotOpen."""
    before = resource.getrlimit(resource.RLIMIT_AS)
    resource.setrlimit(resource.RLIMIT_AS, (MEMORY if before[1] < 0 else min(MEMORY, before[1]), before[1]))
    try:
        data = packed.read(MOST + 1)
        if len(data) > MOST:
            raise CannotOpen("archive-big")
        look = _in_zip if begins_as(data[:1 << 10]) in ("zip", "office") else _in_tar
        # A single file that is compressed has the name of the archive.
        alone = os.path.splitext(os.path.basename(packed.name))[0]
        yield [Member(name or alone, f"{packed.path}/{name}".rstrip("/"), read)
               for name, read in look(io.BytesIO(data))]
    except RuntimeError as error:  # zipfile raises this if a password is needed
        raise CannotOpen("archive-password" if "password" in str(error) else "archive-broken") from None
    except MemoryError:
        raise CannotOpen("archive-big") from None
    except BROKEN:
        raise CannotOpen("archive-broken") from None
    finally:
        resource.setrlimit(resource.RLIMIT_AS, before)


def _in_zip(file: IO[bytes]) -> Files:
    archive = zipfile.ZipFile(file)  # pylint: disable=consider-using-with
    members = archive.infolist()
    if len(members) > MEMBERS:
        raise CannotOpen("archive-big")

    def read(member: zipfile.ZipInfo, most: int) -> bytes:
        with archive.open(member) as one:
            return one.read(most)
    return [(member.filename, functools.partial(read, member)) for member in members if not member.is_dir()]


def _in_tar(file: IO[bytes]) -> Files:
    """The files in a tar file, or a single compressed file."""
    try:
        archive = tarfile.open(fileobj=file, mode="r:*")  # pylint: disable=consider-using-with
    except tarfile.ReadError:
        return [("", functools.partial(_unpacked, file))]
    members: list[tarfile.TarInfo] = []
    for member in archive:
        if archive.offset > MOST or len(members) > MEMBERS:
            raise CannotOpen("archive-big")
        if member.isreg():
            members.append(member)

    def read(member: tarfile.TarInfo, most: int) -> bytes:
        one = archive.extractfile(member)
        return one.read(most) if one else b""
    return [(member.name, functools.partial(read, member)) for member in members]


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
