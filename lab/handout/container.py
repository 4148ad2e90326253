# SPDX-License-Identifier: Apache-2.0
"""Gives handouts and hunts a container, and their READMEs the section "On a Mac or on Windows".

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
OF_HUNT = Container("raftlab-hunt", "tester-container", has_ports=False)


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


def files_of(container: Container) -> dict[str, bytes]:
    """The files that build the container, by their paths."""
    files = {"Containerfile": _containerfile(container.packages).encode()}
    for name in SETTINGS:
        files[f".devcontainer/{name}"] = Path(TOP, ".devcontainer", name).read_bytes()
    return files


def with_section(page: str, container: Container, lang: str) -> str:
    if HEADING[lang] not in page:
        page += f"\n{HEADING[lang]}\n{PLACEHOLDER[lang]}"
    text = TEXT[lang].format(start=container.start(), enter=ENTER)
    return page.replace(PLACEHOLDER[lang], text)


def add_to(out: Path, course: Description) -> None:
    """Requires: the handout has all its other files. A Containerfile among them stays."""
    container = container_of(course)
    if not (out / "Containerfile").exists():
        (out / ".devcontainer").mkdir(exist_ok=True)
        for name, data in files_of(container).items():
            (out / name).write_bytes(data)
            shutil.copymode(Path(TOP, name), out / name)
    for lang, name in READMES.items():
        if (out / name).exists():
            page = (out / name).read_text(encoding="utf-8")
            (out / name).write_text(with_section(page, container, lang), encoding="utf-8")
