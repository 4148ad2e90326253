# SPDX-License-Identifier: Apache-2.0
"""Compares our server with etcd 3.5.16 (Debian 13's), which has the same gateway as 3.6. HTTP
clients and etcdctl get the same answers, except for those named here and in http_table.py.

    python3 -B -m server.test.api.later_release_test [NAME...]

REAL=/path/of/etcd asks one of that release anew"""

import contextlib
import functools
import json
import re

from server.test import records, testlib
from server.test.clients import http_table
from server.test.clients_test import (
    FIXED_IDS,
    Differences,
    as_earlier,
    compare_by_etcdctl,
    http_answer,
)
from server.test.testlib import OURS, REAL, Server, thorough

RECORDS = testlib.records_of_debian_13(__file__)
PARSER_ERROR = re.compile("proto:|json:|invalid character|unexpected|illegal base64")


def normalize_line(line):
    try:
        value = json.loads(line)
    except ValueError:  # a number may be masked
        return re.sub(r"(?<=[,:]) +", "", line)

    is_error = isinstance(value, dict) and "message" in value
    if not is_error:
        return value
    if PARSER_ERROR.match(value["message"]):  # each parser has its own wording
        value["message"] = "malformed"
    return {name: value[name] for name in ("message", "code") if name in value}


def normalized_answer(server, request):
    """The status and the objects of the answer, without the details that vary by release."""
    status, _, text = http_answer(server, *request)
    if status == 412:
        status = 400
    text = as_earlier(text.replace("3.5.16", "3.4.23").replace("3.5.0", "3.4.0"))
    return [status, [normalize_line(line) for line in text.splitlines()]]


def test_http():
    with (
        Server(OURS, [*FIXED_IDS, "--cors=*"]) as ours,
        Differences() as differences,
        contextlib.ExitStack() as stack,
    ):
        real = stack.enter_context(Server(REAL, FIXED_IDS)) if RECORDS.asks else None
        for i, request in enumerate(http_table.requests()):
            method, path, body = request[:3]
            what = f"{i}: {method} {path} {body[:100]}"
            got = normalized_answer(ours, request)
            if http_table.HANGS_LATER.search(what):
                continue
            want = RECORDS.answer(what, functools.partial(normalized_answer, real, request))
            if not http_table.OTHERWISE_LATER.search(what):
                differences.equal(what, want, records.plain(got))


@thorough("runs a client of others")
def test_etcdctl():
    if not RECORDS.asks:
        testlib.skip(
            f"there is no etcdctl {RECORDS.version} here (server/test/fetch_etcd.sh unpacks one)"
        )
    # the answer about alarms has a header since 3.5
    compare_by_etcdctl((REAL, OURS), but=["alarm list -w json"])


if __name__ == "__main__":
    testlib.main(globals())
