# SPDX-License-Identifier: Apache-2.0
"""What bin/etcdctl prints of later releases of the original, for comparisons with 3.4.23: new
commands and flags in help texts, columns and fields that stand behind the old ones."""

import re
from typing import List, Tuple

FLAGS = r"""dest-user dest-password max-txn-ops progress-notify count-only min-create-rev max-create-rev min-mod-rev
max-mod-rev max-recv-bytes max-request-bytes range bump-revision initial-memory-map-size mark-compacted""".split()
LINES = re.compile(
    r"^ +--(?:%s)\b.*\n" % "|".join(FLAGS)
    + r"|^RaftLab Version: .*\n"
    # why there is no connection
    + r"|^Warning: cannot connect to .*\n"
    # flags whose names others have as well
    + r'|^ +--rev=0\t+Specify the kv revision to start to mirror\n|^ +--consistency=""\t.*\n'
    # commands, in lists of them and in completions
    + r"|^\t(?:auth status|status|downgrade \w+)\t+(?:Tells whether|Starts a|Cancels the).*\n"
    + r"|^\tdowngrade\n|^(?:downgrade|--max-re(?:cv|quest)-bytes)\t.*\n"
    + r'|^"(?:StorageVersion|DBSizeInUse|DBSizeQuota|DowngradeTargetVersion|DowngradeEnabled|HashRevision)" : .*\n',
    re.M,
)
SIZE = r"[\d.]+ \w?B"
COLUMNS = re.compile(rf", [\d.]*, {SIZE}, -?\d+%, {SIZE}, [\d.]*, (?:true|false)$", re.M)
HASHES = re.compile(r"^([^\s,]+:\d+, \d+), \d+$", re.M)
TOLD = ", storage version, in use, percentage not in use, quota, downgrade target version, downgrade enabled"


HEALTHY = re.compile(r"^\S+ is healthy: .*\n", re.M)


def outputs(out: str, err: str) -> Tuple[str, str]:
    """Both as 3.4.23 has them, which says on standard error who is healthy."""
    return HEALTHY.sub("", out), err + "".join(HEALTHY.findall(out))


def cut_table(text: str, columns: int) -> str:
    """The first columns of all tables."""
    lines: List[str] = []
    for line in text.split("\n"):
        edge = line[:1]
        lines.append(
            edge.join(line.split(edge)[: columns + 1]) + edge
            if edge in ("|", "+") and edge
            else line
        )
    return "\n".join(lines)


def without_later(text: str) -> str:
    """The text as 3.4.23 would have it."""
    text = HASHES.sub(r"\1", COLUMNS.sub("", LINES.sub("", text))).replace(TOLD, "")
    text = re.sub(
        r',"(?:hash_revision|storageVersion|dbSizeQuota|downgradeInfo)":(?:\d+|"[\d.]*"|{[^{}]*})',
        "",
        text,
    )
    text = re.sub(r"\b3\.6\.14\b", "3.4.23", text).replace(" added as learner to ", " added to ")
    text = re.sub(r"(?m)^(API VERSION:\n\t|API version: )3\.6$", r"\g<1>3.4", text)
    if "DOWNGRADE ENABLED" in text:
        return cut_table(text, 10)
    return cut_table(text, 2) if "HASH_REVISION" in text else text
