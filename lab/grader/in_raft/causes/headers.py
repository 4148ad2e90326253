# SPDX-License-Identifier: Apache-2.0
"""The functions, constants and structs that the headers of raft/ declare."""

import functools
import re
from pathlib import Path

from lab.grader.steps import TOP

FILES = ("raft.h", "raft_internal.h", "tracker/*.h", "quorum/*.h")


@functools.cache
def _text() -> str:
    texts = []
    for pattern in FILES:
        for path in sorted(Path(TOP, "raft").glob(pattern)):
            texts.append(path.read_text(encoding="utf-8", errors="replace"))
    return re.sub(r"/\*.*?\*/", "", "\n".join(texts), flags=re.S)


@functools.cache
def functions() -> dict[str, list[str]]:
    """The parameters of each function, such as "struct raft *r"."""
    found = {}
    for name, parameters in re.findall(r"^\w[\w *]*[ *]([a-z]\w+)\(([^()]*)\)", _text(), re.M):
        found[name] = [" ".join(one.split()) for one in parameters.split(",")]
    return found


@functools.cache
def functions_returning_bool() -> set[str]:
    return set(re.findall(r"^(?:static inline )?bool (\w+)\(", _text(), re.M))


def prototype(function: str) -> str:
    parameters = ", ".join(functions()[function])
    return f"{function}({parameters})"


def example_call(function: str) -> str:
    """A call with the names of the parameters, such as "raft_reset(r, term)"."""
    names = ", ".join(re.split("[ *]", one)[-1] for one in functions()[function])
    return f"{function}({names})"


@functools.cache
def constants() -> list[str]:
    return sorted(set(re.findall(r"\b[A-Z]+_[A-Z_]+\b", _text())))


@functools.cache
def structs() -> dict[str, list[str]]:
    """The fields of each struct."""
    found = {}
    for name, body in re.findall(r"^struct (\w+) \{(.*?)^\}", _text(), re.M | re.S):
        plain = re.sub(r"\(\*(\w+)\)\([^()]*\)", r"\1", body)  # pointers to functions
        found[name] = re.findall(r"(\w+)(?:\[\w+\])?[;,]", plain)
    return found
