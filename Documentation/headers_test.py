#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: librafttest.a libraft.o libsim.a libserver.a
"""The examples in the comments of headers compile, and do what the headers say. The last line is "N
passed, M failed".

An example is two or more lines of C that a tab indents. `...` stands for the reader's own code."""

import glob
import os
import re
import subprocess
import sys
import tempfile
from typing import NamedTuple

TOP = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, TOP)

from lab.toolchain import components  # noqa: E402 (the path comes first)

RAFT = "build/librafttest.a build/libraft.o"
SIM = "build/libsim.a " + RAFT


class Example(NamedTuple):
    """The code that an example leaves to its reader. The example becomes the body of a test of
    raft/test/runner.h."""

    given: str = ""  # before the test
    before: str = ""  # in the test, before the example
    after: str = ""  # must be true after the example
    files: str = RAFT  # to link; make builds those in build/
    is_program: bool = False  # the example is no body: files has the main() for it


EXAMPLES = {
    "raft/raft.h": Example(
        r"""
        static int ticks, applied;
        static bool next_tick(void) { return ticks++ < 100; }
        static void save(struct raft_memory_storage *ms, const struct raft_ready *rd)
        {
            if (rd->hard_state.term)
                raft_memory_storage_set_hard_state(ms, rd->hard_state);
            raft_memory_storage_append(ms, rd->entries, rd->entries_len);
        }
        static void send(const struct raft_ready *rd) { (void)rd; }
        static void apply(const struct raft_ready *rd) { applied += rd->committed_entries_len; }
        """,
        after="raft_rawnode_basic_status(rn).soft_state.lead == 1 && applied == 2",
    ),
    "raft/extra/app.h": Example(
        '#include "raft/simulation/replica.h"\n'
        "static void apply(void *state, const struct raft_entry *e) { (void)state, (void)e; }",
        """struct raft_machine machine = {.size = 1, .apply = apply};
        struct raft_cluster_options o = {.nodes = 1, .machine = &machine};
        struct raft_replica *replicas = raft_replicas_new(&o);
        struct raft_app *a = raft_replica_program.start(raft_cluster_new(&o), 1, replicas);
        raft_rawnode_campaign(a->rn);""",
        "raft_rawnode_basic_status(a->rn).soft_state.lead == 1",
    ),
    "raft/simulation/cluster.h": Example("#include <assert.h>"),
    "raft/simulation/network.h": Example(
        '#include "raft/simulation/rng.h"\nstatic void arrive(void *payload, bool lost) { *(int *)payload += !lost; }',
        """struct raft_clock clock = {0};
        struct raft_network network, *net = &network;
        struct rng rng = {1};
        int from = 1, to = 2, arrived = 0, *payload = &arrived;
        raft_network_init(net, &clock, 2);
        raft_network_start(net, to);""",
        "arrived == 1",
    ),
    "raft/test/raft_testing.h": Example(),
    "raft/test/raft_testing_network.h": Example(),
    "server/raftstore/cluster_testing.h": Example(
        files=f"server/raftstore/cluster_test.c {RAFT} build/libserver.a -lnghttp2 -lssl -lprotobuf-c -llmdb "
        "-ljansson -lcrypt -lyaml -lisal -lcrypto -lresolv -lm"
    ),
    "lab/cluster/sim.h": Example(files=SIM),
    "lab/runs/missions/missions.h": Example(
        '#include "lab/cluster/sim.h"',
        """struct sim_options o = sim_options_default();
        struct sim *sim = sim_new(&o);
        struct sim_action action = {.kind = SIM_CAMPAIGN, .node = 1}, cut = {.kind = SIM_CUT, .node = 2, .peer = 1};
        struct json j = json_to_file(tmpfile());
        sim_trace_begin(sim_trace_new(), sim);""",
        "m && ftell(j.sink) > 0",
        "lab/runs/missions/*.c " + SIM,
    ),
    "lab/sim/run/guard.h": Example(
        before="struct run *run = run_new(); struct sim_options options = sim_options_default(); uint64_t seed = 1;",
        after="run->len > 0 && !run->fatal",
        files=SIM,
    ),
    "lab/tester/tester.h": Example(
        "static int toy_next(int n) { return n + 1; }",
        files="lab/tester/*.c " + " ".join(components.sources("tester-needs")),
        is_program=True,
    ),
    "raft/json.h": Example(files=SIM),
    "lab/timeline/page.h": Example(
        '#include "lab/timeline/trace_json.h"',
        """struct sim_options o = sim_options_default();
        struct sim *sim = sim_new(&o);
        struct sim_trace *trace = sim_trace_new();
        struct sim_trace_page texts = {0};
        FILE *out = tmpfile();
        sim_trace_begin(trace, sim);
        sim_trace_end(trace, sim);""",
        "ftell(out) > 0",
        SIM,
    ),
}


def example_in(header):
    """The first example of a header, or ""."""
    with open(os.path.join(TOP, header), encoding="utf-8") as file:
        blocks = re.findall(r"(?:^ \*(?:\t.*)?\n)+", file.read(), re.M)
    for block in blocks:
        code = re.sub(r"(?m)^ \*\t?| \*/$", "", block)
        if len(re.findall(r"(?m)[;{]$|^while .*\)$", code)) >= 2:
            return re.sub(r"(?m)^\s*\.\.\.$", "{}", code)
    return ""


def program(header, code, example):
    """The example with everything that it needs."""
    head = f'#include "{header}"\n{example.given}\n'
    if example.is_program:
        return head + code
    functions = re.findall(r"^static .*?^}$", code, re.S | re.M)
    for function in functions:
        code = code.replace(function, "")
    return (
        f'{head}#include "raft/test/runner.h"\n{"".join(functions)}\n'
        f"TEST(example)\n{{\n{example.before}\n{code}\nEXPECT({example.after or 'true'});\n}}\n"
    )


def mistake(header, code, path):
    """The reason why an example fails, or ""."""
    if header not in EXAMPLES or not code:
        return "a header has an example if and only if it is in EXAMPLES"
    example = EXAMPLES[header]
    with open(path + ".c", "w", encoding="utf-8") as file:
        file.write(program(header, code, example))
    command = (
        f"cc -Wall {'-Werror' * bool(os.environ.get('WERROR'))} "
        f"-D_GNU_SOURCE -I. -Ibuild/gen -o {path} {path}.c {example.files}"
    )
    done = subprocess.run(
        f"{command} && {path}",
        shell=True,
        cwd=TOP,
        text=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        check=False,
    )
    return (
        done.stdout or "it failed"
        if done.returncode or "1 passed, 0 failed" not in done.stdout
        else ""
    )


def main():
    """The exit status."""
    headers = [
        name
        for folder in ("raft", "server", "client", "lab")
        for name in glob.glob(folder + "/**/*.h", root_dir=TOP, recursive=True)
    ]
    codes = {
        header: example_in(header) for header in headers if header in EXAMPLES or example_in(header)
    }
    built = {
        name
        for example in EXAMPLES.values()
        for name in example.files.split()
        if name.startswith("build/")
    }
    subprocess.run(["make", "-s", *sorted(built)], cwd=TOP, check=True)
    failed = 0
    with tempfile.TemporaryDirectory(prefix="raftlab-headers.") as scratch:
        for header, code in sorted(codes.items()):
            wrong = mistake(header, code, os.path.join(scratch, "example"))
            if wrong:
                failed += 1
                print(f"FAIL {header}\n{wrong}")
    print(f"{len(codes) - failed} passed, {failed} failed")
    return failed != 0


if __name__ == "__main__":
    sys.exit(main())
