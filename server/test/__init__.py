# SPDX-License-Identifier: Apache-2.0
"""The tests of whole programs. A suite runs as `python3 -B -m server.test.x_test [NAME...]`.

The suites of .ci/unlinted.txt run by their paths instead. testlib.py and client/test/beside.py add
the top of the tree to sys.path for them. These suites use short names, as in `import testlib`. This
file makes a short name an alias of the full name, so that a module and its state exist only
once."""

import importlib
import importlib.abc
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType

SHORT_NAMES = {
    "client.test": ("beside", "fake_server", "proxy"),
    "server.test": (
        "clients",
        "differential",
        "grpc_test",
        "h2",
        "kill_test",
        "later",
        "ports",
        "records",
        "releases",
        "side_by_side",
        "snapshot_test",
        "testlib",
    ),
}


def full_name(name: str) -> str:
    """Returns: "" unless this is a short name."""
    first, _, _ = name.partition(".")
    for package, names in SHORT_NAMES.items():
        if first in names:
            return f"{package}.{name}"
    return ""


class Aliases(importlib.abc.Loader):
    """An import hook that resolves short names."""

    def find_spec(self, name: str, path: object, target: object = None) -> ModuleSpec | None:
        return ModuleSpec(name, self) if full_name(name) else None

    def exec_module(self, module: ModuleType) -> None:
        sys.modules[module.__name__] = importlib.import_module(full_name(module.__name__))


def install_aliases() -> None:
    # A suite may have imported some modules by their short names already.
    for name in list(filter(full_name, sys.modules)):
        sys.modules[full_name(name)] = sys.modules[name]
    sys.meta_path.insert(0, Aliases())


install_aliases()
