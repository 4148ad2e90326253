# SPDX-License-Identifier: Apache-2.0
"""One run of `make cluster`: its folder, its input and its end."""

import contextlib
import os
import pathlib
import select
import signal
import sys
import tempfile
from collections.abc import Iterator

from lab.base.container import second_shell
from lab.local_cluster.cluster import ENDS, Cluster
from lab.local_cluster.editor import reader_for
from lab.local_cluster.member import NAMES, Member
from lab.local_cluster.ports import reserved_ports
from lab.local_cluster.prompt import POLL_SECONDS, Prompt
from lab.local_cluster.terminal import Terminal


def interrupt(number: int, frame: object) -> None:
    for each in ENDS:
        signal.signal(each, signal.SIG_IGN)
    raise KeyboardInterrupt


@contextlib.contextmanager
def folder_and_ports(
    data: str | None, wanted_port: int | str, count: int, terminal: Terminal
) -> Iterator[tuple[pathlib.Path, int]]:
    """A folder, which is temporary without `data`, and the first of `count` ports. A signal that
    ends the program leaves the block."""
    for number in ENDS:
        signal.signal(number, interrupt)
    signal.signal(signal.SIGTTIN, signal.SIG_IGN)

    with contextlib.suppress(KeyboardInterrupt), contextlib.ExitStack() as stack:
        if not data:
            data = stack.enter_context(tempfile.TemporaryDirectory(prefix="raftlab-cluster-"))
        folder = pathlib.Path(os.path.expanduser(data)).absolute()
        try:
            folder.mkdir(parents=True, exist_ok=True)
            port = stack.enter_context(reserved_ports(folder, wanted_port, count, terminal))
        except OSError as error:
            sys.exit(terminal.text("bad-folder", folder, error.strerror))
        yield folder, port


@contextlib.contextmanager
def members(
    programs: list[str], data: str | None, wanted_port: int | str, terminal: Terminal
) -> Iterator[list[Member]]:
    """Three members, each with one port for clients and one for peers."""
    with folder_and_ports(data, wanted_port, 2 * len(NAMES), terminal) as (folder, port):
        yield [Member(name, programs[i], port + 2 * i, folder) for i, name in enumerate(NAMES)]


def obey_input(prompt: Prompt) -> bool:
    """Runs commands until the input ends. Returns: False if there is no input, as with nohup."""
    with contextlib.closing(reader_for(prompt.terminal)) as reader:
        while not prompt.terminal.is_gone():
            while (line := reader.next_line()) is not None:
                prompt.obey(line)
            if reader.has_ended:
                break
            ready, _, _ = select.select([sys.stdin], [], [], POLL_SECONDS)
            prompt.cluster.poll()
            if not ready:
                continue
            try:
                # Read without a buffer, which would hide lines from select().
                reader.feed(os.read(sys.stdin.fileno(), 1 << 16))
            except OSError:  # in the background of a terminal
                return False
    return not os.path.samestat(os.fstat(sys.stdin.fileno()), os.stat(os.devnull))


def run(cluster: Cluster, prompt_class: type[Prompt] = Prompt) -> None:
    """Starts the members, runs the user's commands, and stops the members."""
    terminal = cluster.terminal
    prompt = prompt_class(cluster)
    try:
        terminal.say("folder", cluster.members[0].data.parent)
        for line in second_shell(terminal.lang):
            terminal.write_line(line)
        cluster.introduce()
        if not cluster.lists_commands_later:
            terminal.say(cluster.help)
        for member in cluster.members:
            cluster.start(member)

        has_input = obey_input(prompt)
        if has_input and cluster.quits_after_input:
            return
        terminal.say("no-input", os.getpid())
        prompt.wait_for(terminal.is_gone, sys.maxsize)
    finally:
        cluster.end()
        terminal.write_line()
        terminal.say("all-ended")
