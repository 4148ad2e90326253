# SPDX-License-Identifier: Apache-2.0
"""Links the simulator to a changed libraft. Only the changed files are compiled; make has built all
other objects."""

from pathlib import Path

from lab.toolchain import components, native
from lab.toolchain.native import BUILT

MAIN = "obj/lab/sim/sim_main.o"  # below build/
ARCHIVES = ("libsim.a", "librafttest.a")
DEBUG = ("-g", "-fno-omit-frame-pointer")  # for gdb, and for the backtrace of a crash


def library() -> dict[str, Path]:
    """The objects of the tree's libraft, by their sources."""
    return {
        name: (BUILT / "obj" / name).with_suffix(".o") for name in components.sources("libraft")
    }


def build(*more: str) -> None:
    """Builds the parts that link() needs, and more files below build/, such as an object with
    main()."""
    native.make(*more, *ARCHIVES, *(str(path.relative_to(BUILT)) for path in library().values()))


def link(main: str | Path, program: Path, own: dict[str, Path], debug: bool = False) -> Path:
    """Makes a program. own has objects that replace those of library(), by their sources. debug:
    keep the debugging information, which makes linking slower."""
    native.cc(
        "-fno-lto",
        *["-Wl,-S"] * (not debug),
        "-o",
        program,
        BUILT / main,
        *dict.fromkeys((library() | own).values()),
        *(BUILT / name for name in ARCHIVES),
    )
    return program
