# SPDX-License-Identifier: Apache-2.0
"""`make cluster`: three real servers that run a student's Raft. You need not read this folder.

main.py is the prompt, on lab/local_cluster/. It starts server.py three times. A request takes this
path:

    gateway.py     HTTP, and etcd's JSON
    service.py     brings the request to the leader, and retries
    node.py        passes events to the Raft: c_raft.py with adapter.c, or python_raft.py
    wal.py         the disk, with snapshots.py
    transport.py   the other servers, which receive with listener.py
    kv_node.py     applies the committed request to store.py

A course that builds on this one has its own service: subclasses of Node and of StudentCluster."""
