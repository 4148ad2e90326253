# SPDX-License-Identifier: Apache-2.0
"""`make cluster`: three real servers that run a student's Raft. You need not read this folder.

main.py is the prompt, on lab/console/. It starts server.py three times. A request takes this path:

    gateway.py     HTTP, and etcd's JSON
    service.py     brings the request to the leader, and retries
    node.py        passes events to the Raft: c_raft.py with adapter.c, or python_raft.py
    wal.py         the disk, with snapshots.py
    transport.py   the other servers
    store.py       applies the committed request

Imports within this folder are relative, because a handout has it at its root."""
