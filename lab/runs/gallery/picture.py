# SPDX-License-Identifier: Apache-2.0
"""A run as a picture that stands by itself, for README.md: its title, the small picture of the
gallery (preview.py), what the colours mean, and what to look at."""

import html
import os
import re
import textwrap
from typing import Any, Dict, List

from lab.runs.gallery import preview
from lab.runs.gallery.scenario import HERE, Scenario

WIDTH, HEIGHT = 600, 335  # of the drawing
CHARACTERS = 94  # in a line of text, with the widest fonts
LINE = 15
# The meaning of each colour, by its class in the picture. A role is drawn as a band, a message as a
# line.
KEY = {
    "role-F": "follower",
    "role-P": "pre-candidate",
    "role-C": "candidate",
    "role-L": "leader",
    "role-down": "down",
    "kind-prevote": "MsgPreVote",
    "kind-vote": "MsgVote",
    "kind-app": "MsgApp",
    "kind-beat": "MsgHeartbeat",
    "kind-snap": "MsgSnap",
    "kind-read": "MsgReadIndex",
    "kind-transfer": "MsgTimeoutNow",
}


def read(path: str) -> str:
    """A file of lab/."""
    with open(os.path.join(HERE, "../..", path), encoding="utf-8") as file:
        return file.read()


def style() -> str:
    """The gallery's rules for pictures, with the colours in them: not every viewer knows
    variables."""
    light = re.sub(
        r"light-dark\((#\w+), #\w+\)", r"\1", read("pages/parts/theme.css").split("\n}\n")[0]
    )
    colours = dict(re.findall(r"(--[\w-]+): ([^;]+);", light))
    rules = re.findall(r"(?m)^svg (?:text|path|rect|\.).*$", read("runs/gallery/index.html"))
    rules += [
        ".ground { fill: var(--sunken); }",
        "svg .title { font-size: 15px; fill: var(--ink); }",
        "svg .about { font-weight: 400; fill: var(--ink); }",
    ]
    return re.sub(
        r"var\((--[\w-]+)\)", lambda m: re.sub(r"\s+", " ", colours[m[1]]), "\n".join(rules)
    )


def key(drawing: str, kind: str, y: int) -> List[str]:
    """A row that explains the roles, or the kinds of messages, that are in the drawing."""
    parts = []
    x = 4
    for name, text in KEY.items():
        if not name.startswith(kind) or f'class="{name}' not in drawing:
            continue
        mark = (
            f'<rect class="{name}" x="{x}" y="{y - 8}" width="14" height="8"/>'
            if kind == "role"
            else f'<path class="{name}" d="M{x} {y - 4}h14"/>'
        )
        parts.append(f'{mark}<text x="{x + 18}" y="{y}">{text}</text>')
        x += 34 + 7 * len(text)
    return parts


def svg(scenario: Scenario, run: Dict[str, Any]) -> str:
    """The whole file."""
    drawing = re.sub(r"</?svg[^>]*>", "", preview.Picture(run).svg()).replace("/><", "/>\n<")
    top = 26 + HEIGHT
    about = textwrap.wrap(scenario.about["en"], CHARACTERS)
    title = html.escape(scenario.title["en"])
    text = [
        f'<text class="about" x="4" y="{top + 55 + LINE * i}">{html.escape(line, quote=False)}</text>'
        for i, line in enumerate(about)
    ]
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {top + 48 + LINE * len(about)}" role="img">',
            f"<title>{title}</title>",
            f"<style>\n{style()}\n</style>",
            '<rect class="ground" width="100%" height="100%"/>',
            f'<text class="title" x="4" y="18">{title}</text>',
            f'<svg y="26" width="{WIDTH}" height="{HEIGHT}" viewBox="0 0 {preview.WIDTH} {preview.HEIGHT}">',
            drawing,
            "</svg>",
            *key(drawing, "role", top + 14),
            *key(drawing, "kind", top + 32),
            *text,
            "</svg>",
            "",
        ]
    )
