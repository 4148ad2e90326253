# SPDX-License-Identifier: Apache-2.0
"""Runs the courses with their own testers in a page. lab/grader/tested.py gives the verdict, as in the terminal. This
module gives lab/grader/tester.py the functions that compile, link and run. They call JavaScript (page/grader.js), which
Python imports as the module raftlab_host."""

import contextlib
import fnmatch
import json
import pathlib
import re
import subprocess
import tempfile
from typing import Any

from lab.pages.site import in_page  # first, because it replaces the grader's threads
from lab.pages.site.in_page import COURSE, WIDE, host

from lab.grader import tester
from lab.grader import verdict as v
from lab.grader.blanks import encode
from lab.grader.explain import step_lines
from lab.grader.tested import Part
from lab.pages import bundle
from lab.pages.playground import wasm
from lab.toolchain import native

SOURCE = pathlib.Path(COURSE.files[0])
# The tester's flags. Some mistakes are errors in Clang, but must be warnings as with the terminal's compiler.
FLAGS = (*tester.FLAGS, "-fno-caret-diagnostics", "-I.", f"-Ilab/courses/{COURSE.name}", *(
    "-Wno-error=" + name for name in ("implicit-function-declaration", "implicit-int", "int-conversion",
                                      "incompatible-pointer-types", "return-mismatch")))
# Lines that are of use only at a terminal, and the last one.
AT_TERMINAL = re.compile(r"^(?:  (?:timeline|debug|again|时间线|调试|重放)[:：].*|\d+ (?:passed|个通过).*)\n", re.M)
EDGE = "_Alignas(64) char statics_NAME_data[64] = {1}, statics_NAME_zero[64] = {0};"  # as in lab/tester/edges/
LINKING, SYMBOLS, BEGINNERS = "linking", 8, 6  # a section of objects, and parts of it
FUNCTION, DATA, SECTION = 0, 1, 3
WEAK, LOCAL, UNDEFINED, NAMED = 1, 2, 16, 64


class Here:
    """The compiler's last output, and the tests."""

    log = ""
    rows: list[tester.Row] = []


def with_own_names(module: bytes) -> bytes:
    """Hides all of an object's symbols except the course's functions. Raises Early if a function would run by
    itself."""
    begin, end = next((at, end) for _, name, _, at, end in wasm.sections(module) if name == LINKING)
    reader, changed = wasm.Reader(module, begin), bytearray(module)
    reader.leb()
    while reader.at < end:
        kind, size = reader.fixed(1), reader.leb()
        after = reader.at + size
        if kind == BEGINNERS and reader.leb():
            raise tester.Early(".init_array")
        for _ in range(reader.leb() if kind == SYMBOLS else 0):
            at, name = _symbol(reader)
            if name and not any(fnmatch.fnmatchcase(name, own) for own in COURSE.tester.functions):
                changed[at] = changed[at] & ~WEAK | LOCAL
        reader.at = after
    return bytes(changed)


def _symbol(reader: wasm.Reader) -> tuple[int, str]:
    """Returns (the position of a symbol's flags, its name if this object defines it)."""
    kind, at, flags = reader.fixed(1), reader.at, reader.leb()
    defined, name = not flags & UNDEFINED, ""
    if kind not in (DATA, SECTION):
        reader.leb()
    if kind == SECTION:
        reader.leb()
    elif kind == DATA or defined or flags & NAMED:
        size = reader.leb()
        name = reader.data[reader.at:reader.at + size].decode()
        reader.at += size
    for _ in range(3 if kind == DATA and defined else 0):
        reader.leb()
    return at, name if defined else ""


def between_edges(code: str) -> str:
    """The objects to link, one path per line: see lab/tester/statics.h."""
    for edge in ("first", "last"):
        text = EDGE.replace("NAME", edge).encode()
        ok, log = host.clang(json.dumps(["-c", "-o", "out", "-x", "c", "-"]), text, f"{code}.{edge}").to_py()
        assert ok, log
    return f"{code}.first\n{code}\n{code}.last"


# --- in place of what tester.py does with processes ----------------------------------------


def link(source: pathlib.Path, program: pathlib.Path, _tester: tester.Tester, *flags: str) -> str:
    text, to = source.read_bytes(), str(program)
    code = to + ".o"
    options = [*FLAGS, *flags, *host.GIVEN.to_py(), "-c", "-o", "out", "-x", "c", "-"]
    ok, Here.log = host.clang(json.dumps(options), f'#line 1 "{SOURCE}"\n'.encode() + text, code).to_py()
    if ok:
        path = pathlib.Path(code)
        path.write_bytes(with_own_names(path.read_bytes()))
        linked = in_page.link(between_edges(code), to)
        ok, Here.log = linked.ok, Here.log + linked.log
    if not ok:
        raise native.NotBuilt(Here.log)
    host.tester(to, text)
    Here.rows = []
    return Here.log


def run(*command: Any, seconds: float = 0, enough: bytes = b"", **env: str) -> "subprocess.CompletedProcess[str]":
    del seconds, enough
    status, output = host.run_tester(json.dumps([str(word) for word in command[1:]]), env["RAFTLAB_LANG"]).to_py()
    return subprocess.CompletedProcess(command, status, output)


def table(program: pathlib.Path, *arguments: str, lang: str = "en", **_limits: float) -> list[tester.Row]:
    rows = table_of(program, *arguments, lang=lang)
    Here.rows += rows
    return rows


table_of = tester.table
tester.link, tester.run, tester.table = link, run, table  # type: ignore[assignment]
native.make = lambda *_names, **_options: None  # the tester is in the page


# --- what the page asks for -----------------------------------------------------------------


def warm_up() -> None:
    """Runs clang once in advance, because the engine compiles clang's WebAssembly on first use."""
    COURSE.judge({str(SOURCE): f'#include "{COURSE.name}.h"\nstruct raft {{ int me; }};\n'}, str(SOURCE), "en")


def prepare(text: str) -> str:
    """Compiles a text in advance, because it may be checked soon. page/grader.js caches the result. Returns the
    first error, as JSON."""
    with tempfile.TemporaryDirectory(prefix="raftlab.") as scratch:
        source = pathlib.Path(scratch) / SOURCE
        source.write_bytes(encode(text))
        with contextlib.suppress(native.NotBuilt):
            link(source, pathlib.Path(scratch) / "test", COURSE.tester)
    return in_page.first_error(in_page.diagnostics(Here.log, f"({SOURCE})"))


def explanation(row: tester.Row, lang: str) -> dict[str, str]:
    """Replays a run. Returns the tester's report, and the timeline as a page."""
    done = run("", row.test, "--seed", row.seed, RAFTLAB_LANG=lang)
    head, tail = bundle.page()
    recorded = host.timeline() if row.result != "passed" or row.rule else ""
    return {"text": AT_TERMINAL.sub("", done.stdout).strip("\n"), "timeline": recorded and head + recorded + tail}


def tests_of(part: Part, titles: dict[str, str]) -> list[dict[str, Any]]:
    return [{"name": row.test, "title": titles[row.test], "result": row.result, "seed": row.seed, "rule": row.rule,
             "message": row.message} for row in Here.rows if part.has(row.test)]


def of_part(part: Part, found: v.StepVerdict, lang: str) -> dict[str, Any]:
    """A part's result for the page. It describes one test in detail: the first that failed, or else the first.

    `make PART` stops at the first test that lacks a function. So such a part is not written yet, even if a later test
    fails because of a mistake in an earlier part."""
    rows = [row for row in Here.rows if part.has(row.test)]
    bad = next((row for row in rows if row.result != "passed"), None)
    if bad and bad.result == "missing":
        return {"id": part.id, "status": v.EMPTY, "says": [("", bad.message)], "story": None}
    told = bad or next((row for row in rows if row.rule), rows[0] if found.status == v.PASSED else None)
    says = "" if told else "\n".join(step_lines(part, found, lang, columns=WIDE))
    return {"id": part.id, "status": found.status, "says": [("", says)] if says else [],
            "story": explanation(told, lang) if told else None}


def check(text: str, lang: str, _ids: str = "") -> str:
    """The verdict on this file, as JSON."""
    Here.rows, Here.log = [], ""
    found = COURSE.judge({str(SOURCE): text}, str(SOURCE), lang)
    listed = run("", "--list", RAFTLAB_LANG=lang).stdout if Here.rows else ""
    titles = {name: title for _, name, title in (line.split("\t") for line in listed.splitlines())}
    tests = {part.id: tests_of(part, titles) for part in found.table}
    steps = [of_part(part, found.steps[part.id], lang) for part in found.table]
    return json.dumps({"verdict": found.verdict, "seconds": found.seconds, "text": "", "steps": steps, "outside": [],
                       "tests": tests, "compiler": in_page.diagnostics(Here.log, f"({SOURCE})")})
