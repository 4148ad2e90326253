# SPDX-License-Identifier: Apache-2.0
"""One process. main.py starts it, with its settings in the environment."""

from pathlib import Path

from lab.courses.figure2.cluster import process

from . import client, config_server, controller, rsm_node
from .program import Program
from .settings import CLERK, CONTROLLER, GROUP_OF, GROUPS, Settings

ROLES = {CLERK: client.run, CONTROLLER: controller.run, GROUPS[0]: config_server.run}


async def main(settings: Settings) -> None:
    if settings.name in GROUP_OF:
        process.lock_folder(Path(settings.folder))
    run = ROLES.get(settings.name, rsm_node.run)
    await run(settings, Program(settings.library))


if __name__ == "__main__":
    process.run(main(Settings(**process.settings())))
