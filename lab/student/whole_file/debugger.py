# SPDX-License-Identifier: Apache-2.0
"""Repeats a run of a file in C: in gdb, or in the editor's debugger (`.vscode/lab.sh prepare`)."""

import os
import re
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from lab.base import editor_tasks, rerun
from lab.base.description import TOP
from lab.student.whole_file import make

# gdb needs minutes to test a condition at each call of a long run. If it has Python, the last
# breakpoint stays disabled until the moment.
ENABLE_LATE = """\
python
in_function = gdb.breakpoints()[-1]
in_function.enabled = False
class Moment(gdb.Breakpoint):
    def stop(self):
        in_function.enabled = True
        return False
Moment("debug_moment", internal=True)
end"""


def _output_of(*command: str) -> str:
    done = subprocess.run(command, cwd=TOP, input=b"", capture_output=True, check=False)
    return os.fsdecode(done.stdout)


@dataclass
class Debugger:
    course: str
    file: str
    runtime: str  # the folder of the runtime, if the file has threads

    @property
    def script(self) -> str:
        if self.runtime:
            return f"{self.runtime}/threads.gdb"
        return "lab/student/whole_file/values.gdb"

    def show_failure(self, failure: Mapping[str, str], program: Sequence[str]) -> int:
        """The first breakpoint stays, so each `run` stops at the failure."""
        if self.runtime:
            # The first run may crash before the breakpoint, and then shows its threads, too.
            first = ["break debug_moment", "run", "threads", "raftlab-struct"]
            lines = ["commands 1", "threads", "raftlab-struct", "end"]
        else:
            first = ["set confirm off", "skip -rfunction ^__mem", "break debug_moment"]
            lines = ["commands 1", "silent", f"tbreak {failure['Function']}"]
            lines += ["commands", "raftlab-struct", "end", "continue", "end", "run"]
        Path(TOP, "build/stop.gdb").write_text("\n".join([*lines, ""]), encoding="utf-8")

        Path(TOP, program[0]).touch()  # or gdb would warn about a file that was saved unchanged
        command = ["gdb", "-q", "-nh", "-x", self.script, *(f"-ex={line}" for line in first)]
        command += ["-x", "build/stop.gdb", *rerun.gdb_options(), "--args", *program]
        return rerun.call_debugger(command)

    def prepare_failure(self, failure: Mapping[str, str], program: Sequence[str]) -> int:
        if self.runtime:
            run = (self.file, failure["Call"], *failure["Command"].split())
            stops = _output_of("sh", f"{self.runtime}/editor.sh", *run).splitlines()
        else:
            stops = ["raftlab-after debug_moment", f"raftlab-stop {failure['Function']}"]
            if _output_of("gdb", "-batch", "-nh", "-ex", "python print(1)"):
                stops.append(ENABLE_LATE)
        return self._prepare(stops, *program)

    def prepare_pass(self, test: str, seed: str) -> int:
        """A test that passes stops in the first function of the student's that it calls."""
        program = f"build/{self.course}"
        functions = re.findall(r" T (?:student_)?(.*)", _output_of("nm", f"{program}.o"))
        stops = ["set $is_armed = 1", *(f"raftlab-stop {self.file}:{name}" for name in functions)]
        return self._prepare(stops, program, test, "--seed", seed, "--debug", "0")

    def _prepare(self, stops: Sequence[str], program: str, *arguments: str) -> int:
        # The check's program is optimised, which hides variables.
        if program == f"build/{self.course}" and not self.runtime:
            program = f"build/debug/{self.course}"
            status, _ = make.run(
                ["-s", "B=build/debug", "CFLAGS=-O0", f"FILE={self.file}", program]
            )
            if status:
                return status
        # The scripts need this folder, but the editor moves gdb into its own.
        enter = f"cd {TOP}"
        loading = [enter, f"source {self.script}", "define hook-raftlab-struct", enter, "end"]
        return editor_tasks.prepare([*loading, *stops], [program, *arguments], TOP)
