# SPDX-License-Identifier: Apache-2.0
"""The members' names, and the settings that each gets from the prompt."""

import dataclasses

GROUPS = ("z", "abc", "def", "ghi")  # the servers, by the number of their group
CLERK = "clerk"
CONTROLLER = "controller"
LISTENERS = (*sorted("".join(GROUPS)), CLERK)  # in the order of their ports
GROUP_OF = {name: number for number, names in enumerate(GROUPS) for name in names}


@dataclasses.dataclass
class Settings:
    name: str
    ports: dict[str, int]  # by name
    folder: str
    cut_file: str  # while it exists, the server is cut off from its peers
    library: str
    token: str  # a caller must know it
    has_shards: bool
    # The controller's task is "join" or "leave" of a group. Without a task, it only begins.
    task: str
    task_group: int
