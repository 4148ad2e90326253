# SPDX-License-Identifier: Apache-2.0
"""The checker's program for one rules.c."""

import re
from pathlib import Path
from subprocess import CompletedProcess

from lab.courses.rules import build
from lab.courses.rules.messages import words_in
from lab.courses.rules.purity import Symbols, symbols_in
from lab.courses.rules.table import FILE, RULES
from lab.toolchain import native
from lab.toolchain.native import NotBuilt


class Program:
    """A student's rules, linked to the nodes in a scratch folder. The web page has a subclass."""

    def __init__(self, source: bytes, base: Path, folder: Path, lang: str) -> None:
        """Raises NotBuilt with the compiler's message."""
        self.text = source.decode(errors="replace")
        self.folder = folder
        self.warnings = build.compile_rules(source, folder, lang)
        self.symbols = symbols_in(folder)
        require_all_rules(self.symbols, lang)

        # A rule that calls an unknown function is never run, and the others keep their points.
        flags = ["-Wl,--unresolved-symbols=ignore-all"] if self.symbols.impurities else []
        self.path = build.link_checker(base, folder, *flags)

    def run(self, arguments: list[str], plans: str, seconds: float) -> CompletedProcess[str]:
        """Runs checker/checker_main.c."""
        return native.run(self.path, *arguments, stdin=plans, seconds=seconds)

    def line_at(self, address: int) -> int:
        """The line of rules.c that has an instruction, or 0."""
        place = build.run("addr2line", "-e", self.path, hex(address), cwd=self.folder)
        found = re.search(rf"\b{re.escape(FILE)}:(\d+)", place)
        return int(found[1]) if found else 0


def require_all_rules(symbols: Symbols, lang: str) -> None:
    for rule in RULES:
        if rule.name not in symbols.defined:
            raise NotBuilt(words_in(lang)("missing", rule=rule.name))
