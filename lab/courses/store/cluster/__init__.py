# SPDX-License-Identifier: Apache-2.0
"""`make cluster`: real processes that run a student's store.c. You need not read this folder.

lab/courses/figure2/cluster/ has the processes, the transport and the WAL. This folder adds the
second half of store.h. main.py is the prompt, and starts member.py once for each member:

    a b c        group 1, each with rsm_node.py; d e f and g h i are groups 2 and 3
    z            group 0, which has the configuration: config_server.py
    clerk        the client of `put` and `get`: client.py, on clerks.py
    controller   makes one change of the configuration, and ends: controller.py, on clerks.py

Without part 5A, there are only group 1 and the clerk. Each member loads the student's files with
program.py and adapter.c. data.py explains how a pointer to data works in all of them."""
