# SPDX-License-Identifier: Apache-2.0
"""Recognises a compiler or a test that failed because the machine lacked memory, processes or disk
space. Such a failure says nothing about the student's code. A test that exceeds its own limits, as
with an endless loop, has simply failed."""

import re

from lab.grader import verdict as v

TOOL_ERRORS = re.compile(
    r"Killed signal terminated|: Killed\b|terminated with signal 9|internal compiler error|"
    r"out of memory allocating|LLVM ERROR: out of memory|memory exhausted|Cannot allocate memory|"
    r"error while loading shared libraries|Resource temporarily unavailable|"
    r"No space left on device|Disk quota exceeded"
)
QUOTED_SOURCE = re.compile(r"^ *\d+ \|.*", re.M)
# Our test programs end their message with strsignal(), which they don't translate. The sandbox
# keeps a student's code from sending SIGKILL.
SIGKILL = re.compile(r"(?:^|: |：|ends in |（)Killed\b")


def in_log(log: str) -> bool:
    """Takes the output of a compiler or linker that has failed. A killed one prints nothing."""
    return not log.strip() or bool(TOOL_ERRORS.search(QUOTED_SOURCE.sub("", log)))


def in_message(message: str) -> bool:
    """Takes a test program's message on a test that has failed."""
    return bool(SIGKILL.search(message))


def in_step(step: v.StepVerdict) -> bool:
    """Takes a step that quotes the compiler and the tests unchanged, as testers and hunts do."""
    if step.status == v.COMPILE_ERROR:
        return in_log(step.diagnostics or step.reason)
    messages = [step.reason, *(failure.seen for failure in step.failures)]
    return step.status == v.FAILED and any(map(in_message, messages))
