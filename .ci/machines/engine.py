# SPDX-License-Identifier: Apache-2.0
"""Does what `docker build`, `docker run` and `docker exec` do with our Containerfile, by overlayfs,
namespaces and chroot. It needs root. A running container has no network but its own loopback."""

import hashlib
import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess
import tempfile
import termios
import time
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
# We imitate this image with Debian 13, and the GCC of conda-forge.
IMAGE = "docker.io/library/gcc:16"
IMITATION = 'root=$(debian trixie minimal) && gcc=$(gcc_16) && printf "%s\\n" "$gcc" "$root"'
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ADDRESS = "192.0.2.2"  # a published port would lead to it
TIMEOUT_SECONDS = 1800  # ends only a test that hangs
PROMPT = r"(\w+)@(\w+):\S+[$#] $"

# Its arguments are the lower layers, and a folder for the upper one. The mounts end with the
# namespace.
MOUNT_ROOT = """
mkdir -p "$2/root" "$2/upper" "$2/work"
mount -t overlay -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" overlay "$2/root"
cd "$2/root"
shift 2
mount -t proc proc proc
mount --rbind /dev dev
mount -t tmpfs shm dev/shm
"""
BUILD = 'cp /etc/resolv.conf etc; exec chroot . "$@"'
# Its arguments are the id, the mounted folder and its place.
RUN = f"""
hostname "$1"
printf '127.0.0.1 localhost\\n{ADDRESS} %s\\n' "$1" >etc/hosts
ip link set lo up
ip address add {ADDRESS}/32 dev lo
mkdir -p ".$3"
mount --bind "$2" ".$3"
shift 3
exec chroot . "$@"
"""


class Image:
    def __init__(self, context: Path, store: Path) -> None:
        """Builds context/Containerfile. The store gets its layers, and may have some already."""
        self.store = store
        self.layers: list[str] = []  # the top one first
        self.env = [f"PATH={PATH}", "HOME=/root"]
        self.workdir = "/"
        self.command: list[str] = []
        text = (context / "Containerfile").read_text(encoding="utf-8").replace("\\\n", "")
        for keyword, rest in re.findall(r"^(\w+) (.*)", text, re.M):
            self._obey(keyword, rest, context)

    def _obey(self, keyword: str, rest: str, context: Path) -> None:
        if keyword == "FROM":
            assert rest == IMAGE, rest
            script = f". .ci/machines/booted.sh; {IMITATION}"
            folders = subprocess.check_output(script, shell=True, cwd=TOP, text=True)
            self.layers = folders.splitlines()
        elif keyword == "RUN":
            self.add_layer(rest)
        elif keyword == "COPY":
            name, folder = rest.split()
            file = context / name
            self.add_layer(f"mkdir -p {folder} && cat >{folder}{file.name}", file.read_bytes())
        elif keyword == "ENV":
            self.env.append(rest)
        elif keyword == "WORKDIR":
            self.workdir = rest
        else:
            assert keyword in ("ENTRYPOINT", "CMD"), keyword
            self.command += json.loads(rest)

    def add_layer(self, script: str, stdin: bytes = b"") -> None:
        key = repr((self.layers, self.env, script, stdin)).encode()
        layer = self.store / hashlib.sha256(key).hexdigest()[:16]
        if not layer.exists():
            with tempfile.TemporaryDirectory(dir=self.store) as new:
                command = ["unshare", "--mount", *self.in_root(new, BUILD)]
                command += ["env", "-i", *self.env, "sh", "-c", script]
                done = subprocess.run(command, input=stdin, capture_output=True, check=False)
                assert done.returncode == 0, (script, done.stdout[-2000:], done.stderr[-2000:])
                Path(new, "upper").rename(layer)
        self.layers.insert(0, str(layer))

    def in_root(self, scratch: str, script: str) -> list[str]:
        """A command that mounts the image, and runs the script in that folder."""
        return ["sh", "-euc", MOUNT_ROOT + script, "-", ":".join(self.layers), scratch]

    def on_terminal(self, command: list[str]) -> list[str]:
        env = ["env", "--default-signal", "-i", "-C", self.workdir, *self.env, "TERM=dumb"]
        return [*env, "setsid", "--ctty", *command]


class Shell:
    """An interactive bash on a terminal."""

    def __init__(self, command: list[str]) -> None:
        self.terminal, other = pty.openpty()
        settings = termios.tcgetattr(other)
        settings[3] &= ~termios.ECHO  # so a test never mistakes its input for an answer
        termios.tcsetattr(other, termios.TCSANOW, settings)
        self.process = subprocess.Popen(command, stdin=other, stdout=other, stderr=other)
        os.close(other)
        self.user, self.host = re.findall(PROMPT, self.expect(PROMPT))[0]
        parent = self.process.pid
        self.pid = int(Path(f"/proc/{parent}/task/{parent}/children").read_bytes())

    def press(self, keys: str) -> None:
        os.write(self.terminal, keys.encode())

    def expect(self, pattern: str) -> str:
        """Returns: the new output, as soon as it matches. Fails if the prompt comes first."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        data = b""
        output = ""
        while not re.search(pattern, output):
            assert not re.search(PROMPT, output) and time.monotonic() < deadline, output
            if select.select([self.terminal], [], [], 1)[0]:
                try:
                    data += os.read(self.terminal, 1 << 16)
                except OSError as error:
                    raise AssertionError(f"the shell has ended:\n{output}") from error
                output = data.decode(errors="replace").replace("\r", "")
        return output

    def type(self, line: str, status: int = 0) -> str:
        """Runs a command that must end with this status. Returns: its output."""
        self.press(f"{line}; echo status=$?\n")
        output, _, end = self.expect(r"status=\d+\n" + PROMPT).rpartition("status=")
        assert int(end.split()[0]) == status, f"{line}\n{output}{end}"
        return output

    def interrupt(self) -> None:
        """Presses Ctrl-C. readline misses a signal between its prompt and its wait for input."""
        while b"(sleeping)" not in Path(f"/proc/{self.pid}/status").read_bytes():
            time.sleep(0.01)
        self.press("\x03")
        self.expect(PROMPT)


class Container:
    def __init__(self, image: Image, folder: Path) -> None:
        """Mounts the folder at the image's working directory."""
        self.image = image
        self.id = os.urandom(6).hex()
        self.scratch = tempfile.mkdtemp(dir=image.store)
        command = ["unshare", "--mount", "--net", "--uts", "--pid", "--fork"]
        command += [*image.in_root(self.scratch, RUN), self.id, str(folder), image.workdir]
        self.shell = Shell(command + image.on_terminal(image.command))
        self.shells = [self.shell]
        self.pid = self.shell.pid

    def exec(self, words: list[str]) -> Shell:
        """Runs a whole command `docker exec`."""
        assert words[:4] == ["docker", "exec", "-it", self.id], words
        enter = ["nsenter", f"--target={self.pid}", "--mount", "--net", "--uts", "--pid", "--root"]
        self.shells.append(Shell(enter + self.image.on_terminal(words[4:])))
        return self.shells[-1]

    def page(self, port: int, path: str) -> str:
        """Gets a page through a published port."""
        curl = ["curl", "-fsS", "--noproxy", "*", "--connect-to", f"::{ADDRESS}:"]
        command = ["nsenter", f"--target={self.pid}", "--net", *curl, f"127.0.0.1:{port}{path}"]
        return subprocess.check_output(command).decode(errors="replace")

    def close(self) -> None:
        if self.shell.process.poll() is None:
            os.kill(self.pid, signal.SIGKILL)  # this ends all processes of its namespace
        for shell in self.shells:
            shell.process.wait()
            os.close(shell.terminal)
        shutil.rmtree(self.scratch)
