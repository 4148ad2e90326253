# SPDX-License-Identifier: Apache-2.0
"""Keeps the bytecode of the lab's modules below build/. Compiling them takes a fifth of a check.

PYTHONPYCACHEPREFIX would also hide the bytecode that comes with Python's own library."""

import os
import sys
from importlib.machinery import FileFinder, SourceFileLoader
from types import CodeType


def keep_in(cache: str, folder: str) -> None:
    """From now on, the modules below a folder have their bytecode in the cache."""

    class Loader(SourceFileLoader):
        def get_code(self, fullname: str) -> CodeType | None:
            before = (sys.pycache_prefix, sys.dont_write_bytecode)
            sys.pycache_prefix = cache
            sys.dont_write_bytecode = False
            try:
                return super().get_code(fullname)
            finally:
                sys.pycache_prefix, sys.dont_write_bytecode = before

    def finder_for(path: str) -> FileFinder:
        if not path.startswith(folder + os.sep) or not os.path.isdir(path):
            raise ImportError(path)
        return FileFinder(path, (Loader, [".py"]))

    sys.path_hooks.insert(0, finder_for)
