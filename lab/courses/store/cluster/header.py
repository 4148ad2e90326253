# SPDX-License-Identifier: Apache-2.0
"""The types of store.h, and the student's functions that a real process calls."""

import ctypes
from ctypes import c_char, c_int, c_size_t

KEY_MAX_BYTES = 15
VALUE_MAX_BYTES = 47
VERSION_MAX = 2**31 - 1
SHARDS = 12
CONFIG_KEY = b"config"

OPS = ("GET", "PUT", "FREEZE", "INSTALL", "DELETE")
GET, PUT, FREEZE, INSTALL, DELETE = range(len(OPS))
ERRORS = ("OK", "NO_KEY", "WRONG_VERSION", "MAYBE", "WRONG_LEADER", "WRONG_GROUP", "LATE")
OK, NO_KEY, WRONG_VERSION, MAYBE, WRONG_LEADER, WRONG_GROUP, LATE = range(len(ERRORS))

# By part. The parts 3A to 3D are in figure2.c.
FUNCTIONS = {
    "2": "store_make store_do clerk_make clerk_ask clerk_answered clerk_tick",
    "3A": "raft_make raft_tick raft_get_state raft_request_vote raft_request_vote_answered "
    "raft_append_entries raft_append_entries_answered",
    "3B": "raft_start",
    "3D": "raft_snapshot raft_install_snapshot raft_install_snapshot_answered",
    "4A": "rsm_make rsm_submit rsm_apply rsm_tick",
    "4C": "rsm_restore store_snapshot store_restore",
    "5A": "group_make group_do group_snapshot group_restore "
    "shard_clerk_make shard_ask shard_answered shard_tick "
    "controller_make controller_begin controller_change controller_answered",
}
PART_OF = {name: part for part, names in FUNCTIONS.items() for name in names.split()}
BASIC_PARTS = ("2", "3A", "3B", "4A")
SNAPSHOT_PARTS = ("3D", "4C")
SHARD_PARTS = (*SNAPSHOT_PARTS, "5A")


class Bytes(ctypes.Structure):
    _fields_ = (("at", c_size_t), ("size", c_int))


class Request(ctypes.Structure):
    _fields_ = (
        ("op", c_int),
        ("key", c_char * (KEY_MAX_BYTES + 1)),
        ("value", c_char * (VALUE_MAX_BYTES + 1)),
        ("version", c_int),
        ("shard", c_int),
        ("num", c_int),
        ("data", c_size_t),
    )


class Reply(ctypes.Structure):
    _fields_ = (
        ("error", c_int),
        ("value", c_char * (VALUE_MAX_BYTES + 1)),
        ("version", c_int),
        ("data", c_size_t),
    )


class Config(ctypes.Structure):
    _fields_ = (("num", c_int), ("group", c_int * SHARDS))


def name_in(names: tuple[str, ...], number: int) -> str:
    """The name of an op or an error. The student's code can produce any number."""
    return names[number] if number in range(len(names)) else str(number)
