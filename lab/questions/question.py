# SPDX-License-Identifier: Apache-2.0
"""A question about Raft, as sheets, the terminal and the pages show it. No text has markup."""

from dataclasses import asdict, dataclass, field
from typing import Any

Words = dict[str, str]  # a text by language: "en" and "zh"
# Fields whose names differ in pool.json.gz and in the pages.
KEYS = {"reason": "why", "explanation": "story", "setup_actions": "moment"}
FIELDS = {key: name for name, key in KEYS.items()}
CONTROL_EVERY = 5  # seeds
BALANCED_SEEDS = range(2_000_000, 10_000_000)


def is_balanced(seed: int) -> bool:
    """Whether the seed chooses the answer first, so that the options don't reveal it."""
    return seed in BALANCED_SEEDS


def is_control(seed: int) -> bool:
    """Whether the mistake that a kind is about gives the right answer here.

    Such questions keep students from learning a kind's answer by heart. With any other seed, that
    mistake leads to a wrong option."""
    return seed % CONTROL_EVERY == 0 and not is_balanced(seed)


def _to_keys(fields: list[tuple[str, Any]]) -> dict[str, Any]:
    return {KEYS.get(name, name): value for name, value in fields}


def _to_fields(data: dict[str, Any]) -> dict[str, Any]:
    return {FIELDS.get(key, key): value for key, value in data.items() if key != "name"}


@dataclass(frozen=True)
class Log:
    """A row of the table of logs."""

    label: Words  # such as "node 3"
    first: int  # the index of the first entry
    terms: list[int]  # the term of each entry


@dataclass(frozen=True)
class Option:
    """An answer to choose."""

    text: Words
    is_right: bool
    reason: Words  # the rule if the answer is right, else the mistake that leads to it
    # The wrong versions that give this wrong answer, and whose misconceptions explain it.
    mistakes: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class FollowUp:
    """An "And if ...?" for a talk with the student. It changes one fact of the question."""

    ask: Words
    answer: Words


@dataclass(frozen=True)
class Question:
    """A situation, a question about it, and three or four options, of which one is right."""

    kind: str
    seed: int
    topic: str
    situation: list[Words]  # paragraphs
    logs: list[Log]  # shown below the situation; may be empty
    ask: Words
    options: list[Option]
    explanation: list[Words]  # the events that prove the answer, a sentence for each
    run: str  # a schedule of the simulator that reaches the situation and plays the answer
    setup_actions: int  # so many actions of the run lead to the situation
    # Many questions share these, and a sheet prints each once.
    conventions: list[Words] = field(default_factory=list)
    follow_up: FollowUp | None = None

    def __post_init__(self) -> None:
        right = [option for option in self.options if option.is_right]
        assert len(right) == 1, f"{self.name} needs one right option"

    @property
    def name(self) -> str:
        """The kind and the seed, which determine the question."""
        return f"{self.kind}-{self.seed}"

    def to_json(self) -> dict[str, Any]:
        data = asdict(self, dict_factory=_to_keys)
        return data | {"name": self.name}

    @staticmethod
    def from_json(data: dict[str, Any]) -> "Question":
        fields = _to_fields(data)
        fields["logs"] = [Log(**log) for log in data["logs"]]
        fields["options"] = [Option(**_to_fields(option)) for option in data["options"]]
        fields["follow_up"] = FollowUp(**data["follow_up"]) if data.get("follow_up") else None
        return Question(**fields)
