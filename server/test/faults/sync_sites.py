# SPDX-License-Identifier: Apache-2.0
"""Finds the syncs in the server's sources, and builds programs that can leave out any of them.

A site is a call of a function in SYNCS, or of a helper. A helper has a site in its body, and a name
that matches HELPER. If a site is left out, the call takes place, but its syncs do nothing."""

import collections
import dataclasses
import os
import pathlib
import re
import shlex
import subprocess
from typing import Iterator

from lab.base.toolchain import native
from server.simulation.simulation import BUILD, ROOT
from server.test.faults.inject.recovery import ETCDUTL
from server.test.simulated import POINTS_BIN

# These wait for a sync in another thread, so the whole call is left out.
WAITS = ("backend_save", "backend_sync")
SYNCS = ("fsync", "fdatasync", "mdb_env_sync", "mdb_txn_commit", *WAITS)
HELPER = re.compile(r"\w*(sync|flush\b|mend\b)|wal_save")
NOT_THE_SERVER = re.compile(r"^server/(test|simulation)/|_(test|fuzz|bench)\.c$")

COMMENT_OR_LITERAL = re.compile(r"""/\*.*?\*/|"(\\.|[^"\\])*"|'(\\.|[^'\\])*'""", re.S)
FUNCTION = re.compile(r"^\w[^;{}()]*?(\w+)\([^;{}]*\)\n\{\n(.*?)^\}", re.S | re.M)
CALL = re.compile(r"(?<![\w>.])(\w+)\(")

# The programs map a file with one byte of these flags for each site.
LEFT_OUT = 1
REACHED = 2
HEADER = """
struct sync_site { int number, syncs_before; };
struct sync_site sync_site_enter(int number);
void sync_site_leave(struct sync_site *site);
int sync_site_skips(void);
#define SYNC_SITE(number, call) ({ \\
    __attribute__((cleanup(sync_site_leave))) struct sync_site site_ = sync_site_enter(number); \\
    call; \\
})
"""
RUNTIME = """
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

static char *flags;
static _Thread_local int skipping, syncs;

__attribute__((constructor)) static void map_flags(void)
{
    int fd = open(FLAGS_FILE, O_RDWR);
    flags = mmap(0, lseek(fd, 0, SEEK_END), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    close(fd);
}

struct sync_site sync_site_enter(int number)
{
    skipping += flags[number] & LEFT_OUT;
    return (struct sync_site){number, syncs};
}

void sync_site_leave(struct sync_site *site)
{
    skipping -= flags[site->number] & LEFT_OUT;
    if (syncs != site->syncs_before)
        flags[site->number] |= REACHED;
}

int sync_site_skips(void)
{
    syncs++;
    return skipping;
}

__attribute__((visibility("default"))) int fdatasync(int fd)
{
    int (*next)(int) = dlsym(RTLD_NEXT, "fdatasync");
    return sync_site_skips() ? 0 : next(fd);
}

__attribute__((visibility("default"))) int fsync(int fd)
{
    return fdatasync(fd);
}
"""


@dataclasses.dataclass(frozen=True)
class Call:
    """A call in a C file. Its name has no line number, so it outlasts most edits."""

    name: str
    file: str
    caller: str  # the name of a static function is followed by its file
    callee: str
    start: int
    end: int


def end_of_arguments(code: str, at: int) -> int:
    """at: just after the opening parenthesis."""
    depth = 1
    while depth:
        if code[at] == "(":
            depth += 1
        elif code[at] == ")":
            depth -= 1
        at += 1
    return at


def calls_in(file: str, text: str) -> Iterator[Call]:
    code = COMMENT_OR_LITERAL.sub(lambda found: " " * len(found[0]), text)
    functions = list(FUNCTION.finditer(code))
    statics = {each[1]: f"{each[1]} {file}" for each in functions if each[0].startswith("static")}
    for function in functions:
        caller = function[1]
        counts: collections.Counter[str] = collections.Counter()
        for call in CALL.finditer(code, *function.span(2)):
            callee = call[1]
            counts[callee] += 1
            name = f"{file.removeprefix('server/')}:{caller}:{callee}"
            if counts[callee] > 1:
                name += f":{counts[callee]}"
            yield Call(
                name=name,
                file=file,
                caller=statics.get(caller, caller),
                callee=statics.get(callee, callee),
                start=call.start(),
                end=end_of_arguments(code, call.end()),
            )


def read_sources() -> dict[str, str]:
    sources = {}
    for path in sorted(pathlib.Path(ROOT).glob("server/**/*.c")):
        file = str(path.relative_to(ROOT))
        if not NOT_THE_SERVER.search(file):
            sources[file] = path.read_text(encoding="utf-8")
    return sources


def find(sources: dict[str, str]) -> list[Call]:
    """Returns: the sites."""
    calls = [call for file, text in sources.items() for call in calls_in(file, text)]
    helpers: set[str] = set()
    while True:
        sites = [call for call in calls if call.callee in SYNCS or call.callee in helpers]
        found = {site.caller for site in sites if HELPER.match(site.caller)}
        if found == helpers:
            return sites
        helpers = found


def instrument(file: str, text: str, sites: list[Call]) -> str:
    insertions = []
    for number, site in enumerate(sites):
        if site.file == file:
            guard = "sync_site_skips() || " if site.callee in WAITS else ""
            insertions.append((site.start, f"SYNC_SITE({number}, {guard}"))
            insertions.append((site.end, ")"))
    for at, inserted in sorted(insertions, reverse=True):
        text = text[:at] + inserted + text[at:]
    return f'#line 1 "{file}"\n{text}'


def objects_of(files: set[str]) -> dict[str, list[str]]:
    """The objects that contain these files, such as units/server/wal, each with all its files."""
    rule = "show: ; @$(foreach o,$(SERVER_O) $(RAFTSTORE_O),echo $(o) $(call sources_of,$(o));)"
    command = ["make", "-s", "BUILD=build", "SAN=", "--eval", rule, "show"]
    objects = {}
    for line in subprocess.check_output(command, cwd=ROOT, text=True).splitlines():
        path, *sources = line.split()
        if not files.isdisjoint(sources):
            objects[path.removeprefix("build/obj/").removesuffix(".o")] = sources
    assert files <= {file for sources in objects.values() for file in sources}
    return objects


def link_command(program: str) -> list[str]:
    """The Makefile's."""
    target = os.path.relpath(program, ROOT)
    dry_run = ["make", "--no-print-directory", "--dry-run", "V=1", target]
    for library in ("libserver.a", "liboffline.a"):
        dry_run.append("--what-if=" + os.path.relpath(f"{BUILD}/{library}", ROOT))
    output = subprocess.check_output(dry_run, cwd=ROOT, text=True)
    return shlex.split(output.splitlines()[-1])


class Programs:
    """etcd, etcdutl and raftstore in a folder. Requires: the usual ones are built."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.flags = folder / "flags"
        self.sources = read_sources()
        self.sites = find(self.sources)
        self.leave_out(None)

    def leave_out(self, site: Call | None) -> None:
        """Requires: none of the programs runs."""
        self.flags.write_bytes(bytes(LEFT_OUT if each == site else 0 for each in self.sites))

    def reached(self) -> set[Call]:
        """The sites that have synced since leave_out()."""
        pairs = zip(self.sites, self.flags.read_bytes(), strict=True)
        return {site for site, flags in pairs if flags & REACHED}

    def build(self) -> None:
        runtime = self.compile("runtime.c", RUNTIME)
        objects = {}
        for name, files in objects_of({site.file for site in self.sites}).items():
            texts = [instrument(file, self.sources[file], self.sites) for file in files]
            objects[name] = self.compile(name, "\n".join(texts))
        shared = {name: path for name, path in objects.items() if "/raftstore" not in name}
        self.link(f"{POINTS_BIN}/raftstore", runtime, objects)
        self.link(f"{POINTS_BIN}/etcd", runtime, shared)
        offline = {name: path for name, path in shared.items() if "/etcdserver" not in name}
        self.link(ETCDUTL, runtime, offline)

    def compile(self, file: str, text: str) -> str:
        """Returns: the path of the object."""
        path = f"{self.folder}/{file.replace('/', '-')}.o"
        command = [
            *native.compiler(),
            *native.DIALECT,
            "-Og",
            "-I.",
            f"-I{BUILD}/gen",
            "-D_GNU_SOURCE",
            "-DCRASH_POINTS",
        ]
        command += [f'-DFLAGS_FILE="{self.flags}"', f"-DLEFT_OUT={LEFT_OUT}"]
        command += [f"-DREACHED={REACHED}", "-x", "c", "-c", "-o", path, "-"]
        subprocess.run(command, input=HEADER + text, text=True, cwd=ROOT, check=True)
        return path

    def link(self, program: str, runtime: str, objects: dict[str, str]) -> None:
        """objects: by their names in objects_of(). They replace the program's own."""
        replaced = tuple(f"/{name}.o" for name in objects)
        command = [word for word in link_command(program) if not word.endswith(replaced)]
        output = command.index("-o") + 1
        path = f"{self.folder}/{os.path.basename(program)}"
        command[output : output + 1] = [path, runtime, *objects.values()]
        subprocess.run(command, cwd=ROOT, check=True)
