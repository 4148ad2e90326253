# SPDX-License-Identifier: Apache-2.0
"""Reads a teacher's class list, for question sheets, hunts and the gradebook."""
