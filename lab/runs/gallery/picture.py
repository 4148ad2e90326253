# SPDX-License-Identifier: Apache-2.0
"""Draws a run as a standalone SVG file, for README.md.

The file has the title, the gallery's small picture (preview.py), a legend, and a description."""

import html
import os
import re
import textwrap
from typing import Any

from lab.runs.gallery import preview
from lab.runs.gallery.scenario import HERE, Scenario

# Sizes in pixels.
WIDTH = 600
HEIGHT = 335  # of the drawing
TITLE_HEIGHT = 26
LINE_HEIGHT = 15
CHARACTER_WIDTH = 7
MARK_WIDTH = 18  # of a sample in the legend, with the space after it
LEGEND_GAP = 16

# The parts below the drawing, in pixels from the top.
BOTTOM = TITLE_HEIGHT + HEIGHT
ROLES_BASELINE = BOTTOM + 14
MESSAGES_BASELINE = BOTTOM + 32
ABOUT_TOP = BOTTOM + 48
ABOUT_BASELINE = BOTTOM + 55

CHARACTERS = 94  # in a line of text, with the widest fonts
# The meaning of each colour, by its class. A role is drawn as a band, and a message as a line.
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


def light_theme() -> dict[str, str]:
    """The values of the CSS variables in the light theme."""
    first_rule, _, _ = read("pages/parts/theme.css").partition("\n}\n")
    light = re.sub(r"light-dark\((#\w+), #\w+\)", r"\1", first_rule)
    variables = re.findall(r"(--[\w-]+): ([^;]+);", light)
    return {name: re.sub(r"\s+", " ", value) for name, value in variables}


def style() -> str:
    """The gallery's rules for pictures. Some viewers lack CSS variables, so these are replaced."""
    rules = re.findall(r"(?m)^svg (?:text|path|rect|\.).*$", read("runs/gallery/index.html"))
    rules += [
        ".ground { fill: var(--sunken); }",
        "svg .title { font-size: 15px; fill: var(--ink); }",
        "svg .about { font-weight: 400; fill: var(--ink); }",
    ]
    values = light_theme()
    return re.sub(r"var\((--[\w-]+)\)", lambda match: values[match[1]], "\n".join(rules))


def key(drawing: str, kind: str, y: int) -> list[str]:
    """A row that explains the roles, or the kinds of messages, that are in the drawing."""
    parts = []
    x = 4
    for name, text in KEY.items():
        is_drawn = f'class="{name}' in drawing
        if not name.startswith(kind) or not is_drawn:
            continue
        if kind == "role":
            mark = f'<rect class="{name}" x="{x}" y="{y - 8}" width="14" height="8"/>'
        else:
            mark = f'<path class="{name}" d="M{x} {y - 4}h14"/>'
        x += MARK_WIDTH
        parts.append(f'{mark}<text x="{x}" y="{y}">{text}</text>')
        x += CHARACTER_WIDTH * len(text) + LEGEND_GAP
    return parts


def description(scenario: Scenario) -> list[str]:
    """An element for each line of the text below the legend."""
    elements = []
    for number, line in enumerate(textwrap.wrap(scenario.about["en"], CHARACTERS)):
        y = ABOUT_BASELINE + LINE_HEIGHT * number
        text = html.escape(line, quote=False)
        elements.append(f'<text class="about" x="4" y="{y}">{text}</text>')
    return elements


def svg(scenario: Scenario, run: dict[str, Any]) -> str:
    """The whole file."""
    drawing = re.sub(r"</?svg[^>]*>", "", preview.Picture(run).svg())
    drawing = drawing.replace("/><", "/>\n<")
    view_box = f"0 0 {preview.WIDTH} {preview.HEIGHT}"
    title = html.escape(scenario.title["en"])
    about = description(scenario)
    height = ABOUT_TOP + LINE_HEIGHT * len(about)

    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" role="img">',
        f"<title>{title}</title>",
        f"<style>\n{style()}\n</style>",
        '<rect class="ground" width="100%" height="100%"/>',
        f'<text class="title" x="4" y="18">{title}</text>',
        f'<svg y="{TITLE_HEIGHT}" width="{WIDTH}" height="{HEIGHT}" viewBox="{view_box}">',
        drawing,
        "</svg>",
        *key(drawing, "role", ROLES_BASELINE),
        *key(drawing, "kind", MESSAGES_BASELINE),
        *about,
        "</svg>",
    ]
    return "\n".join(lines) + "\n"
