# SPDX-License-Identifier: Apache-2.0
"""Keeps the relative links of a Markdown text working when the text is copied to another folder."""

import os
import re
from collections.abc import Collection

# The path of a link, up to its anchor. An address with a scheme does not match.
LINK_PATH = re.compile(r"(?<=\]\()[^)#:\s]+(?=[)#])")


def move_links(text: str, source: str, target: str, copied_along: Collection[str] = ()) -> str:
    """The text of a page of the folder `source`, for a page of the folder `target`.

    copied_along: the files of `source` that `target` gets, too. Links to them stay."""

    def moved(link: re.Match[str]) -> str:
        if link[0] in copied_along:
            return link[0]
        return os.path.relpath(os.path.join(source, link[0]), target)

    return LINK_PATH.sub(moved, text)
