# SPDX-License-Identifier: Apache-2.0
"""The client behind `put` and `get`: one request to a server's JSON gateway."""

import base64
import http.client
import json
import os
import select
from typing import Any

TIMEOUT_SECONDS = 9  # a server gives up after 7


def _encode(text: str) -> str:
    return base64.b64encode(os.fsencode(text)).decode()


def _decode(field: str) -> str:
    return base64.b64decode(field).decode(errors="backslashreplace")


class Request:
    """A put, or a get if there is no value. The constructor sends it, and raises OSError if that
    fails."""

    def __init__(self, address: str, port: int, key: str, value: str | None) -> None:
        self.is_put = value is not None
        fields = {"key": _encode(key)}
        if value is not None:
            fields["value"] = _encode(value)
        path = "/v3/kv/put" if self.is_put else "/v3/kv/range"
        self.connection = http.client.HTTPConnection(address, port, timeout=TIMEOUT_SECONDS)
        self.connection.request("POST", path, json.dumps(fields).encode())

    def is_answered(self) -> bool:
        readable, _, _ = select.select([self.connection.sock], [], [], 0)
        return bool(readable)

    def answer(self) -> dict[str, Any]:
        """Waits for the answer.

        Returns: {"error": the reason}, or {"lines": what etcdctl would print}."""
        try:
            answer = json.load(self.connection.getresponse())
        except (OSError, ValueError, http.client.HTTPException) as error:
            answer = {"error": str(error)}
        self.connection.close()

        if "error" in answer:
            return {"error": answer.get("hint", answer["error"])}
        if self.is_put:
            return {"lines": ["OK"]}
        lines = []
        for pair in answer.get("kvs", []):
            lines.append(_decode(pair.get("key", "")))
            lines.append(_decode(pair.get("value", "")))
        return {"lines": lines}
