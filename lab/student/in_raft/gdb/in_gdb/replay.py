# SPDX-License-Identifier: Apache-2.0
"""raft-back: starts the simulation again with the same seed, and repeats the student's actions up
to an earlier stop.

The student's breakpoints are off meanwhile. The run stops only where it must: where the student has
caused an action, and at the stops within the same turn as such a stop or the last one."""

from typing import Any

import gdb

from lab.student.in_raft.gdb.in_gdb.common import Hook, say
from lab.student.in_raft.gdb.in_gdb.position import Position, base_of, stack, variables
from lab.student.in_raft.gdb.in_gdb.processes import Member, select_main_thread
from lab.student.in_raft.gdb.in_gdb.session import Session, Stop

MAX_ROUNDS = 300  # the search for a stop gives up after so many rounds of a loop
NO_DEADLINE_NS = 1 << 63


def go_back(session: Session, count: int) -> None:
    """Returns to the stop that was `count` stops ago. Raises gdb.GdbError."""
    if count >= len(session.history):
        raise gdb.GdbError(say("back-first", count=len(session.history) - 1))

    history = session.history[:-count]
    target = history[-1]
    undone = list(target.commands)
    for later in session.history[-count:]:
        undone += later.commands
    session.history = history
    target.actions = []
    target.commands = []

    addresses = {member: member.server_address for member in session.members.values()}
    with session.without_breakpoints():
        # A variable that has no value yet can differ between two runs. So each try compares fewer
        # variables.
        for compared in (2, 1, 0):
            missed = replay(session, history, compared)
            if missed is None or session.watchdog.is_interrupted():
                break
    if any(has_new_address(member, old) for member, old in addresses.items()):
        delete_watchpoints()

    session.notes = []
    if undone:
        session.notes.append(say("back-undone", commands="; ".join(undone)))
    stop = target if missed is None else history[missed]
    session.focus = stop.focus
    session.ready = stop.ready
    for blank, armed in zip(session.blanks, stop.armed, strict=True):
        blank.armed = armed

    if missed is not None:
        session.history = history[:missed]
        key = "cluster-interrupted" if session.watchdog.is_interrupted() else "back-differs"
        session.notes.append(say(key))
        session.arrive(explained=True)
        return
    session.has_moved = False
    session.show(shows_table=True)


def has_new_address(member: Member, old: int) -> bool:
    """Whether the member's server exists in both runs, at different addresses."""
    return old != 0 and member.server_address not in (0, old)


def delete_watchpoints() -> None:
    """Watchpoints are useless in a run with other addresses."""
    for point in gdb.breakpoints():
        if point.visible and point.expression:
            print(say("back-watchpoint", number=point.number))
            point.delete()


def needed(history: list[Stop]) -> list[int]:
    """The indexes of the stops at which the run must stop."""
    indexes = []
    turn = None
    for index, stop in reversed(list(enumerate(history))):
        own_turn = stop.position.now_ns if stop.position else None
        is_in_needed_turn = bool(own_turn) and own_turn == turn
        if stop is history[-1] or stop.actions or stop.signal or is_in_needed_turn:
            indexes.append(index)
            turn = own_turn
    return indexes[::-1]


def replay(session: Session, history: list[Stop], compared: int) -> int | None:
    """Repeats the history in a new simulation.

    compared: how many lists of Position.variables must be equal.
    Returns: the index of the stop that was not reached, or None."""
    session.start()
    session.deadline_ns = NO_DEADLINE_NS
    for index in needed(history):
        if not reach(session, history[index], compared):
            return index
        for action in history[index].actions:
            if action[0] == "write":
                write(session, *action[1:])
            else:
                session.act(action)
    return None


def write(session: Session, name: str, server_address: int, address: int, data: Any) -> None:
    """Repeats a `set variable`, if this run has the same addresses."""
    member = session.members[name]
    if member.server_address == server_address:
        member.inferior.write_memory(address, data)


def reach(session: Session, stop: Stop, compared: int) -> bool:
    """Runs to a stop of the history. Returns: whether it was reached."""

    def has_passed_checkpoints() -> bool:
        return session.processes.checkpoints >= stop.checkpoints

    if not has_passed_checkpoints():
        reached = session.run(has_passed_checkpoints)
        if not reached:
            return False
    if not stop.position:
        return True

    member = session.members[stop.member]
    if not member.is_up():
        return False
    if stop.signal:
        session.run(lambda: True)
        return session.event.member is member and session.event.signal == stop.signal
    return reach_position(session, member, stop.position, compared)


def reach_position(session: Session, member: Member, position: Position, compared: int) -> bool:
    """Runs to a position before the next checkpoint. Returns: whether it was reached."""
    processes = session.processes
    rounds = 0
    if session.event.signal:
        compared = 0  # the watchdog stops an endless loop in another round each time

    def is_there() -> bool:
        return (
            processes.current() is member
            and processes.now_ns() == position.now_ns
            and stack() == position.stack
            and variables(member)[:compared] == position.variables[:compared]
        )

    def ends_search() -> bool:
        nonlocal rounds
        if processes.now_ns() == position.now_ns:
            rounds += 1
        return is_there() or rounds > MAX_ROUNDS

    if compared and session.event.member is member and is_there():
        return True  # for example, `step` has entered an inlined function
    select_main_thread(member.inferior)
    address = base_of(member, position.file) + position.offset
    with Hook(f"*{address}", ends_search):
        session.run(lambda: True)
    return session.event.member is member and is_there()
