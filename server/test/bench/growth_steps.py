# SPDX-License-Identifier: Apache-2.0
"""The steps that the rows of bench_growth.py consist of. Each takes a client and the size n."""

import base64
import socket
import time
from collections.abc import Callable
from typing import Any

from server.test.bench.compare import wait_until_idle
from server.test.bench.growth_client import Call, Client, Message

Step = Callable[[Client, int], None]
BATCH = 100  # requests that a stream sends before it reads their answers


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def name(i: int) -> str:
    """Different for each i, and in scattered order."""
    hashed = i * 2654435761 % 2**32  # Knuth's multiplicative hash
    return f"k{hashed:08x}"


def key(i: int) -> str:
    return b64(name(i))


def number(i: int) -> int:
    return i + 1


ALL: Message = {"key": b64("k"), "range_end": b64("l")}
VALUE = b64("v" * 100)
LOCK = b64("k")  # the keys of its waiters are in ALL


def request_of(fields: Message, i: int) -> Message:
    """A field that is a function gets its value for i."""
    return {field: value(i) if callable(value) else value for field, value in fields.items()}


# --- unary calls ---


def each(method: str, **fields: Any) -> Step:
    """n calls, for i from 0 to n - 1."""

    def step(client: Client, n: int) -> None:
        client.replay(method, (request_of(fields, i) for i in range(n)))

    return step


def times(count: int, method: str, **fields: Any) -> Step:
    """A fixed number of calls, one after the other, for i = n."""

    def step(client: Client, n: int) -> None:
        client.replay(method, [request_of(fields, n)] * count, clients=1)

    return step


def once(method: str, **fields: Any) -> Step:
    return times(1, method, **fields)


def log_in(user: str) -> Step:
    def step(client: Client, n: int) -> None:
        client.token = client.call("Authenticate", name=user, password="secret")["token"]

    return step


def switch_auth(client: Client, n: int) -> None:
    for _ in range(10):
        client.call("AuthEnable")
        log_in("root")(client, n)
        client.call("AuthDisable")
        client.token = ""


def change_members(client: Client, n: int) -> None:
    """The cluster remembers each removed member. The learner never starts."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        port = reserved.getsockname()[1]
        for i in range(n):
            # The URL determines the member's ID, so each has another spelling of the port.
            zeros = "0" * i
            urls = [f"http://127.0.0.1:{zeros}{port}"]
            member = client.call("MemberAdd", peerURLs=urls, isLearner=True)["member"]["ID"]
            client.begin("MemberPromote", {"ID": member}).status()
            client.call("MemberUpdate", ID=member, peerURLs=urls)
            client.call("MemberRemove", ID=member)


def move_leader(client: Client, n: int) -> None:
    leader = client.call("Status")["leader"]
    step = each("MoveLeader", targetID=leader)
    step(client, n)


def validate_downgrade(client: Client, n: int) -> None:
    major, minor, _ = client.call("Status")["version"].split(".")
    previous = int(minor) - 1
    step = each("Downgrade", version=f"{major}.{previous}.0")
    step(client, n)


def list_in_pages(order: str) -> Step:
    def step(client: Client, n: int) -> None:
        request = {"limit": 10, "sort_order": order, **ALL}
        page = client.call("Range", **request)
        request["revision"] = page["header"]["revision"]
        while page.get("more"):
            last = page["kvs"][-1]["key"]
            if order == "DESCEND":
                request["range_end"] = last
            else:
                request["key"] = b64(base64.b64decode(last).decode() + "\0")
            page = client.call("Range", **request)

    return step


def wait_for_keys(client: Client, count: int) -> None:
    while int(client.call("Range", count_only=True, **ALL).get("count", 0)) != count:
        time.sleep(0.05)


def wait_for_expiry(client: Client, n: int) -> None:
    while client.call("LeaseLeases").get("leases"):
        time.sleep(1)


# --- streams ---


def download(method: str, **request: Any) -> Step:
    def step(client: Client, n: int) -> None:
        status = client.begin(method, request).status()
        assert status == "0", status

    return step


def open_stream(method: str) -> Step:
    def step(client: Client, n: int) -> None:
        client.calls.append(client.begin(method))

    return step


def exchange(expected: str, **fields: Any) -> Step:
    """Sends n requests in the open stream. Each causes one answer with the expected field."""

    def step(client: Client, n: int) -> None:
        call = client.calls[0]
        for first in range(0, n, BATCH):
            batch = [request_of(fields, i) for i in range(first, min(first + BATCH, n))]
            call.send(batch)
            for _ in batch:
                receive_with(call, expected)

    return step


def receive_with(call: Call, field: str) -> None:
    answer = call.receive()
    while field not in answer:
        assert "created" in answer and "canceled" not in answer, answer
        answer = call.receive()


def watch(expected: str = "created", **fields: Any) -> Step:
    return exchange(expected, create_request=lambda i: request_of(fields, i))


def watch_in_own_streams(client: Client, n: int) -> None:
    for i in range(n):
        call = client.begin("Watch")
        call.send([{"create_request": {"key": key(i), "progress_notify": True}}])
        receive_with(call, "created")
        client.calls.append(call)


def watch_history(client: Client, n: int) -> None:
    client.calls[0].send([{"create_request": {"start_revision": 1, "prev_kv": True, **ALL}}])


def resume_watchers(client: Client, n: int) -> None:
    """Each watcher starts one revision earlier than the last. None has missed an event."""
    create_watchers = watch(key=b64("other"), start_revision=lambda i: n - i)
    request_progress = exchange("header", progress_request={})
    create_watchers(client, n)
    request_progress(client, 1)


def with_events(cause: Step) -> Step:
    """The step causes n events in the open stream."""

    def step(client: Client, n: int) -> None:
        cause(client, n)
        received = 0
        while received < n:
            answer = client.calls[0].receive()
            received += len(answer.get("events", []))

    return step


def receive_from_all(client: Client, n: int) -> None:
    for call in client.calls:
        call.receive()


def cancel_all(client: Client, n: int) -> None:
    for call in client.calls:
        client.connection.reset(call.number)
    client.call("Status")
    wait_until_idle([client.server])


def in_turn(*steps: Step) -> Step:
    def all_steps(client: Client, n: int) -> None:
        for step in steps:
            step(client, n)

    return all_steps


# --- locks and elections ---


def begin_each(method: str, **fields: Any) -> Step:
    def step(client: Client, n: int) -> None:
        client.calls = [client.begin(method, request_of(fields, i)) for i in range(n)]

    return step


def call_of(client: Client, waiter: Message) -> Call:
    """The call that created a waiter's key. Call i has the lease i + 1."""
    return client.calls[int(waiter["lease"]) - 1]


def release_each(method: str, field: str) -> Step:
    """Each waiter releases the lock or the leadership as soon as it has it."""

    def step(client: Client, n: int) -> None:
        queue = client.call("Range", sort_target="CREATE", sort_order="ASCEND", **ALL)["kvs"]
        for waiter in queue:
            answer = call_of(client, waiter).receive()
            client.call(method, **{field: answer[field]})

    return step


def proclaim(client: Client, n: int) -> None:
    first = client.call("Leader", name=LOCK)["kv"]
    leader = call_of(client, first).receive()["leader"]
    step = each("Proclaim", leader=leader, value=key)
    step(client, n)
