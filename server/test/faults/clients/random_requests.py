# SPDX-License-Identifier: Apache-2.0
"""Draws valid requests of the KV service, with all their options."""

import random

from server.test.faults.api.json_api import Message, encode
from server.test.faults.model.history import FIRST_REVISION
from server.test.faults.model.kv_model import FILTERS, RESULTS, TARGETS

# The server's index needs several nodes for so many keys. They sort after all other keys of a run,
# so a range without an end holds no others.
BLOCKS = 8
BLOCK_KEYS = 30
KEY_COUNT = BLOCKS * BLOCK_KEYS
MAX_DEPTH = 3  # of transactions


def key_name(number: int) -> str:
    return f"~{number:03}"


class RandomRequests:
    """The client keeps `revision` and `lease` up to date."""

    blocks = BLOCKS
    block_keys = BLOCK_KEYS
    branch_sizes: tuple[int, ...] = (0, 1, 2, 3)

    def __init__(self, rng: random.Random, value_base: int) -> None:
        self.rng = rng
        self.value = value_base  # the latest one
        self.revision = FIRST_REVISION
        self.lease = "0"
        # A request must not write a key twice, so each of its writes takes a block of keys.
        self.free_blocks: list[int] = []
        self.unfilled = list(range(BLOCKS))

    def draw(self) -> tuple[str, Message]:
        """Returns: the kind of a request, and the request."""
        if self.unfilled:
            block = self.unfilled.pop(self.rng.randrange(len(self.unfilled)))
            return "txn", self.fill(block)
        if self.rng.random() < 0.02:
            return "txn", self.fill(self.rng.randrange(BLOCKS))
        return self.any_request()

    def any_request(self) -> tuple[str, Message]:
        self.free_blocks = self.rng.sample(range(self.blocks), self.blocks)
        return self.operation(depth=0)

    def operation(self, depth: int) -> tuple[str, Message]:
        [kind] = self.rng.choices(("range", "put", "delete_range", "txn"), (8, 5, 2, 4))
        if kind == "txn" and depth < MAX_DEPTH:
            return kind, self.txn(depth + 1)
        if kind == "put" and self.free_blocks:
            return kind, self.put(self.free_blocks.pop())
        if kind == "delete_range" and self.free_blocks:
            return kind, self.delete_range(self.free_blocks.pop())
        return "range", self.read()

    def key(self, number: int) -> str:
        return encode(key_name(number))

    def flags(self, **chances: float) -> Message:
        return {name: True for name, chance in chances.items() if self.rng.random() < chance}

    def number_in(self, block: int) -> int:
        """The first key of a block is common, so that requests meet."""
        offset = self.rng.choice((0, self.rng.randrange(self.block_keys)))
        return block * self.block_keys + offset

    def keys(self, widths: tuple[int, ...]) -> Message:
        start = self.number_in(self.rng.randrange(BLOCKS))
        width = self.rng.choice(widths)
        if width == 1:
            return {"key": self.key(start)}
        if width == KEY_COUNT:
            return {"key": self.key(start // BLOCKS), "range_end": encode("\0")}
        return {"key": self.key(start), "range_end": self.key(start + width)}

    def near_revision(self, max_age: int) -> str:
        age = self.rng.randint(-1, self.rng.choice((3, max_age)))
        return str(max(1, self.revision - age))

    def write(self, number: int, padding: int = 0) -> Message:
        self.value += 1
        return {"key": self.key(number), "value": encode(str(self.value) + " " * padding)}

    def fill(self, block: int) -> Message:
        """Writes some keys of each block. Calls for all blocks write all keys."""
        numbers = range(block, KEY_COUNT, BLOCKS)
        return {"success": [{"request_put": self.write(number)} for number in numbers]}

    def put(self, block: int) -> Message:
        request = self.write(self.number_in(block))
        request |= self.flags(prev_kv=0.5, ignore_value=0.1, ignore_lease=0.15)
        if "ignore_value" in request:
            del request["value"]
        if "ignore_lease" not in request and self.rng.random() < 0.4:
            request["lease"] = self.lease
        return request

    def delete_range(self, block: int) -> Message:
        start = self.number_in(block)
        request = {"key": self.key(start), **self.flags(prev_kv=0.5)}
        if self.rng.random() < 0.5:
            end = self.rng.randint(start + 1, (block + 1) * self.block_keys)
            request["range_end"] = self.key(end)
        return request

    def read(self) -> Message:
        request = self.keys((0, 1, 5, 40, 150, KEY_COUNT, KEY_COUNT))
        request |= self.flags(serializable=0.2, keys_only=0.2, count_only=0.1)
        request["limit"] = str(self.rng.choice((0, 1, 1, 1, 2, 2, 3, 5, 5, 20)))
        request["sort_order"] = self.rng.choice(("NONE", "ASCEND", "DESCEND"))
        request["sort_target"] = self.rng.choice(("KEY", "VERSION", "CREATE", "MOD", "VALUE"))
        if self.rng.random() < 0.25:
            request["revision"] = self.near_revision(30)
        for name in FILTERS:
            if self.rng.random() < 0.2:
                request[name] = self.near_revision(self.revision)
        return request

    def compare(self) -> Message:
        operands = {
            "VERSION": str(self.rng.randint(0, 3)),
            "CREATE": self.rng.choice(("0", self.near_revision(self.revision))),
            "MOD": self.near_revision(self.revision),
            "VALUE": encode(str(self.value - self.rng.randint(0, 20))),
            "LEASE": self.rng.choice(("0", self.lease)),
        }
        target = self.rng.choice(list(TARGETS))
        _, field = TARGETS[target]
        result = self.rng.choice(list(RESULTS))
        keys = self.keys((1, 1, 3, 40))
        return {**keys, "target": target, "result": result, field: operands[target]}

    def txn(self, depth: int) -> Message:
        comparisons = [self.compare() for _ in range(self.rng.choice((0, 1, 1, 2)))]
        return {
            "compare": comparisons,
            "success": self.branch(depth),
            "failure": self.branch(depth),
        }

    def branch(self, depth: int) -> list[Message]:
        drawn = [self.operation(depth) for _ in range(self.rng.choice(self.branch_sizes))]
        return [{f"request_{kind}": request} for kind, request in drawn]
