# SPDX-License-Identifier: Apache-2.0
"""Group 0: the store of part 2, on one server without a Raft. It logs each write before it replies,
and executes its log again after a restart."""

from ctypes import byref
from pathlib import Path

from lab.courses.figure2.cluster.listener import Listener, Send
from lab.courses.figure2.cluster.wal import Wal

from .data import Packed
from .header import CONFIG_KEY, GET, OK, Config, Reply, Request
from .program import Program
from .settings import Settings


class ConfigServer:
    def __init__(self, folder: Path, program: Program) -> None:
        self.program = program
        self.wal = Wal(folder)
        self.store = program.new("store")
        for _, packed in self.wal.commands.values():
            self._execute(self._unpack(packed))

    def _unpack(self, packed: Packed) -> Request:
        return Request.from_buffer_copy(self.program.data.unpack(packed))

    def _execute(self, request: Request) -> Reply:
        reply = Reply()
        self.program.call("store_do", self.store, byref(request), byref(reply))
        return reply

    def submit(self, packed: Packed, send: Send) -> None:
        request = self._unpack(packed)
        reply = self._execute(request)
        # A PUT that fails changes nothing. An fsync for each retry could starve the next request.
        if request.op != GET and reply.error == OK:
            index = len(self.wal.commands) + 1
            self.wal.add_command(index, index, packed)
            self.wal.sync()
        send(self.program.data.pack(bytes(reply)))

    def send_config(self, body: None, send: Send) -> None:
        """Sends the posted configuration. Its num is 0 if there is none."""
        reply = self._execute(Request(op=GET, key=CONFIG_KEY))
        config = Config()
        if reply.error == OK:
            config = self.program.call("config_read", reply.value, returns=Config)
        send(bytes(config))


async def run(settings: Settings, program: Program) -> None:
    program.attach_without_raft()
    server = ConfigServer(Path(settings.folder), program)
    listener = Listener(settings.token, {"ask": server.submit, "config": server.send_config})
    listening = await listener.listen(settings.ports[settings.name])
    await listening.serve_forever()
