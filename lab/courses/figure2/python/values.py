# SPDX-License-Identifier: Apache-2.0
"""Short texts for the values of a student's program.

Nothing here runs the student's code: a __repr__ or a property may fail, or change the run."""

import enum
import functools
import gc
import operator
from array import array
from collections import deque
from types import FunctionType, MemberDescriptorType, MethodType, SimpleNamespace
from typing import Any

import raftlab
from server_globals import NAME

SCALARS = (bool, int, float, str, bytes, type(None))
BRACKETS: dict[Any, str] = {
    list: "[]",
    dict: "{}",
    tuple: "()",
    set: "{}",
    frozenset: "{}",
    deque: "[]",
    array: "[]",
    bytearray: "[]",
}
MAX_ITEMS = 8  # a list by server has so many
LAST_ITEMS = 3  # of a longer container
MAX_WATCHED_ITEMS = 20000
MAX_DEPTH = 3
MAX_STRING_CHARACTERS = 30
MAX_CHARACTERS = 200


@functools.cache
def base_of(kind: Any) -> Any:
    """The enum, scalar or container that a class derives from, or None."""
    return next((base for base in (enum.Enum, *SCALARS, *BRACKETS) if base in kind.__mro__), None)


@functools.cache
def is_own(kind: Any) -> bool:
    """Whether the objects of a class have attributes that the student has chosen."""
    if kind is SimpleNamespace:
        return True
    is_plain = base_of(kind) in (None, list, dict, deque) and type not in kind.__mro__
    return kind.__module__ == NAME and is_plain


@functools.cache
def _slots_of(kind: Any) -> list[MemberDescriptorType]:
    classes = [base for base in kind.__mro__ if "__slots__" in vars(base)]
    members = [member for base in classes for member in vars(base).values()]
    slots = [member for member in members if type(member) is MemberDescriptorType]
    order = list(getattr(kind, "__dataclass_fields__", ())) + [slot.__name__ for slot in slots]
    return sorted(slots, key=lambda slot: order.index(slot.__name__))


def attributes_of(value: object) -> dict[str, Any]:
    """For an object without slots, this is its own __dict__."""
    kind: Any = type(value)
    attributes = object.__getattribute__(value, "__dict__") if kind.__dictoffset__ else {}
    if _slots_of(kind):
        attributes = dict(attributes)
    for slot in _slots_of(kind):
        try:
            attributes[slot.__name__] = slot.__get__(value)
        except AttributeError:
            continue  # it has no value yet
    return attributes


class Contents:
    """Notices quickly if one of these objects gets another item or attribute."""

    def __init__(self, holders: list[Any]) -> None:
        self.holders = holders
        self.referents = gc.get_referents(*holders)

    def have_changed(self) -> bool:
        now = gc.get_referents(*self.holders)
        return len(now) != len(self.referents) or any(map(operator.is_not, now, self.referents))


class Description:
    """The text of a value at this moment."""

    def __init__(self, value: object) -> None:
        self.value = value
        self.holders: list[object] = []  # the containers and objects that the text is made from
        self.is_partial = False  # the value can change while its text stays the same
        self.is_opaque = False  # it can change while the contents of its holders stay the same
        self.text = self._text(value, MAX_DEPTH)
        if len(self.text) > MAX_CHARACTERS:
            half = MAX_CHARACTERS // 2
            self.text = f"{self.text[:half]} ... {self.text[-half:]}"
            self.is_partial = True

    def _text(self, value: Any, depth: int) -> str:
        kind: Any = type(value)
        base = base_of(kind)
        if base is enum.Enum:
            return str(attributes_of(value).get("_name_"))
        if base in SCALARS:
            return _scalar_text(value, base)
        if kind is MethodType:
            return self._text(value.__func__, depth)
        if kind is FunctionType or type in kind.__mro__:
            return value.__name__
        has_our_repr = kind.__module__ == "host" and "__repr__" in vars(kind.__base__)
        if kind is range or has_our_repr:
            return repr(value)
        if depth > 0 and base:
            return self._container_text(value, base, depth - 1)
        has_fields = is_own(kind) or kind.__module__ == "raftlab"
        if depth > 0 and has_fields and kind.__name__ != "Raft":
            return self._object_text(value, depth - 1)
        return f"<{kind.__name__}>"

    def _object_text(self, value: object, depth: int) -> str:
        attributes = attributes_of(value)
        self.holders += [value, attributes]
        texts = [f"{name}={self._text(item, depth)}" for name, item in attributes.items()]
        return f"{type(value).__name__}({', '.join(texts)})"

    def _container_text(self, value: Any, base: Any, depth: int) -> str:
        opening, closing = tuple(BRACKETS[base])
        length = base.__len__(value)
        if length > MAX_WATCHED_ITEMS:
            self.is_opaque = True
            return f"{opening}len {length}{closing}"
        if base in (array, bytearray):
            self.is_opaque = True
        self.holders.append(value)
        items = list(dict.items(value) if base is dict else base.__iter__(value))

        texts = []
        if set(map(type, items)) - {type(None)} == {raftlab.Entry}:
            self.is_partial = True
            return f"{opening}len {length}, terms {self._terms_text(items)}{closing}"
        if length == 0 and base is set:
            return "set()"
        if length > MAX_ITEMS:
            self.is_partial = True
            texts.append(f"len {length}: ...")
            items = items[-LAST_ITEMS:]
        for item in items:
            parts = item if base is dict else [item]
            texts.append(": ".join(self._text(part, depth) for part in parts))
        return opening + ", ".join(texts) + closing

    def _terms_text(self, entries: list[Any]) -> str:
        terms = [self._text(entry and entry.term, 0) for entry in entries[-MAX_ITEMS:]]
        start = "... " if len(entries) > MAX_ITEMS else ""
        return start + " ".join(terms)


def _scalar_text(value: Any, base: Any) -> str:
    if base is int and int.bit_length(value) > 64:
        return f"~2**{int.bit_length(value) - 1}"  # repr() refuses a huge int
    if base in (str, bytes) and base.__len__(value) > MAX_STRING_CHARACTERS:
        return repr(base.__getitem__(value, slice(MAX_STRING_CHARACTERS))) + "..."
    return base.__repr__(value)
