# SPDX-License-Identifier: Apache-2.0
"""Does the work of ../python/main.py in a web page.

The page's own Python only imports this module. Its functions run in a sandbox, which starts with a
copy of that Python's memory (lab/pages/site/page/python/sandbox.js)."""

import gc
import itertools
import json
import os
import sys
import warnings

import main
import newer_features
import words

main.load_interface()

import host  # noqa: E402 (it needs the interface)

PATH = "figure2.py"
_ENDLESS = (
    range(1),
    range(1 << 64),
    itertools.count(),
    itertools.cycle(""),
    itertools.repeat(0),
    iter(int, 1),
)
ENDLESS_ITERATORS = tuple(type(iter(one)) for one in _ENDLESS)  # for watch.c

_tester: host.Tester | None = None


def _note(severity: str, line: int, message: object) -> dict[str, object]:
    return {"file": PATH, "line": line, "column": 1, "severity": severity, "message": str(message)}


def _refusal(error: BaseException) -> dict[str, object]:
    line = getattr(error, "lineno", None) or 1
    note = _note("error", line, getattr(error, "msg", error))
    return {"error": main.report_not_compiled(PATH, error), "notes": [note], "too_new": []}


def _compile(source: bytes) -> dict[str, object]:
    global _tester
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        try:
            code = main.compiled(source, PATH)
        except main.COMPILE_ERRORS as error:
            return _refusal(error)
        notes = [_note("warning", one.lineno, one.message) for one in caught]
        too_new = [_note("warning", one.line, one.text()) for one in newer_features.find(source)]

    host.RESERVE_BYTES = 1  # the sandbox has a reserve, which no run has to copy
    _tester = host.Tester(code)
    return {"error": "", "notes": notes, "too_new": too_new}


def load(lang: str, size: int, is_too_deep: bool) -> None:
    """Compiles the file, which is standard input, and prints the messages about it as JSON.
    is_too_deep: the first try has overflowed the browser's stack."""
    os.environ["RAFTLAB_LANG"] = lang
    words.WORDS["no-debugger"] = words.WORDS["no-debugger-in-page"]
    sys.meta_path.clear()  # a sandbox has no files
    if is_too_deep:
        messages = _refusal(RecursionError(words.say("too-deep")))
    else:
        messages = _compile(os.read(0, size))
    os.write(1, json.dumps(messages).encode())

    # A grader has 64 bits, and refuses sys.maxsize in a message.
    sys.maxsize = (1 << 63) - 1
    gc.freeze()


def begin(is_table: bool) -> host.Tester:
    """Runs before the tester's main()."""
    assert _tester
    if is_table:
        main.drop_logging()
    return _tester
