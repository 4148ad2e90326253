# SPDX-License-Identifier: Apache-2.0
"""The modules of server-gdb.py and cluster-gdb.py. They run in gdb's own Python."""
