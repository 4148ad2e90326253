# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Follows a student on Windows: the Containerfile's steps, `start`, the solution, the server, a
second shell and gdb. engine.py replaces Docker, and the clone is on a mock of a Windows drive.

KEEP=FOLDER keeps the images and the student's clone there, and uses them again."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, os.path.abspath(f"{__file__}/../../.."))  # .ci is no name of a package

from engine import Container, Image

from lab.base import suite, tree_files
from lab.base.description import read_all
from lab.base.suite import TOP
from lab.grader.courses import FIRST

OWNER = "1234:2345"  # the image has no such user
MOCK = TOP / "server/test/faults/machines/windows_drive.c"
SECOND_SHELL = r"(docker exec [^`\n]*)[`\n]"
ATTEMPTS = 5  # of a request, which may time out during an election


def read(path):
    return path.read_text(encoding="utf-8")


@unittest.skipUnless(os.geteuid() == 0, "a system can only be made by root")
@unittest.skipUnless(shutil.which("debootstrap"), "debootstrap is not installed")
@unittest.skipUnless(shutil.which("micromamba"), "micromamba is not installed")
class Student(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory(prefix="raftlab-", dir="/var/tmp")
        cls.addClassCleanup(scratch.cleanup)
        cls.store = Path(os.environ.get("KEEP", scratch.name)).absolute()
        cls.clone = cls.store / "clone"
        if not cls.clone.exists():
            tree_files.copy(tree_files.names(), cls.clone)
            subprocess.run(["chown", "-R", OWNER, cls.clone], check=True)

    def setUp(self):
        self.container = self.run_container(self.clone)
        self.shell = self.container.shell

    def run_container(self, context, folder=None):
        image = Image(context, self.store)
        image.add_layer("cc -D_GNU_SOURCE -shared -fPIC -o /opt/drive.so -x c -", MOCK.read_bytes())
        image.env += ["LD_PRELOAD=/opt/drive.so", f"WINDOWS_DRIVE={image.workdir}"]
        container = Container(image, folder or context)
        self.addCleanup(container.close)
        return container

    def second_shell(self, text, container=None):
        """Types the `docker exec` of a message or a README."""
        container = container or self.container
        command = re.search(SECOND_SHELL, text)[1].replace(" ID ", f" {container.shell.host} ")
        return container.exec(shlex.split(command))

    def solve(self, name):
        """Starts a course, and copies the solution. The shell is then in the returned folder."""
        course = read_all()[name]
        folder = self.clone / f"my-{name}"
        if not folder.exists():
            self.shell.type(f"/raftlab/raftLab_test.sh start {name}")
            origin = "." if course.is_in_raft else course.folder
            for file in course.files:
                shutil.copyfile(self.clone / origin / file, folder / file)
        self.shell.type(f"cd /raftlab/{folder.name}")
        return folder

    def test_a_put_and_a_get_from_the_second_shell(self):
        self.solve(FIRST)
        advice = self.shell.type("./raftLab_test.sh")
        server = re.search(r"\./build\.sh && .*", advice)[0]
        put = re.search(r"\S*etcdctl put hello raft", advice)[0]
        second = self.second_shell(advice)
        patient = " --command-timeout=100s --dial-timeout=100s"

        for command, answer in ((put, "OK\n"), ("bin/etcdctl get hello", "hello\nraft\n")):
            self.shell.interrupt()  # at the prompt
            self.shell.press(server + "\n")
            self.shell.expect("In another terminal")
            self.assertEqual(answer, second.type(command + patient))
            self.assertIn("etcdserver", self.container.page(2379, "/version"))
            self.shell.interrupt()

    def test_both_shells_have_the_owner_of_the_folder(self):
        of_root = self.store / "of-root"
        of_root.mkdir(exist_ok=True)
        for container, expected in (
            (self.container, f"{OWNER} /home/student\n"),
            (self.run_container(self.clone, of_root), "0:0 /root\n"),
        ):
            manual = read(TOP / "Documentation/machines.md")
            for shell in (container.shell, self.second_shell(manual, container)):
                self.assertEqual(expected, shell.type("touch ~/x && echo $(id -u):$(id -g) ~"))

    def test_the_folder_has_the_rules_of_windows(self):
        self.shell.type("mkdir -p build/open")
        rename = """python3 -c 'import os; os.rename("build/open", "build/x")' 3>build/open/file"""
        self.assertIn("PermissionError", self.shell.type(rename, status=1))

    def test_gdb(self):
        self.solve(FIRST)
        output = self.shell.type("echo backtrace | ./raftLab_test.sh gdb e3")
        self.assertRegex(output, r"#0 .*raft_become_candidate .*raft/raft\.c")

        self.shell.press("./raftLab_test.sh gdb server e3\n")
        prompt = r"\(gdb\) $"
        output = self.shell.expect(prompt)
        self.assertIn("raft_become_candidate", output)
        self.assertIn("docker exec", output)
        output = ""  # the node repeats the advice when it is idle
        while "docker exec" not in output:
            self.shell.press("continue\n")
            output = self.shell.expect(f"{prompt}|{SECOND_SHELL}")
        put = re.search("bin/etcdctl .*", output)[0]
        self.assertEqual("OK\n", self.second_shell(output).type(put + " --command-timeout=100s"))

    def press_f5(self, name, open_file, status=0):
        """Does what VS Code does in the clone, until gdb stops in step e3. Returns: the output."""

        def entry(file, key, label):
            text = read(self.clone / ".vscode" / file)
            text = text.replace("${workspaceFolder}", "/raftlab").replace("${input:step}", "e3")
            entries = json.loads(text.replace("${relativeFile}", open_file))[key]
            return next(each for each in entries if label in each.values())

        launch = entry("launch.json", "configurations", name)
        task = entry("tasks.json", "tasks", launch["preLaunchTask"])
        texts = [each["text"].removeprefix("-gdb-") for each in launch["setupCommands"]]
        commands = [text for text in texts if not text.startswith("-")]  # those are only for MI
        commands += ["break raft_become_candidate", "run", "info source"]
        gdb = ["gdb", "-batch", *(f"-ex={command}" for command in commands)]
        gdb += ["--args", launch["program"], *launch.get("args", ())]
        build = shlex.join([task["command"], *task["args"]])
        return self.shell.type(f"cd /raftlab && {build} && {shlex.join(gdb)}", status)

    def test_f5_in_the_clone(self):
        self.solve(FIRST)
        other = next(course for course in read_all().values() if course.standalone)
        self.solve(other.name)
        for name in ("A step's test", "The server"):
            output = self.press_f5(name, "my-blanks/raft/raft.h")
            self.assertIn("Located in /raftlab/my-blanks/raft/raft.c", output)
            self.assertIn("Open a file of your own", self.press_f5(name, "README.md", status=2))
        output = self.press_f5("The server", f"my-{other.name}/{other.files[0]}", status=2)
        self.assertIn("no bin/etcd", output)
        output = self.press_f5("A step's test", "raft/raft.c")
        self.assertRegex(output, "(?s)our solution.*Located in /raftlab/raft/raft.c")

    def test_a_folder_without_its_clone(self):
        for name in read_all():
            container = self.run_container(self.clone, self.solve(name))
            output = container.shell.type("./raftLab_test.sh start rules", status=2)
            self.assertIn("clone", output, name)

    def check_cluster(self, name):
        """In the folder's own container, a value outlasts a restart of `make cluster`."""
        folder = self.solve(name)
        container = self.run_container(folder)
        self.second_shell(read(folder / "README.md"), container).type("gdb --version")
        for request, answer in (("put x outlasts", "OK"), ("get x", "(x = )?outlasts")):
            typed = shlex.join([request] * ATTEMPTS + ["quit"])
            output = container.shell.type(f"printf '%s\\n' {typed} | make cluster DATA='my data'")
            self.assertRegex(output, rf"(?m)^{answer}\b")
            self.assertNotRegex(output, "(?m)^NO_KEY|^There is no such key")
        self.second_shell(output, container).type("rm -r 'my data'")

    def test_the_cluster_of_each_course(self):
        for name, course in read_all().items():
            if course.has_tester and not (TOP / course.folder / "cluster").exists():
                continue
            with self.subTest(name):
                self.check_cluster(name)


if __name__ == "__main__":
    suite.main()
