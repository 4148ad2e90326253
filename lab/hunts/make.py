# SPDX-License-Identifier: Apache-2.0
"""`make hunts`: writes a folder with a bug for each student, and a key for the teacher (Documentation/hunts.md)."""

import argparse
import os
import random
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from lab.grader.layout import csv_row
from lab.hunts import archive, runs
from lab.hunts.disguise import changed_functions
from lab.hunts.hunt import Hunt
from lab.hunts.runs import TOP, Run
from lab.mutants.mutation import BadPatch
from lab.questions.names import file_names, read_names
from lab.toolchain import native, simulator


@dataclass(frozen=True)
class Played:
    """A run, as the simulator shows it."""

    timeline: bytes
    events: list[str]


def deal(students: list[str], level: str, seed: str) -> list[Hunt]:
    """All mistakes of the level are used before one repeats, and then it comes with another run, if it has one."""
    fit: dict[str, list[Run]] = {}
    for run in runs.read_runs():
        if run.level == level or level == "all" and run.level in runs.LEVELS:
            fit.setdefault(run.mistake, []).append(run)
    if not fit:
        raise ValueError(f"LEVEL={level}: the levels are {', '.join(runs.LEVELS)} and all")
    rng = random.Random(seed)
    piles = [rng.sample(some, len(some)) for some in rng.sample(list(fit.values()), len(fit))]
    hunts = []
    for number, student in enumerate(students):
        turn, pile = divmod(number, len(piles))
        hunts.append(Hunt(student, f"{rng.getrandbits(32):08x}", piles[pile][turn % len(piles[pile])]))
    return hunts


def play(mistake: str, wanted: set[Run], scratch: Path) -> dict[Run, Played]:
    """Plays the wanted runs of a mistake."""
    # The simulator looks for raft/raft.c in the four folders above it, and would put that file into the timeline.
    folder = scratch / mistake / "far/below"
    (folder / "build").mkdir(parents=True)
    simulator.link(simulator.MAIN, folder / "build/sim", runs.mistake_of(mistake).compile(scratch / f"{mistake}.c"))
    played = {}
    for run in (run for run in wanted if run.mistake == mistake):
        (folder / "run.sim").write_text(run.schedule, encoding="utf-8")
        done = subprocess.run(["build/sim", "--replay", "run.sim", "--events", "--trace", "run.html", "--lang", "en"],
                              cwd=folder, capture_output=True, encoding="utf-8", check=False)
        events = re.findall(r"^ +\d+\. (.*)", done.stdout, re.M)
        if done.returncode != 1 or len(events) != run.length:
            raise ValueError(f"a run of {mistake} no longer fails as recorded; if you have changed raft/, run "
                             f"python3 -B -m lab.hunts.find_runs {mistake}")
        played[run] = Played((folder / "run.html").read_bytes(), events)
    return played


def play_all(wanted: set[Run]) -> dict[Run, Played]:
    simulator.build(simulator.MAIN)
    with tempfile.TemporaryDirectory(prefix="hunts.") as scratch, \
            ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        each = pool.map(lambda mistake: play(mistake, wanted, Path(scratch)), {run.mistake for run in wanted})
        return {run: played for some in each for run, played in some.items()}


def common_files() -> dict[str, bytes]:
    """The files that are the same in all folders, but for the hunt's line."""
    files = {path.name: path.read_bytes().replace(b"@SEEDS@", b"%d" % runs.SEEDS)
             for path in (TOP / "lab/hunts/folder").iterdir()}
    files |= {name: (TOP / name).read_bytes() for name in ("raft/raft-gdb.py", "LICENSE", "NOTICE")}
    return files | archive.headers() | {"simulator.tar.gz": archive.packed()}


def numbered(hunt: Hunt) -> str:
    """run.sim"""
    lines = hunt.run.schedule.splitlines()
    options = len(lines) - hunt.run.length
    actions = [f"{line:48} # event {number}" for number, line in enumerate(lines[options:], 1)]
    return "\n".join([f"# {hunt.line}", *lines[:options], *actions, ""])


def write_folder(folder: Path, hunt: Hunt, common: dict[str, bytes], played: Played) -> None:
    own = hunt.sources() | {"run.sim": numbered(hunt),
                            "answer.txt": common["answer.txt"].decode().replace("@HUNT@", hunt.line)}
    files = common | {"run.html": played.timeline} | {name: text.encode() for name, text in own.items()}
    for name, data in sorted(files.items()):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)


def write_key(path: Path, names: list[str], hunts: list[Hunt], played: dict[Run, Played]) -> None:
    mistakes = {run.mistake: runs.mistake_of(run.mistake) for run in played}
    places = {name: " ".join(changed_functions((TOP / mistake.file).read_text(encoding="utf-8"), mistake.text))
              for name, mistake in mistakes.items()}
    with path.open("x", encoding="utf-8-sig", newline="") as out:  # with the mark, Excel reads UTF-8
        csv_row(out, "name", "folder", "level", "events", "first wrong event", "promise", "file", "function", "mistake",
                "the code", "the event")
        for name, hunt in zip(names, hunts):
            run, mistake = hunt.run, mistakes[hunt.run.mistake]
            csv_row(out, name, hunt.student, run.level, run.length, " or ".join(map(str, run.events)), run.promise,
                    mistake.file, places[run.mistake], run.mistake, mistake.wrong,
                    played[run].events[run.events[-1] - 1])


def make_hunts(names: list[str], out: Path, level: str, seed: str) -> str:
    """Returns: a line for the teacher. Raises ValueError."""
    out = out.resolve()
    key = out.with_name(out.name + "-key.csv")  # beside the folders, so that nobody hands it out with them
    for path in (out, key):
        if os.path.lexists(path) and (path == key or not path.is_dir() or any(path.iterdir())):
            raise ValueError(f"{path} exists, and may hold somebody's work; remove it or choose another OUT=dir")
    hunts = deal(file_names(names), level, seed)
    print("Playing the runs. The first time, this also builds the simulator.", file=sys.stderr, flush=True)
    played = play_all({hunt.run for hunt in hunts})
    common = common_files()
    out.parent.mkdir(parents=True, exist_ok=True)
    # Use a temporary folder, so that a failure leaves no incomplete class.
    with tempfile.TemporaryDirectory(prefix=".hunts.", dir=out.parent) as aside:
        for hunt in hunts:
            write_folder(Path(aside, "all", hunt.student), hunt, common, played[hunt.run])
        write_key(Path(aside, "key"), names, hunts, played)
        Path(aside, "all").rename(out)
        Path(aside, "key").rename(key)
    return f"{out}: folders: {len(hunts)}, different mistakes: {len({run.mistake for run in played})}, " \
           f"level: {level}\n{key}: the key, for you alone"


def main(argv: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="make hunts", description=__doc__)
    for name in ("names", "seed", "level", "out"):
        parser.add_argument("--" + name, default="")
    options = parser.parse_args(argv)
    try:
        if not options.names:
            raise ValueError("name the file with your students: make hunts CLASS=names.txt")
        print(make_hunts(read_names(options.names), Path(options.out or "handout/hunts"), options.level or "2",
                         options.seed or "1"))
    except (ValueError, OSError, BadPatch, native.NotBuilt) as error:
        print(f"hunts: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
