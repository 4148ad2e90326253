# SPDX-License-Identifier: Apache-2.0
"""One server. main.py starts it, with its settings in the environment."""

import asyncio
from pathlib import Path

from . import events, process
from .c_raft import CRaft
from .events import Settings
from .gateway import Gateway
from .http_server import HttpServer
from .interface import Raft
from .kv_node import KvNode
from .listener import PeerListener
from .python_raft import PythonRaft
from .service import Service
from .transport import HOST, spawn


async def serve(settings: Settings) -> None:
    folder = Path(settings.folder)
    process.lock_folder(folder)
    node = KvNode(settings.me, folder, load(settings.raft), settings.foreign_peers)
    service = Service(node)
    gateway = Gateway(service, cluster_id=settings.ports[0], lang=settings.lang)
    clients = HttpServer(gateway.answer, gateway.refuse)
    peers = PeerListener(settings.token, {"forward": service.on_forward}, node)

    port = settings.ports[node.me - 1]
    await peers.listen(port + 1)
    await asyncio.start_server(lambda *streams: spawn(clients.serve(*streams)), HOST, port)
    events.report("serves", f"http://{HOST}:{port}")
    for peer, link in node.links.items():
        spawn(link.run(settings.ports[peer - 1] + 1, settings.token, node.me))
    await node.run_clock()


def load(path: str) -> Raft:
    if path.endswith(".py"):
        return PythonRaft(path, Path(path).read_bytes())
    return CRaft(path)


if __name__ == "__main__":
    process.run(serve(Settings(**process.settings())))
