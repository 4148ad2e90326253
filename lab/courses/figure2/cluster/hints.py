# SPDX-License-Identifier: Apache-2.0
"""Translates the hints of a refused AppendEntries between two students' Rafts.

Each student decides what xterm, xindex and xlen mean, so a leader can't read the hints of another
student's follower. That follower's server adds its saved state to the reply. The leader's server
starts a second copy of its own Raft from that state, and lets the copy answer the call. Only the
hints are taken from the copy."""

import dataclasses
import functools
import json
import os
from collections.abc import Iterable

from .interface import Entry, Fields, Raft, State

HINTS = ("xterm", "xindex", "xlen")


class NullHost:
    """The copy has no network, disk or service."""

    def call(self, kind: str, peer: int, args: Fields, entries: Iterable[Entry]) -> None:
        pass

    def save(self, state: State, kept: int, entries: list[Entry]) -> None:
        pass

    def apply_command(self, index: int, command: int) -> None:
        pass

    def apply_snapshot(self, index: int, snapshot: int) -> None:
        pass


@functools.lru_cache(maxsize=2)  # a follower often refuses many calls at the same index
def _ask_copy(raft: Raft, peer: int, args_json: str, state: State, log: tuple[Entry]) -> Fields:
    """The copy's reply; empty if it crashes. It runs in a child process, which frees its memory."""
    read_fd, write_fd = os.pipe()
    pid = os.fork()
    if pid == 0:
        try:
            null = os.open(os.devnull, os.O_WRONLY)
            os.dup2(null, 1)
            os.dup2(null, 2)
            copy = raft.fresh_copy()
            copy.make(NullHost(), peer, state, list(log))
            reply = copy.handle("append_entries", json.loads(args_json))
            os.write(write_fd, json.dumps(reply).encode())
        finally:
            os._exit(0)
    os.close(write_fd)
    with open(read_fd, "rb") as pipe:
        output = pipe.read()
    os.waitpid(pid, 0)
    return json.loads(output or "{}")


def translate(raft: Raft, peer: int, args: Fields, reply: Fields) -> None:
    """Replaces the hints of a reply that has the follower's state, and removes that state."""
    fields, log = reply.pop("saved")
    state = dataclasses.replace(State(**fields), current_term=args["term"])
    heartbeat = args | {"entries": [], "leader_commit": 0}
    own = _ask_copy(raft, peer, json.dumps(heartbeat), state, log)
    if own and not own["success"]:
        reply.update({name: own[name] for name in HINTS})


def skip_snapshot(args: Fields, state: State) -> Fields:
    """The call without the entries in the follower's snapshot, which are committed. Some Rafts
    refuse such entries, and a Raft that accepts them has no hint for that refusal."""
    covered = state.last_included_index - args["prev_log_index"]
    if covered <= 0 or not state.snapshot:
        return args
    return args | {
        "prev_log_index": state.last_included_index,
        "prev_log_term": state.last_included_term,
        "entries": args["entries"][covered:],
    }
