# SPDX-License-Identifier: Apache-2.0
"""Turns a failed check into a mark for the editor: `.vscode/lab.sh check`."""

import os
import re
from collections.abc import Mapping
from pathlib import Path

from lab.base import editor_tasks
from lab.base.git import git, says
from lab.base.layout import visible


def of_failure(folder: Path, file: str, failure: Mapping[str, str]) -> str:
    """The best place comes first: see lab/tester/mark.h."""
    file = failure["Below"] or _file_named_in(failure["Cause"], folder) or file
    line = failure["Line"] or _line_named_in(failure["Cause"], file)
    if not line and failure["Inside"]:
        line = _definition_of(failure["Inside"], folder / file)
    text = " ".join(filter(None, (failure["Cause"], failure["Earlier"])))
    return visible(f"{file}:{line or 1}: {failure['Severity']}: {text} ({failure['Test']})")


def of_build(folder: Path, file: str, messages: str) -> str:
    """The compiler's errors are marks already. Those of the linker, compile.sh and Python are
    not."""
    places = [one.place for one in editor_tasks.of_compiler(messages) if one.severity == "error"]
    if not all(map(os.path.isabs, places)):
        return ""
    telling = re.search(rf".*(?:undefined reference|{re.escape(file)}, line).*", messages)
    message = telling[0] if telling else messages.rstrip("\n").rpartition("\n")[2]
    file = _file_named_in(message, folder) or file
    in_traceback = re.findall(rf'{re.escape(file)}", line.*', messages)
    line = _line_named_in("\n".join([message, *in_traceback]), file)
    text = message.split(f"{file}:{line}: ", 1)[-1]
    return visible(f"{file}:{line or 1}: error: {text}")


def _file_named_in(text: str, folder: Path) -> str:
    """The first C file that a text names, if the student has changed it. It may be a given Raft."""
    named = re.search(r"([a-z0-9_]+\.c):\d", text)
    if not named or not (folder / named[1]).is_file():
        return ""
    handout = says("log", "-1", "--format=%H", "--", "lab/HANDOUT", folder=str(folder)).strip()
    is_changed = git("diff", "--quiet", handout, "--", named[1], folder=str(folder)).returncode
    return named[1] if is_changed else ""


def _line_named_in(text: str, file: str) -> str:
    named = re.search(rf"(?:{re.escape(file)}:|\b[Ll]ines? |第 (?=\d+ 行))(\d+)", text)
    return named[1] if named else ""


def _definition_of(function: str, path: Path) -> str:
    """The line of a function, and not of its prototype. In Python, it is a method."""
    method = "__init__" if function == "raft_make" else function.removeprefix("raft_")
    in_python = rf"^[ \t]*def +{method} *\("
    in_c = rf"^(?:[A-Za-z_].*[ *])?{function} *\([^;{{]*\{{"
    text = os.fsdecode(path.read_bytes())
    found = re.search(in_python if path.suffix == ".py" else in_c, text, re.M)
    return str(text.count("\n", 0, found.start()) + 1) if found else ""
