# SPDX-License-Identifier: Apache-2.0
"""Adds calls of lab/labkit/line_trace.h to a blank, so that it reports each statement that runs.
The statements stay in their lines. The compiler does not have to record lines, so gcc, clang and
the page give the same trace."""

import re
from collections.abc import Sequence
from dataclasses import replace

from lab.grader import ctokens
from lab.grader.blanks import Blank

HEADER = '#include "lab/labkit/line_trace.h"\n'
TYPES = {
    "bool": "BOOL",
    "enum raft_message_type": "MESSAGE_TYPE",
    "struct raft_message": "MESSAGE",
    **dict.fromkeys(("int", "long", "long long", "int32_t", "int64_t"), "SIGNED"),
    **dict.fromkeys(
        (
            "raft_id",
            "raft_term",
            "raft_index",
            "size_t",
            "uint32_t",
            "uint64_t",
            "unsigned",
            "unsigned int",
            "unsigned long",
            "unsigned long long",
        ),
        "UNSIGNED",
    ),
}
DECLARATION = re.compile(rf"(?:(?:const|static) )*({'|'.join(TYPES)}) (\w+) [=;,]")
OWN = "~"  # begins the name of a variable that the blank declares; "&" begins that of a given one
CLOSE = "\n\n;} lab_is_complete = true;\n"

Variables = Sequence[tuple[str, str]]  # (type, expression)


def _variable(number: int, type_: str, name: str, sign: str) -> str:
    return f'lab_lines_variable({number}, "{sign}{name}", &({name}), sizeof({name}), LAB_LINES_{TYPES[type_]})'


def _open(given: Variables) -> str:
    """The code before a blank's text. The cleanup also runs after return, break and goto."""
    added = "".join(_variable(number, *one, "&") + "; " for number, one in enumerate(given))
    return (
        "bool lab_is_complete __attribute__((cleanup(lab_lines_leave))) = lab_lines_enter();\n"
        f"{added}lab_lines_start({len(given)}); {{\n"
    )


def traced(blank: Blank, given: Variables, by_line: bool = True) -> Blank:
    """The blank with the calls. If macros hide its statements, it reports only the values at its
    end."""
    try:
        text = _Statements(blank, len(given)).text() if by_line else blank.text
    except (IndexError, RecursionError):
        text = blank.text
    return replace(blank, macros=blank.macros + _open(given), text=text + CLOSE)


def reference(blank: Blank, text: str, bit: int, given: Variables) -> str:
    """The reference's text of a blank. It reports only in a run in which the student's text
    does."""
    blank = traced(replace(blank, text=text, macros=""), given)
    return f"if (lab_lines_is_traced({bit})) {{\n{blank.macros}{blank.text}}} else {{\n{text}\n}}"


class _Statements:
    """A recursive-descent parser of statements. It skips expressions and the preprocessor's
    lines."""

    def __init__(self, blank: Blank, variables: int) -> None:
        self.blank, self.variables = blank, variables  # how many are in scope
        self.tokens = ctokens.directives(blank.text)[1]
        self.at = 0
        self.added: list[tuple[int, str]] = []  # (place in the text, code)

    def text(self) -> str:
        while self.at < len(self.tokens):
            self.statement()
        text = self.blank.text
        for place, code in reversed(sorted(self.added, key=lambda one: one[0])):
            text = text[:place] + code + text[place:]
        return f"{text}\n\n;lab_lines_at(0, {self.variables});"

    def word(self, ahead: int = 0) -> str:
        return str(self.tokens[self.at + ahead].text) if self.at + ahead < len(self.tokens) else ""

    def before(self, code: str) -> None:
        self.added.append((self.tokens[self.at].start, code))

    def after(self, code: str) -> None:
        """Adds code behind the token that was read last."""
        self.added.append((self.tokens[self.at - 1].end, code))

    def mark(self) -> str:
        line = self.blank.ends - self.blank.text.count("\n", self.tokens[self.at].start)
        return f"lab_lines_at({line}, {self.variables})"

    def skip_to(self, end: str) -> None:
        """Moves to the next such token outside brackets."""
        depth = 0
        while depth or self.tokens[self.at].text != end:
            depth += (self.word() in ("(", "[", "{")) - (self.word() in (")", "]", "}"))
            self.at += 1

    def declared(self) -> str:
        """If a declaration of a simple variable begins here: the call that adds this variable."""
        found = DECLARATION.match(" ".join(self.word(ahead) for ahead in range(8)))
        self.variables += bool(found)
        return _variable(self.variables - 1, found[1], found[2], OWN) if found else ""

    def body(self) -> None:
        """The statement that belongs to an if or a loop. It gets braces, because it becomes two
        statements."""
        self.before("{")
        self.statement()
        self.after("}")

    def condition(self, end: str, first: str) -> None:
        """Reads from the token before a condition to the token behind it. first is an expression to
        run before."""
        self.at += 1
        self.after(f"{first}, lab_lines_branch((" + "1" * (self.word() == end))
        self.skip_to(end)
        self.before("))")
        self.at += 1

    def statement(self) -> None:
        word = self.word()
        mark = self.mark()
        outer = self.variables
        if word == "{":
            self.at += 1
            while self.word() != "}":
                self.statement()
            self.at += 1
            self.variables = outer
        elif word in ("if", "while"):
            self.at += 1
            self.condition(")", mark)
            self.body()
            if word == "if" and self.word() == "else":
                self.at += 1
                self.body()
        elif word == "do":
            self.at += 1
            self.body()
            mark = self.mark()
            self.at += 1
            self.condition(")", mark)
            self.at += 1
        elif word == "for":
            self.for_loop(mark)
            self.variables = outer
        elif word == "case" or self.word(1) == ":":
            self.skip_to(":")
            self.at += 1
            if self.word() not in ("", "}"):
                self.statement()
        else:
            self.simple(mark)

    def for_loop(self, mark: str) -> None:
        self.before(mark + ";")
        self.at += 2
        variable = self.declared()
        self.skip_to(";")
        self.condition(";", variable or "(void)0")
        self.after(f"{mark.rpartition(',')[0]}, {self.variables})" + "," * (self.word() != ")"))
        self.skip_to(")")
        self.at += 1
        self.body()

    def simple(self, mark: str) -> None:
        """An expression, a declaration, a jump, a switch, or a macro such as tracker_for_each()
        with its body."""
        self.before(mark + ";")
        if self.tokens[self.at].kind == "word" and self.word(1) == "(":
            self.at += 2
            self.skip_to(")")
            self.at += 1
            if self.word() == "{" or self.tokens[self.at].kind == "word":
                self.body()
                return
        variable = self.declared()
        self.skip_to(";")
        self.at += 1
        self.after(variable + ";" * bool(variable))
