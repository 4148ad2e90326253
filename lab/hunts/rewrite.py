# SPDX-License-Identifier: Apache-2.0
"""Writes a C function of raft/ in another way with the same meaning: other names for variables,
comparisons turned round, stores in another order, no comments, and other line breaks. Many of these
changes look like the bank's mistakes.

The rules work on tokens, and rely on the layout of raft/. solve_test.py checks that the runs stay
the same."""

import random
import re
from dataclasses import dataclass

from lab.base import ctokens
from lab.grader.cfile import DEPTH

# Other names for each variable. r, rn and m stay, because gdb's commands and the README use them.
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
# These tokens bind more loosely than a comparison.
LOOSER = {",", ";", "&&", "||", "?", ":", "=", "+=", "-=", "|=", "return"}
BREAK_AFTER = LOOSER - {"return", "="}
CONTROL = ("if", "for", "while", "else", "}", "tracker_for_each")
STORE = re.compile(r"(\w+->\w+) = ([\w>-]+);")
# Empty lines that removed comments leave behind: after "{", before "}", or several in a row.
NEEDLESS_GAP = re.compile(r"(?<=\{\n)\n+|(?<=\n)\n+(?=\t*\}|\n)")
TAB_WIDTH = 8
LEFT = -1
RIGHT = 1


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
            elif line.tokens[at : at + 2] == ["++", ";"] and rng.random() < 0.5:
                line.tokens[at : at + 1] = [" ", "+=", " ", "1"]

    width = rng.randrange(88, 104)
    text = "".join(wrapped(line, width) for line in lines)
    return NEEDLESS_GAP.sub("", text)


# --- layout -------------------------------------------------------------------------------


def without_comments(function: str) -> str:
    """Removes the comments, and the lines that have nothing else."""
    tokens = ctokens.tokens(function)
    marked = "".join("\0" if token.kind == "comment" else token.text for token in tokens)
    marked = re.sub(r"^[ \t]*\0\n", "", marked, flags=re.M)
    return marked.replace("\0", "")


def tokens_of(text: str) -> list[str]:
    return [" " if token.kind == "space" else token.text for token in ctokens.tokens(text.strip())]


def lines_of(function: str) -> list[Line]:
    """The lines without comments. A statement of several lines becomes one line."""
    lines: list[Line] = []
    for text in without_comments(function).split("\n"):
        tokens = tokens_of(text)
        previous = lines[-1].tokens if lines else []
        if not tokens or text == "{" or is_whole(previous):
            tabs = len(text) - len(text.lstrip("\t"))
            lines.append(Line(tabs, tokens))
            continue

        if tokens[0] == "}" and previous[-1] == ",":
            previous.pop()
        elif previous[-1] not in ("(", "{"):
            previous.append(" ")
        previous.extend(tokens)
    return lines


def is_whole(tokens: list[str]) -> bool:
    """Whether a line needs no continuation."""
    if not tokens:
        return True
    if tokens.count("(") != tokens.count(")"):
        return False
    if tokens[-1] == ")":
        return tokens[0] in CONTROL
    return tokens[-1] in (";", "{", "}", ":", ",", "else")


def wrapped(line: Line, width: int) -> str:
    """The line, broken where its parts bind least."""
    if not line.tokens:
        return "\n"
    indent = 2 if line.tokens[0] in CONTROL else 1

    text = ""
    rest = line
    while TAB_WIDTH * rest.tabs + len(rest.text) > width and " " in rest.tokens:
        at = best_break(rest, width)
        text += "\t" * rest.tabs + "".join(rest.tokens[:at]) + "\n"
        rest = Line(line.tabs + indent, rest.tokens[at + 1 :])
    return text + "\t" * rest.tabs + rest.text + "\n"


def best_break(line: Line, width: int) -> int:
    """The index of the space at which to break a line. Of equally good spaces, the last wins."""
    scores: dict[int, tuple[bool, bool, int]] = {}
    column = TAB_WIDTH * line.tabs
    depth = 0
    for at, token in enumerate(line.tokens):
        depth += DEPTH.get(token, 0)
        if token == " " and (column <= width or not scores):
            before = line.tokens[at - 1]
            is_loose = before in BREAK_AFTER or before.endswith('"')
            is_far_enough = column > width // 3
            scores[at] = (is_loose, is_far_enough, -depth)
        column += len(token)
    return max(scores, key=lambda at: (scores[at], at))


# --- changes ------------------------------------------------------------------------------


def rename(lines: list[Line], reserved: set[str], rng: random.Random) -> None:
    used: set[str] = set()
    for line in lines:
        used.update(line.tokens)

    names = {}
    for name in sorted(used.intersection(NAMES) - reserved):
        # Each new name is twice as likely as the old one.
        others = NAMES[name].split()
        other = rng.choice([name, *others, *others])
        if other not in used:
            names[name] = other
            used.add(other)

    for line in lines:
        for at, token in enumerate(line.tokens):
            is_field = at > 0 and line.tokens[at - 1] in (".", "->")
            is_tag = at > 1 and line.tokens[at - 2] in ("struct", "enum")
            if not is_field and not is_tag:
                line.tokens[at] = names.get(token, token)


def swap_stores(lines: list[Line], rng: random.Random) -> None:
    """Swaps neighbours such as `r->lead = lead;` and `r->state = RAFT_STATE_FOLLOWER;`."""
    for at in range(1, len(lines) - 1):
        before, one, other = lines[at - 1 : at + 2]
        is_body_without_braces = before.tokens and before.tokens[-1] in (")", "else")
        if is_body_without_braces or one.tabs != other.tabs:
            continue
        if are_independent_stores(one, other) and rng.random() < 0.5:
            lines[at], lines[at + 1] = other, one


def are_independent_stores(one: Line, other: Line) -> bool:
    """Whether both lines set a field, and neither uses the field that the other sets."""
    first = STORE.fullmatch(one.text)
    second = STORE.fullmatch(other.text)
    if not first or not second:
        return False
    first_target, first_source = map(field_of, first.groups())
    second_target, second_source = map(field_of, second.groups())
    return first_target not in (second_target, second_source) and second_target != first_source


def field_of(expression: str) -> str:
    return expression.rpartition("->")[2]


def turn_comparison(tokens: list[str], at: int, rng: random.Random) -> None:
    """Turns `a < b` into `b > a` or `!(a >= b)`, or leaves it."""
    first = operand_end(tokens, at, LEFT)
    last = operand_end(tokens, at, RIGHT)
    drawn = rng.random()
    if first is None or last is None:
        return

    left = tokens[first : at - 1]
    sign = tokens[at]
    right = tokens[at + 2 : last + 1]
    is_constant = len(right) == 1 and not right[0].islower()
    chance_to_mirror = 0.2 if is_constant else 0.5
    if drawn < chance_to_mirror:
        tokens[first : last + 1] = [*right, " ", MIRRORED[sign], " ", *left]
    elif drawn > 0.85 and sign in NEGATED and "for" not in tokens:
        tokens[first : last + 1] = ["!", "(", *left, " ", NEGATED[sign], " ", *right, ")"]


def operand_end(tokens: list[str], at: int, step: int) -> int | None:
    """The far end of the LEFT or RIGHT operand of a comparison; None if that is not certain."""
    if tokens[at + step] != " ":
        return None
    depth = 0
    end = None
    stop = len(tokens) if step == RIGHT else -1
    for place in range(at + 2 * step, stop, step):
        token = tokens[place]
        depth += step * DEPTH.get(token, 0)
        if depth < 0 or (depth == 0 and token in LOOSER):
            return end
        if depth == 0 and token in (*MIRRORED, "&", "|", "^"):
            return None
        if token != " ":
            end = place
    return None
