# SPDX-License-Identifier: Apache-2.0
"""Questions about all runs, not about one: figures 3, 7 and 8 of the paper. Each kind has a file.

"It can happen" is proved by a run. "It can never happen" is proved by all elections, or by an
invariant."""

from lab.questions.compute.safety import elected, entry, logs, rule
from lab.questions.compute.safety.kind import Kind
from lab.questions.compute.words import say

TITLE = say("Safety", "安全性")
KINDS = [
    Kind("safety-elected", elected.script, elected.MISTAKES),
    Kind("safety-entry", entry.script, []),
    Kind("safety-logs", logs.script, logs.MISTAKES),
    Kind("safety-rule", rule.script, rule.MISTAKES),
]
