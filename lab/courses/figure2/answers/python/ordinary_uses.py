# SPDX-License-Identifier: Apache-2.0
"""Ordinary uses of each module that a figure2.py can import. Many of them import another module on
first use. python_test.py appends this file to the solution."""

import abc
import array
import bisect
import collections
import contextlib
import copy
import dataclasses
import enum
import functools
import heapq
import itertools
import json
import logging
import math
import operator
import pprint
import random
import re
import statistics
import string
import sys
import textwrap
import traceback
import types
import typing
import warnings


@dataclasses.dataclass(order=True, slots=True)
class Point:
    x: "int" = 0


class Colour(enum.Flag):
    RED = enum.auto()


class Shape(abc.ABC):
    @abc.abstractmethod
    def area(self) -> int: ...


class Pair(typing.NamedTuple):
    first: "list[int]"


@functools.singledispatch
def describe(value: object) -> str:
    return pprint.pformat(value, width=1)


def use_data() -> None:
    numbers = [3, 1, 2]
    print(bisect.bisect(array.array("i", numbers), 2), heapq.nlargest(2, numbers))
    print(collections.Counter(numbers).most_common(1), collections.UserDict(a=1).copy())
    print(list(itertools.accumulate(numbers, operator.add)), math.isqrt(10**20000) > 0)
    print(statistics.median(numbers), statistics.stdev(numbers), statistics.mode(numbers))
    print(random.Random("text").random(), random.Random(b"bytes").sample(numbers, 2))
    print(copy.deepcopy(Point()), dataclasses.asdict(Point()), typing.get_type_hints(Pair))
    print(describe([Point(), types.SimpleNamespace(colour=~Colour.RED)]), Point.__doc__)


def use_text() -> None:
    print(json.loads(json.dumps({"任期": 1}, indent=1).encode()), textwrap.fill("a b", 1))
    print(re.sub(r"\N{DIGIT ONE}", "2", "1"), string.Template("$a").substitute(a=1))
    for encoding in ("ascii", "latin-1", "utf-8-sig", "utf-16-le", "utf-32", "unicode_escape"):
        print("text".encode(encoding).decode(encoding))


def use_diagnostics() -> None:
    print(sys.stdout.isatty(), sys.getsizeof([]), file=sys.stderr, flush=True)
    logging.basicConfig(format="%(asctime)s %(process)d %(threadName)s %(message)s")
    warnings.warn("a warning", stacklevel=1)
    traceback.print_stack()
    with contextlib.suppress(KeyError):
        raise KeyError
    try:
        operator.attrgetter("y")(Point())
    except AttributeError:
        traceback.print_exc()
        logging.getLogger("raft").exception("an error", stack_info=True)


use_data()
use_text()
use_diagnostics()
