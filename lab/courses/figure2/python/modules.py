# SPDX-License-Identifier: Apache-2.0
"""Loads the modules that a student's file can import. A run can't read their files."""

# ruff: noqa: F401
import __future__

import abc
import array
import bisect
import collections.abc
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

import raftlab

# The modules above. The docstring of raftlab.py has the same list.
ALLOWED = {name for name, value in globals().copy().items() if isinstance(value, types.ModuleType)}
ALLOWED.add("collections.abc")


def load_indirect() -> None:
    """Loads the modules that those import on first use."""
    import ast
    import difflib
    import encodings.unicode_escape
    import tokenize
    import unicodedata
    import weakref

    with contextlib.suppress(ImportError):  # from Python 3.13 on
        import _colorize
        import _suggestions
    with contextlib.suppress(ImportError):  # from Python 3.14 on
        import annotationlib
