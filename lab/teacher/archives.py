# SPDX-License-Identifier: Apache-2.0
"""Reads archives that were handed in: zip and tar, compressed or not, and those that bsdtar can
convert to tar. No member is unpacked to the disk: the relevant files are read into memory. An
archive that expands too much is refused."""

import bz2
import contextlib
import functools
import gzip
import io
import lzma
import os
import re
import resource
import shutil
import signal
import subprocess
import tarfile
import tempfile
import zipfile
import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import IO, Any

from lab.grader.file_types import begins_as

MOST = 256 << 20  # bytes of an archive, and of its content if it is compressed as a whole
MEMBERS = 100_000
# An archive on the disk may hold a class of whole handouts, so its limits grow with its size.
EXPANSION = 10
BYTES_PER_MEMBER = 500
MEMORY = 2 << 30  # bytes of address space while an archive is open
HEAD = 1 << 10  # bytes that are enough to tell zip from tar
BSDTAR_SECONDS = 120  # of processor time
UTF8_FLAG = 1 << 11  # of a member of a zip file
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
        with _limited_memory(), _open(packed) as file, contextlib.ExitStack() as cleanup:
            yield _members(packed, file, cleanup)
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


def _members(packed: Member, file: IO[bytes], cleanup: contextlib.ExitStack) -> list[Member]:
    size = file.seek(0, os.SEEK_END)
    if size > MOST and not packed.is_on_disk:
        raise CannotOpen("archive-big")

    file.seek(0)
    kind = begins_as(packed.read(HEAD))
    if kind in ("zip", "office"):
        files = _in_zip(file, size)
    elif kind == "sealed":
        tar = cleanup.enter_context(_as_tar(file, size))
        files = _in_tar_or_compressed(tar, size)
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


def _most_bytes(size: int) -> int:
    return max(MOST, EXPANSION * size)


@contextlib.contextmanager
def _as_tar(file: IO[bytes], size: int) -> Iterator[IO[bytes]]:
    """Converts rar, 7z or tar.zst to a temporary tar file. bsdtar inherits the memory limit."""
    bsdtar = shutil.which("bsdtar")
    if not bsdtar:
        raise CannotOpen("archive-tool")

    blocks = _most_bytes(size) // 512
    limits = f'ulimit -c 0; ulimit -t {BSDTAR_SECONDS}; ulimit -f {blocks}; exec "$@"'
    # A pipe would not do as the input: 7z has its index at the end.
    # Unlike pax, the format gnutar takes names in any encoding.
    with tempfile.NamedTemporaryFile() as copy, tempfile.TemporaryFile() as tar:
        shutil.copyfileobj(file, copy)
        copy.flush()
        done = subprocess.run(
            ["sh", "-c", limits, "sh", bsdtar, "-cPf", "-", "--format=gnutar", f"@{copy.name}"],
            stdin=subprocess.DEVNULL,
            stdout=tar,
            stderr=subprocess.PIPE,
            env={**os.environ, "LC_ALL": "C.UTF-8"},
            check=False,
        )
        if -done.returncode in (signal.SIGXFSZ, signal.SIGXCPU, signal.SIGKILL):
            raise CannotOpen("archive-big")
        if b"ncrypt" in done.stderr:
            raise CannotOpen("archive-password")
        # Even a warning may mean that a member is incomplete.
        if done.returncode or done.stderr:
            raise CannotOpen("archive-broken")
        tar.seek(0)
        yield tar


def _decoded(name: bytes, default: str) -> str:
    """Decodes a name whose encoding is not declared. macOS writes UTF-8, and Chinese Windows
    GBK."""
    with contextlib.suppress(UnicodeError):
        return name.decode()
    with contextlib.suppress(UnicodeError):
        text = name.decode("gbk")
        # Western accents, if decoded as GBK, become rare characters inside Latin words.
        has_common = not text.encode("gb2312", "ignore").isascii()
        if has_common or re.search(r"(?<![A-Za-z])[^\0-\x7f]{2}", text):
            return text
    return default


def _name_in_zip(member: zipfile.ZipInfo) -> str:
    name = member.filename
    is_unicode = member.flag_bits & UTF8_FLAG or name != member.orig_filename  # by an extra field
    if not is_unicode:
        name = _decoded(name.encode("cp437"), name)
    # Some programs of Windows separate folders by backslashes.
    return name.replace("\\", "/")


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

    return [(_name_in_zip(member), functools.partial(read, member)) for member in members]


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

    most_bytes = _most_bytes(size)
    files: Files = []
    for member in archive:
        if archive.offset > most_bytes or len(files) > _most_members(size):
            raise CannotOpen("archive-big")
        read = functools.partial(_read_from_tar, archive, member)
        name = _decoded(os.fsencode(member.name), member.name)
        if member.isdir():
            files.append((name + "/", read))
        elif member.isreg() or member.islnk() or member.issym():
            files.append((name, read))
    return files


def _read_from_tar(archive: tarfile.TarFile, member: tarfile.TarInfo, most: int) -> bytes:
    if member.issym():
        raise CannotOpen("shortcut")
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
