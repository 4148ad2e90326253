# SPDX-License-Identifier: Apache-2.0
"""Sends HTTP/1.1 requests, each on a new connection, and never through the user's proxy."""

import contextlib
import http.client
import ssl
from collections.abc import Mapping
from typing import Any, NamedTuple

from server.test.waiting import PATIENCE


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    text: str


def send(
    url: str,
    body: str | bytes | None = None,
    headers: Mapping[str, str] | None = None,
    *,
    method: str = "",
    timeout: float = PATIENCE,
    context: ssl.SSLContext | None = None,
    source_address: tuple[str, int] | None = None,
) -> http.client.HTTPConnection:
    """Sends a POST, or a GET if there is no body. The caller reads the response from the
    connection, and closes it."""
    scheme, _, rest = url.partition("://")
    address, _, path = rest.partition("/")
    if not method:
        method = "GET" if body is None else "POST"

    connection: http.client.HTTPConnection
    if scheme == "https":
        connection = http.client.HTTPSConnection(
            address, timeout=timeout, source_address=source_address, context=context
        )
    else:
        connection = http.client.HTTPConnection(
            address, timeout=timeout, source_address=source_address
        )
    try:
        connection.request(method, "/" + path, body, headers or {})
    except BaseException:
        connection.close()
        raise
    return connection


def request(
    url: str,
    body: str | bytes | None = None,
    headers: Mapping[str, str] | None = None,
    **options: Any,
) -> Response:
    """Like send(), but reads the whole response."""
    with contextlib.closing(send(url, body, headers, **options)) as connection:
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read().decode())


def watchers(url: str) -> int:
    """The number of watchers at the server with this client URL."""
    metrics = request(url + "/metrics").text
    return int(metrics.split("\netcd_debugging_mvcc_watcher_total ")[1].split()[0])


def is_served(url: str, **options: Any) -> bool:
    """Whether the server accepts the connection, and answers a GET with status 200."""
    try:
        return request(url, **options).status == 200
    except (OSError, http.client.HTTPException):
        return False
