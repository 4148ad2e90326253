# SPDX-License-Identifier: Apache-2.0
"""The prompt and the output of `make cluster`, for any server with etcd's JSON put and range.
etcd/ adds what needs bin/etcd: a proxy for `cut`, `log`, and the description of a put.
Of the rest of the tree, this folder needs only lab/base/layout.py and container.py."""
