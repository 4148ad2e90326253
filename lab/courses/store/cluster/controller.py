# SPDX-License-Identifier: Apache-2.0
"""Runs the student's controller for one change, and reports its steps. As in the tests, each
change gets a new controller, which first finishes the change of one that has failed."""

import asyncio
import os
from ctypes import byref

from lab.courses.figure2.cluster import events
from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.transport import RECONNECT_SECONDS, spawn

from .clerks import OWNER, Clerks
from .header import ERRORS, GET, OPS, PUT, SHARDS, Config, Reply, Request, name_in
from .program import Program, shown
from .settings import GROUPS, Settings

FIRST_CONFIG = Config(1, (1,) * SHARDS)


class Controller:
    def __init__(self, settings: Settings, program: Program) -> None:
        self.program = program
        self.clerks = Clerks(settings, program, self._on_done)
        self.is_done = asyncio.Event()
        self.reported: set[tuple[object, ...]] = set()  # a wrong controller may repeat its steps
        program.provide("controller_done", self.is_done.set)
        self.state = program.new("controller", OWNER)

    async def posted(self) -> Config:
        while not (content := await self.clerks.call(GROUPS[0], "config")):
            await asyncio.sleep(RECONNECT_SECONDS)
        return Config.from_buffer_copy(content)

    async def work(self, function: str, *arguments: object) -> Config:
        """Returns: the configuration that is posted afterwards."""
        self.is_done.clear()
        self.program.call(function, self.state, *arguments)
        await self.is_done.wait()
        return await self.posted()

    def _on_done(self, group: int, request: Request, reply: Reply) -> None:
        error = name_in(ERRORS, reply.error)
        if request.op == PUT:
            self._report("writes", shown(request.key), shown(request.value), group, error)
        elif request.op != GET:
            self._report("moves", name_in(OPS, request.op), request.shard, group, error)
        self.program.call("controller_answered", self.state, group, byref(reply))

    def _report(self, key: str, *values: object) -> None:
        if values not in self.reported:
            self.reported.add(values)
            events.report(key, *values)


def next_config(now: Config, settings: Settings, program: Program) -> Config | None:
    """None if the task is done already."""
    group = settings.task_group
    if not now.num:
        return FIRST_CONFIG
    if settings.task == "join" and group not in now.group:
        return program.call("config_with", now, group, returns=Config)
    if settings.task == "leave" and group in now.group:
        return program.call("config_without", now, group, returns=Config)
    return None


async def run(settings: Settings, program: Program) -> None:
    controller = Controller(settings, program)
    spawn(controller.clerks.run_clock())
    now = await controller.work("controller_begin")
    wanted = next_config(now, settings, program)
    if wanted:
        now = await controller.work("controller_change", byref(wanted))
        if bytes(now) != bytes(wanted):
            raise Fault("not-posted", wanted.num)
    events.report("is-done", now.num)
    os._exit(0)  # exit() would report a stack
