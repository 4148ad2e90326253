# SPDX-License-Identifier: Apache-2.0
"""Put, range and status, with the paths, JSON and errors of etcd. An error also has a "hint"."""

import asyncio
import base64
import hashlib
import json
import os
import re
from typing import Any

from .http_server import HttpRequest, Refusal, Response
from .service import Service
from .store import KeyValue
from .transport import LARGE_BYTES
from .words import WORDS

PUT = "/v3/kv/put"
RANGE = "/v3/kv/range"
STATUS = "/v3/maintenance/status"
KEY_MAX_BYTES = 64 << 10
VALUE_MAX_BYTES = 1 << 20
ID_BYTES = 16
PACE_SECONDS = 0.002

SUPPORTED = {PUT: ("key", "value"), RANGE: ("key",)}
# etcd's other fields. Some clients always send them, so their default values are accepted.
OPTIONS = {
    PUT: "lease prev_kv ignore_value ignore_lease",
    RANGE: "range_end limit revision sort_order sort_target serializable keys_only count_only "
    "min_mod_revision max_mod_revision min_create_revision max_create_revision",
}
DEFAULT_NAMES = {"sort_order": "NONE", "sort_target": "KEY"}
# By the key of the hint: the HTTP status, the gRPC code, and the error.
ERRORS = {
    "bad-http": (400, 3, "malformed HTTP request"),
    "bad-json": (400, 3, "the body is not a JSON object"),
    "bad-base64": (400, 3, "illegal base64 data"),
    "empty-key": (400, 3, "etcdserver: key is not provided"),
    "too-large": (400, 3, "etcdserver: request is too large"),
    "web-page": (403, 7, "Forbidden"),
    "bad-path": (404, 5, "Not Found"),
    "bad-method": (405, 12, "Method Not Allowed"),
    "unsupported": (501, 12, "unsupported field"),
    "needs-3b": (501, 12, "the leader does not take commands"),
    "needs-leader": (503, 14, "etcdserver: no leader"),
    "timed-out": (503, 14, "etcdserver: request timed out"),
}


def is_default_option(path: str, name: str, value: object) -> bool:
    name = re.sub(r"([A-Z])", r"_\1", name).lower()  # prevKv is prev_kv
    if name not in OPTIONS[path].split():
        return False
    return value in (None, 0, "0", "", DEFAULT_NAMES.get(name))


def bytes_in(fields: dict[str, Any], name: str, max_bytes: int) -> bytes:
    text = fields.get(name)
    if text is None:
        return b""
    if not isinstance(text, str):
        raise Refusal("bad-base64", name)
    text = text.replace("\r", "").replace("\n", "")
    try:
        decoded = base64.b64decode(text, validate=True)
    except ValueError:
        raise Refusal("bad-base64", name) from None
    if len(decoded) > max_bytes:
        raise Refusal("too-large")
    return decoded


def parse(request: HttpRequest) -> tuple[bytes, bytes | None]:
    """Returns: the key, and the value of a put."""
    try:
        fields = json.loads(request.body or b"{}")
    except (ValueError, RecursionError):
        raise Refusal("bad-json") from None
    if not isinstance(fields, dict):
        raise Refusal("bad-json")
    for name, value in fields.items():
        if name not in SUPPORTED[request.path] and not is_default_option(request.path, name, value):
            raise Refusal("unsupported", name)

    key = bytes_in(fields, "key", KEY_MAX_BYTES)
    if not key:
        raise Refusal("empty-key")
    if request.path == RANGE:
        return key, None
    return key, bytes_in(fields, "value", VALUE_MAX_BYTES)


def id_of(request: HttpRequest, key: bytes, value: bytes | None) -> bytes:
    """Two puts are the same if their Idempotency-Key, key and value are the same."""
    name = request.headers.get("idempotency-key")
    if not name or value is None:
        return os.urandom(ID_BYTES)
    content = f"{name}\n{key.hex()}\n".encode() + value
    return hashlib.blake2b(content, digest_size=ID_BYTES).digest()


def json_of(key: bytes, kv: KeyValue) -> dict[str, str]:
    fields = {
        "key": base64.b64encode(key).decode(),
        "create_revision": str(kv["create_revision"]),
        "mod_revision": str(kv["mod_revision"]),
        "version": str(kv["version"]),
    }
    if kv["value"]:
        fields["value"] = base64.b64encode(kv["value"]).decode()
    return fields


class Gateway:
    def __init__(self, service: Service, cluster_id: int, lang: str) -> None:
        self.service = service
        self.node = service.node
        self.cluster_id = cluster_id
        self.lang = lang
        self.pace_lock = asyncio.Lock()

    def refuse(self, refusal: Refusal) -> Response:
        key, *values = refusal.args
        status, code, error = ERRORS[key]
        hint = WORDS[key][self.lang == "zh"].format(*values)
        return status, {"error": error, "message": error, "code": code, "hint": hint}

    async def answer(self, request: HttpRequest) -> Response:
        if request.path not in (PUT, RANGE, STATUS):
            raise Refusal("bad-path")
        if request.method != "POST":
            raise Refusal("bad-method")
        if "origin" in request.headers:  # any web page can make a browser post to loopback
            raise Refusal("web-page")
        if request.path == STATUS:
            return 200, self._status()

        await self._pace(request.body)
        key, value = parse(request)
        result = await self.service.execute(id_of(request, key, value), key, value)
        if "error" in result:
            raise Refusal(result["error"])
        answer: dict[str, Any] = {"header": self._header(result["revision"])}
        kv = result.get("kv")
        if kv:
            await self._pace(kv["value"])
            answer["kvs"] = [json_of(key, kv)]
            answer["count"] = "1"
        return 200, answer

    async def _pace(self, content: bytes) -> None:
        """A megabyte of JSON takes milliseconds. Many in a row would delay the heartbeats."""
        if len(content) > LARGE_BYTES:
            async with self.pace_lock:
                await asyncio.sleep(PACE_SECONDS)

    def _header(self, revision: int) -> dict[str, str]:
        return {
            "cluster_id": str(self.cluster_id),
            "member_id": str(self.node.me),
            "revision": str(revision),
            "raft_term": str(self.node.term),
        }

    def _status(self) -> dict[str, Any]:
        store = self.node.store
        return {
            "header": self._header(store.revision),
            "leader": str(self.node.leader),
            "raftTerm": str(self.node.term),
            "raftIndex": str(store.index),  # a server learns of a commit when its Raft applies it
            "raftAppliedIndex": str(store.index),
        }
