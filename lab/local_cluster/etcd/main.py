#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`make cluster`: runs three members on this machine, and summarizes their logs: votes, leaders,
starts and stops. You can type commands that cut off, pause, kill and restart members. Ctrl-C, or
closing the terminal, stops all members.

This file knows the flags and the log of bin/etcd. The folder above has the prompt and its words."""

import argparse
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import time
from typing import Any

if not __package__:  # started by its path
    sys.path[0] = str(pathlib.Path(__file__).resolve().parents[3])

from lab.base.words import choose_language
from lab.grader import steps
from lab.grader.in_raft import tree_blanks
from lab.grader.source_text import SourceError
from lab.local_cluster import session
from lab.local_cluster.etcd.commands import EtcdPrompt, ReportingCluster
from lab.local_cluster.etcd.log_order import LogMerger
from lab.local_cluster.etcd.proxy import MEMBER_HOST
from lab.local_cluster.member import Member
from lab.local_cluster.ports import DEFAULT_PORT
from lab.local_cluster.terminal import Terminal

ID = re.compile(r"\b[0-9a-f]{15,16}\b")
# Our members serve the page /lab. The oldest supported etcd can be a member, now or later.
OURS = ["--lab-page", "--max-cluster-version=3.4"]
# `restart NAME slow`: the member counts its whole timeout from its start.
SLOW = ["--election-timeout=10000", "--initial-election-tick-advance=false"]
# The user's variables are meant for another etcd, and may name its data. Only tuning is passed on.
TUNING = re.compile(
    r"ETCD_(HEARTBEAT_INTERVAL|ELECTION_TIMEOUT|PRE_VOTE|UNSAFE_NO_FSYNC"
    r"|(EXPERIMENTAL_)?(SNAPSHOT|AUTO_COMPACTION|QUOTA|BACKEND|MAX(?!_CLUSTER))_\w+)"
)
# An election takes a second or two. Without a leader after this time, something is wrong.
EXPLAIN_AFTER_SECONDS = 8
EXPLAIN_SLOW_AFTER_SECONDS = 60  # with SLOW, a timeout takes up to 20 seconds

# Raft's log lines, and the event that is shown for each.
RAFT = {
    r"is starting a new election at term (\d+)": "times-out",
    r"became candidate at term (\d+)": "candidate",
    r"cast MsgPreVote for (\w+) ": "would-vote",
    r"cast MsgVote for (\w+) .* at term (\d+)": "votes",
    r"rejected MsgPreVote from (\w+) ": "would-not-vote",
    r"rejected MsgVote from (\w+) .* at term (\d+)": "rejects",
    r"became leader at term (\d+)": "leads",
    r"became follower at term (\d+)": "steps-down",
    r"(?:elected leader|changed leader from \w+ to) (\w+) at term (\d+)": "follows",
    r"stepped down to follower since quorum is not active": "no-majority",
    r"starts to transfer leadership to (\w+)": "transfers",
    r"received MsgTimeoutNow from (\w+)": "takes-over",
}
# Causes before their effects. This orders the lines that have the same time.
ELECTION_ORDER = (
    "transfers",
    "takes-over",
    "times-out",
    "would-vote",
    "would-not-vote",
    "candidate",
    "steps-down",
    "votes",
    "rejects",
    "leads",
    "follows",
)
LEADER_REFUSES = "the leader refuses connections"
# Log lines that explain an election without a timeout, and the event that is then shown for the
# election.
AT_ONCE = (
    (LEADER_REFUSES, "asks-at-once"),
    ("received MsgTimeoutNow from", ""),
)


def hexadecimal(number: str) -> str:
    """An id with all its 16 digits."""
    return number.rjust(16, "0")


def raft_event(message: str) -> tuple[str, tuple[str, ...]]:
    """The event for one of Raft's log lines, and its values. The event is "" for other lines."""
    for pattern, key in RAFT.items():
        if found := re.search(pattern, message):
            return key, found.groups()
    return "", ()


def rank_of(line: dict[str, Any]) -> int:
    key, _ = raft_event(str(line.get("msg", "")))
    return ELECTION_ORDER.index(key) if key in ELECTION_ORDER else -1


def ignored_variables(prefix: str) -> list[str]:
    names = [name for name in os.environ if name.startswith(prefix)]
    return sorted(name for name in names if not TUNING.fullmatch(name))


def environment_without(prefix: str) -> dict[str, str]:
    ignored = ignored_variables(prefix)
    return {name: value for name, value in os.environ.items() if name not in ignored}


class EtcdCluster(ReportingCluster):
    lists_commands_later = True

    def __init__(
        self, members: list[Member], terminal: Terminal, bin_dir: str, more: list[str]
    ) -> None:
        super().__init__(members, terminal, LogMerger(members, rank_of))
        self.bin = bin_dir
        self.more = more
        self.has_steps = os.path.exists(steps.TABLE)
        self.serving: set[Member] = set()  # these have served clients
        self.has_listed_commands = False
        self.published: set[Member] = set()  # these have committed their names to the log
        self.asks: dict[Member, str] = {}  # the event that replaces "times-out"
        self.useless_since = time.monotonic()
        self.page = ""  # the address of /lab, as soon as a member serves it
        self.explained = False

    # --- output ----------------------------------------------------------------------------

    def introduce(self) -> None:
        for_server = ignored_variables("ETCD_")
        if for_server:
            self.terminal.say("ignored", ", ".join(for_server))

    def show_etcdctl(self) -> None:
        """Prints the commands that reach this cluster from another terminal."""
        write_line = self.terminal.write_line
        self.terminal.say("elsewhere")
        write_line()
        for_client = ignored_variables("ETCDCTL_")
        if for_client:
            write_line(f"  unset {shlex.join(for_client)}")
        if self.members[0].client != f"http://127.0.0.1:{DEFAULT_PORT}":
            write_line(f"  export ETCDCTL_ENDPOINTS={self.members[0].client}")
        etcdctl = shlex.quote(f"{self.bin}/etcdctl")
        write_line(f"  {etcdctl} put greeting hello")
        write_line(f"  {etcdctl} get greeting\n")

    def named(self, text: str) -> str:
        """Replaces the ids of members with their names."""
        return ID.sub(lambda match: self.names.get(hexadecimal(match[0]), match[0]), text)

    def show_logs(self) -> None:
        """The new lines of all logs, in the order in which they were written."""
        for member, line in self.logs.next_lines():
            if "local-member-id" in line:
                self.names[hexadecimal(line["local-member-id"])] = member.name
            self.show(member, line)
        if self.serving and self.serving.issuperset(self.connected()):
            self.list_commands()
        self.explain()

    def list_commands(self) -> None:
        """Names a few commands. They follow the election, which would scroll them away. The whole
        help would scroll the election away."""
        if self.has_listed_commands:
            return
        self.has_listed_commands = True
        self.terminal.write_line()
        self.show_etcdctl()
        if self.page:
            self.terminal.say("page", self.page, colour="bold")
        self.terminal.say("first-commands")

    def show(self, member: Member, line: dict[str, Any]) -> None:
        message = str(line.get("msg", ""))
        for reason, asks in AT_ONCE:
            if reason in message:
                self.asks[member] = asks
        if re.search(" (elected|changed) leader ", message):
            self.asks.pop(member, None)

        key, values = raft_event(message)
        if key:
            self.show_raft_line(member, key, [self.named(value) for value in values])
        else:
            self.show_server_line(member, message, line)

    def show_raft_line(self, member: Member, key: str, values: list[str]) -> None:
        if key == "times-out":
            key = self.asks.get(member, key)
        follows_itself = key == "follows" and values[0] == member.name
        if key and not follows_itself:
            self.event(member, key, *values)

    def show_server_line(self, member: Member, message: str, line: dict[str, Any]) -> None:
        peer_id = line.get("peer-id", line.get("remote-peer-id", ""))
        peer = self.named(str(peer_id))
        is_error = line.get("level") in ("error", "fatal", "panic")
        translated = self.named(self.terminal.translated(message))

        if message.startswith("serving client traffic"):
            self.event(member, "serves", member.client)
            self.serving.add(member)
            if not self.page and self.is_ours(member):
                self.page = f"{member.client}/lab"
        elif message.startswith("published local member"):
            self.published.add(member)
        elif message == "peer became active":
            self.event(member, "connected", peer)
        elif message.startswith("peer became inactive"):
            cut_off = {each.name for each in self.proxy.cut_off}
            if member.runs() and not cut_off & {member.name, peer}:
                self.event(member, "disconnected", peer)
        elif message.startswith(LEADER_REFUSES):
            leader = self.named(line["leader-member-id"])
            self.event(member, "refused", leader)
        elif "database snapshot" in message or message == "applied snapshot":
            self.terminal.report(member.name, translated)
        elif "update-to" in line:  # a real etcd that is too old for users
            self.event(member, "too-old", translated, peer, line["peer-release"], line["update-to"])
        elif is_error or message.startswith("there is no leader"):
            reason = f": {line['error']}" if line.get("error") else ""
            self.event(member, "logs-error", translated + self.named(reason))

    def explain(self) -> None:
        """Prints a hint, once, if no member can commit its name to the log. That is each member's
        first write. A slow member may be the only one that can win, so it gets its time."""
        if self.published.intersection(self.active()) or not self.has_majority():
            self.useless_since = time.monotonic()
        is_slow = self.slow.intersection(self.active())
        seconds = EXPLAIN_SLOW_AFTER_SECONDS if is_slow else EXPLAIN_AFTER_SECONDS
        if self.explained or time.monotonic() - self.useless_since < seconds:
            return

        self.explained = True
        self.list_commands()
        leader = self.leader()
        if leader:
            self.report_missing("behind", self.leaders[leader], leader.name)
        else:
            self.report_missing("leaderless")

    def report_missing(self, key: str, *values: object) -> None:
        self.terminal.write_line()
        self.terminal.say(key, *values)
        missing = ", ".join(empty_blanks())
        if missing:
            self.terminal.say("empty", missing)
        if self.page:
            self.terminal.say("see-page", self.page)
        self.terminal.say("see-tests" if self.has_steps else "see-check")
        self.terminal.write_line()

    # --- processes -------------------------------------------------------------------------

    def is_ours(self, member: Member) -> bool:
        return member.program == f"{self.bin}/etcd"

    def launch(self, member: Member) -> None:
        cluster = ",".join(f"{each.name}={each.peer}" for each in self.members)
        flags = []
        if self.is_ours(member):
            flags += [*OURS, f"--lab-hold-file={member.cut_file}"]
        flags += self.more
        if member in self.slow:
            flags += SLOW
        command = [
            member.program,
            "--name",
            member.name,
            "--data-dir",
            str(member.data),
            "--logger=zap",
        ]
        command += ["--listen-client-urls", member.client, "--advertise-client-urls", member.client]
        command += ["--listen-peer-urls", f"http://{MEMBER_HOST}:{member.port + 1}"]
        command += ["--initial-advertise-peer-urls", member.peer]
        command += ["--initial-cluster", cluster, "--initial-cluster-token", "make-cluster"]
        member.start(command + flags, environment_without("ETCD_"))

    def on_exit(self, member: Member, status: int) -> None:
        super().on_exit(member, status)
        self.published.discard(member)
        if status == -signal.SIGABRT and not self.explained:
            self.explained = True
            self.report_missing("aborted", member.name)

    def status_of(self, member: Member) -> tuple[str, list[int]] | None:
        etcdctl = [f"{self.bin}/etcdctl", "--endpoints", member.client, "--command-timeout=2s"]
        done = subprocess.run(
            [*etcdctl, "endpoint", "status", "-w", "json"],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            env=environment_without("ETCDCTL_"),
            check=False,
        )

        try:
            status = json.loads(done.stdout)[0]["Status"]
        except (ValueError, LookupError, TypeError):
            return None
        numbers = [status.get(key, 0) for key in ("raftTerm", "raftIndex", "raftAppliedIndex")]
        return role_in(status), numbers


def role_in(status: dict[str, Any]) -> str:
    leader = status.get("leader")
    if not leader:
        return "no-leader"
    if leader == status["header"]["member_id"]:
        return "leader"
    return "follower"


def empty_blanks() -> list[str]:
    """The steps of the lab that nobody has filled in yet."""
    try:
        return tree_blanks.empty()
    except (SourceError, ValueError):  # ./raftLab_test.sh explains an unreadable file or table
        return []


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Three members of a cluster on this machine.")
    parser.add_argument("bin", help="the directory of etcd and etcdctl")
    parser.add_argument(
        "--data", help="keep the data in this directory, and reuse it at the next start"
    )
    parser.add_argument(
        "--port", type=int, default=0, help="the first of six ports (2379, if they are free)"
    )
    parser.add_argument(
        "--real", help="another program to run as the third member, such as /usr/bin/etcd"
    )
    parser.add_argument("more", nargs="*", help="after --: flags for each member")
    return parser.parse_args()


def main() -> None:
    options = arguments()
    terminal = Terminal(choose_language(os.environ.get("RAFTLAB_LANG")))
    ours = f"{options.bin}/etcd"
    programs = [ours, ours, options.real or ours]
    with session.members(programs, options.data, options.port, terminal) as members:
        session.run(EtcdCluster(members, terminal, options.bin, options.more), EtcdPrompt)


if __name__ == "__main__":
    main()
