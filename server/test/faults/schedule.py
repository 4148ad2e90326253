# SPDX-License-Identifier: Apache-2.0
"""What goes wrong in a run, and when. A seed is always the same schedule; as text it can be read,
changed and played again:

    # second, for how many seconds, what
     2.1  3.0  kill leader
     4.0  2.5  cut-one-way a b

Each line is a fault that ends by itself, so any line can be taken out."""

import random
from typing import Mapping, NamedTuple, Sequence

from server.test import crash_points

NAMES = "abc"
POINTS = crash_points.names()
SECONDS = 20.0  # that a drawn schedule lasts


class Kind(NamedTuple):
    """A kind of fault: which words follow it, how often it is drawn, and for how long."""

    # m: a member; n: another one; p: a place where it can be killed; else the numbers to draw from
    words: str
    weight: int
    seconds: tuple[float, float]
    means: str
    points: Sequence[str] = POINTS


REAL_KINDS = {
    "cut": Kind(
        "m",
        6,
        (1.5, 6),
        "the member and the other two do not hear each other; clients still reach it",
    ),
    "cut-between": Kind("m n", 3, (1.5, 6), "two do not hear each other; the third hears both"),
    "cut-one-way": Kind("m n", 4, (1.5, 6), "what the first sends to the second is lost"),
    "refuse": Kind(
        "m",
        3,
        (0.1, 5),
        "the member's connections with the other two are reset, and new ones refused",
    ),
    "refuse-between": Kind("m n", 2, (0.1, 5), "the same, of two; the third hears both"),
    "close-port": Kind("m", 2, (0.5, 6), "new connections to the member's peer port are refused"),
    "lose": Kind("m 5-40", 3, (2, 8), "so many of a hundred packets to the member are lost"),
    "delay": Kind(
        "m 10-150", 3, (2, 8), "packets from and to the member take so many milliseconds more"
    ),
    "kill": Kind("m", 5, (0.1, 5), "kill -9"),
    "stop": Kind("m", 2, (0.1, 3), "SIGTERM: it hands over the lead, if it has it, and ends"),
    "pause": Kind("m", 5, (0.5, 6), "SIGSTOP"),
    "power": Kind("m", 3, (0.1, 4), "kill -9, and what is not synced is lost"),
    "blackout": Kind("", 2, (0.1, 1), "the same, of all members at once"),
    "crash": Kind(
        "m p",
        10,
        (0.1, 3),
        "kill -9 at this place of its code, or anywhere if it does not get there soon",
    ),
    "crash-power": Kind("m p", 10, (0.1, 3), "the same, and what is not synced is lost"),
    "crash-back": Kind("m p", 10, (0.1, 5), "the same, when it has been away and comes back"),
    "stall": Kind(
        "m p",
        6,
        (0.5, 4),
        "a thread that passes this place stands still for 0.2 seconds, each time",
    ),
    "fill": Kind("m", 2, (1, 4), "its disk is full"),
    "lead": Kind("m", 2, (0.1, 1), "it is given the lead"),
    "clock": Kind("m 1-9000", 1, (1, 6), "its clock jumps by so many hours, and then back"),
    "replace": Kind(
        "m", 3, (0.1, 3), "it is removed from the cluster, and comes back as a new member"
    ),
    "relearn": Kind("m", 2, (0.1, 3), "the same, but it has no vote before it has caught up"),
}
# The simulation has these, too.
KINDS = REAL_KINDS | {
    "refuse-one-way": Kind(
        "m n", 3, (0.1, 3), "what the first sends to the second is answered by RST"
    ),
    "cut-from": Kind("m", 16, (1.5, 6), "what the member sends to the other two is lost"),
    "cut-to": Kind("m", 4, (1.5, 6), "what the other two send to the member is lost"),
    "slow-from": Kind(
        "m 50-4000", 12, (1, 8), "what it sends to the other two takes so many milliseconds more"
    ),
    "slow-to": Kind(
        "m 50-5000",
        24,
        (3, 10),
        "the same, of what they send to it; the delay grows without a silence",
    ),
    "slow-link": Kind(
        "m n 50-4000",
        12,
        (1, 8),
        "what the first sends to the second takes so many milliseconds more",
    ),
    "slow-streams": Kind(
        "m n 50-4000", 12, (1, 8), "the same, on half of the connections, so that messages overtake"
    ),
    "slow-clients": Kind(
        "m 50-4000", 3, (1, 6), "the same, of the requests of half of the member's clients"
    ),
    "slow-disk": Kind("m 10-3000", 10, (1, 6), "a sync takes up to so many milliseconds more"),
    "failing-disk": Kind(
        "m 1-100", 10, (0.1, 4), "so many of a hundred writes and syncs fail with EIO"
    ),
    "hang": Kind(
        "m p 50-6000",
        12,
        (0.1, 3),
        "a thread that passes this place stands still for so many milliseconds",
    ),
    "defragment": Kind("m", 8, (0, 0), "its database is defragmented"),
    "fast-clock": Kind("m 1-10", 1, (2, 10), "its clocks run fast by so many percent"),
    "slow-clock": Kind("m 1-50", 1, (2, 10), "its clocks run slow by so many percent"),
}
POWER_CUTS = ("power", "blackout", "crash-power", "crash-back")
DELAYS = ("slow-from", "slow-to", "slow-link", "slow-streams", "slow-disk", "hang")
# The faults that a cluster of one member can have.
WITHOUT_PEERS = (
    "kill",
    "stop",
    "pause",
    "stall",
    "hang",
    "crash",
    *POWER_CUTS,
    "fill",
    "slow-disk",
    "failing-disk",
    "defragment",
    "slow-clients",
    "clock",
    "fast-clock",
    "slow-clock",
)


class Fault(NamedTuple):
    """One line of a schedule."""

    at: float
    lasts: float
    kind: str
    words: tuple[str, ...]

    def __str__(self) -> str:
        return " ".join((f"{self.at:5.2f} {self.lasts:5.2f}  {self.kind}", *self.words))


class Wrong(Exception):
    """Why a text is no schedule."""


def draw(seed: int) -> list[Fault]:
    """The schedule of a seed, for `make test-faults`."""
    rng = random.Random(f"schedule {seed}")
    kinds = list(REAL_KINDS)
    # Few kinds at a time go deeper than a little of everything.
    kinds = rng.choices(kinds, [KINDS[k].weight for k in kinds], k=rng.randint(2, 5))
    faults = []
    now = 0.5
    while now < SECONDS - 1:
        kind = rng.choice(kinds)
        lasts = min(rng.uniform(*KINDS[kind].seconds), SECONDS - now)
        faults.append(
            Fault(round(now, 1), round(lasts, 1), kind, tuple(draw_words(rng, KINDS[kind].words)))
        )
        # The next one comes while this one lasts, or after a rest.
        now += lasts * rng.random() if rng.random() < 0.4 else lasts + rng.uniform(0.2, 2)
    return faults


def draw_simulated(
    seed: int, election_ms: int, kinds: Mapping[str, Kind], members: int = 3
) -> list[Fault]:
    """The schedule of a seed, for `make sim-server`. Rare paths need several faults at one member,
    so faults come in bursts that have one victim."""
    rng = random.Random(f"simulated schedule {seed}")
    local = {name: kind for name, kind in kinds.items() if name in WITHOUT_PEERS}
    between = {name: kind for name, kind in kinds.items() if name not in WITHOUT_PEERS}
    family = rng.choice((local, between, between, kinds, kinds)) if members > 1 else local
    chosen = rng.choices(
        list(family), [kind.weight for kind in family.values()], k=rng.randint(2, 6)
    )
    delays = [name for name in family if name in DELAYS]
    # not all timeouts scale with elections
    pace = rng.choice((election_ms / 1000, 1)) * rng.choice((0.5, 1, 1))
    rest = rng.choice((0.3, 1, 2)) * pace

    def fault(at: float, name: str, scale: float) -> Fault:
        kind = kinds[name]
        words = draw_words(rng, kind.words)
        if words and (members == 1 or rng.random() < 0.85):
            aim(words, victim, rng.randrange(2) if "n" in kind.words else 0)
        # a mild fault lets more go on meanwhile
        if words and words[-1].isdecimal() and rng.random() < 0.3:
            words[-1] = str(1 + int(int(words[-1]) * rng.random() / 3))
        return Fault(
            round(at, 2),
            round(min(rng.uniform(*kind.seconds) * scale, SECONDS - at), 2),
            name,
            tuple(words),
        )

    faults = []
    now = rng.expovariate(1 / rest)
    while now < SECONDS - 1:
        victim = "leader" if members > 1 and rng.random() < 0.7 else rng.choice(NAMES[:members])
        # a delay keeps messages or writes in flight, and the other faults strike meanwhile
        if rng.random() < 0.5:
            burst = [fault(now, rng.choices(delays, [kinds[name].weight for name in delays])[0], 1)]
            burst += [
                fault(now + burst[0].lasts * rng.triangular(0, 0.99, 0.7), rng.choice(chosen), pace)
                for _ in range(rng.randint(1, 3))
            ]
        else:  # faults overlap, or follow each other closely
            burst = []
            while now < SECONDS - 1 and (not burst or rng.random() < 0.6):
                burst.append(fault(now, rng.choice(chosen), pace))
                now += burst[-1].lasts * rng.choice(
                    (0, rng.random(), rng.random(), 1)
                ) + rng.expovariate(10)
        faults += burst
        now = max(each.at + each.lasts * rng.choice((0.5, 1)) for each in burst) + rng.expovariate(
            1 / rest
        )
    if rng.random() < 0.5:  # damage to a disk shows only when a member starts from it
        faults.append(Fault(SECONDS + 0.1, 0.1, "blackout", ()))
    return sorted(faults)


def aim(words: list[str], victim: str, place: int) -> None:
    """Makes the victim the first or the second member of a fault."""
    words[words.index(victim) if victim in words else place] = words[place]
    words[place] = victim


def needs_peers(faults: list[Fault]) -> bool:
    return any(
        fault.kind not in WITHOUT_PEERS or set(fault.words) & set(NAMES[1:]) for fault in faults
    )


def draw_words(rng: random.Random, words: str) -> list[str]:
    drawn: list[str] = []
    for word in words.split():
        if word == "m":
            drawn.append("leader" if rng.random() < 0.4 else rng.choice(NAMES))
        elif word == "n":
            drawn.append(rng.choice([name for name in NAMES if name not in drawn]))
        elif word == "p":
            drawn.append(rng.choice(POINTS))
        else:
            low, high = map(int, word.split("-"))
            drawn.append(str(rng.randint(low, high)))
    return drawn


def write(faults: list[Fault], title: str) -> str:
    return "\n".join([f"# {title}", "# second, for how many seconds, what", *map(str, faults), ""])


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
        raise ValueError("wanted are a second, for how many seconds, and what")
    at = float(words[0])
    lasts = float(words[1])
    kind = words[2]
    rest = words[3:]
    if kind not in kinds:
        raise ValueError(f"there is no trouble {kind}; there are {', '.join(kinds)}")
    if not (0 <= at <= 3600 and 0 <= lasts <= 3600):
        raise ValueError("seconds are from 0 to 3600")
    wanted = kinds[kind].words.split()
    if len(rest) != len(wanted):
        raise ValueError(f"{kind} is followed by {len(wanted)} words, here are {len(rest)}")
    for word, form in zip(rest, wanted):
        if form in "mn" and word not in ("leader", *NAMES):
            raise ValueError(f"{word} is no member; there are leader, {', '.join(NAMES)}")
        if form == "p" and word not in kinds[kind].points:
            raise ValueError(
                f"{word} is no place in the code; there are {', '.join(kinds[kind].points)}"
            )
        if form not in "mnp" and not (
            word.isdecimal() and int(word) <= int(form.partition("-")[2])
        ):
            raise ValueError(f"{word} is no number up to {form.partition('-')[2]}")
    return Fault(at, lasts, kind, tuple(rest))
