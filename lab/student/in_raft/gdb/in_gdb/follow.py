# SPDX-License-Identifier: Apache-2.0
"""raft-follow: runs until a message is stepped in the member that receives it.

The student's breakpoints are off meanwhile. Afterwards, the blanks stop only for this message,
until it is stepped."""

import itertools
import sys
from dataclasses import astuple, dataclass, replace
from typing import Any

import gdb

from lab.student.in_raft.gdb.in_gdb.common import Hook, say
from lab.student.in_raft.gdb.in_gdb.processes import Member, frame_of, frames, source_of
from lab.student.in_raft.gdb.in_gdb.session import Session

RAFT_GDB: Any = sys.modules["__main__"]  # gdb has run raft/raft-gdb.py in this module
LOST_SECONDS = 3
LATE_NS = 90_000_000  # a leader repeats a message after 100 ms at the earliest
STEP_NS = 100_000  # no step takes longer
HEARTBEATS = ("MSG_HEARTBEAT", "MSG_HEARTBEAT_RESP")
WITHOUT_TERM = ("MSG_PROP", "MSG_READ_INDEX")
# Votes get their commit index after raft_send, so it identifies only these messages.
WITH_COMMIT = ("MSG_APP", "MSG_HEARTBEAT")


@dataclass(frozen=True)
class Message:
    """The fields of a struct raft_message that identify it."""

    type: str
    sender: int
    to: int
    term: int
    log_term: int
    log_index: int
    commit: int
    reject: int
    entries: int

    def is_cleared(self) -> bool:
        _type, *numbers = astuple(self)
        return not any(numbers)

    def replaces(self, earlier: "Message") -> bool:
        """Mirrors supersedes() in server/etcdserver/members/peers.c."""
        is_same_route = self.sender == earlier.sender and self.to == earlier.to
        if not is_same_route or self.type != earlier.type or self.term != earlier.term:
            return False
        if self.type == "MSG_APP":
            same_place = self.log_term == earlier.log_term and self.log_index == earlier.log_index
            return same_place and not earlier.entries and self.commit >= earlier.commit
        if self.type == "MSG_APP_RESP":
            both_accept = not self.reject and not earlier.reject
            return both_accept and self.log_index >= earlier.log_index
        return False


def read(m: gdb.Value) -> Message:
    return Message(
        type=str(m["type"]),
        sender=int(m["from"]),
        to=int(m["to"]),
        term=int(m["term"]),
        log_term=int(m["log_term"]),
        log_index=int(m["index"]),
        commit=int(m["commit"]) if str(m["type"]) in WITH_COMMIT else 0,
        reject=int(m["reject"]),
        entries=int(m["entries"]["len"]),
    )


def being_sent(frame: gdb.Frame) -> Message:
    """The message of a call of raft_send, with the fields that the function fills in."""
    message = read(frame.read_var("m"))
    r = frame.read_var("r")
    if not message.term and message.type not in WITHOUT_TERM:
        message = replace(message, term=int(r["term"]))
    if not message.sender:
        message = replace(message, sender=int(r["id"]))
    return message


def follow(session: Session, wanted: Member | None) -> None:
    """wanted: the receiver, if the student has named one. Raises gdb.GdbError."""
    sender = session.event.member
    if not sender or not sender.has_raft():
        raise gdb.GdbError(say("follow-nowhere"))

    with sender.selected():
        may_send = any(source_of(frame) == "raft/raft.c" for frame in frames())
        ignored = HEARTBEATS if may_send else ()
        message = at_raft_send(wanted) or in_outbox(sender, wanted, ignored)
        if not message and not may_send:
            raise gdb.GdbError(say("follow-nowhere"))

    with session.without_breakpoints():
        if not message:
            message = next_sent(session, sender, wanted)
        if message:
            deliver(session, sender, message)


def is_wanted(message: Message, sender: Member, wanted: Member | None) -> bool:
    if wanted:
        return message.to == wanted.id
    return message.to != sender.id


def at_raft_send(wanted: Member | None) -> Message | None:
    frame = frame_of("raft_send")
    # raft_send clears the message when it has queued it.
    if not frame or read(frame.read_var("m")).is_cleared():
        return None
    message = being_sent(frame)
    if wanted and message.to != wanted.id:
        return None
    return message


def in_outbox(
    sender: Member, wanted: Member | None, ignored: tuple[str, ...] = ()
) -> Message | None:
    """The newest message for the first receiver. ignored: types of messages."""
    fitting = []
    for queue in ("msgs", "msgs_after_append"):
        queued = RAFT_GDB.items(sender.raft()[queue])
        for m in itertools.islice(queued, RAFT_GDB.MAX_SHOWN):
            message = read(m)
            if is_wanted(message, sender, wanted) and message.type not in ignored:
                fitting.append(message)
    if not fitting:
        return None
    return min(reversed(fitting), key=lambda message: message.to)


def next_sent(session: Session, sender: Member, wanted: Member | None) -> Message | None:
    """Runs to the next call of raft_send. The sender keeps the turn until it empties its outbox."""

    def sends_wanted() -> bool:
        return is_wanted(being_sent(gdb.newest_frame()), sender, wanted)

    with Hook("raft_send", sends_wanted) as sends, Hook("raft_rawnode_has_ready", lambda: True):
        session.run()
        if sends in session.event.breakpoints:
            return being_sent(gdb.newest_frame())

    if session.event.member is sender and not session.event.signal:
        message = in_outbox(sender, wanted)
        if message:
            return message
        receiver = wanted.name if wanted else say("follow-others")
        session.notes.append(say("follow-nothing", sender=sender.name, receiver=receiver))
    session.arrive(explained=True)
    return None


def obstacle(session: Session, sender: Member, receiver: Member | None) -> str:
    """The reason why no message can reach the receiver, or ""."""
    if receiver is None:
        return say("follow-no-member")
    if not receiver.is_up():
        return say("cluster-is-down", member=receiver.name)
    for member in (sender, receiver):
        if member.paused:
            return say("cluster-is-paused", member=member.name)
    if session.processes.is_cut(sender, receiver):
        return say("cluster-is-cut", one=sender.name, other=receiver.name)
    return ""


def deliver(session: Session, sender: Member, message: Message) -> None:
    kind = "Msg" + RAFT_GDB.camel(message.type, "MSG_")
    to = RAFT_GDB.node_name(message.to)
    print(say("follow-sends", sender=sender.name, type=kind, receiver=to))

    by_id = {member.id: member for member in session.members.values()}
    receiver = by_id.get(message.to)
    reason = obstacle(session, sender, receiver)
    if reason:
        # The cluster stays here, so that the student can remove the obstacle and try again.
        if session.has_moved:
            session.arrive()
        print(say("follow-blocked", reason=reason))
        return
    assert receiver
    run_to_arrival(session, sender, receiver, message)


def run_to_arrival(session: Session, sender: Member, receiver: Member, message: Message) -> None:
    processes = session.processes
    # An equal message that arrives earlier was sent earlier.
    earliest_ns = processes.now_ns() + processes.least_delay_ns(sender, receiver)

    def arrives() -> bool:
        if processes.current() is not receiver or processes.now_ns() < earliest_ns:
            return False
        stepped = read(gdb.newest_frame().read_var("m"))
        return stepped == message or stepped.replaces(message)

    session.allow(LOST_SECONDS)
    with Hook("raft_step", arrives) as hook:
        session.run()
        has_arrived = hook in session.event.breakpoints

    if has_arrived:
        late_ns = processes.now_ns() - earliest_ns
        if late_ns > LATE_NS:
            session.notes.append(say("follow-late", ms=late_ns // 10**6))
        show_arrival(session, receiver, message)
    elif session.event.member or session.watchdog.is_interrupted():
        session.arrive()
    else:
        session.notes.append(say("follow-lost", receiver=receiver.name, seconds=LOST_SECONDS))
        session.arrive(explained=True)


def show_arrival(session: Session, receiver: Member, message: Message) -> None:
    m = gdb.newest_frame().read_var("m")
    stepped = read(m)
    until_ns = session.processes.now_ns() + STEP_NS

    def may_stop() -> bool:
        if session.processes.now_ns() >= until_ns:
            return True  # the blanks stop for all messages again
        if session.processes.current() is not receiver:
            return False
        frame = frame_of("raft_step")
        if frame is None:
            return False
        current = read(frame.read_var("m"))
        # The number of entries is not compared.
        return replace(current, entries=stepped.entries) == stepped

    if stepped != message:
        session.notes.append(say("follow-replaced"))
    session.arm(may_stop)
    session.arrive(RAFT_GDB.message_text(m))
