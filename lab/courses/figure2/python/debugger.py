# SPDX-License-Identifier: Apache-2.0
"""pdb, for a run with --debug. Such a run is not confined, as a run in gdb is not."""

import io
import os
import pdb
import signal
import sys
import traceback
from types import FrameType, TracebackType
from typing import Any, NoReturn

# `step` and `where` leave out these modules.
OUR_MODULES = ("__main__", "bdb", "restrictions", "host", "raftlab", "server_globals", "debugger")


class Debugger(pdb.Pdb):
    def __init__(self) -> None:
        super().__init__(skip=OUR_MODULES)
        signal.signal(signal.SIGINT, signal.default_int_handler)
        assert isinstance(sys.stdout, io.TextIOWrapper)
        sys.stdout.reconfigure(line_buffering=True)  # a run ends with _exit()

    def stop_in(self, method: Any, *arguments: object) -> object:
        """Calls a method, and stops at its first line. Unlike with runcall(), breakpoints and
        `step` go on working in later events."""
        self.reset()
        self.botframe = sys._getframe(1)
        sys.settrace(self.trace_dispatch)
        return method(*arguments)

    def user_call(self, frame: FrameType, argument_list: None) -> None:
        """Goes on to the function's first line."""

    def get_stack(self, f: FrameType | None, t: TracebackType | None) -> tuple[list[Any], int]:
        stack, _ = super().get_stack(f, t)
        own = [entry for entry in stack if entry[0].f_globals.get("__name__") not in OUR_MODULES]
        shown = own or stack
        return shown, len(shown) - 1

    def post_mortem(self, error: BaseException, trace: TracebackType) -> None:
        sys.settrace(None)
        sys.stdout.writelines(traceback.format_exception_only(type(error), error))
        self.reset()
        self.interaction(None, trace)

    def set_quit(self) -> NoReturn:
        """The tester can't go on without the method's result."""
        sys.stdout.flush()
        os._exit(0)
