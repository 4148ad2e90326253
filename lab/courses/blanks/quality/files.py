# SPDX-License-Identifier: Apache-2.0
"""Files that were changed by accident. Other line ends and indentation do no harm. The report names
the place of a lost or moved marker. Code outside the blanks does not count."""

import re
from collections.abc import Callable, Iterator
from typing import Any

from lab.courses.blanks.quality.cases import Case, Course

Text = Callable[[Course], str]  # derives a text from the solution


def marker(course: Course, id_: str, end: bool = False) -> str:
    """The comment that begins or ends a blank, with its line end."""
    name = course.marker(id_)
    after_name = " end" if end else ":"
    pattern = rf"[ \t]*/\* RaftLab {name}{after_name}.*?\*/\n"
    return str(re.findall(pattern, course.text, re.S)[0])


def without(*which: tuple[str, bool]) -> Text:
    """The file without these markers, (id, whether it is the end)."""

    def text(course: Course) -> str:
        out = course.text
        for id_, end in which:
            out = out.replace(marker(course, id_, end), "")
        return out

    return text


def swapped(first: Text, second: Text) -> Text:
    """The file in which two texts, functions of the course, have changed places."""

    def text(course: Course) -> str:
        a = first(course)
        b = second(course)
        return course.text.replace(a, "\0").replace(b, a).replace("\0", b)

    return text


def end_below(id_: str, given: str) -> Text:
    """The file with an end marker moved below the line of given code that matches."""

    def text(course: Course) -> str:
        end = marker(course, id_, end=True)
        pattern = rf"(?ms){re.escape(end)}(.*?^[^\n]*{given}[^\n]*\n)"
        return re.sub(pattern, lambda m: m[1] + end, course.text, count=1)

    return text


def moved_to(id_: str, function: str) -> Text:
    """The file with a whole blank moved to the beginning of another function."""

    def text(course: Course) -> str:
        opening = re.escape(marker(course, id_))
        closing = re.escape(marker(course, id_, end=True))
        blank = re.findall(f"{opening}.*?{closing}", course.text, re.S)[0]
        rest = course.text.replace(blank, "")
        head = rf"(?m)^\w[^\n]*\b{function}\([^;]*?\)\n\{{\n"
        return re.sub(head, lambda m: m[0] + blank, rest, count=1)

    return text


def edited(pattern: str, replacement: Any) -> Text:
    """The file with each match of the pattern replaced."""
    return lambda course: re.sub(pattern, replacement, course.text, flags=re.M)


def with_latin1_comment(course: Course) -> bytes:
    opening = marker(course, course.ids[0])
    text = course.text.replace(opening, opening + "/* \xb5 */\n")
    return text.encode("latin-1", "replace")


HARMLESS = [
    Case("Windows line ends", content=lambda c: c.text.replace("\n", "\r\n")),
    Case("a byte order mark", content=lambda c: "\ufeff" + c.text),
    Case("spaces for tabs", content=lambda c: c.text.expandtabs(4)),
    Case("no indentation at all", content=edited(r"^[ \t]+", "")),
    Case("another indentation", content=edited(r"^\t+", lambda m: "   " * len(m[0]))),
    Case("blanks at the ends of lines", content=edited(r"[ \t]*$", " ")),
    Case("no newline at the end", content=lambda c: c.text.rstrip("\n")),
    Case("bytes that are no UTF-8, in a comment", content=with_latin1_comment),
]
for harmless in HARMLESS:
    harmless.never = ("outside",)
    harmless.run = harmless in HARMLESS[:3]


def marker_line(course: Course, id_: str) -> int:
    """The number of the line in which a blank's opening marker begins."""
    offset = course.text.index(marker(course, id_))
    return course.text.count("\n", 0, offset) + 1


def lost(what: str, id_: str, content: Text, *says: str) -> Case:
    """A case in which the grader cannot find one blank."""
    return Case(f"{what} ({id_})", content=content, unjudged=(id_,), says=says)


def markers(course: Course) -> list[Case]:
    """Damaged markers. The other steps are judged as usual."""
    if not {"e1", "e2", "e5", "r1", "r2"} <= set(course.ids):
        return []
    return edited_markers(course) + moved_markers()


def edited_markers(course: Course) -> list[Case]:
    e5_line = marker_line(course, "e5")
    r2_line = marker_line(course, "r2")
    return [
        lost(
            "an end marker deleted",
            "e5",
            without(("e5", True)),
            rf"raft/raft\.c:{e5_line}: the end of Election Step5 is missing",
        ),
        lost(
            "a begin marker deleted",
            "e5",
            without(("e5", False)),
            r"raft/raft\.c:\d+: Election Step5 ends here",
        ),
        lost(
            "both markers deleted",
            "r1",
            without(("r1", False), ("r1", True)),
            "the comments of Replication Step1",
        ),
        lost(
            "a marker doubled",
            "r1",
            lambda c: c.text.replace(marker(c, "r1"), marker(c, "r1") * 2),
            r"raft/raft\.c:\d+: Replication Step1 begins a second time",
        ),
        Case(
            "a marker renamed to that of another",
            content=lambda c: c.text.replace(
                "RaftLab Replication Step2:", "RaftLab Replication Step1:"
            ),
            unjudged=("r1", "r2"),
            says=(rf"raft/raft\.c:{r2_line}: Replication Step1 begins a second time",),
        ),
    ]


def moved_markers() -> list[Case]:
    return [
        Case(
            "markers crossed",
            content=swapped(lambda c: marker(c, "e1", True), lambda c: marker(c, "e2")),
            unjudged=("e1", "e2"),
            says=(r"raft/raft\.c:\d+: ",),
        ),
        lost(
            "a blank moved to another function",
            "e1",
            moved_to("e1", "raft_tick_heartbeat"),
            r"raft/raft\.c:\d+: .*raft_tick_election",
        ),
        lost(
            "an end marker below given code",
            "r2",
            end_below("r2", "return RAFT_OK;"),
            r"raft/raft\.c:\d+: .*given",
        ),
        lost(
            "an end marker in the next function",
            "r2",
            end_below("r2", r"^}"),
            r"raft/raft\.c:\d+: ",
        ),
    ]


def outside(course: Course) -> Iterator[Case]:
    """Text that was added outside the blanks is reported with its line."""

    def added(text: str) -> str:
        return course.text.replace("bool raft_append_entry", text + "\nbool raft_append_entry", 1)

    line = added("int mine;").split("\n").index("int mine;") + 1
    for text in ("/* mine */", "int mine;"):
        yield Case(
            f'"{text}" added outside the blanks',
            content=lambda c, text=text: added(text),
            says=(rf"outside.*raft/raft\.c:{line}\b|raft/raft\.c:{line}\b.*outside",),
        )
