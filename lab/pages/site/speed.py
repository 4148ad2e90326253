# SPDX-License-Identifier: Apache-2.0
"""Measures the table in Documentation/site.md, on a folder of `make site`.

Usage: python3 -B -m lab.pages.site.speed DIR"""

import os
import subprocess
import sys
from pathlib import Path

from lab.pages.browser.chromium import CHROMIUM, Absent, playwright

if __name__ == "__main__":
    if len(sys.argv) != 2 or not Path(sys.argv[1], "courses.js").exists():
        sys.exit(__doc__)
    script = Path(__file__).parent / "test/speed_browser.mjs"
    try:
        argv = ["node", str(script), playwright(), CHROMIUM, sys.argv[1]]
    except Absent as error:
        sys.exit(f"speed: {error}")
    # A visitor's browser has no flags.
    sys.exit(subprocess.call(argv, env=os.environ | {"V8_FLAGS": ""}))
