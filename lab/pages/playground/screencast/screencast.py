# SPDX-License-Identifier: Apache-2.0
"""Records the playground for the README, and takes the picture that goes with links to it:

    make playground && python3 -B -m lab.pages.playground.screencast.screencast [preview]

Writes Documentation/img/playground-light.webp and -dark.webp, and playground.png; with `preview`
only that. Needs Node.js, Chromium and, for the screencast, Debian's package webp."""

import os
import subprocess
import sys
import tempfile

from lab.grader.steps import TOP
from lab.pages.browser.chromium import CHROMIUM, playwright
from lab.pages.playground.build import PREVIEW

HERE = os.path.dirname(os.path.abspath(__file__))
PAGE = os.path.join(TOP, "build", "playground.html")
WEBP_OPTIONS = ("-lossy", "-q", "60", "-m", "6")


def browser_command(out: str, kind: str) -> list[str]:
    script = os.path.join(HERE, "screencast.mjs")
    return ["node", script, playwright(), CHROMIUM, PAGE, out, kind]


def screencast(colours: str) -> str:
    """Makes the screencast in this colour scheme, and returns its path."""
    out = os.path.join(TOP, "Documentation", "img", f"playground-{colours}.webp")
    with tempfile.TemporaryDirectory() as folder:
        command = browser_command(folder, colours)
        listing = subprocess.check_output(command, text=True)
        frames = []
        for line in listing.splitlines():
            name, milliseconds = line.rsplit(" ", 1)
            frames += ["-d", milliseconds, *WEBP_OPTIONS, name]
        subprocess.run(
            ["img2webp", "-loop", "0", "-min_size", *frames, "-o", out],
            capture_output=True,
            check=True,
        )
    return out


def preview() -> str:
    """Takes the preview picture for links, and returns its path."""
    subprocess.run(browser_command(PREVIEW, "preview"), check=True)
    return PREVIEW


def main() -> None:
    written = [preview()]
    if sys.argv[1:] != ["preview"]:
        written.append(screencast("light"))
        written.append(screencast("dark"))
    for out in written:
        kilobytes = os.path.getsize(out) // 1024
        print(f"{os.path.relpath(out, TOP)}: {kilobytes} KB")


if __name__ == "__main__":
    main()
