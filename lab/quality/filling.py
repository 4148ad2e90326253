# SPDX-License-Identifier: Apache-2.0
"""Fillings, by which the grader is measured: texts for the blanks of raft/raft.c, wrong ones and right ones.

Those of a step stand in one file of the first course's answers/ (entries.py says in which form). A wrong one has the
fields

    wrong      what it does wrong
    met        where people come by it
    verdict    what the grader has to say
    proof      where that is pass: why nobody can see a difference
    ends       how its tests end, if that is by force

and a right one the field `right`: why it is the same. `bytes` is for texts that are no plain lines of UTF-8: "crlf",
"no newline at the end", or an encoding.

A file of its own in lab/mistakes/ or lab/alternatives/ is read, too, and counts before one of the same name. It is
named like the filling, and its fields are a comment:

    /* step: e1
     * wrong: advances election_timeout in place of election_elapsed
     * met: the original lab's own instructions say so
     * verdict: fail
     */
    r->election_timeout++;"""
import pathlib
import re
from collections.abc import Sequence
from dataclasses import replace

from lab.quality.answers import Answer
from lab.quality.entries import FIELD, BadEntry, Entry, read_entry, read_folder
from lab.grader.blanks import decode
from lab.grader.steps import FOLDER, Step
from lab.grader.verdict import GRAVITY

VERDICTS = [word for _, word in GRAVITY] + ["pass"]
NEEDED = {True: ("wrong", "met", "verdict"), False: ("right",)}  # by whether it is wrong
KNOWN = {"wrong", "met", "verdict", "right", "proof", "ends", "bytes"}
FOLDERS = (f"{FOLDER}/answers", "lab/bank/fillings")
OWN_FILES = ("lab/mistakes", "lab/alternatives")


def read_fillings(top: str | pathlib.Path, table: Sequence[Step]) -> list[Answer]:
    """All fillings of the tree at top, by name. BadEntry for the first that is none."""
    top, ids = pathlib.Path(top), {step.id for step in table}
    # Courses of one's own may still have theirs in the second.
    entries = [e for folder in FOLDERS for e in read_folder(top / folder)]
    entries += [_own_file(path) for folder in OWN_FILES for path in sorted(top.glob(folder + "/*.c"))]
    fillings = [_filling(entry, ids) for entry in entries]
    by_name = {(filling.name, filling.is_wrong): filling for filling in fillings}
    return [by_name[key] for key in sorted(by_name)]


def _own_file(path: pathlib.Path) -> Entry:
    content = decode(path.read_bytes())
    head = re.match(r"/\*(.*?)\*/\r?\n", content, re.S)
    if not head:
        raise BadEntry(f"{path}: does not begin with a comment of fields")
    lines = [re.sub(r"^ (\* ?)?", "", line) for line in re.split(r"\r?\n", head[1]) if line.strip(" *")]
    entry = read_entry(path.stem, path, 1, [line if FIELD.match(line) else " " + line for line in lines])
    step = entry.fields.pop("step", "")
    if not step or not path.name.startswith(step + "-"):
        raise BadEntry(f"{path}: the name of the file has to begin with its step" if step else
                       f"{path}: the field step is missing")
    return replace(entry, text=content[head.end():])


def _filling(entry: Entry, ids: set[str]) -> Answer:
    filling = Answer(entry.name, entry.fields, entry.text)
    try:
        problem = _problem(filling, ids)
        for kind in filter(None, entry.fields.get("bytes", "").split(", ")):
            filling = replace(filling, text=_with_bytes(filling.text, kind))
    except (LookupError, UnicodeEncodeError) as error:
        problem = f"bytes: {error}"
    if problem:
        raise BadEntry(f"{entry.place}: {entry.name}: {problem}")
    return filling


def _problem(filling: Answer, ids: set[str]) -> str:
    fields = filling.fields
    missing = [field for field in NEEDED[filling.is_wrong] if not fields.get(field)]
    unknown = sorted(set(fields) - KNOWN)
    if missing or unknown:
        return f"the field {missing[0]} is missing" if missing else f"the field {unknown[0]} is not known"
    if filling.step not in ids:
        return f"the name has to begin with a step, and there is no step {filling.step}"
    if filling.is_wrong and filling.verdict not in VERDICTS:
        return f"the verdict is one of {' '.join(VERDICTS)}"
    if filling.is_wrong and filling.verdict == "pass" and not fields.get("proof"):
        return "a mistake that passes needs a proof that nobody can see it"
    return ""


def _with_bytes(text: str, kind: str) -> str:
    """The text as a file would have it that was saved in another way."""
    if kind == "crlf":
        return text.replace("\n", "\r\n")
    if kind == "no newline at the end":
        return text.removesuffix("\n")
    return decode(text.encode(kind))
