# SPDX-License-Identifier: Apache-2.0
"""Shows the progress of a long command."""

import sys
from collections.abc import Iterable, Iterator
from typing import TypeVar

PROGRESS_LINES = 5  # for each stage, if the output is no terminal
T = TypeVar("T")


def counted(title: str, items: Iterable[T], total: int) -> Iterator[T]:
    """Yields the items and shows the progress: on one line in a terminal, on a few in a file."""
    is_terminal = sys.stderr.isatty()
    lines_shown = 0
    for done, item in enumerate(items, 1):
        yield item
        lines_due = PROGRESS_LINES * done // total
        if is_terminal or lines_due > lines_shown:
            end = "\r" if is_terminal and done < total else "\n"
            print(f"{title}: {done} of {total}", end=end, file=sys.stderr, flush=True)
            lines_shown = lines_due
