# SPDX-License-Identifier: Apache-2.0
"""Gives each handout its container, and the section "On a Mac or on Windows" of its READMEs.

A course's README may have that heading, with the line PLACEHOLDER where the text belongs. Otherwise
the section is added at its end."""

import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from lab.base.description import TOP, Description

SETTINGS = ("devcontainer.json", "enter.sh", "shell.sh")  # in .devcontainer/
READMES = {"en": "README.md", "zh": "README.zh.md"}
HEADING = {"en": "## On a Mac or on Windows\n", "zh": "## 在 Mac 或 Windows 上\n"}
PLACEHOLDER = {
    "en": "The README in your own folder has the commands for a container.\n",
    "zh": "你自己目录里的 README 给出了使用容器的命令。\n",
}
TEXT = {
    "en": """\
In a terminal, the lab needs Linux with glibc 2.34 or later. With Docker, you get a Debian that has
all tools, and uses the files of this folder. Type these commands here (on Windows, in PowerShell):

{start}

For a second shell, type this in another terminal. The container's prompt has its ID after `@`.

{enter}

`podman` accepts the same commands. In VS Code, choose *Reopen in Container* instead.
""",
    "zh": """\
在终端里，本实验需要 Linux，以及 glibc 2.34 或更高的版本。
用 Docker 可以得到一个装好全部工具的 Debian，它直接使用本目录里的文件。
请在本目录里输入（Windows 上用 PowerShell）：

{start}

需要第二个 shell 时，请在另一个终端里输入下面的命令。容器的提示符中，`@` 后面就是它的 ID。

{enter}

`podman` 的命令相同。在 VS Code 中，也可以选择 *Reopen in Container*。
""",
}
ENTER = "    docker exec -it ID raftlab-shell"


@dataclass(frozen=True)
class Container:
    image: str
    packages: str  # a group of build.sh
    has_ports: bool  # for the page /lab. Only one container with ports can run at a time.

    def start(self) -> str:
        """The commands that build and start it, as Markdown."""
        options = "-it --rm --cap-add=SYS_PTRACE"
        if self.has_ports:
            options += " -p 127.0.0.1:2379-2384:2379-2384"
        return (
            f"    docker build -t {self.image} -f Containerfile .\n"
            f'    docker run {options} -v "${{PWD}}:/raftlab" {self.image}'
        )


OF_TREE = Container("raftlab", "container", has_ports=True)


def container_of(course: Description) -> Container:
    if course.is_in_raft:
        return OF_TREE
    image = f"raftlab-{course.name.lower()}"
    if course.has_tester:
        return Container(image, "tester-container", has_ports=False)
    return Container(image, "server-container", has_ports=True)


def _containerfile(group: str) -> str:
    """The tree's Containerfile, for a handout without build.sh."""
    listed = subprocess.check_output(["sh", "build.sh", "--list", group], cwd=TOP, text=True)
    packages = " ".join(listed.split())
    install = (
        f"RUN apt-get update && apt-get install -y --no-install-recommends {packages} \\\\\n"
        "\t&& rm -r /var/lib/apt/lists/*\n"
    )
    original = Path(TOP, "Containerfile").read_text(encoding="utf-8")
    text, found = re.subn(r"# build\.sh .*\nCOPY .*\nRUN .*\n", install, original)
    assert found == 1, "the Containerfile installs its packages in another way now"
    return text


def _add_section(readme: Path, container: Container, lang: str) -> None:
    page = readme.read_text(encoding="utf-8")
    if HEADING[lang] not in page:
        page += f"\n{HEADING[lang]}\n{PLACEHOLDER[lang]}"
    text = TEXT[lang].format(start=container.start(), enter=ENTER)
    readme.write_text(page.replace(PLACEHOLDER[lang], text), encoding="utf-8")


def add_to(out: Path, course: Description) -> None:
    """Requires: the handout has all its other files. A Containerfile among them stays."""
    container = container_of(course)
    if not (out / "Containerfile").exists():
        (out / "Containerfile").write_text(_containerfile(container.packages), encoding="utf-8")
        (out / ".devcontainer").mkdir(exist_ok=True)
        for name in SETTINGS:
            shutil.copy(Path(TOP, ".devcontainer", name), out / ".devcontainer")
    for lang, name in READMES.items():
        if (out / name).exists():
            _add_section(out / name, container, lang)
