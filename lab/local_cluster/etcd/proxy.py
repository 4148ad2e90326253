# SPDX-License-Identifier: Apache-2.0
"""A TCP proxy for the connections between the members, so that `cut` needs no firewall.

A member advertises its peer port on 127.0.0.1, where the proxy listens. The member itself listens
on the same port of MEMBER_HOST. The header X-PeerURLs names the sender of a request.

The proxy refuses connections while the member does, because the others conclude from that that its
process has ended. It accepts and closes the connections of a member that is cut off."""

import asyncio
import contextlib
import re
import socket
import threading
from collections.abc import Coroutine

from lab.local_cluster.member import Member

MEMBER_HOST = "127.0.0.2"
SENDER = re.compile(rb"^x-peerurls: *([^\r]*)", re.I | re.M)
RETRY_SECONDS = 0.02
CHUNK_BYTES = 1 << 16


def is_listening(member: Member) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex((MEMBER_HOST, member.port + 1)) == 0


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(CHUNK_BYTES):
            writer.write(data)
            await writer.drain()


class Proxy:
    """Runs in a thread of its own until the program ends."""

    def __init__(self, members: list[Member]) -> None:
        self.members = {member.peer.encode(): member for member in members}
        self.cut_off: set[Member] = set()  # only the proxy's thread changes it
        self.connections: dict[asyncio.StreamWriter, set[Member | None]] = {}  # with their ends
        self.loop = asyncio.new_event_loop()
        self.listeners = [self.loop.create_task(self.listen(member)) for member in members]
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def cut(self, member: Member) -> None:
        """No further byte passes between this member and another one."""
        self.run(self.close_connections(member))

    def heal(self, member: Member) -> None:
        self.run(self.allow_connections(member))

    # --- the proxy's thread ----------------------------------------------------------------

    def run(self, task: Coroutine[None, None, None]) -> None:
        asyncio.run_coroutine_threadsafe(task, self.loop).result()

    async def close_connections(self, member: Member) -> None:
        self.cut_off.add(member)
        for writer, ends in self.connections.items():
            if member in ends:
                writer.transport.abort()

    async def allow_connections(self, member: Member) -> None:
        self.cut_off.discard(member)

    async def listen(self, member: Member) -> None:
        refused = asyncio.Event()

        async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with contextlib.closing(writer):
                try:
                    await self.forward(member, reader, writer)
                except ConnectionRefusedError:
                    refused.set()
                except (OSError, EOFError, asyncio.LimitOverrunError):
                    pass  # the sender connects again

        while True:
            await asyncio.sleep(RETRY_SECONDS)
            if not member.process or not is_listening(member):
                continue
            refused.clear()
            with contextlib.suppress(OSError):  # another program has the port for a moment
                server = await asyncio.start_server(accept, "127.0.0.1", member.port + 1)
                await refused.wait()
                server.close()

    async def forward(
        self, receiver: Member, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        head = await reader.readuntil(b"\r\n\r\n")
        sender = SENDER.search(head)
        ends = {receiver, self.members.get(sender[1]) if sender else None}
        if ends & self.cut_off:
            return

        answers, requests = await asyncio.open_connection(MEMBER_HOST, receiver.port + 1)
        if ends & self.cut_off:  # it was cut meanwhile
            requests.close()
            return
        self.connections[writer] = ends
        self.connections[requests] = ends
        try:
            requests.write(head)
            await asyncio.gather(copy(reader, requests), copy(answers, writer))
        finally:
            del self.connections[writer], self.connections[requests]
