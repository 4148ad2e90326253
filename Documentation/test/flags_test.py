# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcd bin/etcdctl bin/etcdutl bin/raftstore
"""Checks that the manual and the notes beside the code name all commands, flags and variables of
bin/etcd, bin/etcdctl and bin/etcdutl, and no others. The programs' help texts are the reference."""

import functools
import os
import re
import subprocess
import unittest

from Documentation.test.transcript import blocks, commands
from lab.base import suite
from lab.base.suite import TOP

BIN = TOP / os.environ.get("BIN_DIR", "bin")
CLIENT_NOTE = "../client/README.md"
SERVER_NOTE = "../server/config/README.md"
PAGES = (
    "server.md",
    "operating.md",
    "cluster.md",
    "moving-data.md",
    "differences.md",
    "speed.md",
    "etcdctl.md",
    CLIENT_NOTE,
    SERVER_NOTE,
    "../server/etcdserver/README.md",
    "../server/net/README.md",
    "../server/takeover/README.md",
    "../server/v3rpc/README.md",
)
FLAG = re.compile(r"(?<![\w-])--([a-z][a-z0-9-]+)")
# Names of variables in the sources, and in the pages.
VARIABLE = re.compile(r"\bETCD(?:CTL)?_[A-Z][A-Z_]+[A-Z]\b")
ALL = "all of them"  # the row of the flags that all commands share


@functools.cache
def output_of(program, *args):
    done = subprocess.run(
        [BIN / program, *args],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env={"PATH": os.environ["PATH"]},
        check=False,
    )
    return done.stdout


def read(page):
    return (TOP / "Documentation" / page).read_text(encoding="utf-8")


def flags_of(help_text):
    """The flags that a help text lists."""
    return set(re.findall(r"(?m)^ +(?:-\w, )?--([a-z][a-z0-9-]+)", help_text))


def section(help_text, heading):
    """The lines between a heading and the next empty line."""
    rest = help_text.split(heading + "\n", 1)[1]
    return rest.partition("\n\n")[0].splitlines()


def etcdctl_commands():
    """The flags of each command of etcdctl. ALL has the shared ones."""
    help_text = output_of("etcdctl", "help")
    shared = flags_of(help_text.split("OPTIONS:\n", 1)[1])
    found = {ALL: shared}
    for line in section(help_text, "COMMANDS:"):
        name = line.strip().partition("\t")[0]
        found[name] = flags_of(output_of("etcdctl", *name.split(), "-h")) - shared
    return found


def etcdutl_commands(*path):
    """The flags of each command of etcdutl that begins with these words."""
    help_text = output_of("etcdutl", *path, "-h")
    if "Available Commands:\n" not in help_text:
        name = " ".join(["etcdutl", *path])
        own_part = help_text.partition("Global Flags:\n")[0]
        return {name: flags_of(own_part) - {"help"}}

    found = {}
    for line in section(help_text, "Available Commands:"):
        found.update(etcdutl_commands(*path, line.split()[0]))
    return found


@functools.cache
def flags_by_command():
    return etcdctl_commands() | etcdutl_commands()


def server_has(flag):
    """Whether bin/etcd knows a flag, supported or not. The second flag keeps it from starting."""
    return f"not defined: -{flag}." not in output_of("etcd", f"--{flag}=x", "--no-such-flag")


def stands_for_flag(variable):
    program, name = variable.split("_", 1)
    flag = name.lower().replace("_", "-")
    if program == "ETCD":
        return server_has(flag)
    return flag in flags_of(output_of("etcdctl", "help"))


def flag_rows(page):
    """Yields a name and its flags, from each table row whose second cell has nothing but flags."""
    for title, flags in re.findall(r"(?m)^\| (.*?) \|(?: (.*))? \|$", read(page)):
        if not re.fullmatch(r"(`--[a-z0-9-]+` ?)*", flags):
            continue
        names = re.findall(r"`([^`]+)`", title) or [title]
        for name in names:
            yield name, set(FLAG.findall(flags))


def code_in(page):
    """Yields a page's inline code, and the calls of etcd and etcdctl in its shell sessions."""
    prose = re.sub(r"(?ms)^```.*?^```$", "", read(page))
    yield from re.findall(r"`([^`\n]+)`", prose)

    for block in blocks(page):
        is_session = block.text and block.text[0].startswith("$ ")
        if not is_session:
            continue
        for command, _ in commands(block.text):
            one_line = command.replace("\\\n", " ")
            yield from re.findall(r"(?:bin/|^|\s)(etcd(?:ctl)? [^|;]*)", one_line)


def unknown_flags(code):
    """If the code names a command, its flags must be that command's. Otherwise any flag will do."""
    client = flags_by_command()
    words = code.removeprefix("bin/").removeprefix("etcdctl ").partition(" -- ")[0]
    flags = set(FLAG.findall(words))
    named = [name for name in client if f" {name} " in f" {words} "]
    runs_server = code.startswith(("etcd ", "bin/etcd "))

    if named and not runs_server:
        for name in [ALL, *named]:
            flags -= client[name]
        return flags
    others = flags.difference(*client.values())
    return {flag for flag in others if not server_has(flag)}


def variables_in_sources():
    """The variables that the programs read or set by name."""
    found = set()
    for source in [*TOP.glob("client/**/*.c"), *TOP.glob("server/config/*.c")]:
        if source.name.endswith("_test.c"):
            continue
        for literal in re.findall(r'"([^"\n]*)"', source.read_text(encoding="utf-8")):
            found.update(VARIABLE.findall(literal))
    return found


def variables_in_pages():
    text = "\n".join(read(page) for page in PAGES)
    return set(VARIABLE.findall(text))


class Flags(unittest.TestCase):
    def test_each_command_is_listed_with_its_flags(self):
        documented = dict(flag_rows(CLIENT_NOTE))
        self.assertEqual(set(flags_by_command()), set(documented))
        for name, flags in flags_by_command().items():
            with self.subTest(name):
                self.assertEqual(flags, documented[name])

    def test_each_flag_of_the_server_is_listed(self):
        missing = flags_of(output_of("etcd", "--help"))
        for _, flags in flag_rows(SERVER_NOTE):
            missing -= flags
        self.assertEqual(set(), missing)

    def test_each_documented_flag_exists(self):
        for page in PAGES:
            for code in code_in(page):
                with self.subTest(page=page, code=code):
                    self.assertEqual(set(), unknown_flags(code))


class Variables(unittest.TestCase):
    def assert_all_stand_for_flags(self, variables):
        self.assertEqual(set(), {name for name in variables if not stands_for_flag(name)})

    def test_each_variable_is_documented(self):
        self.assert_all_stand_for_flags(variables_in_sources() - variables_in_pages())

    def test_each_documented_variable_exists(self):
        self.assert_all_stand_for_flags(variables_in_pages() - variables_in_sources())


if __name__ == "__main__":
    suite.main()
