# SPDX-License-Identifier: Apache-2.0
"""Tests a figure2.py: main.py LIBRARY FILE PROGRAM [ARGUMENT...]

LIBRARY is the tester with its binding (adapter.h). PROGRAM is the command that verdicts print.

This process only compiles the student's file. The tester forks and confines each run, as it does
for C, and the file first runs after that. The student's folder is never on sys.path."""

import ctypes
import gc
import importlib.util
import linecache
import logging
import os
import signal
import sys
import traceback
import warnings
from types import CodeType, ModuleType

import words


def load_interface() -> ModuleType:
    course = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    spec = importlib.util.spec_from_file_location("raftlab", os.path.join(course, "raftlab.py"))
    assert spec and spec.loader
    module = importlib.util.module_from_spec(spec)
    sys.modules["raftlab"] = module
    spec.loader.exec_module(module)
    return module


def compiled(path: str) -> CodeType:
    """Compiles the file, and keeps its lines for tracebacks: a run can't read files."""
    with open(path, "rb") as file:
        source = file.read()
    code = compile(source, path, "exec", dont_inherit=True)
    lines = [line.decode("utf-8-sig", "replace") + "\n" for line in source.splitlines()]
    linecache.cache[path] = (len(source), None, lines, path)
    return code


def main(library: str, path: str, *command: str) -> int:
    # Python's own handling of these signals does not work while the tester's main() runs.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    if "--table" in command:  # it shows no output, so forgotten logging should cost no time
        warnings.simplefilter("ignore")
        logging.disable()

    try:
        code = compiled(path)
    except (SyntaxError, ValueError, OSError, RecursionError, MemoryError) as error:
        print(words.say("not-compiled", file=path, error=error), file=sys.stderr)
        sys.stderr.writelines(traceback.format_exception_only(type(error), error))
        return 2

    interface = load_interface()
    import host  # it needs the interface

    if any(word.startswith("--debug") for word in command):
        # During a run, pdb's memory would count as the servers', and change the choice of cases.
        importlib.import_module("debugger")

    tester = host.Tester(code)
    argv = (ctypes.c_char_p * (len(command) + 1))(*map(os.fsencode, command))
    python_main = ctypes.PyDLL(os.path.abspath(library)).python_main
    gc.freeze()  # otherwise a collection in a run would copy all inherited pages
    return python_main(
        ctypes.py_object(tester), ctypes.py_object(interface), os.fsencode(path), len(command), argv
    )


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
