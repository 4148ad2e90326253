# SPDX-License-Identifier: Apache-2.0
"""Tells a student in our container how to get a second terminal."""

import os
import shlex

SECOND_SHELL = {
    "en": "To enter this container from another terminal, type there:",
    "zh": "要从另一个终端进入这个容器，请在那里输入：",
}


def second_shell(lang: str, folder: str = ".") -> list[str]:
    """The lines to print. Their command opens a shell in the folder. There are none
    outside the container, or in VS Code, whose terminals are all inside."""
    command = os.environ.get("RAFTLAB_SHELL")  # from .devcontainer/shell.sh
    if not command:
        return []
    return [SECOND_SHELL[lang], "", f"    {command} {shlex.quote(os.path.abspath(folder))}", ""]
