# SPDX-License-Identifier: Apache-2.0
"""The parts of `make cluster` that need bin/etcd. lab/local_cluster/etcd/main.py starts them.

proxy.py        carries the connections between the members, and cuts them
reports.py      reads what each member reports about its Raft
replication.py  describes a put and the logs from those reports
log_order.py    merges the members' logs
commands.py     adds `cut`, `heal` and `log` to the prompt
"""
