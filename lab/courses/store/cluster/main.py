# SPDX-License-Identifier: Apache-2.0
"""`make cluster`: runs real servers on your store, with the prompt of lab/local_cluster/."""

import argparse
import sys
from pathlib import Path

from lab.courses.figure2.cluster.compiler import Compiler
from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.student_cluster import add_options, build_folder, end_with_parent
from lab.local_cluster import session
from lab.local_cluster.terminal import Terminal

from .commands import StorePrompt
from .program import build
from .settings import LISTENERS
from .store_cluster import StoreCluster
from .words import WORDS


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("store", help="your store.c")
    parser.add_argument("--raft", default="figure2.c", help="the Raft that it runs on")
    parser.add_argument("--shards", default="yes", help="no: leave out the code of part 5")
    parser.add_argument("--other", help=argparse.SUPPRESS)  # WITH= of the course below
    add_options(parser)
    return parser.parse_args()


def main() -> None:
    options = arguments()
    terminal = Terminal(options.lang, WORDS)
    if options.other:
        sys.exit(terminal.text("no-other"))
    if options.shards not in ("yes", "no"):
        sys.exit(terminal.text("bad-shards", options.shards))
    end_with_parent()
    reserved = session.folder_and_ports(options.data, options.port, len(LISTENERS), terminal)
    with reserved as (folder, port), build_folder(options.build) as libraries:
        try:
            compiler = Compiler(Path(libraries), build)
            cluster = StoreCluster([options.store, options.raft], terminal, compiler)
            if options.shards == "no":
                cluster.without_shards = ("shards-are-off",)
            cluster.open(folder, port)
        except Fault as fault:
            sys.exit(terminal.text(*fault.args))
        session.run(cluster, StorePrompt)


if __name__ == "__main__":
    main()
