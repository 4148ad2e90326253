#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcd bin/etcdctl bin/etcdutl bin/raftstore
"""Checks that the manual names every command, flag and variable that there is, and none that
there is not: the pages about bin/etcd, bin/etcdctl and bin/etcdutl against what these say of
themselves. The last line is "N passed, M failed"."""

import os
import pathlib
import re
import subprocess
import sys
from typing import Dict, Iterator, List, Set, Tuple

from transcript import Tally, blocks, commands  # beside this file

ROOT = pathlib.Path(__file__).resolve().parent.parent
BIN = ROOT / os.environ.get("BIN_DIR", "bin")
PAGES = ("server.md", "operating.md", "differences.md", "etcdctl.md")
FLAG = re.compile(r"(?<![\w-])--([a-z][a-z0-9-]+)")
# Names of variables in the sources, and in the pages.
VARIABLE = re.compile(r"\bETCD(?:CTL)?_[A-Z][A-Z_]+[A-Z]\b")
ALL = "all of them"  # the row of the flags that all commands share


def says(program: str, *args: str) -> str:
    """What a program prints."""
    done = subprocess.run(
        [BIN / program, *args],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env={"PATH": os.environ["PATH"]},
        check=False,
    )
    return done.stdout


def flags_of(help_text: str) -> Set[str]:
    """The flags that a help text has lines for."""
    return set(re.findall(r"(?m)^ +(?:-\w, )?--([a-z][a-z0-9-]+)", help_text))


def client_commands() -> Dict[str, Set[str]]:
    """The flags of every command of etcdctl, and of all."""
    listed = says("etcdctl", "help").split("COMMANDS:\n", 1)[1].split("\n\n", 1)[0]
    names = [re.split(r"\t+", line.strip())[0] for line in listed.splitlines()]
    shared = flags_of(says("etcdctl", "help").split("OPTIONS:\n", 1)[1])
    return {
        ALL: shared,
        **{name: flags_of(says("etcdctl", *name.split(), "-h")) - shared for name in names},
    }


def utility_commands(*path: str) -> Dict[str, Set[str]]:
    """The flags of every command of etcdutl, or of those below one."""
    text = says("etcdutl", *path, "-h")
    if "Available Commands:\n" not in text:
        return {" ".join(("etcdutl", *path)): flags_of(text.split("Global Flags:\n")[0]) - {"help"}}
    found: Dict[str, Set[str]] = {}
    for line in text.split("Available Commands:\n")[1].split("\n\n")[0].splitlines():
        found.update(utility_commands(*path, line.split()[0]))
    return found


def server_has(flag: str) -> bool:
    """Whether bin/etcd knows a flag, served or not. It stops at the second one in any case."""
    return f"not defined: -{flag}." not in says("etcd", f"--{flag}=x", "--no-such-flag")


def is_flag(variable: str) -> bool:
    """Whether a variable stands for a flag."""
    program, name = variable.split("_", 1)
    flag = name.lower().replace("_", "-")
    return server_has(flag) if program == "ETCD" else flag in flags_of(says("etcdctl", "help"))


def rows(page: str) -> Iterator[Tuple[List[str], Set[str]]]:
    """The rows of a page's tables that have flags in their second cell, or nothing."""
    for line in (ROOT / "Documentation" / page).read_text(encoding="utf-8").splitlines():
        cells = re.fullmatch(r"\| (.*?) \|(?: (.*))? \|", line)
        if cells and re.fullmatch(r"(`--[a-z0-9-]+` ?)*", cells[2] or ""):
            yield (
                re.findall(r"`([^`]+)`", cells[1]) or [cells[1]],
                set(FLAG.findall(cells[2] or "")),
            )


def check_tables(tally: Tally, client: Dict[str, Set[str]]) -> None:
    """The tables have all that there is."""
    told = {name: flags for names, flags in rows("etcdctl.md") for name in names}
    tally.check(
        set(told) == set(client),
        "etcdctl.md has a row for each command",
        f"not told: {sorted(set(client) - set(told))}",
        f"not there: {sorted(set(told) - set(client))}",
    )
    for name in sorted(set(told) & set(client)):
        tally.check(
            told[name] == client[name],
            f"etcdctl.md tells the flags of {name}",
            f"not told: {sorted(client[name] - told[name])}",
            f"not there: {sorted(told[name] - client[name])}",
        )
    flags = set().union(*(flags for _, flags in rows("operating.md")))
    missing = flags_of(says("etcd", "--help")) - flags
    tally.check(
        not missing, "operating.md tells the flags of bin/etcd", f"not told: {sorted(missing)}"
    )


def named(page: str) -> Iterator[str]:
    """What a page names between backquotes, and the commands that it shows."""
    text = (ROOT / "Documentation" / page).read_text(encoding="utf-8")
    yield from re.findall(r"`([^`\n]+)`", re.sub(r"(?ms)^```.*?^```$", "", text))
    for block in blocks(page):
        if block.text and block.text[0].startswith("$ "):
            for command, _ in commands(block.text):
                yield from re.findall(
                    r"(?:bin/|^|\s)(etcd(?:ctl)? [^|;]*)", command.replace("\\\n", " ")
                )


def unknown(text: str, client: Dict[str, Set[str]]) -> List[str]:
    """The flags in it that are not there: for the command that it begins with, or for any."""
    words = text.removeprefix("bin/").removeprefix("etcdctl ")
    own = [name for name in client if re.search(rf"(^| ){name}( |$)", words.split(" -- ")[0])]
    flags = FLAG.findall(words.split(" -- ")[0])
    if own and not text.startswith(("etcd ", "bin/etcd ")):
        return [
            f for f in flags if f not in client[ALL] and not any(f in client[name] for name in own)
        ]
    return [
        f for f in flags if not any(f in known for known in client.values()) and not server_has(f)
    ]


def check_names(tally: Tally, page: str, client: Dict[str, Set[str]]) -> None:
    """What the page names is there."""
    wrong = {f"--{flag} in `{text}`" for text in named(page) for flag in unknown(text, client)}
    tally.check(not wrong, f"{page} names flags that are there", *sorted(wrong))


def check_variables(tally: Tally) -> None:
    """The variables that programs read or set by name; the others stand for flags."""
    sources = [*(ROOT / "client").rglob("*.c"), *(ROOT / "server" / "config").glob("*.c")]
    there = {
        v
        for s in sources
        if not s.name.endswith("_test.c")
        for text in re.findall(r'"([^"\n]*)"', s.read_text(encoding="utf-8"))
        for v in VARIABLE.findall(text)
    }
    told = {
        v
        for page in PAGES
        for v in VARIABLE.findall((ROOT / "Documentation" / page).read_text(encoding="utf-8"))
    }
    untold = sorted(v for v in there - told if not is_flag(v))
    tally.check(not untold, "each variable is told", *untold)
    for variable in sorted(told - there):
        tally.check(is_flag(variable), f"{variable} is a variable", "there is no such flag")


def main() -> int:
    """Checks all, and says how it went."""
    tally = Tally("python3 Documentation/flags_test.py")
    client = {**client_commands(), **utility_commands()}
    check_tables(tally, client)
    for page in PAGES:
        check_names(tally, page, client)
    check_variables(tally)
    print(f"{tally.passed} passed, {tally.failed} failed")
    return tally.failed != 0


if __name__ == "__main__":
    sys.exit(main())
