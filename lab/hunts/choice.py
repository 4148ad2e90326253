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
# Hunts with these are still graded, but no longer dealt. This one has a second mistake: it counts
# one majority over learners and both halves of a joint configuration.
RETIRED = ("r4-counts-what-was-sent",)
WORDS = (*dict.fromkeys(TOPICS.values()), "safety", "figure8")
# A cluster of one node, and features of etcd that the paper lacks.
BEYOND_PAPER = re.compile(
    r"^set (?!voters [2-9]|spares |entries-per-message )| transfer |MsgProp|MsgReadIndex", re.M
)


def chosen(level: str, topics: str, features: str) -> list[Run]:
    """The runs that fit the settings. An empty setting has its default. Raises ValueError."""
    topics = re.sub(r"fig(?:ure)?[ ._-]*8", "figure8", topics.lower())
    wanted = set(topics.replace(",", " ").split())
    default_level = "all" if wanted else "2"
    level = level.lower() or default_level
    check_settings(level, wanted, features)
    if level == "example":
        examples = [run for run in runs.read_runs() if run.level == level]
        return examples[-1:]

    by_topic = runs_by_topic(only_paper=features.lower() != "all")
    fitting = []
    lacking = []
    for topic in WORDS:
        if wanted and topic not in wanted:
            continue
        at_level = [run for run in by_topic[topic] if level in ("all", run.level)]
        fitting += at_level
        if wanted and not at_level:
            lacking.append(topic)

    if lacking:
        names = " or ".join(lacking)
        raise ValueError(
            f"LEVEL={level} has no hunt on {names}. These exist:\n{overview(by_topic)}"
        )
    return list(dict.fromkeys(fitting))


def check_settings(level: str, topics: set[str], features: str) -> None:
    if level not in (*runs.LEVELS, "all", "example"):
        levels = ", ".join(runs.LEVELS)
        raise ValueError(f"LEVEL={level}: the levels are {levels} and all")
    if unknown := topics - set(WORDS):
        known = " ".join(WORDS)
        raise ValueError(f'TOPICS: there is no topic "{min(unknown)}"; the topics are {known}')
    if features.lower() not in ("", "paper", "all"):
        raise ValueError(
            f"FEATURES={features}: choose paper, "
            "or all to add etcd's features and clusters of one node"
        )


def runs_by_topic(only_paper: bool) -> dict[str, list[Run]]:
    """The runs that may be dealt. A run may have several topics."""
    topic_of = {row.name: TOPICS[row.group] for row in read_table()}
    found: dict[str, list[Run]] = {topic: [] for topic in WORDS}
    for run in runs.read_runs():
        if run.level not in runs.LEVELS or run.mistake in RETIRED:
            continue
        if only_paper and BEYOND_PAPER.search(run.schedule):
            continue
        found[topic_of[run.mistake]].append(run)
        if run.promise in SAFETY:
            found["safety"].append(run)
        if run.mistake == FIGURE_8:
            found["figure8"].append(run)
    return found


def overview(by_topic: dict[str, list[Run]]) -> str:
    """A line for each topic, with its levels."""
    lines = []
    for topic, its_runs in by_topic.items():
        levels = ", ".join(sorted({run.level for run in its_runs}))
        lines.append(f"  {topic:9} LEVEL={levels}")
    return "\n".join(lines)


def deal(students: list[str], among: list[Run], seed: str) -> list[Run]:
    """Deals a run to each student. A mistake repeats only after all others, and then with another
    run if possible.

    The first student is part of the seed. So another list does not begin with the same mistakes,
    and a list keeps its hunts if it grows at its end."""
    by_mistake: dict[str, list[Run]] = {}
    for run in among:
        by_mistake.setdefault(run.mistake, []).append(run)

    rng = random.Random(f"{seed} {students[0]}")
    piles = rng.sample(list(by_mistake.values()), len(by_mistake))
    piles = [rng.sample(pile, len(pile)) for pile in piles]

    dealt = []
    for number in range(len(students)):
        turn, at = divmod(number, len(piles))
        pile = piles[at]
        dealt.append(pile[turn % len(pile)])
    return dealt
