# SPDX-License-Identifier: Apache-2.0
"""The client behind `put` and `get` in gdb: one request to a server's JSON gateway."""

import base64
import http.client
import json
import os
import select
from typing import Any


class Request:
    """A put, or a get if there is no value. The constructor sends it, and raises OSError if that
    fails."""

    def __init__(self, address: str, port: int, key: str, value: str | None) -> None:
        self.is_put = value is not None
        fields = {"key": key} if value is None else {"key": key, "value": value}
        body = json.dumps(
            {name: base64.b64encode(os.fsencode(text)).decode() for name, text in fields.items()}
        )
        # a server gives up after 7 s
        self.connection = http.client.HTTPConnection(address, port, timeout=9)
        self.connection.request(
            "POST", "/v3/kv/put" if self.is_put else "/v3/kv/range", body.encode()
        )

    def is_answered(self) -> bool:
        return bool(select.select([self.connection.sock], [], [], 0)[0])

    def answer(self) -> dict[str, Any]:
        """Waits for the answer. Returns: {"error": the reason}, or {"lines": what etcdctl would
        print}."""
        try:
            answer = json.load(self.connection.getresponse())
        except (OSError, ValueError, http.client.HTTPException) as error:
            answer = {"error": str(error)}
        self.connection.close()
        if "error" in answer:
            return {"error": answer["error"]}
        if self.is_put:
            return {"lines": ["OK"]}
        return {
            "lines": [
                base64.b64decode(pair.get(field, "")).decode(errors="backslashreplace")
                for pair in answer.get("kvs", [])
                for field in ("key", "value")
            ]
        }
