# SPDX-License-Identifier: Apache-2.0
"""Reads a number from the text of /metrics."""

import re


def value(page: str, name: str, missing: float = 0) -> float:
    """The sum over all labels, unless `name` ends with its labels. Returns: `missing` if the page
    lacks the metric. A counter with labels appears only with its first event."""
    series = re.findall(rf"^{re.escape(name)}(?:\{{.*\}})? (\S+)$", page, re.M)
    return sum(map(float, series)) if series else missing
