# SPDX-License-Identifier: Apache-2.0
"""Compiles a student's file so that no annotation can fail, in any version of Python.

Python 3.14 evaluates an annotation only on request, so a method can name its own class. Older
versions raise a NameError. Here, an annotation that can't be evaluated becomes a string.
`from __future__ import annotations` would do that to all of them, and break code that reads one."""

import ast
import importlib.util
import re
from collections.abc import Callable
from types import CodeType


def _evaluated(annotation: Callable[[], object], text: str) -> object:
    try:
        value = annotation()
    except Exception:
        return text
    # In Python 3.10, a NamedTuple refuses an annotation such as [int].
    return text if isinstance(value, list | tuple | dict | set) else value


HELPER = "__annotation__"
NAMES = {HELPER: _evaluated}  # the compiled code needs them, as globals or built-in names


def _guarded(annotation: ast.expr) -> ast.expr:
    text = ast.unparse(annotation)
    call = ast.parse(f"{HELPER}(lambda: ({text}), {text!r})", mode="eval").body
    for node in ast.walk(call):
        ast.copy_location(node, annotation)
    return call


def _has_only_strings(tree: ast.Module) -> bool:
    for node in tree.body:
        if not isinstance(node, ast.ImportFrom) or node.module != "__future__":
            continue
        if any(alias.name == "annotations" for alias in node.names):
            return True
    return False


def decodable(source: bytes) -> bytes:
    """Python refuses a byte of a code page, even in a comment. Each such byte becomes the character
    with its number, so strings that differ still do."""
    try:
        importlib.util.decode_source(source)
    except (SyntaxError, UnicodeError):
        text = source.decode(errors="surrogateescape")
        return re.sub("[\udc80-\udcff]", lambda byte: chr(ord(byte[0]) - 0xDC00), text).encode()
    return source


def compiled(source: bytes, path: str) -> CodeType:
    """As compile(), with the same exceptions."""
    tree = ast.parse(decodable(source), path)
    nodes = [] if _has_only_strings(tree) else list(ast.walk(tree))
    for node in nodes:
        for field in ("annotation", "returns"):
            annotation = getattr(node, field, None)
            if annotation and not _is_safe(annotation):
                setattr(node, field, _guarded(annotation))
    return compile(tree, path, "exec", dont_inherit=True)


def _is_safe(annotation: ast.expr) -> bool:
    """Whether an annotation can stay as it is. Most are None or int."""
    if isinstance(annotation, ast.Name):
        return annotation.id in ("int", "bool", "str")
    return isinstance(annotation, ast.Constant | ast.Starred)
