# SPDX-License-Identifier: Apache-2.0
"""The global variables of one server: a module of its own, in which the student's file has run.

In a cluster, each start of a server runs the file again. But the tests of one server start more
than a million servers, and defining one dataclass takes longer than a whole case. So these tests
put the initial values back instead, as lab/tester/statics.h does for C."""

import copy
import functools
import gc
import sys
from array import array
from collections import OrderedDict, deque
from types import (
    CellType,
    CodeType,
    FunctionType,
    MappingProxyType,
    MemberDescriptorType,
    MethodType,
    ModuleType,
)
from typing import Any

NAME = "figure2"
CONTAINERS = (dict, list, set, deque, bytearray, array)
BUILT_IN_CONTAINERS = (OrderedDict, *CONTAINERS)  # an OrderedDict keeps its order beside the dict
# These never change, but may refer to objects that do.
WRAPPERS = (tuple, frozenset, property, staticmethod, classmethod, MethodType, MappingProxyType)
CACHED_FUNCTION = type(functools.cache(len))
# Objects of the classes of these modules hold no state of a server, except for the kinds above.
STATELESS_MODULES = (
    "__future__ _abc _thread annotationlib builtins collections.abc dataclasses enum host "
    "logging operator random re typing"
)
STATELESS = set(STATELESS_MODULES.split())
STATELESS_CLASSES = ("GenericAlias", "UnionType", "_tuplegetter")
UNSET = object()  # stands for a slot without a value


class Slots:
    """A view of an object's __slots__, as vars() is for other attributes. It is equal to a list of
    their current values. It bypasses the object's own methods."""

    def __init__(self, owner: object) -> None:
        self.owner = owner
        self.members: list[MemberDescriptorType] = []
        for kind in filter(_declares_slots, type(owner).__mro__):
            for member in vars(kind).values():
                if isinstance(member, MemberDescriptorType) and member.__objclass__ is kind:
                    self.members.append(member)

    def __eq__(self, values: object) -> bool:
        return self.values() == values

    def values(self) -> list[object]:
        values = []
        for member in self.members:
            try:
                values.append(member.__get__(self.owner))
            except AttributeError:
                values.append(UNSET)
        return values

    def restore(self, values: list[object]) -> None:
        for member, value in zip(self.members, values, strict=True):
            member.__set__(self.owner, value)
            if value is UNSET:
                member.__delete__(self.owner)


class Items:
    """A view of the items in an object of the student's own subclass of a container. It is equal to
    a list of the current items. It bypasses the subclass's methods, which may do anything."""

    def __init__(self, owner: Any) -> None:
        self.owner = owner
        self.base: Any = next(kind for kind in BUILT_IN_CONTAINERS if isinstance(owner, kind))

    def __eq__(self, values: object) -> bool:
        return self.values() == values

    def values(self) -> list[Any]:
        if isinstance(self.owner, dict):
            return list(self.base.items(self.owner))
        return list(self.base.__iter__(self.owner))

    def restore(self, values: list[Any]) -> None:
        if self.base is array:
            array.__delitem__(self.owner, slice(None))
        else:
            self.base.clear(self.owner)

        if isinstance(self.owner, dict):
            for key, value in values:
                self.base.__setitem__(self.owner, key, value)
        elif self.base is set:
            set.update(self.owner, values)
        else:
            self.base.extend(self.owner, values)


class Globals:
    """Runs the file, and notes the values of all mutable objects that it leaves behind."""

    def __init__(self, code: CodeType, builtins: dict[str, Any]) -> None:
        module = ModuleType(NAME)
        self.names = vars(module)
        self.names.update(__builtins__=builtins, __file__=code.co_filename)
        sys.modules[NAME] = module  # dataclasses and enum look for it
        exec(code, self.names)

        self.can_reset = True  # False: an object has a state that we can't copy
        self.classes: list[type] = []
        self.instances: list[object] = []
        self.caches: list[Any] = []
        # Invariant: these three lists are parallel. The state of a class is its vars().
        self.owners: list[Any] = []
        self.states: list[Any] = []
        self.initial: list[Any] = []

        seen: dict[int, object] = {id(one): one for one in (builtins, sys.stdout, sys.stderr)}
        waiting: list[object] = [self.names]
        while waiting:
            value = waiting.pop()
            if id(value) not in seen:
                seen[id(value)] = value
                waiting += self._scan(value)

        for own in self.classes:
            self._make_hash_repeatable(own)
            self._note(own, vars(own), dict(vars(own)))

    def reset(self) -> None:
        """Puts the initial values back. Requires: can_reset."""
        for cache in self.caches:
            cache.cache_clear()
        if self.states == self.initial:
            return
        for owner, state, initial in zip(self.owners, self.states, self.initial, strict=True):
            if state != initial:
                _restore(owner, initial)

    def _note(self, owner: object, state: object, initial: object) -> None:
        self.owners.append(owner)
        self.states.append(state)
        self.initial.append(initial)

    def _scan(self, value: Any) -> list[Any]:
        """Notes the state of an object. Returns: the objects that it refers to."""
        if isinstance(value, FunctionType):
            return self._scan_function(value)
        if isinstance(value, type):
            if value.__module__ != NAME:
                return []
            self.classes.append(value)
            return [*vars(value).values(), *value.__bases__, type(value)]
        if isinstance(value, CellType):
            content = gc.get_referents(value)
            self._note(value, value, CellType(*content))
            return content
        if isinstance(value, CACHED_FUNCTION):
            self.caches.append(value)
            return [value.__wrapped__]
        return self._scan_instance(value)

    def _scan_function(self, function: FunctionType) -> list[Any]:
        if function.__module__ != NAME:
            return []
        defaults = [function.__defaults__, function.__kwdefaults__]
        return [vars(function), function.__closure__, *defaults]

    def _scan_instance(self, value: Any) -> list[Any]:
        kind = type(value)
        if isinstance(value, CONTAINERS):
            if kind.__module__ != NAME:
                self._note(value, value, copy.copy(value))
                return gc.get_referents(value)
            return self._scan_own_container(value)
        if hasattr(kind, "__next__"):
            self.can_reset = False
        is_stateless = kind.__module__ in STATELESS or kind.__name__ in STATELESS_CLASSES
        if is_stateless and not isinstance(value, WRAPPERS):
            return []

        self.instances.append(value)
        parameters = getattr(kind, "__dataclass_params__", None)
        is_frozen = isinstance(value, WRAPPERS) or getattr(parameters, "frozen", False)
        attributes = getattr(value, "__dict__", None)
        if not is_frozen:
            slots = Slots(value)
            if slots.members:
                self._note(slots, slots, slots.values())
            if attributes is None and any(map(_hides_state, kind.__mro__)):
                self.can_reset = False
        return [attributes, *gc.get_referents(value)]

    def _scan_own_container(self, value: Any) -> list[Any]:
        """An object of the student's own subclass of a container."""
        items = Items(value)
        self._note(items, items, items.values())
        slots = Slots(value)
        if slots.members:
            self._note(slots, slots, slots.values())
        self.instances.append(value)
        return [getattr(value, "__dict__", None), *gc.get_referents(value)]

    def _make_hash_repeatable(self, own: Any) -> None:
        """The default hash is an address, so the order of a set would differ between runs."""
        if own.__hash__ is not object.__hash__ or issubclass(own, type):
            return
        if any(own in type(value).__mro__ for value in self.instances):
            return  # that object may be in a set already
        for other in self.classes:
            if len(other.__bases__) > 1 and own in other.__mro__[1:]:
                return  # a mixin must not hide the hash of another base class
        own.__hash__ = _same_hash


def _declares_slots(kind: type) -> bool:
    return "__slots__" in vars(kind)


def _hides_state(kind: type) -> bool:
    """Whether a class without a __dict__ may have state in C."""
    return not _declares_slots(kind) and kind.__module__ not in STATELESS


def _same_hash(_self: object) -> int:
    return 0


def _restore(owner: Any, initial: Any) -> None:
    if isinstance(owner, type):
        for name in vars(owner).keys() - initial.keys():
            type.__delattr__(owner, name)
        for name, value in initial.items():
            if name not in vars(owner) or vars(owner)[name] is not value:
                type.__setattr__(owner, name, value)
    elif isinstance(owner, CellType):
        del owner.cell_contents
        for content in gc.get_referents(initial):
            owner.cell_contents = content
    elif isinstance(owner, Slots | Items):
        owner.restore(initial)
    elif isinstance(owner, array):
        owner[:] = initial
    elif isinstance(owner, dict | set):
        owner.clear()
        owner.update(initial)
    else:
        owner.clear()
        owner.extend(initial)
