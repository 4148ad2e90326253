# SPDX-License-Identifier: Apache-2.0
"""What the tests say to members: etcd's API in JSON, which each etcd speaks."""

import base64
import http.client
import json
from typing import Any

Message = dict[str, Any]
PORT = 2379


class NotSent(Exception):
    """Nobody was there to ask, so nothing has happened."""


class NoAnswer(Exception):
    """What was asked for may happen, or have happened, or not."""


class Connection:
    """To one member. It connects when it is asked, and anew after what went wrong."""

    def __init__(self, address: str, seconds: float) -> None:
        self.address, self.seconds = address, seconds
        self.http: http.client.HTTPConnection | None = None

    def send(self, path: str, message: Message) -> http.client.HTTPResponse:
        """Raises NotSent, NoAnswer."""
        if not self.http:
            self.http = http.client.HTTPConnection(self.address, PORT, timeout=self.seconds)
            try:
                self.http.connect()
            except OSError as err:
                self.close()
                raise NotSent(str(err)) from err
        try:
            self.http.request("POST", path, json.dumps(message))
            return self.http.getresponse()
        except (OSError, http.client.HTTPException) as err:
            self.close()
            raise NoAnswer(str(err) or type(err).__name__) from err

    def ask(self, path: str, message: Message) -> Message:
        """Raises NotSent, NoAnswer: also if it says that it failed, for most errors leave that open."""
        response = self.send(path, message)
        try:
            text = response.read()
            answer = json.loads(text)
        except (OSError, ValueError, http.client.HTTPException) as err:
            self.close()
            raise NoAnswer(str(err) or type(err).__name__) from err
        if response.status != 200:
            raise NoAnswer(str(answer.get("message") or answer.get("error") or answer))
        return answer

    def close(self) -> None:
        if self.http:
            self.http.close()
            self.http = None


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decode(text: str) -> str:
    return base64.b64decode(text).decode()


def revision(answer: Message) -> int:
    return int(answer["header"]["revision"])
