# SPDX-License-Identifier: Apache-2.0
"""Numbered keys for simulated tests that ask which acknowledged writes have survived."""

from server.test.faults.api.json_api import encode
from server.test.faults.machines.cluster import Member, until

ALL = {"key": encode("key"), "range_end": encode("kez"), "count_only": True}


def put_keys(member: Member, numbers: range, value: str = "v") -> None:
    for number in numbers:
        member.ask("/v3/kv/put", {"key": encode(f"key{number}"), "value": encode(value)})


def count_keys(member: Member) -> int:
    """Waits until the member answers a linearizable read."""

    def failure() -> str:
        return f"{member.name} does not answer: {last_log(member)[-600:]}"

    return int(until(lambda: member.try_to_ask("/v3/kv/range", ALL), failure).get("count", 0))


def last_log(member: Member) -> str:
    """The log of the member's latest process."""
    return member.output(member.log_offset)


def refusal_of(member: Member) -> str:
    """Waits until the member exits with status 1. Returns: the last line of its log."""
    until(lambda: not member.runs(), lambda: f"{member.name} does not exit")
    assert member.host.status == 1, member.host.status
    member.note_end(1)
    return last_log(member).splitlines()[-1]
