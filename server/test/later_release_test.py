#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Our server beside etcd 3.5.16 (Debian 13's), which has the gateway that 3.6 has: HTTP clients and
its etcdctl find the same at both, but for what is named here and in http_table.py.

    later_release_test.py        REAL=/path/of/etcd asks one of that release anew"""

import contextlib
import json
import re

import records
import testlib
from clients import http_table
from clients_test import FIXED_IDS, Differences, as_earlier, compare_by_etcdctl, http_answer
from testlib import OURS, REAL, Server, thorough

RECORDS = testlib.records_of_debian_13(__file__)


def meaning(answer):
    """What a client takes from an answer, whatever the release: a status, and objects without what
    only some have. Parsers say in their own words what is wrong."""
    status, _, text = answer
    objects = []
    for line in as_earlier(text.replace("3.5.16", "3.4.23").replace("3.5.0", "3.4.0")).splitlines():
        try:
            line = json.loads(line)
        except ValueError:  # a number may be masked
            line = re.sub(r"(?<=[,:]) +", "", line)
        if isinstance(line, dict) and "message" in line:
            if re.match(
                "proto:|json:|invalid character|unexpected|illegal base64", line["message"]
            ):
                line["message"] = "malformed"
            line = {name: line[name] for name in ("message", "code") if name in line}
        objects.append(line)
    return [{412: 400}.get(status, status), objects]


def test_http():
    with (
        Server(OURS, FIXED_IDS) as ours,
        Differences() as differences,
        contextlib.ExitStack() as stack,
    ):
        real = stack.enter_context(Server(REAL, FIXED_IDS)) if RECORDS.asks else None
        for i, request in enumerate(http_table.requests()):
            what = "%d: %s %s %s" % (i, request[0], request[1], request[2][:100])
            got = meaning(http_answer(ours, *request))
            if http_table.HANGS_LATER.search(what):
                continue
            want = RECORDS.answer(
                what, lambda request=request: meaning(http_answer(real, *request))
            )
            if not http_table.OTHERWISE_LATER.search(what):
                differences.equal(what, want, records.plain(got))


@thorough("runs a client of others")
def test_etcdctl():
    if not RECORDS.asks:
        print(
            "skip etcdctl %s: it is not here (server/test/fetch_etcd.sh unpacks it)"
            % RECORDS.version
        )
        return
    # the answer about alarms has a header since 3.5
    compare_by_etcdctl((REAL, OURS), but=["alarm list -w json"])


if __name__ == "__main__":
    testlib.main(globals())
