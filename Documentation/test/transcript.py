# SPDX-License-Identifier: Apache-2.0
"""What the documents that are their own tests have in common."""

import collections
import pathlib
import re
import sys

# A fenced block: its first line's number, the file that it is to be written to (its name
# stands above it, alone in its line) or "", the comment above it or "", its lines.
Block = collections.namedtuple("Block", "line file note text")


def blocks(name):
    """The fenced blocks of a page in Documentation/."""
    found, file, note, text, first = [], "", "", None, 0
    page = pathlib.Path(__file__).resolve().parent.parent / name
    for number, line in enumerate(page.read_text(encoding="utf-8").splitlines(), 1):
        if line.startswith("```") and text is None:
            text, first = [], number + 1
        elif line == "```":
            found.append(Block(first, file, note, text))
            text, file, note = None, "", ""
        elif text is not None:
            text.append(line)
        elif line:
            title = re.fullmatch(r"\*\*`([^`]+)`\*\*", line)
            comment = re.fullmatch(r"<!-- (.*) -->", line)
            file, note = title[1] if title else "", comment[1] if comment else ""
    return found


def commands(text):
    """[(command, [expected lines])]; a line that ends in a backslash goes on in the next."""
    found, goes_on = [], False
    for line in text:
        if goes_on:
            found[-1] = (found[-1][0] + "\n" + line, [])
        elif line.startswith("$ "):
            found.append((line[2:], []))
        else:
            found[-1][1].append(line)
            continue
        goes_on = line.endswith("\\")
    return found


def matches(expected, seen):
    """Whether the lines seen are the expected ones; "..." alone is any number of lines."""
    pattern = ""
    for line in expected:
        if line == "...":
            pattern += r"(?:.*\n)*?"
        else:
            pattern += ".*?".join(re.escape(part) for part in line.split("...")) + r"[ ]*\n"
    return re.fullmatch(pattern, "".join(line + "\n" for line in seen)) is not None


def patched(text, diff):
    """The text with the hunk put where its old lines are; without any, at the end."""
    lines = diff.splitlines()
    old = "".join(line[1:] + "\n" for line in lines if line[:1] in (" ", "-"))
    new = "".join(line[1:] + "\n" for line in lines if line[:1] in (" ", "+"))
    if not old:
        return text + new
    if text.count(old) != 1:
        raise ValueError(f"the old lines are there {text.count(old)} times, not once")
    return text.replace(old, new)


class Tally:
    """Counts what holds, and tells what does not. again: the command that checks it alone."""

    passed = failed = skipped = 0

    def __init__(self, again=""):
        self.again = again

    def check(self, holds, what, *details):
        if holds:
            self.passed += 1
            return True
        self.failed += 1
        print("\n     ".join(["FAIL " + what, *details, *(["again: " + self.again] if self.again else [])]), flush=True)
        return False

    def skip(self, name, reason):
        self.skipped += 1
        print(f"skip {name}: {reason}", flush=True)

    def chosen(self, names):
        """The names on the command line, or all. An unknown name ends the run."""
        for word in sys.argv[1:]:
            if word not in names:
                self.check(False, word, "no test has this name. There are:", *names)
                sys.exit(self.finish())
        return sys.argv[1:] or names

    def finish(self):
        """Prints the last line. Returns: the exit status."""
        if not (self.passed or self.failed or self.skipped):
            self.check(False, "this suite has run no test")
        skips = f", {self.skipped} skipped" if self.skipped else ""
        print(f"{self.passed} passed, {self.failed} failed{skips}")
        return 1 if self.failed else 0
