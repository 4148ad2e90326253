# SPDX-License-Identifier: Apache-2.0
"""Finds the first line of an endless loop.

An interrupt arrives at any line, often in a function that the loop calls. So the code runs on for a
while, with tracing. The loop is in the outermost frame that still runs lines."""

import sys
from collections.abc import Callable
from types import FrameType
from typing import Any

TRACED_LINES = 50000

Stack = list[tuple[FrameType, int]]  # frames with their lines, the outermost first


class LoopFinder:
    """Traces these frames of the student's file, and then calls report() with the loop's stack."""

    def __init__(self, stack: Stack, report: Callable[[Stack], None]) -> None:
        self.stack = stack
        self.report = report
        self.depths = {frame: depth for depth, (frame, _) in enumerate(stack)}
        self.places: list[tuple[int, int]] = []  # the depth and number of each line that has run
        for frame, _ in stack:
            frame.f_trace = self._trace
        sys.settrace(lambda *_: None)  # no new frame is traced

    def _trace(self, frame: FrameType, event: str, _argument: object) -> Any:
        depth = self.depths[frame]
        if event == "line":
            self.places.append((depth, frame.f_lineno))
        has_returned = event == "return" and depth == 0  # the method was only too slow
        if has_returned or len(self.places) >= TRACED_LINES:
            self.finish()
        return self._trace

    def finish(self) -> None:
        """Reports now. If no line has run, the loop is inside a built-in function."""
        sys.settrace(None)
        stack = self.stack
        if self.places:
            depth, line = min(self.places)
            frame, _ = stack[depth]
            stack = [*stack[:depth], (frame, line)]
        self.report(stack)
