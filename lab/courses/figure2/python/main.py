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

import annotations
import newer_features
import words

COMPILE_ERRORS = (SyntaxError, ValueError, OSError, RecursionError, MemoryError)


def load_interface() -> ModuleType:
    course = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    spec = importlib.util.spec_from_file_location("raftlab", os.path.join(course, "raftlab.py"))
    assert spec and spec.loader
    module = importlib.util.module_from_spec(spec)
    sys.modules["raftlab"] = module
    spec.loader.exec_module(module)
    return module


def compiled(source: bytes, path: str) -> CodeType:
    """Compiles the file, and keeps its lines for tracebacks: a run can't read files."""
    code = annotations.compiled(source, path)
    lines = [line.decode("utf-8-sig", "replace") + "\n" for line in source.splitlines()]
    linecache.cache[path] = (len(source), None, lines, path)
    return code


def report_not_compiled(path: str, error: BaseException) -> str:
    lines = traceback.format_exception_only(type(error), error)
    return words.say("not-compiled", file=path, error=error) + "\n" + "".join(lines)


def report_lookalikes(path: str) -> str:
    """The lab is not on sys.path."""
    import runpy  # only here, so that runs don't load this module

    module = os.path.join(os.path.dirname(__file__), "../../../base/lookalikes.py")
    return str(runpy.run_path(module)["report"](path, words.language()))


def drop_logging() -> None:
    """--table shows no output, so forgotten logging should cost no time."""
    warnings.simplefilter("ignore")
    logging.disable()


def warn_of_newer_features(source: bytes, path: str) -> None:
    ctypes.CDLL(None).fflush(None)  # the warnings come last, where they stay on the screen
    warnings.simplefilter("ignore")  # the parser has printed its own before
    for finding in newer_features.find(annotations.decodable(source)):
        warning = words.say("warning", file=path, line=finding.line, text=finding.text())
        print(warning, file=sys.stderr)


def main(library: str, path: str, *command: str) -> int:
    # Python's own handling of these signals does not work while the tester's main() runs.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    if "--table" in command:
        drop_logging()

    try:
        with open(path, "rb") as file:
            source = file.read()
        code = compiled(source, path)
    except COMPILE_ERRORS as error:
        sys.stderr.write(report_not_compiled(path, error) + report_lookalikes(path))
        return 2

    if "--list" in command:  # the grader reads these warnings, and the tester will not return
        warn_of_newer_features(source, path)

    interface = load_interface()
    import host  # it needs the interface

    if any(word.startswith("--debug") for word in command):
        # During a run, pdb's memory would count as the servers', and change the choice of cases.
        importlib.import_module("debugger")

    tester = host.Tester(code)
    argv = (ctypes.c_char_p * (len(command) + 1))(*map(os.fsencode, command))
    python_main = ctypes.PyDLL(os.path.abspath(library)).python_main
    gc.freeze()  # otherwise a collection in a run would copy all inherited pages
    status = python_main(
        ctypes.py_object(tester), ctypes.py_object(interface), os.fsencode(path), len(command), argv
    )
    if "--table" not in command:
        warn_of_newer_features(source, path)
    return status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
