# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: test_the_page_of_etcd test_the_page_of_raftstore
# needs: bin/raftstore
# exclusive: pages
# reads: pages
"""The page /lab of each server starts in a real browser, and shows the server's state."""

from server.raftstore.raftstore_test import Cluster, page
from server.test.browser_testing import in_browser
from server.test.testlib import Server, main, until


@in_browser
def test_the_page_of_etcd(tab):
    with Server(args=["--lab-page"]) as server:
        tab.call("goto", server.url + "/lab")
        tab.wait_for("h2", "^default leads$")


@in_browser
def test_the_page_of_raftstore(tab):
    with Cluster("--initial-ranges=3", "--election-timeout=1000") as cluster:
        until(lambda: page(cluster, "a", "/nodes"))
        tab.call("goto", cluster.url("a", "/lab"))
        tab.wait_for("h2", "^3 ranges on 3 nodes$")


if __name__ == "__main__":
    main(globals())
