# SPDX-License-Identifier: Apache-2.0
"""Replaces the grader's thread pools in a page."""

import concurrent.futures
import functools
from types import SimpleNamespace
from typing import Any


class OneByOne(concurrent.futures.Executor):
    """An executor without threads. It runs a call when the result is requested."""

    def __init__(self, _workers: int = 1):
        pass

    def submit(self, call: Any, /, *args: Any, **options: Any) -> Any:
        return SimpleNamespace(result=functools.cache(lambda: call(*args, **options)))

    def map(self, fn: Any, *iterables: Any, timeout: Any = None, chunksize: int = 1) -> Any:
        return map(fn, *iterables)
