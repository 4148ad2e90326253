# SPDX-License-Identifier: Apache-2.0
"""`./raftLab_test.sh gdb STEP`: a failing test of a step in gdb, stopped in the blank. A failing test is
recorded from there on (record-gdb.py)."""

import json
import os
import shlex
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from lab.base import editor_tasks, layout, rerun, screen, words
from lab.grader.in_raft.explain import spelled
from lab.grader.steps import RAFT_C
from lab.grader.verdict import EMPTY
from lab.student.in_raft.gdb import debugged

# Scripts that teach gdb about raft, about failed expectations, and how to record a test.
RAFT_SCRIPT = os.path.join("raft", "raft-gdb.py")
FAILURE_SCRIPT = os.path.join("lab", "labkit", "lab-gdb.py")
RECORD_SCRIPT = os.path.join("lab", "student", "in_raft", "gdb", "record-gdb.py")
HIDDEN_SCRIPT = os.path.join("lab", "student", "in_raft", "gdb", "hidden-gdb.py")
HIDDEN_LINES = 2000  # more than any piece of the reference has
# gdb cannot record AVX instructions, nor the xsave of lazy binding. With these settings, glibc uses neither.
RECORDABLE = {"LD_BIND_NOW": "1", "GLIBC_TUNABLES":
              "glibc.cpu.hwcaps=-AVX2,-AVX,-AVX512F,-AVX512VL,-AVX512BW,-AVX_Fast_Unaligned_Load"}
# gdb must not ask about downloads, nor start the program with the user's shell. Its Python needs
# UTF-8 for Chinese messages and paths.
GDB_VARIABLES = {"DEBUGINFOD_URLS": "", "SHELL": "/bin/sh", "LC_ALL": "C.UTF-8", "LANGUAGE": ""}


def choose_test(case, id_):
    """(name of the test to look at, whether it fails): the one that the report explains, or the
    step's first."""
    result = case.result.steps.get(id_)
    if result and result.failures:
        return result.failures[0].test, True
    return case.test_that_runs(id_), False


def explain_hidden(folder: str, lang: str) -> str:
    """Writes the text that gdb shows for each line of the reference. Returns: the command that makes gdb find it."""
    # gdb looks here for every source, so it must not find the grader's copy of raft/raft.c.
    folder = os.path.join(folder, "hidden")
    os.makedirs(folder, exist_ok=True)
    path = os.path.join(folder, "reference")
    with open(path, "w", encoding="utf-8") as file:
        file.write((words.say(lang, "gdb-hidden-line") + "\n") * HIDDEN_LINES)
    os.utime(path, (0, 0))  # or gdb would warn that it is more recent than the program
    return f"set directories {shlex.quote(folder)}"


def tell_hidden(chosen: debugged.Debugged, whole: Any, tell: Callable[..., None]) -> None:
    """Names the steps that are written, but run the reference."""
    for step in chosen.broken:
        tell("gdb-other-broken", name=whole.name(step.id), reason=spelled(step.reason))
    for id_ in chosen.disturbing:
        tell("gdb-other-disturbs", name=whole.name(id_))
    if chosen.omits_outside:
        tell("gdb-outside-omitted")


def breakpoint_of(case: Any, id_: str, first_event: int) -> tuple[str, str]:
    """The first line of a blank, as FILE:LINE, and gdb's command that stops there in the student's code. It skips the
    events before first_event."""
    blank = case.source.blanks[id_]
    line = blank.first if blank.first <= blank.last else blank.ends
    place = f"{blank.file}:{line}"
    bit = 1 << [step.id for step in case.reference.source.table].index(id_)
    condition = f"lab_students_blanks & {bit}"
    if first_event:
        condition += f" && lab_events_begun >= {first_event}"
    return place, f"break {place} if {condition}"


def failing_event(case: Any, id_: str, trace: Callable[[Any, int], None]) -> int:
    """The number of the event in which a long comparison with the reference fails, if the blank
    runs in that event; otherwise 0. trace: the course's function that adds the line trace."""
    step = case.result.steps[id_]
    failure = step.failures[0]
    only_compares = failure.result == "fail" and failure.event and failure.event in failure.expected
    if not only_compares:
        return 0
    trace(case, 1)  # it chooses an event in which the blank runs
    if not step.trace or step.trace["event"] != failure.event:
        return 0
    try:
        return int(json.loads(failure.values[0])["number"])
    except (ValueError, TypeError, LookupError):
        return 0  # the student's code has overwritten the note


def opening_message(status: str, fails: bool) -> str:
    """The key of the message that says which test gdb runs, and why."""
    if fails:
        return "gdb-fails"
    return "gdb-empty" if status == EMPTY else "gdb-passes"


def run_gdb(course, text, reference, lang, id_, build, tell):
    """Builds, looks for a failing test, and starts gdb in the terminal. Returns the Case if there is nothing to run,
    else None. tell: a function that prints a message of words/."""
    with course.case(text, RAFT_C, reference, lang, [id_], build, own_outside=True) as case, \
            course.case(text, RAFT_C, reference, lang, None, build) as whole:
        case.verdict_for_debugging(id_)
        if case.program is None or case.result.steps[id_].diagnostics:
            return case
        name, fails = choose_test(case, id_)
        first_event = failing_event(case, id_, course.trace) if fails else 0
        place, stop = breakpoint_of(case, id_, first_event)
        chosen = debugged.choose(case, whole, id_, name)
        # Only now is it known whether a compile error belongs to another step.
        if not case.plain.result().ok and not chosen.broken and not case.result.other_version:
            case.result.steps[id_].diagnostics = case.plain.result().errors  # the error is outside the steps
            return case
        tell(opening_message(case.result.steps[id_].status, fails), name=case.source.blanks[id_].name, test=name, place=place)
        if fails and (types := case.result.steps[id_].failures[0].types):
            screen.show(types)
        if first_event:
            tell("gdb-skips-events")
        tell_hidden(chosen, whole, tell)
        if editor_tasks.wants_launch():
            for_editor(case, chosen, name, stop, build.top)
            return None
        scripts = [RAFT_SCRIPT, FAILURE_SCRIPT, HIDDEN_SCRIPT] + [RECORD_SCRIPT] * fails
        commands = ["set breakpoint pending on", stop, explain_hidden(case.path(""), lang),
                    *(f"source {os.path.join(build.top, script)}" for script in scripts), "run"]
        settings = for_script(lang, "gdb-record-", ids=[step.id for step in reference.source.table], own=chosen.ids,
                              hidden=texts_of(lang, "gdb-hidden-"))
        env = {**chosen.program.env, **RECORDABLE, **settings, "RAFTLAB_STUDENT": ",".join(chosen.ids)}
        in_terminal(commands, [chosen.program.path, "--no-fork", "=" + name], build.top, env)
        return None


def for_editor(case: Any, chosen: debugged.Debugged, test: str, stop: str, top: str) -> None:
    """Prepares a test for the editor's debugger. It stops at the breakpoint `stop`, and at a failed expectation."""
    commands = [f"source {os.path.join(top, script)}" for script in (RAFT_SCRIPT, FAILURE_SCRIPT)]
    # FAILURE_SCRIPT stops silently, but an editor needs the reason for a stop.
    commands += ["commands $bpnum", "lab-failure", "end", stop, explain_hidden(os.environ["RAFTLAB_LAUNCH"], case.lang)]
    env = chosen.program.env | {"RAFTLAB_STUDENT": ",".join(chosen.ids)}
    commands += [f"set environment {name}={value}" for name, value in env.items() if os.environ.get(name) != value]
    editor_tasks.prepare(commands, [chosen.program.path, "--no-fork", "=" + test], top)


def texts_of(lang: str, prefix: str) -> dict[str, str]:
    """The messages whose keys have the prefix, by the rest of their keys."""
    return {key.removeprefix(prefix): both[lang == "zh"] for key, both in words.WORDS.items() if key.startswith(prefix)}


def for_script(lang: str, prefix: str, **settings: Any) -> dict[str, str]:
    """The environment that gives a script in gdb its settings, and the messages whose keys have the prefix."""
    texts = texts_of(lang, prefix)
    return {"RAFTLAB_GDB": json.dumps({"words": texts, "columns": layout.columns_of(sys.stdout), **settings})}


def in_terminal(commands: Sequence[str], program: Sequence[str], cwd: str, env: Mapping[str, str]) -> None:
    """Runs gdb on a program until the student quits it. gdb executes the commands first."""
    if not sys.stdout.isatty():
        commands = ["set width 0", *commands]  # gdb would wrap lines at 80 columns
    # The commands load our scripts. gdb would find bin/etcd-gdb.py, too, and warn that it may not load it.
    # The scripts rely on gdb's defaults, so -nh skips ~/.gdbinit.
    argv = ["gdb", "-q", "-nh", "-iex", "set auto-load python-scripts off", "-iex", "set pagination off",
            *(arg for command in commands for arg in ("-ex", command)), *rerun.gdb_options(), "--args", *program]
    env = {**env, **GDB_VARIABLES}
    before = signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C is for gdb
    try:
        with subprocess.Popen(argv, cwd=cwd, env=env, preexec_fn=_take_interrupts) as process:
            try:
                process.wait()
            finally:
                process.terminate()  # if this process was told to end; gdb then kills its program
    finally:
        signal.signal(signal.SIGINT, before)


def _take_interrupts():
    signal.signal(signal.SIGINT, signal.SIG_DFL)
