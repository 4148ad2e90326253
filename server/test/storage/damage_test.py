# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcd bin/etcdctl bin/etcdutl
"""A byte of bin/etcd's database changes. No answer and no copy gets the wrong value.
mvcc/backend_damage_test.c has more kinds of damage."""

import mmap
import re
import struct
import subprocess
from pathlib import Path

from server.test.storage.offline_backup_test import ctl, values_in
from server.test.testlib import BIN, PATIENCE, Server, b64, equal, main, slow

NAMED = 'a checksum is wrong for revision 2 of the key "account"'


def database(server):
    return Path(server.dir, "data/member/snap/db")


def fill(server):
    server.put("account", "balance=100")
    server.put("other", "whole")
    server.stop()


def damage(server):
    """Changes the file in place, as a disk does."""
    with database(server).open("r+b") as file:
        for found in re.finditer(b"balance=100", file.read()):
            file.seek(found.start())
            file.write(b"balance=900")


def refusal(server):
    server.start(wait=False)
    equal(1, server.proc.wait(PATIENCE))
    return server.log_lines()[-1]["msg"]


def follow_advice(text):
    Path(re.search(r"create the file (.+?) and try again", text)[1]).touch()


def test_the_start_names_the_damage_and_the_rest_is_rescued():
    with Server() as server:
        fill(server)
        damage(server)
        text = refusal(server)
        assert NAMED in text and "restore a snapshot" in text, text

        follow_advice(text)
        server.start()
        equal(b64("whole"), server.range("other")[1]["kvs"][0]["value"])
        server.put("account", "balance=100")
        server.stop()
        server.start()

        server.stop()
        damage(server)
        assert "is damaged" in refusal(server)  # the acceptance has acted only once


@slow
def test_no_offline_copy_gets_the_damage():
    with Server() as server:
        fill(server)
        data = f"{server.dir}/data"
        save = ["snapshot", "save", f"{server.dir}/backup", f"--data-dir={data}"]
        restore = ["snapshot", "restore", data, f"--data-dir={server.dir}/new"]
        damage(server)
        for done in (
            ctl(*save),
            ctl(*restore),
            ctl("defrag", f"--data-dir={data}", program=f"{BIN}/etcdutl"),
        ):
            assert done.returncode != 0 and NAMED in done.stderr, done.stderr
        assert not Path(server.dir, "backup").exists()

        follow_advice(ctl(*save).stderr)
        equal(0, ctl(*save).returncode)
        equal(["whole"], values_in(f"{server.dir}/backup", "other"))


@slow
def test_a_running_server_exits_and_gives_no_wrong_answer():
    for request in (["get", "account"], ["defrag"]):
        with Server() as server:
            fill(server)
            server.start()
            equal(b64("balance=100"), server.range("account")[1]["kvs"][0]["value"])
            damage(server)
            with ctl_in_background(server.url, *request) as client:
                equal(1, server.proc.wait(PATIENCE))
                client.kill()
                assert "900" not in client.stdout.read()
            last = server.log_lines()[-1]
            assert "is damaged" in last["msg"] and last["path"] == str(database(server)), last


def enlarge_value(path, value):
    """LMDB then reads beyond the file. A leaf has the size of a value, 2 bytes of flags, the size
    of the key, the key, and the value."""
    with path.open("r+b") as file:
        data = file.read()
        for found in re.finditer(value, data):
            page = found.start() // mmap.PAGESIZE * mmap.PAGESIZE
            (end_of_offsets,) = struct.unpack_from("H", data, page + 12)
            offsets = struct.unpack_from(f"{(end_of_offsets - 16) // 2}H", data, page + 16)
            for offset in offsets:
                size, _, key_size = struct.unpack_from("IHH", data, page + offset)
                if 0 <= found.start() - (page + offset) < 8 + key_size + size:
                    file.seek(page + offset)
                    file.write(b"\x7f" * 4)


@slow
def test_a_crash_on_a_damaged_page_is_explained():
    with Server() as server:
        fill(server)
        server.start()
        enlarge_value(database(server), b"balance=100")
        with ctl_in_background(server.url, "get", "account") as client:
            equal(1, server.proc.wait(PATIENCE))
            client.kill()
        last = server.log_lines()[-1]
        assert "is damaged" in last["msg"] and "(SIG" in last["error"], last

        follow_advice(last["hint"])
        server.start()
        equal(b64("whole"), server.range("other")[1]["kvs"][0]["value"])


def ctl_in_background(url, *args):
    command = [f"{BIN}/etcdctl", f"--endpoints={url}", "--dial-timeout=100s"]
    return subprocess.Popen(
        [*command, "--command-timeout=100s", *args],
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    )


if __name__ == "__main__":
    main(globals())
