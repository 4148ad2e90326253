# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Servers that run with unusual settings. config_test.c tests how the values are read."""

import json

from server.test import testlib
from server.test.testlib import Server, equal, free_port, until

FOREIGN_FILES = "files that do not belong to a server"


def test_odd_settings_start_a_server_on_its_old_data():
    versions = "v3.6", "3", "auto", "v2.3", "4.0"
    with Server() as s:
        for flag in (
            *("--max-cluster-version=" + version for version in versions),
            "--snapshot-catchup-entries=0",
            "--watch-progress-notify-interval=0",
            "--watch-progress-notify-interval=-1s",
            "--peer-client-cert-auth",
        ):
            s.stop()
            s.args = [flag]
            s.start()
            equal(200, s.put("k", flag)[0], flag)
        assert "--max-cluster-version=auto is ignored" in s.log_text()
        assert "scheme is HTTP while --peer-client-cert-auth is enabled" in s.log_text()


def test_a_version_with_a_v_limits_the_cluster():
    with Server(args=["--max-cluster-version=v3.4"]) as s:

        def cluster_version():
            version = json.loads(s.http("GET", "/version")[2])["etcdcluster"]
            return version not in ("not_decided", "3.0.0") and version

        equal("3.4.0", until(cluster_version))


def test_the_servers_own_certificate_is_no_foreign_file():
    metrics = f"--listen-metrics-urls=https://127.0.0.1:{free_port()}"
    with Server(args=["--auto-tls", metrics]) as s:
        assert FOREIGN_FILES not in s.log_text()


if __name__ == "__main__":
    testlib.main(globals())
