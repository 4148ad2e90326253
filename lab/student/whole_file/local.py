# SPDX-License-Identifier: Apache-2.0
"""The verbs of ./raftLab_test.sh in a course with a tester. The folder's Makefile does the work."""

import contextlib
import os
import re
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

from lab.base import editor_tasks, rerun
from lab.base.commands import Commands, Request
from lab.base.description import TOP, read_all
from lab.base.spreadsheet import read_rows
from lab.student.command_line import Table
from lab.student.whole_file import make, marks
from lab.student.whole_file.debugger import Debugger
from lab.student.whole_file.hint import Hints
from lab.student.whole_file.make import LAST_FAILURE, read_fields

FOLDER = Path(TOP)
POLL_SECONDS = 0.2
# Such a word is not worth the wait for the tester's first build.
LIKE_A_VERB = re.compile(r"(?!test)[a-z]+")


class Local(Commands):
    kind = "whole_file"

    def __init__(self, lang: str, args: Sequence[str]) -> None:
        (self.course,) = read_all().values()  # a handout has one course
        self.lang = os.environ["RAFTLAB_LANG"] = lang
        os.environ.pop("MAKEFLAGS", None)  # with -n or -i, any file would pass
        self.assignments = [word for word in args if re.match(r"\w+=", word)]

        # Without arguments, these verbs are about the file of the last failure.
        is_about_last = list(args) in (["hint"], ["gdb"], ["timeline"])
        is_about_last |= "hint" in args and not self.assignments
        words = read_fields()["Make"].split() if is_about_last else self.assignments
        self.file_option = [word for word in words if word.startswith("FILE=")][-1:]
        self.file = "".join(self.file_option).removeprefix("FILE=") or self._usual_file()
        self.files = [self.file, *_sources()]

        cluster = FOLDER / self.course.folder / "cluster/cluster.mk"
        makefiles = (FOLDER / "Makefile", FOLDER / "lab/tester/grader.mk", cluster)
        text = "".join(os.fsdecode(path.read_bytes()) for path in makefiles if path.exists())
        self.variables = re.findall(r"\b[A-Z][A-Z_]*\b", text)
        self.form = self._form()
        self.traits = ["c", "threads"] if self.form == "threads" else [self.form]
        if cluster.exists():
            self.traits += ["servers", "mixed"] if "WITH" in self.variables else ["servers"]
        self.words = Table(lang, self.kind, *self.traits, file=self.file)

        rows = read_rows(FOLDER / self.course.folder / "parts.tsv")
        self.listed = [cells[1] for _, cells in rows]
        self.part_of = {part: part for part in self.listed}  # ids_of() adds the tests
        self.ids = self.listed

    def _usual_file(self) -> str:
        """As the Makefile chooses it."""
        given = read_fields(FOLDER / "lab/HANDOUT")["File"]
        names = (given, self.course.files[0], self.course.python)
        return next((name for name in names if (FOLDER / name).is_file()), self.course.files[0])

    def _form(self) -> str:
        if self.file.endswith(".py"):
            return "python"
        detect = ["sh", f"{self.course.folder}/threads/detect.sh", self.file]
        has_threads = self.course.threads and subprocess.check_output(detect, cwd=TOP)
        return "threads" if has_threads else "c"

    def ids_of(self, word: str) -> list[str]:
        """The number 5 names the parts 5A to 5C."""
        if word.isdecimal():
            return [part for part in self.listed if re.fullmatch(rf"{word}[A-Z]?", part)]
        may_be_test = word.isidentifier() and not LIKE_A_VERB.fullmatch(word)
        if may_be_test and self.ids == self.listed:
            self.part_of |= make.list_tests(self.assignments)
            self.ids = list(self.part_of)
        return [name for name in self.ids if name.lower() == word.lower()]

    def say(self, key: str, *words: str) -> None:
        print(self.words.text(key, " ".join(words)), flush=True)

    # --- checking --------------------------------------------------------------------------

    def check(self, request: Request) -> int:
        return self._make(_arguments(request))

    def sanitize(self, request: Request) -> int:
        return self._make(["SAN=address", *_arguments(request)])

    def _make(self, arguments: list[str], flags: str = "", stdin: int | None = None) -> int:
        if not editor_tasks.wants_marks():
            return make.run(arguments, flags, stdin)[0]

        LAST_FAILURE.unlink(missing_ok=True)
        status, messages = make.run(arguments, flags, stdin)
        failure = read_fields()
        if failure:
            print(marks.of_failure(FOLDER, self.file, failure), flush=True)
        elif status and (mark := marks.of_build(FOLDER, self.file, messages)):
            print(mark, flush=True)
        # The editor's key succeeds if the only failure is a function that is not written yet. Its
        # mark is an info, unless the warning of a test that has passed replaces it.
        is_on_track = status == 1 and failure["Severity"] in ("info", "warning")
        return 0 if is_on_track and editor_tasks.wants_panel() else status

    def watch(self, request: Request) -> int:
        while True:
            tested = _sources()
            self.check(request)
            self.say("watching")
            while _sources() == tested:
                time.sleep(POLL_SECONDS)
            time.sleep(POLL_SECONDS)  # the editor may still be writing
            print(flush=True)

    def cluster(self, request: Request) -> int:
        os.chdir(TOP)
        os.execvp("make", [*make.MAKE, "cluster", *request.settings])

    # --- explaining ------------------------------------------------------------------------

    def hint(self, request: Request) -> int:
        failure = read_fields()
        # Hints are about symptoms, and there are none until the student's code has run.
        if not request.ids and "Function" not in failure:
            self.say("hint-unwritten" if failure["Part"] else "hint-unchecked")
            self.say("hint-part", failure["Part"] or self.listed[0], *self.file_option)
            return 0

        parts = {self.part_of[name] for name in request.ids} or {failure["Part"]}
        hints = Hints(FOLDER / f"lab/tester/hints.{self.form}.{self.lang}.json", self.words)
        word = "".join(request.words).lower()
        if "Function" in failure and word in ("", failure["Part"].lower(), failure["Test"].lower()):
            hints.show_level(failure, request.level)
        else:
            hints.show_list(parts)
        return 0

    def _find_failure(self, request: Request, last: dict[str, str]) -> int:
        """Stores a failed run of the present file. Without arguments, it repeats the last one."""
        arguments = _arguments(request)
        flags = ""
        if last["Test"] and not request.ids and not request.settings:
            _, _, options = last["Command"].split(" ", 2)
            arguments += [last["Test"], f"ARGS={options}"]
            flags = "".join(last["Make"].partition(" -- ")[1:])  # only the variables
        LAST_FAILURE.unlink(missing_ok=True)
        return self._make(arguments, flags, subprocess.DEVNULL)

    def _has_no_failure(self, status: int) -> int:
        if not status:
            self.say("no-failure")
        return status

    def timeline(self, request: Request) -> int:
        status = self._find_failure(request, read_fields())
        failure = read_fields()
        if not failure:
            return self._has_no_failure(status)
        if not failure["Timeline"]:
            self.say("no-page", failure["Test"], *self.file_option)
            return 1
        self.say("page", str(FOLDER / failure["Timeline"]))
        return 0

    def run(self, request: Request) -> int:
        self.first_failure = read_fields()
        os.environ[rerun.BEFORE_STEP] = "raftlab-return"  # of values.gdb or threads.gdb
        return super().run(request)

    def gdb(self, request: Request) -> int:
        if self.form != "python":
            self.require("gdb")
        # After a compile error, the student still means the same test.
        status = self._find_failure(request, read_fields() or self.first_failure)
        failure = read_fields()
        debugger = self._debugger(failure["Below"])
        shows_pass = editor_tasks.wants_launch() and request.ids and self.form != "python"
        if not failure["Test"] and not status and shows_pass:
            values = dict(word.split("=", 1) for word in self.assignments)
            return debugger.prepare_pass(request.ids[0], values.get("SEED") or "1")
        if not failure["Test"]:
            return self._has_no_failure(status)
        if not failure["Function"]:
            self.say("no-call")
            return 1

        program = [*failure["Command"].split(), "--debug", failure["Call"]]
        if self.form == "python":
            return rerun.call_debugger(program)
        if editor_tasks.wants_launch():
            return debugger.prepare_failure(failure, program)
        if debugger.runtime:
            self.say("gdb-threads")
        return debugger.show_failure(failure, program)

    def _debugger(self, file_below: str) -> Debugger:
        """A failure is about the file below only if that file has threads."""
        if file_below:
            runtime = f"lab/courses/{self.course.below}/threads"
        else:
            runtime = f"{self.course.folder}/threads" if self.form == "threads" else ""
        return Debugger(self.course.name, file_below or self.file, runtime)


def _arguments(request: Request) -> list[str]:
    """For make. Its goal `test` leaves out the optional parts."""
    goals = ["test"] if "all" in map(str.lower, request.words) else request.ids
    return [f"VERBOSE={'1' if request.verbose else ''}", *goals, *request.settings]


def _sources() -> dict[str, bytes]:
    """The texts of the folder's own code, by name."""
    texts = {}
    for path in sorted(FOLDER.iterdir()):
        if path.suffix in (".c", ".h", ".py") and not path.name.startswith("."):
            with contextlib.suppress(OSError):  # an editor may be replacing the file
                texts[path.name] = path.read_bytes()
    return texts
