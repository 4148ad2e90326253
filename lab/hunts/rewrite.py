# SPDX-License-Identifier: Apache-2.0
"""Writes a C function of raft/ in another way with the same meaning: other names for variables,
comparisons turned round, stores in another order, no comments, and other line breaks. Many of these
changes look like the bank's mistakes.

The rules work on tokens, and rely on the layout of raft/. hunts_test.py checks that the runs stay
the same."""

import random
import re
from dataclasses import dataclass

from lab.grader import ctokens

# gdb's commands and the README need r, rn and m.
NAMES = {
    "l": "lg rlog",
    "u": "un tail",
    "ro": "reads rdo",
    "rd": "ready rdy",
    "pr": "peer prog",
    "t": "tk tr",
    "c": "cfg cf",
    "i": "k at",
    "j": "p pos",
    "n": "count num",
    "e": "ent entry",
    "ents": "batch items",
    "err": "error rc",
    "resp": "reply answer",
    "last": "newest end",
    "index": "idx ix",
    "id": "ident which",
    "lo": "low start",
    "hi": "high stop",
    "cs": "conf members",
    "size": "bytes sz",
    "term": "tm its_term",
    "st": "now cur",
    "prev": "before old",
    "our": "own mine",
    "their": "other theirs",
    "in": "inc incoming",
    "out": "outp res",
    "q": "needed quorum",
    "acked": "acks have",
    "ctx": "context tag",
    "a": "app slice",
    "to": "dest target",
    "v": "val x",
    "s": "sn snp",
    "grant": "give agree",
    "can_vote": "may_vote is_free",
}
MIRRORED = {"<": ">", ">": "<", "<=": ">=", ">=": "<=", "==": "==", "!=": "!="}
NEGATED = {"<": ">=", ">": "<=", "<=": ">", ">=": "<"}
LOOSER = {",", ";", "&&", "||", "?", ":", "=", "+=", "-=", "|=", "return"}  # than a comparison
DEPTH = {"(": 1, "[": 1, "{": 1, ")": -1, "]": -1, "}": -1}
CONTROL = ("if", "for", "while", "else", "}", "tracker_for_each")
STORE = re.compile(r"(\w+->\w+) = ([\w>-]+);")


@dataclass
class Line:
    """A statement, or the head of one. Its tokens include " " for white space."""

    tabs: int
    tokens: list[str]

    @property
    def text(self) -> str:
        return "".join(self.tokens)


def rewritten(function: str, reserved: set[str], rng: random.Random) -> str:
    """reserved: names that stay, because the comment above the function uses them."""
    lines = lines_of(function)
    rename(lines, reserved, rng)
    swap_stores(lines, rng)
    for line in lines:
        for at in reversed(range(len(line.tokens))):
            if line.tokens[at] in MIRRORED:
                turn_comparison(line.tokens, at, rng)
            elif line.tokens[at] == "++" and line.tokens[at + 1] == ";" and rng.random() < 0.5:
                line.tokens[at : at + 1] = [" ", "+=", " ", "1"]
    width = rng.randrange(88, 104)
    text = "".join(wrapped(line, width) for line in lines)
    # the gap that a missing line leaves
    return re.sub(r"(?<=\{\n)\n+|(?<=\n)\n+(?=\t*\}|\n)", "", text)


# --- layout -------------------------------------------------------------------------------


def lines_of(function: str) -> list[Line]:
    """The lines without comments. A statement of several lines becomes one line."""
    code = re.sub(
        r"^[ \t]*\0\n",
        "",
        "".join(
            "\0" if token.kind == "comment" else token.text for token in ctokens.tokens(function)
        ),
        flags=re.M,
    ).replace("\0", "")
    lines: list[Line] = []
    for text in code.split("\n"):
        tokens = [
            " " if token.kind == "space" else token.text for token in ctokens.tokens(text.strip())
        ]
        if not lines or not tokens or text == "{" or is_whole(lines[-1].tokens):
            lines.append(Line(len(text) - len(text.lstrip("\t")), tokens))
        elif tokens[0] == "}" and lines[-1].tokens[-1] == ",":
            lines[-1].tokens[-1:] = tokens
        else:
            lines[-1].tokens += [" "] * (lines[-1].tokens[-1] not in ("(", "{")) + tokens
    return lines


def is_whole(tokens: list[str]) -> bool:
    if tokens.count("(") != tokens.count(")"):
        return False
    return (
        not tokens
        or tokens[-1] in (";", "{", "}", ":", ",", "else")
        or tokens[-1] == ")"
        and tokens[0] in CONTROL
    )


def wrapped(line: Line, width: int) -> str:
    """The line, broken where its parts bind least."""
    text = ""
    rest = line.tokens
    tabs = line.tabs
    depth = 0
    while 8 * tabs + len("".join(rest)) > width and " " in rest:
        column = 8 * tabs
        breaks: list[tuple[bool, bool, int, int]] = []  # how good each place is, and the place
        for at, token in enumerate(rest):
            depth += DEPTH.get(token, 0)
            if token == " " and (column <= width or not breaks):
                is_loose = rest[at - 1] in LOOSER - {"return", "="} or rest[at - 1].endswith('"')
                breaks.append((is_loose, column > width // 3, -depth, at))
            column += len(token)
        at = max(breaks)[-1]
        text += "\t" * tabs + "".join(rest[:at]) + "\n"
        rest = rest[at + 1 :]
        tabs = line.tabs + 1 + (line.tokens[0] in CONTROL)
    return text + "\t" * tabs * bool(rest) + "".join(rest) + "\n"


# --- changes ------------------------------------------------------------------------------


def rename(lines: list[Line], reserved: set[str], rng: random.Random) -> None:
    used = {token for line in lines for token in line.tokens}
    names = {}
    for name in sorted(used & NAMES.keys() - reserved):
        other = rng.choice([name, *NAMES[name].split() * 2])
        if other not in used:
            names[name] = other
            used.add(other)
    for line in lines:
        for at, token in enumerate(line.tokens):
            is_field = at > 0 and line.tokens[at - 1] in (".", "->")
            if not is_field and line.tokens[max(at - 2, 0)] not in ("struct", "enum"):
                line.tokens[at] = names.get(token, token)


def swap_stores(lines: list[Line], rng: random.Random) -> None:
    """Swaps neighbours such as `r->lead = lead;` and `r->state = RAFT_STATE_FOLLOWER;`."""
    for at in range(1, len(lines) - 1):
        before, one, other = lines[at - 1 : at + 2]
        first = STORE.fullmatch(one.text)
        second = STORE.fullmatch(other.text)
        if (
            first
            and second
            and one.tabs == other.tabs
            and before.tokens[-1:] not in ([")"], ["else"])
        ):
            fields = [part.rpartition("->")[2] for part in (*first.groups(), *second.groups())]
            if fields[0] not in fields[2:] and fields[2] != fields[1] and rng.random() < 0.5:
                lines[at : at + 2] = other, one


def turn_comparison(tokens: list[str], at: int, rng: random.Random) -> None:
    """Makes `b > a` or `!(a >= b)` of `a < b`, or leaves it."""
    first = operand_end(tokens, at, -1)
    last = operand_end(tokens, at, 1)
    drawn = rng.random()
    if first is None or last is None:
        return
    left = tokens[first : at - 1]
    sign = tokens[at]
    right = tokens[at + 2 : last + 1]
    is_constant = len(right) == 1 and not right[0].islower()
    if drawn < (0.2 if is_constant else 0.5):
        tokens[first : last + 1] = [*right, " ", MIRRORED[sign], " ", *left]
    elif drawn > 0.85 and sign in NEGATED and "for" not in tokens:
        tokens[first : last + 1] = ["!", "(", *left, " ", NEGATED[sign], " ", *right, ")"]


def operand_end(tokens: list[str], at: int, step: int) -> int | None:
    """The far end of the left (-1) or right (1) operand of a comparison; None if that is not
    certain."""
    if tokens[at + step] != " ":
        return None
    depth = 0
    end = None
    for place in range(at + 2 * step, len(tokens) if step > 0 else -1, step):
        token = tokens[place]
        depth += step * DEPTH.get(token, 0)
        if depth < 0 or depth == 0 and token in LOOSER:
            return end
        if depth == 0 and token in (*MIRRORED, "&", "|", "^"):
            return None
        end = end if token == " " else place
    return None
