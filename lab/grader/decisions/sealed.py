# SPDX-License-Identifier: Apache-2.0
"""Packs a set of files into one. A handout has the reasons, and the C of the check and of the
server, in this form: they contain our rules and the answers of other courses. The seal keeps them
from a casual search. It is no secret."""

import json
import zlib
from pathlib import Path

Files = dict[str, bytes]  # by their paths from the top of the tree

CHECKER = "checker.sealed"
SERVER = "server.sealed"
REASONS = "reasons.sealed"
MAGIC = b"RaftLab sealed files\n"


class Damaged(Exception):
    """A sealed file can't be read. The text is its path."""


def seal(files: Files) -> bytes:
    """The same files always give the same bytes."""
    texts = {name: data.decode("latin-1") for name, data in files.items()}
    return MAGIC + zlib.compress(json.dumps(texts, sort_keys=True).encode())


def unseal(path: Path) -> Files:
    try:
        texts = json.loads(zlib.decompress(path.read_bytes().removeprefix(MAGIC)))
    except (OSError, zlib.error, ValueError) as error:
        raise Damaged(str(path)) from error
    return {name: text.encode("latin-1") for name, text in texts.items()}


def write_out(files: Files, folder: Path) -> None:
    for name, data in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
