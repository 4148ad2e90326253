# SPDX-License-Identifier: Apache-2.0
"""Runs inside gdb, for gdb_server.py: `gdb cluster`. in_gdb/commands.py has its commands."""

from lab.student.in_raft.gdb.in_gdb import commands

commands.install()
