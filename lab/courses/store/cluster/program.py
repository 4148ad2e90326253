# SPDX-License-Identifier: Apache-2.0
"""The library with the student's store.c and figure2.c: how it is built, and how it is called."""

import ctypes
import re
from collections.abc import Callable, Iterable
from ctypes import c_char_p, c_size_t, c_void_p
from pathlib import Path
from typing import Any

from lab.base.layout import file_name
from lab.courses.figure2.cluster import compiler
from lab.courses.figure2.cluster.c_raft import CRaft
from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.hints import NullHost
from lab.courses.figure2.cluster.interface import State

from .data import DataTable, from_c
from .header import FUNCTIONS, PART_OF

COURSE = Path(__file__).resolve().parent.parent
TOP = compiler.COMPILE.parents[2]
INCLUDES = [f"-I{COURSE}", f"-I{TOP}"]
GIVEN_FILES = [COURSE / "cluster/adapter.c", COURSE / "tester/config.c"]
HEADERS = "store.h figure2.h"
PASSED_ON = re.compile(r"raft_(?!tick$|kill$|.*_answered$)")


def compiled(source: str, code: str, exports: str) -> str:
    """Compiles a file without threads to the object `code`, and returns that name."""
    script = ["sh", str(compiler.COMPILE), source, code, HEADERS, exports]
    compiler.run(source, *script, *compiler.cc(), *INCLUDES)
    return code


def build(library: str, store: str, raft: str) -> None:
    """As in the tests, both files may use the same name for different things."""
    store_exports = " ".join(name for name in PART_OF if not name.startswith("raft_"))
    objects: list[str | Path] = [compiled(store, f"{library}.store.o", store_exports)]
    if compiler.has_threads(raft):
        objects += compiler.compile_with_threads(raft, f"{library}.raft.o", *INCLUDES)
    else:
        objects.append(compiled(raft, f"{library}.raft.o", "raft_*"))
    wrap = "-Wl,--wrap=raft_get_state,--wrap=raft_start,--wrap=raft_snapshot"
    # Only the student's code has lines, so a crash shows no frame of ours.
    compiler.link(store, library, "-g0", wrap, *INCLUDES, *objects, *GIVEN_FILES)


def first_missing(library: ctypes.CDLL, parts: Iterable[str]) -> tuple[str, ...]:
    """The message about the first function of these parts that is not written, or else ()."""
    for part in parts:
        for name in FUNCTIONS[part].split():
            # The runtime for threads has all of Raft's functions, and calls the student's.
            is_passed_on = hasattr(library, "student_text") and PASSED_ON.match(name)
            if not hasattr(library, f"student_{name}" if is_passed_on else name):
                return "raft-lacks" if name.startswith("raft_") else "store-lacks", name, part
    return ()


def shown(text: bytes) -> str:
    """A key or a value, on one line and without control characters."""
    return file_name(text.decode(errors="surrogateescape"))


def refuse_config(value: bytes) -> None:
    raise Fault("bad-config", shown(value))


class Program(CRaft):
    def __init__(self, path: str) -> None:
        super().__init__(path)
        self.data = DataTable()
        self.provide("data_of", lambda at: self.data.add(from_c(at)), c_size_t, returns=c_size_t)
        self.provide("data_bytes", self.data.address_of, c_size_t, returns=c_size_t)
        self.provide("config_refuse", refuse_config, c_char_p)

    def attach_without_raft(self) -> None:
        self.attach(NullHost(), State(), [])

    def provide(
        self, name: str, function: Callable[..., Any], *types: Any, returns: Any = None
    ) -> None:
        """Sets a callback of adapter.c."""
        callback = self.callback(function, *types, returns=returns)
        c_void_p.in_dll(self.library, f"host_{name}").value = callback.value

    def call(self, name: str, *arguments: object, returns: Any = None) -> Any:
        if not hasattr(self.library, name):
            raise Fault("store-lacks", name, PART_OF[name])
        return super().call(name, *arguments, returns=returns)

    def new(self, kind: str, *arguments: object) -> c_void_p:
        """Calls KIND_make()."""
        return c_void_p(self.call(f"{kind}_make", *arguments, returns=c_void_p))
