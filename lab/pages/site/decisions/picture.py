# SPDX-License-Identifier: Apache-2.0
"""One picture of a run. lab/pages/site/page/harm/harm_picture.js draws it as it is."""

from dataclasses import dataclass, field

# A key of harm_words.js without its "pic-", and the values for its text; or empty. So a picture
# serves all languages.
Label = tuple[str | int, ...]

# Tones.
BAD = "bad"
GOOD = "good"
NEW = "new"  # the sentence has changed this cell


@dataclass
class Cell:
    term: int = 0  # 0: the log has no entry here
    name: str = ""  # "": an empty entry
    is_committed: bool = False
    tone: str = ""
    number: int = 0  # that its client gave the write, if the rule decides on it


@dataclass
class NodePicture:
    id: int
    role: str
    term: int
    cells: list[Cell]  # Invariant: one for each column of the run's table.
    data: str
    data_tone: str = ""
    lacks: str = ""  # the name of a lost write
    note: Label = ()  # in place of the role
    tone: str = ""  # of the note
    halo: str = ""  # a tone, if the node has made the marked decision

    def say(self, note: Label, tone: str) -> None:
        self.note = note
        self.tone = tone


@dataclass(frozen=True)
class Arrow:
    sender: int
    receiver: int
    type: str  # of its message
    label: Label
    is_refusal: bool = False
    is_lost: bool = False


@dataclass
class Request:
    """A read, or all requests for a write."""

    name: str  # of the write
    call: int  # the event of the first request
    node: int  # that has answered, or else was asked last
    asks: Label
    answer: Label = ()
    outcome: Label = ()  # only in the last picture
    tone: str = ""
    is_listed: bool = True  # False: it gets an answer that no sentence tells
    detail: Label = ()  # the write's number or index, if the rule decides on it

    def end(self, outcome: Label, tone: str) -> None:
        self.outcome = outcome
        self.tone = tone


@dataclass
class Tally:
    """The votes of one campaign."""

    id: int
    role: str
    term: int
    yes: list[int]
    no: list[int]


@dataclass
class Answered:
    """A leader's record of its rounds of heartbeats."""

    leader: int
    latest: list[int]  # for each node
    sent_before: int | None  # None until the read arrives


@dataclass
class Picture:
    nodes: list[NodePicture]
    requests: list[Request]
    tallies: list[Tally] = field(default_factory=list)
    flying: list[Arrow] = field(default_factory=list)  # these messages lead to the picture
    arrows: list[Arrow] = field(default_factory=list)  # of its sentence, at most one on each way
    latest: Request | None = None  # the last that its sentence has made or answered
    answered: Answered | None = None
    cuts: list[tuple[int, int]] = field(default_factory=list)  # links

    def node(self, id_: int) -> NodePicture:
        return self.nodes[id_ - 1]

    def request(self, name: str, call: int) -> Request:
        """A write is known by its name, and a read by its call."""
        if name:
            return next(one for one in self.requests if one.name == name)
        reads = (one for one in self.requests if not one.name)
        return next(read for read in reads if read.call == call)

    def mark_write(self, name: str, tone: str, nodes: list[int]) -> None:
        for id_ in nodes:
            for cell in self.node(id_).cells:
                if cell.name == name:
                    cell.tone = tone
