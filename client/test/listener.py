# SPDX-License-Identifier: Apache-2.0
"""Accepts the connections of a fake server or a proxy, in a thread of its own."""

import contextlib
import socket
import threading
from collections.abc import Callable


def start_thread(target: Callable[..., None], *args: object) -> None:
    threading.Thread(target=target, args=args, daemon=True).start()


class Listener:
    """Owns a listening socket, and passes each new connection to `serve`."""

    def __init__(self, sock: socket.socket, serve: Callable[[socket.socket], None]) -> None:
        self.sock = sock
        start_thread(self._accept, serve)

    def _accept(self, serve: Callable[[socket.socket], None]) -> None:
        with self.sock, contextlib.suppress(OSError):
            while True:
                client, _ = self.sock.accept()
                serve(client)

    def stop(self) -> None:
        """Makes accept() fail, so that its thread closes the socket.

        close() would not end that call. After a pause of this process, Linux would repeat the
        call with the same descriptor, which may by then be the socket of the next server."""
        with contextlib.suppress(OSError):
            self.sock.shutdown(socket.SHUT_RDWR)
