# SPDX-License-Identifier: Apache-2.0
"""One server. main.py starts it, with its settings in the environment."""

import asyncio
import contextlib
import fcntl
import functools
import hmac
import json
import os
import signal
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NoReturn

from . import events, records
from .c_raft import CRaft
from .events import SETTINGS_VARIABLE, Settings
from .gateway import Gateway
from .http_server import HttpServer
from .interface import Raft
from .node import Node
from .python_raft import PythonRaft
from .service import Service
from .snapshots import Writer
from .store import Request
from .transport import DISCONNECTED, HOST, spawn


def send_reply(writer: asyncio.StreamWriter, number: int, reply: object) -> None:
    if not writer.is_closing():
        writer.write(records.encode((number, reply)))


class PeerServer:
    """The called side of transport.py's connections."""

    def __init__(self, service: Service, token: bytes) -> None:
        self.service = service
        self.node = service.node
        self.token = token

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(*DISCONNECTED), contextlib.closing(writer):
            greeting = await reader.readexactly(len(self.token) + 1)
            if hmac.compare_digest(greeting[:-1], self.token):
                await self._serve_calls(greeting[-1], reader, writer)

    async def _serve_calls(
        self, peer: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        node = self.node
        with contextlib.closing(Writer(node.snapshots)) as snapshot:
            while True:
                kind, number, body = await records.receive(reader)
                send = functools.partial(send_reply, writer, number)
                if kind == "command":
                    node.note_transfer()
                    node.add_command(number, *body)
                elif kind == "chunk":
                    node.note_transfer()
                    await snapshot.add(body)
                elif kind == "forward":
                    spawn(self._execute(body, send))
                else:
                    reply = node.handle(kind, peer, body)
                    node.after_sync(functools.partial(send, reply))

    async def _execute(self, request: Request, send: Callable[[object], None]) -> None:
        result = await self.service.execute_forwarded(request)
        send(result)


def fail(error: BaseException) -> NoReturn:
    if isinstance(error, events.Fault):
        events.stop(*error.args)
    if isinstance(error, OSError):
        events.stop("system-error", error)
    events.stop("logs-error", "".join(traceback.format_exception(error)))


def on_loop_error(loop: asyncio.AbstractEventLoop, context: dict) -> None:
    """An error on one socket is harmless. After any other, such as a failed fsync, we must stop."""
    error = context.get("exception")
    if error and "socket" not in context and not isinstance(error, DISCONNECTED):
        fail(error)


def lock_folder(folder: Path) -> None:
    folder.mkdir(exist_ok=True)
    records.sync_folder(folder.parent)
    fd = os.open(folder / "lock", os.O_CREAT | os.O_WRONLY, 0o644)
    try:
        fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise events.Fault("locked", folder) from None


def block_alarms() -> None:
    """The watchdog's signal must reach the thread that runs the Raft."""
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])


async def serve(settings: Settings) -> None:
    loop = asyncio.get_running_loop()
    loop.set_exception_handler(on_loop_error)
    loop.set_default_executor(ThreadPoolExecutor(2, initializer=block_alarms))

    folder = Path(settings.folder)
    lock_folder(folder)
    node = Node(settings.me, folder, load(settings.raft), settings.foreign_peers)
    service = Service(node)
    gateway = Gateway(service, cluster_id=settings.ports[0], lang=settings.lang)
    clients = HttpServer(gateway.answer, gateway.refuse)
    peers = PeerServer(service, settings.token.encode())

    port = settings.ports[node.me - 1]
    await asyncio.start_server(lambda *streams: spawn(peers.serve(*streams)), HOST, port + 1)
    await asyncio.start_server(lambda *streams: spawn(clients.serve(*streams)), HOST, port)
    events.report("serves", f"http://{HOST}:{port}")
    for peer, link in node.links.items():
        spawn(link.run(settings.ports[peer - 1] + 1, peers.token + bytes([node.me])))
    await node.run_clock()


def load(path: str) -> Raft:
    if path.endswith(".py"):
        return PythonRaft(path, Path(path).read_bytes())
    return CRaft(path)


def main() -> None:
    settings = Settings(**json.loads(os.environ[SETTINGS_VARIABLE]))
    try:
        asyncio.new_event_loop().run_until_complete(serve(settings))
    except Exception as error:
        fail(error)


if __name__ == "__main__":
    main()
