# SPDX-License-Identifier: Apache-2.0
"""The commands of `gdb cluster`. Each raises gdb.GdbError if it cannot be done, and changes nothing
then."""

import contextlib
import functools
import itertools
import shlex
from collections.abc import Callable
from typing import Any

import gdb

from lab.student.in_raft.gdb.in_gdb import follow, replay, watchdog
from lab.student.in_raft.gdb.in_gdb.common import (
    SETTINGS,
    Blank,
    Command,
    Hook,
    keep_quiet,
    listed,
    say,
)
from lab.student.in_raft.gdb.in_gdb.follow import RAFT_GDB
from lab.student.in_raft.gdb.in_gdb.processes import NAMES, Member, link, select_main_thread
from lab.student.in_raft.gdb.in_gdb.session import Session

RESUMES = ("c", "cont", "continue")  # the last of a breakpoint's `commands`


def count_of(text: str, usage: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise gdb.GdbError(say("cluster-usage", usage=usage))
    return int(text)


def run_script(script: str) -> bool:
    """Runs the `commands` of a breakpoint, except a final `continue`. Returns: whether they end
    with one."""
    lines = script.splitlines()
    resumes = bool(lines) and lines[-1].strip() in RESUMES
    if resumes:
        lines.pop()
    text = "\n".join(lines)
    if text:
        gdb.execute(text)
    return resumes


class Commands:
    def __init__(self) -> None:
        self.session = Session()
        self.processes = self.session.processes

    def add(
        self, usage: str, text: str, function: Callable[..., None], repeats: bool = False
    ) -> None:
        """Adds a command that needs the cluster. text: the key of its help."""

        def invoke(*args: str) -> None:
            self.session.watchdog.hold_interrupts()
            self.session.settle()
            if not self.processes.runs():
                raise gdb.GdbError(say("cluster-ended"))
            function(*args)
            self.set_variables()

        Command(usage, say("help-" + text), invoke, repeats)

    def member(self, name: str) -> Member:
        if name not in NAMES:
            raise gdb.GdbError(say("cluster-no-member", member=name))
        return self.session.members[name]

    def up(self, name: str) -> Member:
        if not self.member(name).is_up():
            raise gdb.GdbError(say("cluster-is-down", member=name))
        return self.member(name)

    def with_raft(self, name: str) -> Member:
        if not self.up(name).has_raft():
            raise gdb.GdbError(say("cluster-is-starting", member=name))
        return self.member(name)

    def set_variables(self) -> None:
        """Sets $r and $rn for the selected member. The commands of raft-gdb.py use $rn."""
        member = self.processes.current()
        node = None
        raft = None
        if member and member.has_raft():
            node = member.server()["raft"]["node"]
            raft = member.raft()
        gdb.set_convenience_variable("rn", node)
        gdb.set_convenience_variable("r", raft)

    def prompt(self, _old: str) -> str:
        self.session.before_prompt()
        self.set_variables()
        member = self.processes.current()
        return f"(gdb {member.name}) " if member and member.is_up() else "(gdb) "

    # --- running ---

    def run(self) -> None:
        session = self.session
        session.history = []
        with session.without_breakpoints():
            session.start()

        for member in session.members.values():
            select_main_thread(member.inferior)
            RAFT_GDB.NAMES[member.id] = member.name
            id_ = gdb.Value(member.id).cast(gdb.lookup_type("raft_id"))
            gdb.set_convenience_variable(member.name, id_)

        session.arm()
        if SETTINGS["empty"]:
            print(say("cluster-empty", names=listed(SETTINGS["empty"])))
        print(say("cluster-starts"))
        self.proceed()

    def start(self, name: str | None = None) -> None:
        """`start a` is `restart a`, as in `make cluster`. A plain `start` is `run`."""
        if name:
            gdb.execute(f"restart {self.member(name).name}")
        else:
            gdb.execute("run")  # with its hook

    def remove_crashed(self) -> None:
        """A member that has crashed cannot go on."""
        if self.session.has_crashed() and self.session.event.member:
            self.kill(self.session.event.member.name)

    def proceed(self, count: str = "1") -> None:
        if count in NAMES:  # `continue a` is `resume a`, as in `make cluster`
            self.pause(False, count)
            return
        session = self.session
        ignored = count_of(count, "continue [COUNT]") - 1
        if ignored:
            for hit in session.event.breakpoints:
                if hit.is_valid() and hit.visible and not isinstance(hit, Blank):
                    hit.ignore_count = ignored

        self.remove_crashed()
        while True:
            self.run_to_next_stop()
            resumes = run_script(session.event.script)
            if not resumes or session.watchdog.is_interrupted():
                return

    def run_to_next_stop(self) -> None:
        session = self.session
        if session.waits_for_answer:
            reached = session.run(lambda: not session.waits_for_answer)
        elif session.ready:
            reached = session.run()
        else:
            reached = session.run(session.is_quiet, asks=lambda: True)
            if reached:
                session.notes.append(say("cluster-ready"))

        if reached:
            session.focus = lambda: False  # the blanks wait for the next request or fault
        session.arrive(explained=reached)

    def finish_start(self) -> None:
        """Runs without a stop until the cluster is ready for a request."""
        session = self.session
        with session.without_breakpoints():
            session.run(session.is_quiet, asks=lambda: True)
        session.arrive(explained=session.ready)
        if not session.ready:
            raise gdb.GdbError(say("cluster-not-sent"))
        session.settle()

    def can_send(self) -> bool:
        """Whether the last request has ended, and no election is due."""
        session = self.session
        if session.waits_for_answer:
            return False
        has_majority = len(session.running()) > len(NAMES) // 2
        return session.leader() is not None or not has_majority

    def finish_failover(self) -> None:
        """Runs without a stop until can_send(). A follower would forward the request to the old
        leader, where it is lost."""
        session = self.session
        with session.without_breakpoints():
            reached = session.run(self.can_send, asks=lambda: True)
        session.arrive(explained=reached)
        if not reached:
            raise gdb.GdbError(say("cluster-not-sent"))
        session.settle()

    def put(self, key: str, value: str, name: str | None = None) -> None:
        self.request(key, value, name)

    def get(self, key: str, name: str | None = None) -> None:
        self.request(key, None, name)

    def request(self, key: str, value: str | None, name: str | None) -> None:
        session = self.session
        if name and self.up(name).paused:
            raise gdb.GdbError(say("cluster-is-paused", member=name))
        if session.waits_for_answer and session.asked:
            raise gdb.GdbError(say("node-busy"))
        self.remove_crashed()
        if not session.running():
            raise gdb.GdbError(say("cluster-none-runs"))
        if not session.ready:
            self.finish_start()
        if not self.can_send():
            self.finish_failover()

        if name:
            member = self.up(name)
        else:
            member = session.leader() or session.running()[0]
        words = ["get", key] if value is None else ["put", key, value]
        session.record(shlex.join(words), [["request", member.name, key, value]])
        self.proceed()

    def follow(self, name: str | None = None) -> None:
        wanted = self.member(name) if name else None
        if self.session.has_crashed():
            raise gdb.GdbError(say("cluster-crashed", member=self.session.history[-1].member))
        follow.follow(self.session, wanted)

    def back(self, count: str = "1") -> None:
        replay.go_back(self.session, count_of(count, "raft-back [COUNT]"))

    # --- faults ---

    def kill(self, name: str) -> None:
        member = self.up(name)
        was_selected = self.processes.current() is member
        self.session.record(f"kill {name}", [["kill", name]])
        if was_selected:
            self.session.select_any()
        print(say("cluster-is-down", member=name))

    def restart(self, name: str) -> None:
        """Runs until the member has read its data."""
        session = self.session
        member = self.member(name)
        self.remove_crashed()
        if member.is_up():
            raise gdb.GdbError(say("cluster-is-running", member=name))

        with session.without_breakpoints(), Hook("etcdserver_raft_main", lambda: True):
            session.record(f"restart {name}", [["start", name]])
            if member.is_up():
                session.run()
        if member.has_raft():
            # The student need not see the first line of the raft thread.
            session.event.is_hidden = bool(session.event.signal)
            session.notes.append(say("cluster-is-running", member=name))
        session.arrive()

    def pause(self, paused: bool, name: str) -> None:
        text = say("cluster-is-paused" if paused else "cluster-is-running", member=name)
        if self.up(name).paused == paused:
            raise gdb.GdbError(text)
        verb = "pause" if paused else "resume"
        self.session.record(f"{verb} {name}", [["pause", name, paused]])
        print(text)

    def cut(self, is_cut: bool, *names: str) -> None:
        """Cuts or heals the links that have all of these members."""
        members = {self.member(name) for name in names}
        if len(members) < len(names):
            raise gdb.GdbError(say("cluster-same"))

        links = []
        for pair in itertools.combinations(self.session.members.values(), 2):
            if members.issubset(pair) and (is_cut or self.processes.is_cut(*pair)):
                links.append(link(*pair))
        if not links:
            raise gdb.GdbError(say("cluster-not-cut"))

        verb = "cut" if is_cut else "heal"
        actions = [["cut", *ends, is_cut] for ends in links]
        self.session.record(" ".join([verb, *names]), actions)
        key = "cluster-is-cut" if is_cut else "cluster-is-healed"
        for ends in links:
            print(say(key, one=ends[0], other=ends[1]))

    # --- looking ---

    def line_of(self, member: Member) -> str:
        if not member.has_raft():
            return say("cluster-starting" if member.is_up() else "cluster-down")
        with member.selected():
            r = member.raft()
            log = r["raft_log"]
            last = int(log["unstable"]["offset"]) + int(log["unstable"]["entries"]["len"]) - 1
            role = RAFT_GDB.enum_name(r["state"], "RAFT_STATE_")
            term = int(r["term"])
            vote = RAFT_GDB.node_name(int(r["vote"]))
            leader = RAFT_GDB.node_name(int(r["lead"]))
            committed = int(log["committed"])
            applied = int(log["applied"])
        return (
            f"{role:9}  term {term}  vote {vote:4}  leader {leader:4}  "
            f"last {last}  committed {committed}  applied {applied}"
        )

    def faults_of(self, member: Member) -> list[str]:
        faults = []
        if member.paused:
            faults.append(say("cluster-paused"))
        members = self.session.members.values()
        cuts = [other.name for other in members if self.processes.is_cut(member, other)]
        if cuts:
            faults.append(say("cluster-cut-from", members=", ".join(cuts)))
        return faults

    def show_cluster(self) -> None:
        for member in self.session.members.values():
            is_selected = member is self.processes.current() and member.is_up()
            mark = "*" if is_selected else " "
            faults = "".join(f"  ({text})" for text in self.faults_of(member))
            print(f"{mark} {member.name}  {self.line_of(member)}{faults}")
        seconds = self.processes.now_ns() / 1e9
        print(say("cluster-time", seconds=f"{seconds:.3f}"))

    def select(self, name: str) -> None:
        self.with_raft(name).select()
        gdb.execute("frame")

    def accept_member(self, original: Any) -> None:
        """Lets a command of raft-gdb.py take the name of a member."""
        commands = self

        class ForMember(original):  # type: ignore[misc]
            __doc__ = original.__doc__

            def invoke(self, argument: str, from_tty: bool) -> None:
                if argument not in NAMES:
                    commands.set_variables()
                    super().invoke(argument, from_tty)
                    return
                member = commands.with_raft(argument)
                with member.selected():
                    super().invoke(f"(struct raft *){int(member.raft())}", from_tty)

        ForMember()


class IdPrinter:
    """Prints the id of a member as its name."""

    def __init__(self, value: gdb.Value) -> None:
        self.value = value

    def to_string(self) -> str:
        return str(RAFT_GDB.node_name(int(self.value)))


def printer_for(value: gdb.Value) -> IdPrinter | None:
    if value.type.unqualified().name == "raft_id":
        return IdPrinter(value)
    return None


def refuse_plain_kill() -> None:
    raise gdb.GdbError(say("cluster-usage", usage="kill a | kill b | kill c"))


def refuse_reverse(*_args: str) -> None:
    raise gdb.GdbError(say("cluster-no-reverse"))


def set_up_gdb() -> None:
    keep_quiet()
    for setting in (
        "schedule-multiple on",
        "print inferior-events off",
        "print symbol-loading off",
        "auto-solib-add off",
        "debug-file-directory",
        "debuginfod enabled off",
    ):
        with contextlib.suppress(gdb.error):  # not every gdb has debuginfod
            gdb.execute("set " + setting)

    # The watchdog replaces the simulation's own check for endless loops, which uses SIGPROF.
    for handling in (
        f"{watchdog.SIGNAL.name} stop nopass",
        "SIGPROF nostop noprint nopass",
        "SIGPIPE nostop noprint",
        "SIGSEGV SIGBUS SIGFPE SIGILL nopass",
    ):
        gdb.execute("handle " + handling, to_string=True)
    gdb.pretty_printers.append(printer_for)


def install() -> None:
    set_up_gdb()
    commands = Commands()
    add = commands.add

    # gdb's own commands would start a member outside the simulation.
    for name in ("run", "starti"):
        Command(name, say("help-run"), commands.run)
    for name in ("next", "nexti", "step", "stepi", "continue", "finish"):
        Command(f"reverse-{name} [COUNT]", say("cluster-no-reverse"), refuse_reverse)
    Command("start [MEMBER]", say("help-restart"), commands.start)
    gdb.set_convenience_variable("raftlab_own_start", 1)  # see lab/rerun.sh
    Command("raft-help", say("help-help"), lambda: print(SETTINGS["help"]))
    add("continue [COUNT]", "continue", commands.proceed, repeats=True)
    add("put KEY VALUE [MEMBER]", "put", commands.put)
    add("get KEY [MEMBER]", "get", commands.get)
    add("raft-follow [MEMBER]", "follow", commands.follow, repeats=True)
    add("raft-back [COUNT]", "back", commands.back, repeats=True)
    add("status", "cluster", commands.show_cluster)
    add("raft-cluster", "cluster", commands.show_cluster)
    add("raft-member MEMBER", "member", commands.select)
    add("restart MEMBER", "restart", commands.restart)
    add("pause MEMBER", "pause", functools.partial(commands.pause, True))
    add("resume MEMBER", "resume", functools.partial(commands.pause, False))
    add("cut MEMBER [MEMBER]", "cut", functools.partial(commands.cut, True))
    add("heal [MEMBER] [MEMBER]", "heal", functools.partial(commands.cut, False))

    # `kill a` is a subcommand of gdb's own `kill`, since we need its `kill inferiors`.
    for name in NAMES:
        add(f"kill {name}", "kill", functools.partial(commands.kill, name))
    Command("lab-plain-kill", say("help-kill"), refuse_plain_kill)
    gdb.execute("define hook-kill\nlab-plain-kill\nend")

    for original in (RAFT_GDB.RaftNode, RAFT_GDB.RaftLog, RAFT_GDB.RaftMsgs):
        commands.accept_member(original)
    gdb.prompt_hook = commands.prompt
    gdb.events.gdb_exiting.connect(lambda _event: commands.processes.end())
