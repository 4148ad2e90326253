# SPDX-License-Identifier: Apache-2.0
"""Converts the Markdown of the lab's texts to HTML: paragraphs, lists, `code`, **bold**, links."""

import html
import re

CHINESE = "[\u3000-\u303f\u4e00-\u9fff\uff00-\uffef]"
ITEM = re.compile(r"(?:- |\d+\. )")
SPANS = ((r"`([^`]+)`", r"<code>\1</code>"), (r"\*\*([^*]+)\*\*", r"<strong>\1</strong>"),
         (r"\[([^\]]+)\]\((https?://[^)\s]+)\)", r'<a href="\2">\1</a>'))


def spans(text: str) -> str:
    """Converts inline markup, and joins lines. A line break between Chinese characters does not become a space."""
    text = re.sub(rf"(?<={CHINESE})\s*\n\s*(?={CHINESE})", "", text)
    text = html.escape(" ".join(text.split()), quote=False)
    for pattern, as_html in SPANS:
        text = re.sub(pattern, as_html, text)
    return text


def block(text: str) -> str:
    """A paragraph, or a list."""
    if not ITEM.match(text):
        return f"<p>{spans(text)}</p>"
    kind = "ul" if text.startswith("- ") else "ol"
    items = re.split(r"^(?:- |\d+\. )", text, flags=re.M)[1:]
    return f"<{kind}>{''.join(f'<li>{spans(item)}</li>' for item in items)}</{kind}>"


def to_html(text: str) -> str:
    """Converts a whole text."""
    return "\n".join(block(part) for part in re.split(r"\n\s*\n", text.strip()))
