# SPDX-License-Identifier: Apache-2.0
"""`make cluster`: runs three servers on your Raft, with the prompt of lab/local_cluster/."""

import argparse
import http.client
import json
import os
import sys
from pathlib import Path

from lab.base import lookalikes
from lab.local_cluster import session
from lab.local_cluster.member import Member
from lab.local_cluster.terminal import Terminal

from ..python import annotations
from .compiler import Compiler
from .events import Fault, Settings
from .student_cluster import StudentCluster, add_options, build_folder, end_with_parent
from .words import WORDS

STATUS_TIMEOUT_SECONDS = 2


class KvCluster(StudentCluster):
    module = f"{__package__}.server"

    def code_of(self, member: Member) -> str:
        source = member.program
        if not source.endswith((".c", ".py")) or not os.path.isfile(source):
            raise Fault("no-raft", source)
        try:
            if source.endswith(".c"):
                return self.compiler.library_of(source)
            annotations.compiled(Path(source).read_bytes(), source)
        except (OSError, SyntaxError, ValueError) as error:
            reason = f"{error}\n{lookalikes.report(source, self.terminal.lang)}".rstrip()
            raise Fault("does-not-compile", source, reason) from None
        return source

    def settings_of(self, member: Member) -> Settings:
        ids = {each: number for number, each in enumerate(self.members, 1)}
        return Settings(
            me=ids[member],
            ports=[each.port for each in self.members],
            folder=str(member.data),
            raft=self.code[member],
            foreign_peers=[ids[each] for each in self.members if each.program != member.program],
            token=self.token,
            lang=self.terminal.lang,
        )

    def status_of(self, member: Member) -> tuple[str, list[int]] | None:
        connection = http.client.HTTPConnection("127.0.0.1", member.port, STATUS_TIMEOUT_SECONDS)
        try:
            connection.request("POST", "/v3/maintenance/status")
            status = json.load(connection.getresponse())
        except (OSError, ValueError, http.client.HTTPException):
            return None
        finally:
            connection.close()
        roles = {"0": "no-leader", status["header"]["member_id"]: "leader"}
        numbers = [int(status[key]) for key in ("raftTerm", "raftIndex", "raftAppliedIndex")]
        return roles.get(status["leader"], "follower"), numbers

    def introduce(self) -> None:
        terminal = self.terminal
        for member in self.members:
            self.event(member, "runs", member.program)
        terminal.say("curl")
        has_proxy = any(name.lower() in ("http_proxy", "all_proxy") for name in os.environ)
        curl = "curl --noproxy '*'" if has_proxy else "curl"
        command = f"  {curl} {self.members[0].client}/v3/kv"
        terminal.write_line()
        terminal.write_line(command + """/put -d '{"key": "eA==", "value": "MQ=="}'""")
        terminal.write_line(command + """/range -d '{"key": "eA=="}'""")
        terminal.write_line()


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("raft", help="your figure2.c or figure2.py")
    parser.add_argument("--other", help="another such file, for the third member")
    add_options(parser)
    return parser.parse_args()


def main() -> None:
    options = arguments()
    terminal = Terminal(options.lang, WORDS)
    end_with_parent()
    sources = [options.raft, options.raft, os.path.expanduser(options.other or options.raft)]
    with (
        session.members(sources, options.data, options.port, terminal) as members,
        build_folder(options.build) as libraries,
    ):
        cluster = KvCluster(members, terminal, Compiler(Path(libraries)))
        try:
            for member in members:
                cluster.code_of(member)
        except Fault as fault:
            sys.exit(terminal.text(*fault.args))
        session.run(cluster)


if __name__ == "__main__":
    main()
