# SPDX-License-Identifier: Apache-2.0
"""Reads a number from the text of /metrics."""

import re


def value(page: str, name: str) -> float:
    """The sum over all labels, unless `name` ends with its labels. Returns: 0 if the page lacks the
    metric, because a series with labels appears only with its first event."""
    series = re.findall(rf"^{re.escape(name)}(?:\{{.*\}})? (\S+)$", page, re.M)
    return sum(map(float, series))
