# SPDX-License-Identifier: Apache-2.0
"""The command line of ./raftLab_test.sh."""

from dataclasses import dataclass, field

from lab.base import words

COMMANDS = {"hint": "hint", "--hint": "hint", "watch": "watch", "--watch": "watch", "grade": "grade",
            "--grade": "grade", "gdb": "gdb", "sanitize": "sanitize", "sim": "sim", "play": "play", "ask": "ask",
            "start": "start", "update": "update", "reset": "reset", "--version": "version"}
# Commands that read their arguments themselves:
OF_THEIR_OWN = ("hint", "grade", "sim", "play", "ask", "gdb-server", "gdb-cluster", "start", "update")


class UsageError(Exception):
    """The text, in the user's language, says what is wrong."""


@dataclass
class Options:
    command: str = "test"  # test, gdb-server, gdb-cluster, or a value of COMMANDS
    lang: str = "en"
    help: bool = False
    verbose: bool = False
    ids: list = field(default_factory=list)  # steps asked for, in the order of the table; none: all
    parts: tuple = ()  # parts among what was asked for
    rest: list = field(default_factory=list)  # arguments of a command in OF_THEIR_OWN


def parse(argv, table, environ=None):
    """Parses the arguments into Options. Raises UsageError if they are invalid."""
    options = Options(lang=words.choose_language(environ=environ))
    names = []
    argv = list(argv)
    while argv:
        arg = argv.pop(0)
        if arg == "--lang" or arg.startswith("--lang="):
            options.lang = _language(arg, argv, options.lang)
        elif options.command in OF_THEIR_OWN:
            options.rest.append(arg)
        elif arg in ("-h", "--help", "help"):
            options.help = True
        elif arg in ("-v", "--verbose"):
            options.verbose = True
        elif arg in COMMANDS and options.command == "test" and not names:
            options.command = COMMANDS[arg]
        elif arg in ("server", "cluster") and options.command == "gdb" and not names:
            options.command = "gdb-" + arg
        elif arg.startswith("-"):
            raise UsageError(words.say(options.lang, "no-option", option=arg))
        else:
            names.append(arg)
    options.ids = _ids(names, table, options.lang)
    options.parts = tuple(dict.fromkeys(s.part for s in table if s.part in map(str.lower, names)))
    if options.command == "gdb" and len(options.ids) != 1 and not options.help:
        raise UsageError(words.say(options.lang, "gdb-which"))
    if options.command == "reset" and not options.ids and not options.help:
        raise UsageError(words.say(options.lang, "reset-which", step=table[0].id))
    return options


def _language(arg, argv, lang):
    value = arg[7:] if arg.startswith("--lang=") else argv.pop(0) if argv else ""
    if value not in ("en", "zh"):
        raise UsageError(words.say(lang, "no-language", value=value or "?"))
    return value


def _ids(names, table, lang):
    ids = set()
    for name in names:
        found = [s.id for s in table if name.lower() in ("all", s.part) or s.is_called(name)]
        if not found:
            raise no_step(name, table, lang)
        ids.update(found)
    return [s.id for s in table if s.id in ids]


def no_step(name, table, lang):
    return UsageError(words.say(lang, "no-step", name=name, steps=" ".join(s.id for s in table)))


def usage(table, lang):
    """The text of -h."""
    parts = {}
    for step in table:
        parts.setdefault(step.part, []).append(step.id)
    first = table[0].id if table else "e1"
    lines = [words.say(lang, "usage-part", part=f"{part:12}", steps=" ".join(ids)) for part, ids in parts.items()]
    return words.say(lang, "usage", parts="\n".join(lines), step=first, names=" | ".join(parts),
                     count=words.number(lang, len(table)))
