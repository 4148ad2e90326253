# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: bin/etcdutl
# reads: Documentation/cluster.md Documentation/operating.md Documentation/moving-data.md
# exclusive: clusters
"""Types the manual's recipes for emergencies on three members. A recipe has worked if each member
then restarts with its present flags, has the old data, and accepts writes.

    python3 -B -m server.test.clusters.recipes_test [NAME...]"""

import contextlib
import http.client
import re
import shutil
from pathlib import Path

from server.test import testlib
from server.test.clusters.members import Refused
from server.test.clusters.typed import (
    Section,
    TypedCluster,
    TypedMember,
    enter_own_network,
    host_of,
)
from server.test.testlib import b64, equal, until

QUOTA = "--quota-backend-bytes=6000000"
LARGE_VALUE = "v" * 200_000
NO_SPACE = "database space exceeded"
ONLY_IN_A_CLUSTER = "# only in a cluster"
FIRST_URL = "http://10.0.0.1:2380"
DEFAULT_URL = "http://localhost:2380"
SINGLE = "--initial-cluster=a=" + FIRST_URL
CONFIGURATION = f"""\
name: a
data-dir: a.etcd
listen-client-urls: http://10.0.0.1:2379
advertise-client-urls: http://10.0.0.1:2379
listen-peer-urls: {FIRST_URL}
initial-advertise-peer-urls: {FIRST_URL}
"""

FULL_DATABASE = Section("operating.md", "If the quota is reached")
FULL_DISK = Section("cluster.md", "When a member closes its client ports")
HUNG_DISK = Section("cluster.md", "If a disk hangs")
CHANGES = Section("cluster.md", "Change the members")
GROWTH = Section("cluster.md", "Grow from one member")
REMOVED_MEMBER = Section("cluster.md", "When a removed member exits")
LOST_MEMBER = Section("cluster.md", "Replace a lost member")
LOST_MAJORITY = Section("cluster.md", "If the majority is lost")
DIFFERENT_DATA = Section("cluster.md", "If members have different data")
BACKUP = Section("moving-data.md", "Back up and restore a cluster")

TOO_EARLY = CHANGES.code("unhealthy")


def check_recovery(c):
    """While a member of three is stopped, the others acknowledge a write that it must get."""
    for member in c.members:
        member.put("before the restart", LARGE_VALUE)
    for member in c.members:
        member.stop()
        others = c.others(member)
        has_majority = len(others) > 1
        if has_majority:
            others[0].put("missed", member.name)
        member.start()
        member.put("after the restart", LARGE_VALUE)
        if has_majority:
            equal(member.name, member.get("missed"))
        assert member.get("settled"), f"{member!r} has lost the old data"
        equal(len(c.members), len(member.member_list()))
    c.all_run()
    c.use_endpoints(c.members)
    c.type("bin/etcdctl endpoint health")


def try_put(member, seconds):
    with contextlib.suppress(OSError, http.client.HTTPException, Refused):
        member.ask("kv/put", timeout=seconds, key=b64("history"), value=b64(LARGE_VALUE))


# --- the quota ---------------------------------------------------------------------------------


def exceed_quota(member):
    try:
        while True:
            member.put("history", LARGE_VALUE)
    except Refused as error:
        assert NO_SPACE in str(error), error


def quota_recipe(has_cluster_flag=True):
    commands = FULL_DATABASE.block("alarm disarm")
    return [each for each in commands if has_cluster_flag or ONLY_IN_A_CLUSTER not in each]


def failures_of(c, commands):
    """Types all commands. Returns: the output of those that have failed."""
    results = [c.attempt(command) for command in commands]
    return "".join(output for status, output in results if status)


def test_quota_with_one_endpoint_and_with_three():
    with TypedCluster(QUOTA) as c:
        c.start()
        for endpoints in c.members[:1], c.members:
            exceed_quota(c.members[0])
            c.use_endpoints(endpoints)
            c.type(*quota_recipe())
            check_recovery(c)


def test_quota_of_one_server():
    with TypedCluster(QUOTA, SINGLE, names="a") as c:
        c.start()
        exceed_quota(c.members[0])
        c.type(*quota_recipe())
        check_recovery(c)


def test_quota_behind_mapped_ports():
    for names, flags in ("a", [SINGLE]), ("abc", []):
        with TypedCluster(QUOTA, *flags, names=names) as c:
            for member in c.members:  # nothing listens at the advertised URL
                member.client = f"http://{member.host}:12379"
                member.flags.append("--listen-client-urls=" + member.client)
            c.start()
            exceed_quota(c.members[0])
            c.use_endpoints(c.members)
            c.type(*quota_recipe(has_cluster_flag=False))
            check_recovery(c)


def test_quota_while_a_member_is_down():
    with TypedCluster(QUOTA) as c:
        c.start()
        down, *others = c.members
        exceed_quota(down)
        down.stop()
        c.leader()
        c.use_endpoints(others)
        failures = failures_of(c, quota_recipe())
        equal([down.client], re.findall(r"Failed to defragment etcd member\[(.*?)\]", failures))
        others[0].put("meanwhile", LARGE_VALUE)

        down.start()
        exceed_quota(down)  # at once, because its database has not shrunk
        c.type(*quota_recipe())
        check_recovery(c)


def test_quota_with_a_slow_member():
    """A member that is defragmented before it has compacted keeps its size. No test can order the
    two, so the first `defrag` leaves that member out, which has the same result."""
    with TypedCluster(QUOTA) as c:
        c.start()
        slow, *others = c.members

        def is_much_larger():
            sizes = [int(member.status()["dbSize"]) for member in (slow, others[0])]
            return sizes[0] > 5 * sizes[1]

        exceed_quota(slow)
        c.use_endpoints(others[:1])
        c.type(*quota_recipe(has_cluster_flag=False))
        c.type(FULL_DATABASE.code("endpoint status"))
        assert is_much_larger()

        until(lambda: FULL_DATABASE.code("finished") in slow.log())
        failures = failures_of(c, quota_recipe())
        assert FULL_DATABASE.code("has been compacted") in failures, failures
        assert not is_much_larger()
        check_recovery(c)


def test_quota_with_a_learner():
    with TypedCluster(QUOTA) as c:
        c.start()
        learner = add_member_d(c, "--learner")
        exceed_quota(c.members[0])
        failures = failures_of(c, quota_recipe())
        equal([learner.client], re.findall(r"Failed to defragment etcd member\[(.*?)\]", failures))

        until(lambda: "finished scheduled compaction" in learner.log())
        learner.stop()
        learner.run(FULL_DATABASE.code("etcdutl defrag").replace("DIR", "a.etcd"))
        learner.start()
        promote = "bin/etcdctl " + CHANGES.code("member promote").replace("ID", id_of(c, "d"))
        repeat_while(c, promote, "in sync with leader|" + TOO_EARLY)
        check_recovery(c)


# --- disks -------------------------------------------------------------------------------------


def is_full(member):
    return "cannot write the" in member.log()


def test_a_full_disk_gets_space():
    with TypedCluster() as c:
        c.start()
        sick, other, _ = c.members
        filler = sick.fill_disk()
        until(lambda: try_put(other, 10) or "closing the client ports" in sick.log())
        filler.unlink()
        check_recovery(c)


def check_history_fills_disks(count):
    with TypedCluster() as c:
        c.start()
        full = c.members[:count]
        for member in full:
            member.fill_disk(free_bytes=40 * len(LARGE_VALUE))
        until(lambda: try_put(c.members[-1], 2) or all(map(is_full, full)))
        Path(c.dir, "spare").mkdir()

        def on_spare_disk(words):
            return FULL_DISK.code(words).replace("/mnt/spare", "../spare")

        for member in full:
            member.stop()
            member.run(on_spare_disk("mv a.etcd"))
            member.flags.append(member.adapt(on_spare_disk("--data-dir")))
            member.start()
        c.settle()
        c.type(*quota_recipe())
        for member in full:
            member.stop()
            member.run(on_spare_disk("mv /mnt/spare"))
            member.flags.pop()
            member.start()
            member.put("moved back", member.name)
        check_recovery(c)


def test_history_fills_one_disk():
    check_history_fills_disks(1)


def test_history_fills_all_disks():
    check_history_fills_disks(3)


def reports_hung_disk(member):
    return "WRITES HANG: its disk hangs" in member.http("/health")[1]


def hang_disks(members):
    """Returns when `/health` has noticed."""
    for member in members:
        (member.machine / "hangs").touch()
    until(lambda: try_put(members[0], 1) or all(map(reports_hung_disk, members)))


def unhealthy_endpoints(c):
    status, output = c.attempt(HUNG_DISK.code("endpoint health"))
    equal(1, status, output)
    return sorted(re.findall(r"^(\S+) is unhealthy", output, re.M))


def test_the_disk_of_the_leader_hangs():
    with TypedCluster() as c:
        c.let_disks_hang()
        c.start()
        sick = c.leader()
        hang_disks([sick])
        c.leader(among=c.others(sick))
        c.use_endpoints(c.members)
        equal([sick.client], unhealthy_endpoints(c))

        c.type(HUNG_DISK.code("kill").replace("PID", str(sick.proc.pid)))
        sick.proc.wait()
        c.type("bin/etcdctl put k v")
        (sick.machine / "hangs").unlink()
        sick.start()
        check_recovery(c)


def test_the_disks_of_a_majority_hang():
    """Nothing is committed, so all members still serve reads."""
    with TypedCluster() as c:
        c.let_disks_hang()
        c.start()
        leader = c.leader()
        sick = c.others(leader)
        hang_disks(sick)
        until(lambda: "WRITES HANG" in leader.http("/health")[1])
        equal([member.client for member in c.members], unhealthy_endpoints(c))

        for member in sick:
            (member.machine / "hangs").unlink()
        check_recovery(c)


# --- members -----------------------------------------------------------------------------------


def repeat_while(c, command, error):
    """Repeats a command while it is refused with this error. Returns: its output."""

    def succeeds():
        status, output = c.attempt(command)
        assert status == 0 or re.search(error, output), f"`{command}` has failed:\n{output}"
        if status:
            print(f"     repeats `{command}`: {output.splitlines()[-1]}")
        return status == 0 and output

    return until(succeeds, pause=2)


def id_of(c, name):
    """A new member may serve clients before the endpoint has applied its name."""
    row = re.compile(rf"^(\w+), started, {name},", re.M)
    return until(lambda: row.search(c.type("bin/etcdctl member list")))[1]


def announce(c, name, add_command):
    """Returns: a new member with the settings that `member add` prints. It does not run yet."""
    printed = repeat_while(c, add_command, TOO_EARLY)
    settings = dict(re.findall(r'^ETCD_(\w+)="(.*)"', printed, re.M))
    member = TypedMember(c, name)
    member.flags.append("--initial-cluster=" + settings["INITIAL_CLUSTER"])
    member.flags.append("--initial-cluster-state=" + settings["INITIAL_CLUSTER_STATE"])
    return member


def start_new(c, member):
    c.members.append(member)
    member.start()
    until(lambda: "serving client traffic" in member.log())
    return member


def join(c, name, add_command):
    return start_new(c, announce(c, name, add_command))


def add_member_d(c, flags=""):
    command = CHANGES.block("member add d")[0]
    return join(c, "d", f"{command} {flags}")


def lose(c, member):
    member.kill()
    shutil.rmtree(member.machine / f"{member.name}.etcd")
    c.members.remove(member)
    c.gone.append(member)


def replace_member_c(c):
    lose(c, c.members[2])
    c.leader()
    *preparation, remove, add = LOST_MEMBER.block("member remove")
    c.type(*preparation)
    repeat_while(c, remove.replace("ID", id_of(c, "c")), TOO_EARLY)
    join(c, "c", add)


def test_a_lost_member_is_replaced():
    with TypedCluster() as c:
        c.start()
        replace_member_c(c)
        c.type(LOST_MEMBER.code("endpoint health"))
        check_recovery(c)


def test_a_member_is_replaced_during_the_alarm_corrupt():
    with TypedCluster() as c:
        c.start()
        damaged = c.members[2]
        damaged.call("maintenance/alarm", action="ACTIVATE", memberID=damaged.id, alarm="CORRUPT")
        c.type("bin/" + DIFFERENT_DATA.code("endpoint hashkv"))
        replace_member_c(c)
        c.type("bin/" + DIFFERENT_DATA.code("alarm disarm"))
        check_recovery(c)


def move(member, url):
    """The member uses this peer URL from its next start on."""
    member.peer = url
    member.flags += ["--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url]


def test_a_member_moves():
    with TypedCluster() as c:
        c.start()
        member = c.members[2]
        url = "http://10.0.0.9:2380"
        update = CHANGES.code("member update").replace("ID", id_of(c, "c")).replace("...", url)
        c.type("bin/etcdctl " + update)
        member.stop()
        move(member, url)
        member.start()
        check_recovery(c)


def removal_of(c, member):
    return "bin/etcdctl " + CHANGES.code("member remove").replace("ID", id_of(c, member.name))


def remove_member(c, member):
    repeat_while(c, removal_of(c, member), TOO_EARLY)
    member.proc.wait(testlib.PATIENCE)
    lose(c, member)


def test_members_are_removed_and_added():
    with TypedCluster() as c:
        c.start()
        first, *others = c.members
        c.make_lead(first)
        others.append(add_member_d(c))
        for member in others:
            remove_member(c, member)
        check_recovery(c)
        grow(c)
        check_recovery(c)


def correct_peer_url(c, url):
    """The first two steps of growing. The other machines can reach only this URL."""
    (first,) = c.members
    ident, _, _, listed, *_ = c.type(GROWTH.code("member list")).split(", ")
    if listed == url:
        return
    update = GROWTH.code("member update").replace("ID", ident)
    c.type(update.replace(FIRST_URL, url))
    first.stop()
    move(first, url)
    first.start()
    first.put("moved", "yes")


def announce_learner(c, name):
    command = GROWTH.code("bin/etcdctl member add").replace("add b", "add " + name)
    return announce(c, name, command.replace("10.0.0.2", host_of(name)))


def promote(c, name):
    command = GROWTH.code("member promote").replace("ID", id_of(c, name))
    repeat_while(c, command, "in sync with leader|" + TOO_EARLY)


def grow(c, url=FIRST_URL):
    correct_peer_url(c, url)
    for name in "bc":
        start_new(c, announce_learner(c, name))
        promote(c, name)


def start_with_default_url(c):
    (first,) = c.members
    move(first, DEFAULT_URL)
    first.flags.append("--initial-cluster=a=" + DEFAULT_URL)
    c.start()
    return first


def test_a_server_with_the_default_url_grows():
    with TypedCluster(names="a") as c:
        start_with_default_url(c)
        grow(c)
        check_recovery(c)


def test_a_second_member_cannot_join():
    """The operator has changed the server's flags, and skips the check of its URL."""
    with TypedCluster(names="a") as c:
        first = start_with_default_url(c)
        first.stop()
        move(first, FIRST_URL)
        first.start()
        first.put("moved", "yes")

        second = announce_learner(c, "b")
        c.gone.append(second)
        second.start()
        equal(1, second.proc.wait(testlib.PATIENCE))
        c.type("bin/etcdctl put k v", "bin/etcdctl get k")
        ident = re.search(r"^(\w+), unstarted", c.type(GROWTH.code("member list")), re.M)[1]
        c.type(GROWTH.code("bin/etcdctl member remove").replace("ID", ident))

        grow(c)
        check_recovery(c)


def test_a_second_member_joins_after_a_correction():
    with TypedCluster(SINGLE, names="a") as c:
        c.start()
        second = announce_learner(c, "b")
        second.flags.append("--initial-cluster=a=http://10.0.0.9:2380,b=" + second.peer)
        c.gone.append(second)
        second.start()
        equal(1, second.proc.wait(testlib.PATIENCE))
        c.type("bin/etcdctl put k v", "bin/etcdctl get k")

        second.flags.pop()
        start_new(c, second)
        promote(c, "b")
        check_recovery(c)


def force_new_cluster(c, survivor):
    """The member's flags change only as the steps say."""
    status = LOST_MAJORITY.code("endpoint status")
    for step in LOST_MAJORITY.steps():
        if status in step:
            until(lambda: c.type(status).split(", ")[4] == "true")
        if re.search(r"Stop all members|Then stop it", step):
            survivor.stop()
        if added := re.search(r"its usual flags and `(.*?)`", step):
            survivor.flags.append(added[1])
        if removed := re.search(r"Remove `(.*?)` from its settings", step):
            survivor.flags.remove(removed[1])
        if re.search(r"Start one|start it again", step):
            survivor.start()
        if "(#grow-from-one-member)" in step:
            survivor.put("alone", "yes")
            grow(c, survivor.peer)
    equal(3, len(c.members))
    assert "--force-new-cluster is ignored" not in survivor.log()


def lose_majority(c):
    """Returns: the remaining member."""
    c.start()
    survivor, *lost = c.members
    for member in lost:
        lose(c, member)
    return survivor


def test_a_lost_majority_is_replaced():
    with TypedCluster() as c:
        force_new_cluster(c, lose_majority(c))
        check_recovery(c)


def test_a_lost_majority_is_replaced_at_a_new_address():
    with TypedCluster() as c:
        survivor = lose_majority(c)
        move(survivor, "http://10.0.0.9:2380")
        force_new_cluster(c, survivor)
        check_recovery(c)


def test_a_new_cluster_is_forced_in_a_configuration_file():
    with TypedCluster() as c:
        survivor = lose_majority(c)
        survivor.stop()
        file = survivor.machine / "etcd.yml"
        file.write_text(CONFIGURATION)
        survivor.flags += ["--config-file=etcd.yml", "--force-new-cluster"]
        survivor.start()
        advice = until(lambda: re.search(r'"warn".*put `(.*?)` into etcd.yml', survivor.log()))[1]
        equal(LOST_MAJORITY.code("force-new-cluster:"), advice)
        survivor.stop()

        file.write_text(CONFIGURATION + advice)
        survivor.start()
        survivor.put("alone", "yes")
        survivor.stop()
        equal(1, survivor.log().count("are ignored with a configuration file"))

        file.write_text(CONFIGURATION)
        survivor.flags.pop()
        survivor.start()
        check_recovery(c)


def test_a_removed_member_ends_too_early():
    """The last voter has the removal in its log, and can't learn whether it is committed."""
    with TypedCluster("--strict-reconfig-check=false") as c:
        c.let_disks_hang()
        c.start()
        last, removed, third = c.members
        c.make_lead(last)
        remove_member(c, third)
        last.put("two voters", "yes")
        (removed.machine / "hangs").touch()
        c.attempt(removal_of(c, removed))
        until(lambda: "WRITES HANG" in last.http("/health")[1])

        warning, restart = REMOVED_MEMBER.steps()
        assert "removed member is stopped for good" in warning, warning
        lose(c, removed)
        assert restart.startswith("Restart the last voter."), restart
        last.stop()
        last.start()
        until(lambda: REMOVED_MEMBER.code("--force-new-cluster") in last.log())
        force_new_cluster(c, last)
        check_recovery(c)


def test_a_backup_is_restored():
    with TypedCluster() as c:
        c.start()
        c.type(*BACKUP.block("snapshot save"))
        c.members[0].put("after the backup", "lost")
        for member in c.members:
            member.stop()
        for member in c.members:
            shutil.copy(Path(c.dir, "backup.db"), member.machine)
            member.run(" && ".join(BACKUP.block("snapshot restore")))
        for member in c.members:
            member.start()
        check_recovery(c)
        equal(None, c.members[0].get("after the backup"))


if __name__ == "__main__":
    try:
        enter_own_network()
    except OSError as e:
        testlib.main(globals(), skip_reason=f"cannot create a network namespace ({e})")
    else:
        testlib.main(globals())
