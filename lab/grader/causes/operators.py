# SPDX-License-Identifier: Apache-2.0
"""Statements that compile, but do something else than they seem to do."""

from collections.abc import Iterator

from lab.grader.causes.code import LVALUE, NAME, Cause, Code, Context

STATEMENTS = {
    "plus-sign": rf"(?P<left>{LVALUE}) = \+ (?P<right>[^;]+) ;",
    "own-increment": rf"(?P<left>{LVALUE}) = (?P=left) \+\+ ;",
    "old-value": rf"(?!for )\w[^;{{}}]*?[=,(+] (?P<left>{LVALUE}) \+\+ [,);]",
    "only-compares": rf"(?P<left>{LVALUE}) == [^;?&|{{}}]+ ;",
    "no-effect": rf"(?P<value>{LVALUE}(?: (?:[-+<>]|[!<>]=) (?:- )?(?:{LVALUE}|\d+))*) ;",
}
EXPRESSIONS = {
    "assigns": rf"(?:\b(?:if|while) \(|&&|\|\|) (?P<left>{LVALUE}) = ",
    "or-constant": rf"(?P<left>{LVALUE}) == \w+ \|\| (?P<right>[A-Z]+_[A-Z_]+) [)|?]",
    "positional": rf"struct raft_message (?:\)|\w+ =) \{{ (?!\w+ :){NAME}[^,;}}]*, (?![.}}])",
}


def find(context: Context) -> Iterator[Cause]:
    code = context.code
    for key, pattern in STATEMENTS.items():
        for found in code.statements(pattern):
            yield code.cause(key, found)
    for key, pattern in EXPRESSIONS.items():
        for found in code.find(pattern):
            yield code.cause(key, found)
    yield from _bodies(code)
    yield from _reversed_assignments(context)
    yield from missing_indexes(context)


def missing_indexes(context: Context) -> Iterator[Cause]:
    """An assignment to a field of an array, where the reference chooses an element."""
    for element in context.reference.statements(r"(\w+) \[ (\w+) \] \. "):
        assignment = rf"(?P<name>{element[1]}) (?:->|\.) (?P<field>\w+) = "
        for found in context.code.statements(assignment):
            yield context.code.cause("no-index", found, index=element[2])


def _bodies(code: Code) -> Iterator[Cause]:
    """An `if` or a loop that controls fewer statements than its layout shows."""
    for head in code.statements(r"(?P<keyword>if|for|tracker_for_each) \( "):
        body = code.closing(head.end()) + len(") ")
        statement, _, rest = code.text[body:].partition("; ")
        if not rest or rest.startswith(("}", "else ")) or "{" in statement:
            continue
        if not statement:
            yield code.cause("empty-body", head)
            continue
        following = len(code.text) - len(rest)
        is_aligned = code.column(following) == code.column(body) > code.column(head.start())
        if is_aligned:
            yield code.cause("no-braces", head, other=str(code.line(following)))


def _reversed_assignments(context: Context) -> Iterator[Cause]:
    assignment = rf"(?P<left>{LVALUE}) = (?P<right>{LVALUE}) ;"
    wanted = {found.group("left", "right") for found in context.reference.statements(assignment)}
    for found in context.code.statements(assignment):
        if found.group("right", "left") in wanted:
            yield context.code.cause("reversed", found)
