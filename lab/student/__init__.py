# SPDX-License-Identifier: Apache-2.0
"""The commands for students: the tests, --watch, hints, gdb."""
