# SPDX-License-Identifier: Apache-2.0
"""Removes from bin/etcdctl's output all that etcdctl has gained since 3.4.23, so that tests can
compare the two: new commands and flags in help texts, and new columns and fields."""

import re

FLAGS = [
    "dest-user",
    "dest-password",
    "max-txn-ops",
    "keep-unknown-keys",
    "progress-notify",
    "count-only",
    "min-create-rev",
    "max-create-rev",
    "min-mod-rev",
    "max-mod-rev",
    "max-recv-bytes",
    "max-request-bytes",
    "range",
    "bump-revision",
    "initial-memory-map-size",
    "mark-compacted",
]
ANY_FLAG = "|".join(FLAGS)
LINE_PATTERNS = [
    rf" +--(?:{ANY_FLAG})\b.*",
    r"RaftLab Version: .*",
    r"Warning: cannot connect to .*",
    # New flags whose names older commands use, too.
    r" +--rev=0\t+Specify the kv revision to start to mirror",
    r' +--consistency=""\t.*',
    # Lists of commands, and completions.
    r"\t(?:auth status|status|downgrade \w+)\t+(?:Tells whether|Starts a|Cancels the).*",
    r"\tdowngrade",
    r"(?:downgrade|--max-re(?:cv|quest)-bytes)\t.*",
    # The format "fields".
    r'"(?:StorageVersion|DBSizeInUse|DBSizeQuota|HashRevision)" : .*',
    r'"(?:DowngradeTargetVersion|DowngradeEnabled)" : .*',
]
LINES = re.compile("|".join(rf"^{pattern}\n" for pattern in LINE_PATTERNS), re.M)

SIZE = r"[\d.]+ \w?B"
COLUMNS = re.compile(rf", [\d.]*, {SIZE}, -?\d+%, {SIZE}, [\d.]*, (?:true|false)$", re.M)
COLUMN_NAMES = (
    ", storage version, in use, percentage not in use, quota"
    ", downgrade target version, downgrade enabled"
)
HASHES = re.compile(r"^([^\s,]+:\d+, \d+), \d+$", re.M)
JSON_FIELDS = re.compile(
    r',"(?:hash_revision|storageVersion|dbSizeQuota|downgradeInfo)":(?:\d+|"[\d.]*"|{[^{}]*})'
)
HEALTHY = re.compile(r"^\S+ is healthy: .*\n", re.M)


def outputs(out: str, err: str) -> tuple[str, str]:
    """Moves the lines about healthy endpoints to standard error, where 3.4.23 prints them."""
    return HEALTHY.sub("", out), err + "".join(HEALTHY.findall(out))


def cut_table(text: str, columns: int) -> str:
    """Keeps only the first columns of all tables."""
    lines = []
    for line in text.split("\n"):
        edge = line[:1]
        if edge in ("|", "+"):
            cells = line.split(edge)[1:]
            line = edge + edge.join(cells[:columns]) + edge
        lines.append(line)
    return "\n".join(lines)


def without_later(text: str) -> str:
    """The text as 3.4.23 would print it."""
    text = LINES.sub("", text)
    text = COLUMNS.sub("", text)
    text = HASHES.sub(r"\1", text)
    text = text.replace(COLUMN_NAMES, "")
    text = JSON_FIELDS.sub("", text)

    text = re.sub(r"\b3\.6\.14\b", "3.4.23", text)
    text = text.replace(" added as learner to ", " added to ")
    text = re.sub(r"(?m)^(API VERSION:\n\t|API version: )3\.6$", r"\g<1>3.4", text)

    if "DOWNGRADE ENABLED" in text:
        return cut_table(text, columns=10)
    if "HASH_REVISION" in text:
        return cut_table(text, columns=2)
    return text
