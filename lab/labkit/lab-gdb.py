# SPDX-License-Identifier: Apache-2.0
"""Makes gdb stop at a failed expectation, print its message, and show the test."""

import os

import gdb

CHINESE = os.environ.get("RAFTLAB_LANG", "").startswith("zh")


class LabFailure(gdb.Command):
    """lab-failure: prints the failed expectation, and selects the frame of the test."""

    def __init__(self) -> None:
        super().__init__("lab-failure", gdb.COMMAND_STACK)

    def invoke(self, _argument: str, _from_tty: bool) -> None:
        message = gdb.parse_and_eval("child_slot->msg").string(errors="replace")
        if CHINESE:
            message = message.replace("expected: ", "期望：")
            message = message.replace("seen: ", "看到：")
        print(message)

        frame = gdb.newest_frame()
        while frame and not self.is_test(frame):
            frame = frame.older()
        if frame:
            frame.select()
            gdb.execute("frame")

    @staticmethod
    def is_test(frame: gdb.Frame) -> bool:
        place = frame.find_sal().symtab
        return place is not None and place.filename.endswith("_test.c")


LabFailure()
gdb.Breakpoint("runner_failed").commands = "silent\nlab-failure"
