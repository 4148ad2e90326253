# SPDX-License-Identifier: Apache-2.0
"""The faults of a run, and their times. A seed always gives the same schedule. You can save a
schedule as text, change it, and play it again:

    # second, for how many seconds, what
     2.1  3.0  kill leader
     4.0  2.5  cut-one-way a b

Each line is a fault that ends by itself, so any line can be taken out."""

import random
from typing import Iterator, Mapping, NamedTuple

from server.test.faults.plan.kinds import (
    AIMED_KINDS,
    DELAYS,
    DRAWN_POINTS,
    FULL_DISK_KINDS,
    KINDS,
    NAMES,
    OPERATOR_KINDS,
    REAL_KINDS,
    SIDE_KINDS,
    THREE_NAMES,
    WITHOUT_PEERS,
    Kind,
)

SECONDS = 20.0  # the length of a drawn schedule
LAST_START = SECONDS - 1
MAX_SECONDS = 3600  # for the times in a written schedule


class Fault(NamedTuple):
    """One line of a schedule."""

    at: float
    lasts: float
    kind: str
    words: tuple[str, ...]

    def __str__(self) -> str:
        return " ".join((f"{self.at:5.2f} {self.lasts:5.2f}  {self.kind}", *self.words))


class Wrong(Exception):
    """A text is not a valid schedule."""


def draw_kinds(rng: random.Random, kinds: Mapping[str, Kind], count: int) -> list[str]:
    weights = [kind.weight for kind in kinds.values()]
    return rng.choices(list(kinds), weights, k=count)


def draw(seed: int) -> list[Fault]:
    """The schedule of a seed, for `make test-faults`."""
    rng = random.Random(f"schedule {seed}")
    # A few kinds of faults at a time find more bugs than a little of each kind.
    names = draw_kinds(rng, REAL_KINDS, rng.randint(2, 5))

    faults = []
    now = 0.5
    while now < LAST_START:
        name = rng.choice(names)
        lasts = min(rng.uniform(*KINDS[name].seconds), SECONDS - now)
        words = tuple(draw_words(rng, KINDS[name], THREE_NAMES))
        faults.append(Fault(at=round(now, 1), lasts=round(lasts, 1), kind=name, words=words))

        next_overlaps = rng.random() < 0.4
        if next_overlaps:
            now += lasts * rng.random()
        else:
            now += lasts + rng.uniform(0.2, 2)
    return faults


def draw_simulated(
    seed: int, election_ms: int, kinds: Mapping[str, Kind], members: int = 3
) -> list[Fault]:
    """The schedule of a seed, for `make sim-server`."""
    rng = random.Random(f"simulated schedule {seed}")
    bursts = Bursts(rng, election_ms, kinds, members)
    mean_rest = rng.choice((0.3, 1, 2)) * bursts.pace

    faults = []
    now = rng.expovariate(1 / mean_rest)
    while now < LAST_START:
        burst = bursts.draw(now)
        faults += burst
        # The next burst may overlap the second half of a fault.
        now = max(fault.at + fault.lasts * rng.choice((0.5, 1)) for fault in burst)
        now += rng.expovariate(1 / mean_rest)

    # Damage to a disk shows only when a member starts from it.
    if rng.random() < 0.5:
        faults.append(Fault(at=SECONDS + 0.1, lasts=0.1, kind="blackout", words=()))

    if rng.random() < 0.5:
        faults += bursts.beside(AIMED_KINDS, most=6)
    if rng.random() < 0.25:
        faults += bursts.beside(FULL_DISK_KINDS, most=3)
    if rng.random() < 0.45:
        faults += bursts.beside(OPERATOR_KINDS, most=3)
    return sorted(faults)


class Bursts:
    """Draws groups of faults with one victim. Rare paths need several faults at one member."""

    def __init__(
        self, rng: random.Random, election_ms: int, kinds: Mapping[str, Kind], members: int
    ) -> None:
        self.rng = rng
        self.kinds = kinds
        self.members = members

        kinds = {name: kind for name, kind in kinds.items() if name not in SIDE_KINDS}
        local = {name: kind for name, kind in kinds.items() if name in WITHOUT_PEERS}
        between = {name: kind for name, kind in kinds.items() if name not in WITHOUT_PEERS}
        family: Mapping[str, Kind] = local
        if members > 1:
            family = rng.choice((local, between, between, kinds, kinds))
        self.chosen = draw_kinds(rng, family, rng.randint(2, 6))
        self.delays = {name: kind for name, kind in family.items() if name in DELAYS}

        # Only some of the server's timeouts scale with the election timeout.
        unit_seconds = rng.choice((election_ms / 1000, 1))
        self.pace = unit_seconds * rng.choice((0.5, 1, 1))

    def draw(self, at: float) -> list[Fault]:
        if self.members > 1 and self.rng.random() < 0.7:
            victim = "leader"
        else:
            victim = self.rng.choice(NAMES[: self.members])

        if self.rng.random() < 0.5:
            return self.during_delay(at, victim)
        return self.in_a_row(at, victim)

    def beside(self, group: Mapping[str, Kind], most: int) -> Iterator[Fault]:
        """Faults of a group, at times that do not depend on the bursts."""
        kinds = {name: kind for name, kind in group.items() if name in self.kinds}
        if self.members == 1:
            kinds = {name: kind for name, kind in kinds.items() if name in WITHOUT_PEERS}
        if not kinds:
            return
        for name in draw_kinds(self.rng, kinds, self.rng.randint(1, most)):
            victim = self.rng.choice(NAMES[: self.members])
            yield self.fault(self.rng.uniform(0, LAST_START), name, victim, scale=1)

    def during_delay(self, at: float, victim: str) -> list[Fault]:
        """A delay keeps messages or writes in flight, and the other faults strike meanwhile."""
        [name] = draw_kinds(self.rng, self.delays, 1)
        delay = self.fault(at, name, victim, scale=1)

        burst = [delay]
        for _ in range(self.rng.randint(1, 3)):
            offset = delay.lasts * self.rng.triangular(0, 0.99, mode=0.7)
            name = self.rng.choice(self.chosen)
            burst.append(self.fault(at + offset, name, victim, self.pace))
        return burst

    def in_a_row(self, at: float, victim: str) -> list[Fault]:
        """The faults overlap, or follow each other closely."""
        burst = []
        while True:
            name = self.rng.choice(self.chosen)
            fault = self.fault(at, name, victim, self.pace)
            burst.append(fault)

            share = self.rng.choice((0, self.rng.random(), self.rng.random(), 1))
            at += fault.lasts * share + self.rng.expovariate(10)
            if at >= LAST_START or self.rng.random() >= 0.6:
                return burst

    def fault(self, at: float, name: str, victim: str, scale: float) -> Fault:
        kind = self.kinds[name]
        words = self.words(kind, victim)
        lasts = min(self.rng.uniform(*kind.seconds) * scale, SECONDS - at)
        return Fault(at=round(at, 2), lasts=round(lasts, 2), kind=name, words=words)

    def words(self, kind: Kind, victim: str) -> tuple[str, ...]:
        words = draw_words(self.rng, kind, NAMES[: max(3, self.members)])
        if not words:
            return ()

        hits_victim = self.members == 1 or self.rng.random() < 0.85
        if hits_victim:
            place = self.rng.randrange(2) if "n" in kind.words else 0
            aim(words, victim, place)

        # During a mild fault, the cluster does more work.
        is_mild = words[-1].isdecimal() and self.rng.random() < 0.3
        if is_mild:
            amount = int(words[-1]) * self.rng.random() / 3
            words[-1] = str(int(amount) if "e" in kind.words else 1 + int(amount))
        return tuple(words)


def aim(words: list[str], victim: str, place: int) -> None:
    """Makes the victim the first or the second member of a fault."""
    if victim in words:
        words[words.index(victim)] = words[place]
    words[place] = victim


def members_named(faults: list[Fault]) -> int:
    """The number of the last member that a fault names."""
    words = {word for fault in faults for word in fault.words}
    return max((number for number, name in enumerate(NAMES, 1) if name in words), default=1)


def members_needed(faults: list[Fault]) -> int:
    """The size of the smallest cluster that can have these faults."""
    words = {word for fault in faults for word in fault.words}
    if words.intersection(NAMES[3:]):
        return 5
    if words.intersection(NAMES[1:]) or any(fault.kind not in WITHOUT_PEERS for fault in faults):
        return 3
    return 1


def draw_words(rng: random.Random, kind: Kind, names: str) -> list[str]:
    drawn: list[str] = []
    for word in kind.words.split():
        if word == "m":
            drawn.append("leader" if rng.random() < 0.4 else rng.choice(names))
        elif word == "n":
            drawn.append(rng.choice([name for name in names if name not in drawn]))
        elif word == "p":
            drawn.append(rng.choice(DRAWN_POINTS))
        elif word == "e":
            drawn.append(rng.choice(kind.events))
        else:
            low, high = map(int, word.split("-"))
            drawn.append(str(rng.randint(low, high)))
    return drawn


def write(faults: list[Fault], title: str) -> str:
    lines = [f"# {title}", "# second, for how many seconds, what"]
    lines += [str(fault) for fault in faults]
    return "\n".join(lines) + "\n"


def save(path: str, faults: list[Fault], title: str) -> None:
    with open(path, "w", encoding="utf-8") as file:
        file.write(write(faults, title))


def load(path: str, kinds: Mapping[str, Kind]) -> list[Fault]:
    """Raises Wrong, with the path."""
    try:
        with open(path, encoding="utf-8-sig") as file:
            return read(file.read(), kinds)
    except (OSError, UnicodeError, Wrong) as err:
        raise Wrong(f"{path}: {err}") from err


def read(text: str, kinds: Mapping[str, Kind] | None = None) -> list[Fault]:
    """Raises Wrong, with the line."""
    faults = []
    for number, line in enumerate(text.splitlines(), 1):
        words = line.partition("#")[0].split()
        if not words:
            continue
        try:
            faults.append(parse(words, kinds or KINDS))
        except (ValueError, IndexError) as err:
            raise Wrong(f"line {number}: {line.strip()}: {err}") from err
    return sorted(faults)


def parse(words: list[str], kinds: Mapping[str, Kind]) -> Fault:
    """Raises ValueError or IndexError."""
    if len(words) < 3:
        raise ValueError("write the start in seconds, the duration, and the fault: 1 2 kill a")
    at = float(words[0])
    lasts = float(words[1])
    kind = words[2]
    rest = words[3:]
    if kind not in kinds:
        raise ValueError(f"there is no fault {kind}; there are {', '.join(kinds)}")
    if not (0 <= at <= MAX_SECONDS and 0 <= lasts <= MAX_SECONDS):
        raise ValueError(f"seconds are from 0 to {MAX_SECONDS}")

    wanted = kinds[kind].words.split()
    if len(rest) != len(wanted):
        raise ValueError(f"{kind} is followed by {len(wanted)} words, here are {len(rest)}")
    for word, form in zip(rest, wanted, strict=True):
        check_word(word, form, kinds[kind])
    return Fault(at=at, lasts=lasts, kind=kind, words=tuple(rest))


def check_word(word: str, form: str, kind: Kind) -> None:
    """form: one of Kind.words. Raises ValueError."""
    if form in ("m", "n"):
        if word not in ("leader", *kind.names):
            raise ValueError(f"{word} is not a member; use one of leader, {', '.join(kind.names)}")
    elif form == "p":
        if word not in kind.points:
            raise ValueError(f"{word} is not a crash point; there are {', '.join(kind.points)}")
    elif form == "e":
        if word not in kind.events:
            raise ValueError(f"{word} is not a disk event; there are {', '.join(kind.events)}")
    else:
        _, highest = form.split("-")
        if not word.isdecimal() or int(word) > int(highest):
            raise ValueError(f"{word} is not a whole number from 0 to {highest}")
