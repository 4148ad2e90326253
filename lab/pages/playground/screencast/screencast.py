# SPDX-License-Identifier: Apache-2.0
"""Records the playground for the README, and takes the picture that goes with links to it:

    make playground && python3 -B -m lab.pages.playground.screencast.screencast [preview]

Writes Documentation/img/playground-light.webp and -dark.webp, and playground.png; with `preview`
only that. Wants Node.js, Chromium and, for the screencast, Debian's package webp."""

import os
import subprocess
import sys
import tempfile

from lab.grader.steps import TOP
from lab.pages.browser.chromium import CHROMIUM, playwright
from lab.pages.playground.build import PREVIEW

HERE = os.path.dirname(os.path.abspath(__file__))
PAGE = os.path.join(TOP, "build", "playground.html")
HOW = ("-lossy", "-q", "60", "-m", "6")


def screencast(colours: str) -> str:
    """Makes the screencast in this colour scheme, and returns its path."""
    out = os.path.join(TOP, "Documentation", "img", f"playground-{colours}.webp")
    with tempfile.TemporaryDirectory() as folder:
        shot = subprocess.run(
            [
                "node",
                os.path.join(HERE, "screencast.mjs"),
                playwright(),
                CHROMIUM,
                PAGE,
                folder,
                colours,
            ],
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        )
        frames = [
            part
            for line in shot.stdout.splitlines()
            for name, milliseconds in [line.rsplit(" ", 1)]
            for part in ("-d", milliseconds, *HOW, name)
        ]
        subprocess.run(
            ["img2webp", "-loop", "0", "-min_size", *frames, "-o", out],
            capture_output=True,
            check=True,
        )
    return out


def preview() -> str:
    """Takes the preview picture for links, and returns its path."""
    subprocess.run(
        [
            "node",
            os.path.join(HERE, "screencast.mjs"),
            playwright(),
            CHROMIUM,
            PAGE,
            PREVIEW,
            "preview",
        ],
        check=True,
    )
    return PREVIEW


def main() -> None:
    schemes = [] if sys.argv[1:] == ["preview"] else ["light", "dark"]
    for out in [preview(), *map(screencast, schemes)]:
        print(f"{os.path.relpath(out, TOP)}: {os.path.getsize(out) // 1024} KB")


if __name__ == "__main__":
    main()
