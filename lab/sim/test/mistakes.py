# SPDX-License-Identifier: Apache-2.0
"""Mistakes of lab/quality/ that the simulator is known to find (mistakes.tsv), and build/sim of a raft with one of
them: only the file that the mistake is in is compiled; all else is linked as it stands in the build directory."""

import pathlib
from dataclasses import astuple, dataclass

from lab.quality.filling import read_fillings
from lab.quality.mutation import Mutation, read_mutations
from lab.grader.blanks import Source
from lab.grader.steps import read_steps
from lab.sim.test.wrong_raft import BUILD, CC, ROOT, make, objects, run

TABLE = ROOT / "lab/sim/test/mistakes.tsv"
FLAGS = ["-std=c11", "-O2", "-g", "-fno-omit-frame-pointer", "-D_GNU_SOURCE", "-I.", f"-I{BUILD}/gen"]


@dataclass
class Row:
    """A mistake, and the run that finds it. To add a mistake, write its group and name."""

    group: str
    name: str
    seed: str = ""
    broken: str = ""   # which promise
    seconds: str = ""  # of work on one core until it was found
    events: str = ""   # of that run
    shrunk: str = ""   # events that are left of it


def read_table() -> list[Row]:
    lines = TABLE.read_text(encoding="utf-8").splitlines()
    return [Row(*line.split("\t")) for line in lines if line and not line.startswith("#")]


def write_table(rows: list[Row]) -> None:
    head = [line for line in TABLE.read_text(encoding="utf-8").splitlines() if line.startswith("#")]
    TABLE.write_text("\n".join(head + ["\t".join(astuple(row)).rstrip("\t") for row in rows]) + "\n", encoding="utf-8")


def build() -> None:
    """Builds the files that Mistake.link() needs."""
    make(f"{BUILD}/sim", f"{BUILD}/obj/raft/raft.o")


class Mistake:
    """A mistake, its file, and that file's text with the mistake in it. raft replaces the text of the tree's raft.c, if
    it is given."""

    def __init__(self, name: str, raft: str = "") -> None:
        self.name, self.raft = name, raft
        entry = next((entry for entry in read_mutations(ROOT) if entry.name == name), None)
        if entry:
            mutation = Mutation(entry, ROOT)
            self.file, self.wrong = mutation.file, mutation.fields["wrong"]
            self.text = mutation.apply(self._read())
        else:
            filling = next(filling for filling in read_fillings(ROOT, read_steps()) if filling.name == name)
            self.file, self.wrong = "raft/raft.c", filling.fields["wrong"]
            self.text = Source(self._read(), read_steps()).graft({filling.step: filling.text})

    def _read(self) -> str:
        if self.raft and self.file == "raft/raft.c":
            return self.raft
        return (ROOT / self.file).read_text(encoding="utf-8")

    def link(self, program: pathlib.Path) -> None:
        """Makes program. Requires: build()."""
        source, compiled = program.with_suffix(".c"), program.with_suffix(".o")
        source.write_text(self.text, encoding="utf-8")
        folder = self.file.rpartition("/")[0]
        run([*CC, *FLAGS, f"-I{folder}", "-c", "-o", compiled, source])
        run([*CC, "-fno-lto", "-o", program, compiled, *objects(self.file), f"{BUILD}/librafttest.a"])


def replay(program: pathlib.Path, seed: str, *args: str) -> str:
    """Plays a seed, whose run has to fail. Returns: what program prints."""
    return run([program, "--seed", seed, "--out", program.with_suffix(".failures"), *args], status=1)
