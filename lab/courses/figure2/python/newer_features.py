# SPDX-License-Identifier: Apache-2.0
"""Finds the lines of a student's file that work in this Python, but not in a grader's Python 3.10.

It only reads the file. ../python_versions_test.py compares the findings with real interpreters."""

import ast
import io
import tokenize
from collections.abc import Iterator
from typing import NamedTuple

import words

OLDEST = (3, 10)
# The names that versions 3.11 to 3.14 have added to the modules that a student can import.
NEW_NAMES = {
    "builtins": "BaseExceptionGroup ExceptionGroup PythonFinalizationError",
    "collections.abc": "Buffer",
    "contextlib": "chdir",
    "copy": "replace",
    "enum": "CONFORM CONTINUOUS EJECT EnumCheck EnumDict EnumType FlagBoundary KEEP NAMED_FLAGS "
    "ReprEnum STRICT StrEnum UNIQUE bin global_enum global_enum_repr global_flag_repr global_str "
    "member nonmember pickle_by_enum_name pickle_by_global_name property show_flag_values verify",
    "functools": "Placeholder",
    "heapq": "heapify_max heappop_max heappush_max heappushpop_max heapreplace_max",
    "itertools": "batched",
    "logging": "getHandlerByName getHandlerNames getLevelNamesMapping",
    "math": "cbrt exp2 fma sumprod",
    "operator": "call is_none is_not_none",
    "random": "binomialvariate",
    "re": "NOFLAG PatternError",
    "statistics": "kde kde_random",
    "sys": "activate_stack_trampoline deactivate_stack_trampoline exception getunicodeinternedsize "
    "is_remote_debug_enabled is_stack_trampoline_active monitoring remote_exec",
    "types": "CapsuleType get_original_bases",
    "typing": "LiteralString Never NoDefault NotRequired ReadOnly Required Self TypeAliasType "
    "TypeIs TypeVarTuple Unpack assert_never assert_type clear_overloads dataclass_transform "
    "evaluate_forward_ref get_overloads get_protocol_members is_protocol override reveal_type",
    "warnings": "deprecated",
}
NEW_METHODS = ("add_note", "binomialvariate", "from_number", "getChildren", "__replace__")
# A name that begins with a dot is a method of any object.
NEW_KEYWORDS = {
    "builtins.map": "strict",
    "builtins.eval": "globals locals",
    "builtins.exec": "globals locals closure",
    "dataclasses.dataclass": "weakref_slot",
    "dataclasses.field": "doc",
    "dataclasses.make_dataclass": "decorator module weakref_slot",
    "functools.reduce": "initial",
    "logging.LoggerAdapter": "merge_extra",
    "statistics.fmean": "weights",
    "typing.TypeVar": "default infer_variance",
    "warnings.catch_warnings": "action append category lineno",
    ".replace": "count",
}
# Python 3.10 needs so many arguments. Later versions have defaults.
REQUIRED_ARGUMENTS = {
    "random.expovariate": 1,
    "random.gauss": 2,
    "random.normalvariate": 2,
    ".from_bytes": 2,
    ".to_bytes": 2,
}
HANDLES_ABSENCE = ("ImportError", "AttributeError", "NameError")
ASKS_FOR_VERSION = ("TYPE_CHECKING", "version_info", "hasattr")


class Finding(NamedTuple):
    line: int
    key: str  # of its message in words.py
    name: str = ""

    def text(self) -> str:
        return words.say("too-new", detail=words.both(self.key, name=self.name))


def find(source: bytes) -> list[Finding]:
    """The first finding of each line. Requires: this Python can compile the source."""
    source = b"\n".join(source.splitlines()) + b"\n"  # tokenize knows no lone CR
    tree = ast.parse(source)
    by_line: dict[int, Finding] = {}
    for finding in (*_in_f_strings(source), *_in_syntax(source, tree), *Library(tree).findings()):
        by_line.setdefault(finding.line, finding)
    return sorted(by_line.values())


# --- syntax ---------------------------------------------------------------------------------------


def _in_syntax(source: bytes, tree: ast.Module) -> Iterator[Finding]:
    found = [finding for node in ast.walk(tree) for finding in _in_node(node)]
    yield from found
    if found:
        return

    # The parser names only one feature, and at the line where its statement ends.
    try:
        ast.parse(source, feature_version=OLDEST)
    except SyntaxError as error:
        yield Finding(error.lineno or 1, "new-syntax", error.msg)


def _is_bare(items: ast.Tuple) -> bool:
    """Whether a tuple has no parentheses."""
    start = (items.lineno, items.col_offset)
    end = (items.end_lineno, items.end_col_offset)
    return any(
        (item.lineno, item.col_offset) == start or (item.end_lineno, item.end_col_offset) == end
        for item in items.elts
    )


def _depth_of(field: ast.AST) -> int:
    """How deeply the braces of an f-string's field are nested."""
    if not isinstance(field, ast.FormattedValue):
        return 0
    inner = getattr(field.format_spec, "values", [])
    return 1 + max(map(_depth_of, inner), default=0)


def _in_node(node: ast.AST) -> Iterator[Finding]:
    line = getattr(node, "lineno", 0)
    kind = type(node).__name__  # Python 3.10 lacks these classes
    if kind == "TypeAlias":
        yield Finding(line, "new-type")
    if kind in ("TypeVar", "TypeVarTuple", "ParamSpec"):
        yield Finding(line, "new-generic")
    if kind == "TemplateStr":
        yield Finding(line, "new-name", 't"..."')
    if kind == "TryStar":
        yield Finding(vars(node)["handlers"][0].lineno, "new-name", "except*")
    match node:
        case ast.ExceptHandler(type=ast.Tuple() as items) if _is_bare(items):
            yield Finding(line, "new-parentheses", ast.unparse(items))
        case ast.Subscript(slice=ast.Tuple() as items) if _is_bare(items):
            if any(isinstance(item, ast.Starred) for item in items.elts):
                yield Finding(line, "new-parentheses", ast.unparse(items))
        case ast.FormattedValue() if _depth_of(node) > 2:
            yield Finding(line, "new-name", "{a:{b:{c}}}")
        case ast.arg(annotation=ast.Starred()):
            yield Finding(line, "new-name", "*" + ast.unparse(node))


def _in_f_strings(source: bytes) -> Iterator[Finding]:
    """Before Python 3.12 (PEP 701), an f-string was first read as a plain string."""
    quotes: list[str] = []  # of the open f-strings
    tokens = list(tokenize.tokenize(io.BytesIO(source).readline))
    for i, token in enumerate(tokens):
        kind = tokenize.tok_name[token.type]
        line = token.start[0]
        # The f-strings in whose braces the token is.
        outer = quotes[:-1] if kind in ("FSTRING_MIDDLE", "FSTRING_END") else quotes
        breaks_line = "\n" in token.string and any(len(quote) == 1 for quote in outer)
        if any(quote in token.string for quote in outer):
            yield Finding(line, "new-quotes")
        elif outer and ("\\" in token.string or kind == "COMMENT" or breaks_line):
            yield Finding(line, "new-in-braces")
        elif outer and token.string == "!" and tokens[i + 1].end != tokens[i + 2].start:
            yield Finding(line, "new-space", tokens[i + 1].string)

        if kind == "FSTRING_START":
            quotes.append(token.string.lstrip("fFrR"))
        elif kind == "FSTRING_END":
            quotes.pop()


# --- the library ----------------------------------------------------------------------------------


def _is_new(name: str) -> bool:
    module, _, member = name.rpartition(".")
    return member in NEW_NAMES.get(module, "").split()


def _mentions(node: ast.AST | None, names: tuple[str, ...]) -> bool:
    return node is not None and any(name in ast.dump(node) for name in names)


def _optional_parts(node: ast.AST) -> list[ast.AST]:
    """The children that may use a name which Python lacks."""
    match node:
        case ast.Try() if any(_mentions(one.type, HANDLES_ABSENCE) for one in node.handlers):
            return [*node.body]
        case ast.If() if _mentions(node.test, ASKS_FOR_VERSION):
            return [*node.body, *node.orelse]
        case (
            ast.arg(annotation=part)
            | ast.AnnAssign(annotation=part)
            | ast.FunctionDef(returns=part)
        ):
            return [part] if part else []  # see annotations.py
    return []


class Library:
    """Finds the uses of new functions, classes and parameters."""

    def __init__(self, tree: ast.Module) -> None:
        self.tree = tree
        self.imported: dict[str, str] = {}  # full names, by their names in the file
        self.starred = ["builtins"]  # the modules whose names need no prefix
        self.own: set[str] = set()  # all names that the file defines
        for node in ast.walk(tree):
            self._note_names(node)

    def _note_names(self, node: ast.AST) -> None:
        match node:
            case ast.Import():
                for alias in node.names:
                    package = alias.name.partition(".")[0]
                    self.imported[alias.asname or package] = alias.name if alias.asname else package
            case ast.ImportFrom(module=str(module), names=[ast.alias(name="*")]):
                self.starred.append(module)
            case ast.ImportFrom():
                for alias in node.names:
                    self.imported[alias.asname or alias.name] = f"{node.module}.{alias.name}"
            case ast.FunctionDef(name=name) | ast.ClassDef(name=name) | ast.arg(arg=name):
                self.own.add(name)
            case ast.Name(id=name, ctx=ast.Store()):
                self.own.add(name)

    def _full_name(self, node: ast.expr) -> str:
        """A name such as "math.cbrt", or ".to_bytes" for an attribute of an object, or ""."""
        match node:
            case ast.Name(id=name) if name in self.imported:
                return self.imported[name]
            case ast.Name(id=name) if name not in self.own:
                names = [f"{module}.{name}" for module in self.starred]
                return next(filter(_is_new, names), names[0])
            case ast.Attribute(value=value, attr=name):
                owner = self._full_name(value)
                is_imported = owner and not owner.startswith((".", "builtins."))
                if is_imported:
                    return f"{owner}.{name}"
                return "" if name in self.own else f".{name}"
        return ""

    def findings(self) -> Iterator[Finding]:
        waiting: list[ast.AST] = [self.tree]
        while waiting:
            node = waiting.pop()
            yield from self._in_node(node)
            optional = _optional_parts(node)
            waiting += [child for child in ast.iter_child_nodes(node) if child not in optional]

    def _in_node(self, node: ast.AST) -> Iterator[Finding]:
        match node:
            case ast.ImportFrom():
                for alias in node.names:
                    if _is_new(f"{node.module}.{alias.name}"):
                        yield Finding(alias.lineno, "new-name", f"{node.module}.{alias.name}")
            case ast.Name(id=name) if name in self.imported or name == "property":
                pass  # an import has its own finding, and property is built in, too
            case ast.Name() | ast.Attribute():
                name = self._full_name(node)
                if _is_new(name) or name.removeprefix(".") in NEW_METHODS:
                    yield Finding(node.lineno, "new-name", name.removeprefix("builtins."))
            case ast.Call():
                yield from self._in_call(node)
            case ast.ClassDef():
                yield from self._in_class(node)

    def _in_call(self, call: ast.Call) -> Iterator[Finding]:
        name = self._full_name(call.func)
        short = name.rpartition(".")[2]
        for keyword in call.keywords:
            if keyword.arg in NEW_KEYWORDS.get(name, "").split():
                yield Finding(keyword.lineno, "new-name", f"{short}({keyword.arg}=...)")

        is_countable = not any(isinstance(one, ast.Starred) for one in call.args)
        if is_countable and len(call.args) + len(call.keywords) < REQUIRED_ARGUMENTS.get(name, 0):
            yield Finding(call.lineno, "new-defaults", short)

    def _in_class(self, node: ast.ClassDef) -> Iterator[Finding]:
        if len(node.bases) > 1 and "typing.NamedTuple" in map(self._full_name, node.bases):
            yield Finding(node.lineno, "new-name", "class (NamedTuple, Generic)")
        if any("slots=True" in ast.unparse(one) for one in node.decorator_list):
            for inner in ast.walk(node):
                if isinstance(inner, ast.Call) and ast.unparse(inner) == "super()":
                    yield Finding(inner.lineno, "new-super", node.name)
