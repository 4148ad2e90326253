# SPDX-License-Identifier: Apache-2.0
"""python3 -m lab.questions.sheets CLASS=names.txt N=8 SEED=2027 OUT=dir"""

import io
import sys

from lab.questions.compute import KINDS, TOPICS, each
from lab.questions.sheets.command import main
from lab.questions.sheets.settings import Source

if isinstance(sys.stdout, io.TextIOWrapper):
    sys.stdout.reconfigure(errors="replace")  # the terminal may lack the letters of a name
sys.exit(main(sys.argv[1:], Source(TOPICS, KINDS, each)))
