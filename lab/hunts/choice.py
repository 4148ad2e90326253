# SPDX-License-Identifier: Apache-2.0
"""Chooses the runs for a class by LEVEL, TOPICS and FEATURES, and deals them to the students."""

import random
import re

from lab.hunts import runs
from lab.hunts.runs import Run
from lab.mutants.mistakes import read_table

# The topics of questions, by the groups of lab/mutants/mistakes.tsv.
TOPICS = {
    "votes": "votes",
    "terms": "terms",
    "append": "matching",
    "commit": "commit",
    "apply": "commit",
    "disk": "restarts",
    "snapshots": "restarts",
    "reads": "reads",
    "members": "members",
}
# These promises make up the paper's safety argument, and the topic "safety".
SAFETY = ("leader-completeness", "state-machine-safety")
FIGURE_8 = "r4-commits-older-terms"
WORDS = (*dict.fromkeys(TOPICS.values()), "safety", "figure8")
# A cluster of one node, and features of etcd that the paper lacks.
BEYOND_PAPER = re.compile(
    r"^set (?!voters [2-9]|spares |entries-per-message )| transfer |MsgProp|MsgReadIndex", re.M
)


def chosen(level: str, topics: str, features: str) -> list[Run]:
    """Empty settings have their defaults. Raises ValueError."""
    wanted = set(
        re.sub(r"fig(?:ure)?[ ._-]*8", "figure8", topics.lower()).replace(",", " ").split()
    )
    level = level.lower() or ("all" if wanted else "2")
    if level not in (*runs.LEVELS, "all", "example"):
        raise ValueError(f"LEVEL={level}: the levels are {', '.join(runs.LEVELS)} and all")
    if unknown := wanted - set(WORDS):
        raise ValueError(
            f'TOPICS: there is no topic "{min(unknown)}"; the topics are {" ".join(WORDS)}'
        )
    if features.lower() not in ("", "paper", "all"):
        raise ValueError(
            f"FEATURES={features}: choose paper, or all to add etcd's features and clusters of one node"
        )
    if level == "example":
        return [run for run in runs.read_runs() if run.level == level][-1:]
    groups = {row.name: TOPICS[row.group] for row in read_table()}
    found: dict[str, list[Run]] = {word: [] for word in WORDS}
    for run in runs.read_runs():
        if run.level in runs.LEVELS and (
            features.lower() == "all" or not BEYOND_PAPER.search(run.schedule)
        ):
            for word in (
                groups[run.mistake],
                *["safety"] * (run.promise in SAFETY),
                *["figure8"] * (run.mistake == FIGURE_8),
            ):
                found[word].append(run)
    fit = {
        word: [run for run in some if level in ("all", run.level)] for word, some in found.items()
    }
    if empty := [word for word in WORDS if word in wanted and not fit[word]]:
        lines = [
            f"  {word:9} LEVEL={', '.join(sorted({run.level for run in found[word]}))}"
            for word in WORDS
        ]
        raise ValueError(
            f"LEVEL={level} has no hunt on {' or '.join(empty)}. These exist:\n" + "\n".join(lines)
        )
    return list(
        dict.fromkeys(run for word in WORDS if word in wanted or not wanted for run in fit[word])
    )


def deal(count: int, among: list[Run], seed: str) -> list[Run]:
    """All mistakes are used before one repeats, and then it comes with another run, if it has
    one."""
    fit: dict[str, list[Run]] = {}
    for run in among:
        fit.setdefault(run.mistake, []).append(run)
    rng = random.Random(seed)
    piles = [rng.sample(some, len(some)) for some in rng.sample(list(fit.values()), len(fit))]
    places = (divmod(number, len(piles)) for number in range(count))
    return [piles[pile][turn % len(piles[pile])] for turn, pile in places]
