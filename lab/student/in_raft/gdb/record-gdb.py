# SPDX-License-Identifier: Apache-2.0
"""Runs inside gdb, for debugger.py. Records a failing test from the stop in the blank on, so that
`reverse-continue` works. Breakpoint 1 is the blank's, and 2 is the failed expectation's.
$RAFTLAB_GDB has the messages, as JSON.

gdb records by single steps, some ten thousand a second. So a long recording is dropped, and the
next stop in the blank begins a new one. Where gdb cannot record, `reverse-continue` runs the test
again, up to the blank."""

import json
import os
import re

import gdb

WORDS = json.loads(os.environ["RAFTLAB_GDB"])["words"]
MAX_INSTRUCTIONS = 120_000  # recorded between two stops
# gdb has no event for the length of a recording. It is checked in these functions, which long tests
# call often.
CHECKED_IN = ("lab_event_begin", "malloc")
# The runner calls these after a test. gdb cannot record them.
ENDS_IN = ("clock_gettime", "exit")
# The student may change or delete the breakpoint later.
BLANK_PLACE = gdb.breakpoints()[0].location
BLANK_CONDITION = gdb.breakpoints()[0].condition


def is_replaying() -> bool:
    return "Replay mode" in gdb.execute("info record", to_string=True)


def recorded() -> int:
    """The number of instructions that were recorded since the recording began."""
    info = gdb.execute("info record", to_string=True)
    found = re.search(r"Highest recorded instruction number is (\d+)", info)
    return int(found[1]) if found else 0


def check_processor() -> None:
    """Raises gdb.error unless a replay is known to be right. On arm64, gdb misses some stores. On
    some x86-64 processors, it cannot write the vector registers."""
    if "x86-64" not in gdb.selected_frame().architecture().name():
        raise gdb.error("not x86-64")
    for _ in range(2):  # the second flip restores the bit
        gdb.parse_and_eval("$xmm15.v2_int64[0] ^= 1")


class HitCounter(gdb.Breakpoint):
    """Counts how often the blank has begun in this run, from its first stop on."""

    def __init__(self) -> None:
        super().__init__(BLANK_PLACE, internal=True)
        self.silent = True
        self.address = gdb.newest_frame().pc()  # of the last hit
        self.process = gdb.selected_inferior().pid
        self.count = 1
        self.goal = 0  # the hit at which to stop; 0: none

    def so_far(self) -> int:
        return self.count if self.process == gdb.selected_inferior().pid else 0

    def stop(self) -> bool:
        if not gdb.parse_and_eval(BLANK_CONDITION):
            return False
        self.count = self.so_far() + 1
        self.process = gdb.selected_inferior().pid
        self.address = gdb.newest_frame().pc()
        return self.count == self.goal


class RunAgain(gdb.Command):
    """Runs the test again, and stops where your code last began."""

    def __init__(self, name: str, hits: HitCounter) -> None:
        super().__init__(name, gdb.COMMAND_RUNNING)
        self.hits = hits

    def invoke(self, _argument: str, _from_tty: bool) -> None:
        goal = self.hits.so_far()
        if goal and gdb.newest_frame().pc() == self.hits.address:
            goal -= 1
        if not goal:
            raise gdb.GdbError(WORDS["no-earlier"])

        others = [point for point in gdb.breakpoints() if point.visible and point.enabled]
        for point in others:
            point.enabled = False
        self.hits.goal = goal
        gdb.set_convenience_variable("raftlab_same_code", 1)  # also after an edit: lab/rerun.sh
        try:
            gdb.execute("run", to_string=True)
        finally:
            self.hits.goal = 0
            gdb.set_convenience_variable("raftlab_same_code", None)
            for point in filter(gdb.Breakpoint.is_valid, others):
                point.enabled = True
        if self.hits.so_far() != goal:
            raise gdb.GdbError(WORDS["not-reached"])
        print(WORDS["ran-again"])
        gdb.execute("frame")


class NoReverse(gdb.Command):
    """This command needs a recording. Use reverse-continue."""

    def invoke(self, _argument: str, _from_tty: bool) -> None:
        raise gdb.GdbError(WORDS["impossible"])


def go_back_without_recording() -> None:
    hits = HitCounter()
    for name in ("reverse-continue", "raft-back"):
        RunAgain(name, hits)
    for name in ("reverse-next", "reverse-step", "reverse-finish"):
        NoReverse(name, gdb.COMMAND_RUNNING)
    gdb.execute("set can-use-hw-watchpoints 1")


class Recorder(gdb.Command):
    """lab-record start | failed | drop | stop: the lab's breakpoints control the recording with
    this command."""

    def __init__(self) -> None:
        super().__init__("lab-record", gdb.COMMAND_OBSCURE)
        self.possible = True
        self.runs_again = False  # in place of a recording
        # The state of the recording at the last stop:
        self.length = 0
        self.replaying = False

        self.hooks = [LengthCheck(function, self) for function in CHECKED_IN]
        for function in ENDS_IN:
            hook = gdb.Breakpoint(function, internal=True)
            hook.commands = "silent\nlab-record stop\ncontinue"
            self.hooks.append(hook)
        self.enable_hooks(False)

    def enable_hooks(self, enabled: bool) -> None:
        """The hooks are off while nothing is recorded, because they slow the test down."""
        for hook in self.hooks:
            hook.enabled = enabled

    def invoke(self, argument: str, _from_tty: bool) -> None:
        recording = gdb.current_recording() is not None
        if argument == "start" and self.possible and not recording:
            self.start()
        elif argument == "failed" and self.runs_again:
            print(WORDS["run-again"])
        elif argument == "failed":
            print(WORDS["go-back" if recording else "not-recorded"])
        elif argument in ("drop", "stop") and recording:
            self.stop()
            if argument == "drop":
                print(WORDS["too-long"])

    def start(self) -> None:
        try:
            check_processor()
            gdb.execute("record full", to_string=True)
        except gdb.error:
            self.possible = False
            self.runs_again = True
            go_back_without_recording()
            print(WORDS["impossible"])
            return
        print(WORDS["begins"])
        self.length = 0
        self.replaying = False
        self.enable_hooks(True)

    def stop(self) -> None:
        gdb.execute("record stop", to_string=True)
        self.enable_hooks(False)

    def on_stop(self, event: gdb.StopEvent) -> None:
        if gdb.current_recording() is None:
            return
        # gdb.execute() would run the pending commands of a breakpoint, and a `continue` must not
        # run in here.
        for hit in getattr(event, "breakpoints", ()):
            if hit.commands and "continue" in hit.commands:
                return

        replayed = self.replaying and self.length == recorded()
        self.length = recorded()
        self.replaying = is_replaying()
        if self.replaying or not self.length:
            return

        # gdb gives no reason for two stops: at an end of the recording, and at an instruction that
        # it cannot record.
        has_reason = "It stopped" in gdb.execute("info program", to_string=True)
        if has_reason:
            return
        if not replayed:
            self.stop()
            self.possible = False
            print(WORDS["interrupted"])
        elif gdb.newest_frame().name() == "runner_failed":
            gdb.execute("lab-failure")


class LengthCheck(gdb.Breakpoint):
    """Drops a recording that takes too long, and lets the test continue at full speed."""

    def __init__(self, function: str, recorder: Recorder) -> None:
        super().__init__(function, internal=True)
        self.recorder = recorder
        self.commands = "silent\nlab-record drop\ncontinue"

    def stop(self) -> bool:
        return recorded() - self.recorder.length > MAX_INSTRUCTIONS


def main() -> None:
    # Drop the oldest instructions without asking.
    gdb.execute("set record full stop-at-limit off")
    # A replay does not trigger the processor's watchpoints.
    gdb.execute("set can-use-hw-watchpoints 0")

    blank, failure = gdb.breakpoints()[:2]
    blank.commands = "lab-record start"
    failure.commands += "lab-record failed"
    recorder = Recorder()
    gdb.events.stop.connect(recorder.on_stop)
    gdb.events.exited.connect(lambda _event: recorder.enable_hooks(False))


main()
