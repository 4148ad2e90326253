# SPDX-License-Identifier: Apache-2.0
"""A script for gdb, used by debugger_test.py. It runs the program until it has stopped on every
line of every blank. It prints "checked N lines", or a line "wrong: ..." for each defect."""

import pathlib
import re

import gdb

BLANK = re.compile(r"/\* RaftLab \w+ Step\d+:.*?\*/\n(.*?)\s*/\* RaftLab \w+ Step\d+ end", re.S)


def lines_of_blanks() -> dict[int, str]:
    """The text of each line that has code, by its number."""
    text = pathlib.Path("raft/raft.c").read_text(encoding="utf-8")
    lines = {}
    for blank in BLANK.finditer(text):
        first_number = text.count("\n", 0, blank.start(1)) + 1
        for number, line in enumerate(blank[1].split("\n"), first_number):
            if re.search(r"\w", line):
                lines[number] = line
    return lines


def check_variables(frame: gdb.Frame, number: int) -> None:
    block: gdb.Block | None = frame.block()
    while block and not block.is_static:
        for symbol in block:
            is_local = symbol.is_variable or symbol.is_argument
            if is_local and symbol.value(frame).is_optimized_out:
                print(f"wrong: line {number}: {symbol.name} is optimized out")
        block = block.superblock


def check_step(number: int, line: str) -> None:
    call = re.search(r"(\w+)\(", line)
    if not call:
        return
    gdb.execute("step")
    entered = gdb.selected_frame().name()
    if entered != call[1]:
        print(f"wrong: line {number}: step leads to {entered}, not to {call[1]}")


def main() -> None:
    lines = lines_of_blanks()
    left = {number: gdb.Breakpoint(f"raft/raft.c:{number}") for number in lines}
    for number in lines:
        if "but contains no code" in gdb.execute(f"info line raft/raft.c:{number}", to_string=True):
            print(f"wrong: line {number} has no code")
            return

    gdb.execute("run")
    while left:
        location = gdb.selected_frame().find_sal()
        number = location.line
        if number in left and location.symtab.filename == "raft/raft.c":
            left.pop(number).delete()
            check_variables(gdb.selected_frame(), number)
            check_step(number, lines[number])
        else:
            gdb.execute("continue")
    print(f"checked {len(lines)} lines")


main()
