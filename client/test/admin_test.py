#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""bin/etcdctl beside the real one: leases, users, roles, members, alarms.

    BIN_DIR=build/bin client/test/admin_test.py [-v] [PART]
"""
import os
import re
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import beside

FORMATS = ("simple", "json", "fields", "protobuf", "table")


def no_ids(out):
    """Lease ids are drawn at random, and some seconds of 9000 are gone."""
    out = re.sub(rb"\b8[0-9]{3}(?=\b|s)", b"8xxx", out)
    out = re.sub(rb"(\"ID\" ?: ?|\"id\":|Lease\" : |\"lease\":)[0-9]{12,}", rb"\1LEASE", out)
    return re.sub(rb"\b[0-9a-f]{12,16}\b", b"LEASE", out)


def leases(p):
    """Each line for both; LEASE stands for the lease granted before."""
    def row(args, lease=None):
        started = []
        for k, (binary, server) in enumerate(p.sides):
            words = [lease[k] if a == "LEASE" else a for a in args.split()]
            started.append(beside.Started(binary, ["--endpoints=" + server.ep] + beside.NO_HURRY + words))
        got = [s.result() for s in started]
        masked = [(code, no_ids(out), no_ids(err)) for code, out, err in got]
        beside.compare("lease: " + args, *(masked if lease or "grant" in args or "list" in args else got), ports=p.ports)
        return [out.split()[1].decode() for _, out, _ in got] if args == "lease grant 9000" else None

    for args in ("lease grant", "lease grant x", "lease grant 5 6", "lease grant -5",
                 "lease grant 99999999999999999999", "lease grant 9000000001", "lease revoke",
                 "lease revoke xyz", "lease revoke 77", "lease timetolive", "lease timetolive 7x",
                 "lease timetolive 77", "lease list", "lease keep-alive", "lease keep-alive z",
                 "lease keep-alive 77", "lease keep-alive --once 77", "lease nonsense",
                 "lease grant 0"): # it lives two seconds, so it comes last
        row(args)
    for w in FORMATS:
        row("lease grant 500 -w " + w)
        lease = row("lease grant 9000")
        row("put k1 v --lease=LEASE", lease)
        row("put k2 v --lease=LEASE", lease)
        row("get k1 -w " + w if w not in ("protobuf",) else "get k1", lease)
        row("lease timetolive LEASE -w " + w, lease)
        row("lease timetolive LEASE --keys -w " + w, lease)
        row("lease keep-alive --once LEASE -w " + w, lease)
        row("lease revoke LEASE -w " + w, lease)
        row("lease timetolive LEASE -w " + w, lease)
        row("get k1")


@beside.slow
def users(p):
    row = p.row
    for args in ("user add", "user add :x", "user delete", "user get", "user list x", "user passwd",
                 "user grant-role a", "user revoke-role a", "role add", "role delete", "role get",
                 "role list x", "role grant-permission a read", "role grant-permission a reed k",
                 "role revoke-permission a", "role revoke-permission a b c d", "auth enable x", "auth disable x", "auth enable",
                 "auth", "user", "role", "user get none", "role get none", "user delete none",
                 "user grant-role a b", "role grant-permission none read k", "alarm list x",
                 "alarm disarm x", "alarm list", "alarm disarm", "move-leader", "move-leader xyz",
                 "move-leader 1", "member add", "member add a", "member add a http://b",
                 "member add a --peer-urls=", "member add a --peer-urls=b:1",
                 "member add a --peer-urls=http://b:1,http://b --learner",
                 "member update 1 --peer-urls=http://b:1/c", "member remove", "member remove x", "member remove 1",
                 "member update", "member update 1", "member update 1 --peer-urls=http://1.2.3.4:5",
                 "member promote", "member promote zz", "member promote 1"):
        row(args)
    row("user add quiet --interactive=false", stdin=b"pass word\n")
    row("user passwd quiet --interactive=false", stdin=b"other\n")
    row("user add flag --new-user-password x")
    row("user add none --no-password")
    row("user add none:x")
    for stdin in (b"", b"\n", b"a\nb\n", b"a\na\n"):
        row("user add asked", stdin=stdin, streams="o")
    row("user passwd asked", stdin=b"b\nb\n", streams="o")
    for w in FORMATS:
        role = "r" + w
        for args in ("user add u%s:pw" % w, "role add " + role, "user grant-role u%s %s" % (w, role),
                     "role grant-permission %s read a" % role,
                     "role grant-permission %s readwrite b c" % role,
                     "role grant-permission %s write --prefix d" % role,
                     "role grant-permission %s READ --from-key e" % role,
                     "role grant-permission %s read --from-key --prefix e" % role,
                     "role grant-permission %s read a b --prefix" % role,
                     "role get " + role, "role list", "user list", "user get u" + w,
                     "user get --detail u" + w, "role revoke-permission %s a" % role,
                     "role revoke-permission %s b c" % role,
                     "role revoke-permission %s d --prefix" % role,
                     "role revoke-permission %s e --from-key" % role,
                     "role revoke-permission %s nothing" % role, "role get " + role,
                     "user revoke-role u%s %s" % (w, role), "user delete u" + w,
                     "role delete " + role, *{"fields": ["role list"], "json": [], "protobuf": []}.get(w, ["alarm list"]),
                     "member list"):
            row(args.split() + ["-w", w])
    row(["role", "add", "all"])
    row(["role", "grant-permission", "all", "read", "", "--prefix"])
    row(["role", "get", "all"])


def auth(p):
    row = p.row
    row("user add root:root")
    row("auth enable")
    row("get a")
    for user in ("--user=root:root", "--user=root --password=root", "--user=root:wrong",
                 "--user=nobody:x", "--user=root --password="):
        row(user + " get a", stdin=b"root\n", streams="o")
        row(user + " endpoint health", stdin=b"root\n", took=True, streams="o")
    row("put a b", env={"ETCDCTL_USER": "root:root"})
    row("--user=root:root user add little:l")
    row("--user=root:root role add r")
    row("--user=root:root role grant-permission r read k")
    row("--user=root:root user grant-role little r")
    for args in ("get k", "get a", "put k v", "user list", "role list", "endpoint health"):
        row("--user=little:l " + args, took="health" in args)
    row("--user=root:root auth disable")
    row("--user=root:root get a")


if __name__ == "__main__":
    beside.main((leases, users, auth))
