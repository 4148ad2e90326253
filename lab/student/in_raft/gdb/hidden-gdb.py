# SPDX-License-Identifier: Apache-2.0
"""Runs inside gdb, for debugger.py. The test program has lines that are not in the student's files:
the choice between the student's text and the reference, and the reference itself. This script takes
`step`, `next` and `break` past them."""

import json
import os

import gdb

HIDDEN_FILE = "reference"  # see lab/grader/in_raft/dual.py
YOURS = "_yours"  # ends the names of a student's whole functions: see mixed.py
# All scripts of a gdb share their global names.
SETTINGS = json.loads(os.environ["RAFTLAB_GDB"])
HIDDEN_WORDS = SETTINGS["hidden"]


def is_in_hidden_file() -> bool:
    if not gdb.selected_thread():
        return False
    symtab = gdb.newest_frame().find_sal().symtab
    return symtab is not None and os.path.basename(symtab.filename) == HIDDEN_FILE


def has_stepped() -> bool:
    """Whether the last stop ends a step. Otherwise, a breakpoint or a crash has caused it."""
    return "after being stepped" in gdb.execute("info program", to_string=True)


def goes_on_to_yours(function: str) -> bool:
    """Whether this is the reference's version of a whole function, about to call the student's."""
    if function not in SETTINGS["own"]:
        return False
    bit = SETTINGS["ids"].index(function)
    return bool(int(gdb.parse_and_eval("lab_students_blanks")) >> bit & 1)


class LeaveHidden(gdb.Command):
    """lab-leave-hidden: after a step into hidden lines, goes on to the next visible one."""

    def __init__(self) -> None:
        super().__init__("lab-leave-hidden", gdb.COMMAND_OBSCURE)
        self.shown: gdb.Frame | None = None  # of the last stop that the student has seen

    def invoke(self, _argument: str, _from_tty: bool) -> None:
        if is_in_hidden_file() and has_stepped():
            self.leave()
        if gdb.selected_thread():
            self.shown = gdb.newest_frame()

    def show_stop(self) -> None:
        """As gdb does, this names the function only if it has changed."""
        lines = gdb.execute("frame", to_string=True).removeprefix("#0  ").splitlines()
        is_same_call = gdb.newest_frame() == self.shown
        print("\n".join(lines[-1:] if is_same_call else lines))
        gdb.execute("display")

    def leave(self) -> None:
        passed = []
        while is_in_hidden_file():
            frame = gdb.newest_frame()
            function = frame.name() or ""
            # Line 1 only chooses between the two texts, and so does a function that calls another.
            has_choice_only = frame.find_sal().line == 1 or goes_on_to_yours(function)
            if not has_choice_only:
                passed.append(function)
            command = "step" if goes_on_to_yours(function) else "next"
            gdb.execute(f"with suppress-cli-notifications on -- {command}")
            if not gdb.selected_thread() or not has_stepped():
                break
        for function in dict.fromkeys(passed):
            print(HIDDEN_WORDS["passed"].format(function=function))
        if gdb.selected_thread():
            self.show_stop()


class MoveBreakpoint(gdb.Command):
    """lab-move-breakpoint: moves a new `break FUNCTION` into the student's version."""

    def __init__(self) -> None:
        super().__init__("lab-move-breakpoint", gdb.COMMAND_OBSCURE)

    def invoke(self, _argument: str, _from_tty: bool) -> None:
        point = gdb.breakpoints()[-1]
        # FUNCTION, FILE:FUNCTION or -function FUNCTION
        function = (point.location or "").replace(":", " ").rpartition(" ")[2]
        if function not in SETTINGS["own"] or not gdb.lookup_static_symbol(function + YOURS):
            return
        command = "tbreak" if point.temporary else "break"
        condition = f" if {point.condition}" if point.condition else ""
        point.delete()
        print(HIDDEN_WORDS["break"].format(function=function))
        gdb.execute(f"{command} {function}{YOURS}{condition}")


def main() -> None:
    LeaveHidden()
    MoveBreakpoint()
    gdb.execute("skip -rfunction ^(lab_call|tolerance)_", to_string=True)  # called by hidden lines
    # gdb runs this hook before it shows a stop. It shows nothing if the hook has moved on.
    gdb.execute("define hook-stop\nlab-leave-hidden\nend")
    for command in ("break", "tbreak"):
        gdb.execute(f"define hookpost-{command}\nlab-move-breakpoint\nend")


main()
