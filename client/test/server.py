# SPDX-License-Identifier: Apache-2.0
"""Lets the files of this folder run by their paths. See server/test/__init__.py."""

from pathlib import Path

__path__ = [str(Path(__file__).resolve().parents[2] / "server")]
