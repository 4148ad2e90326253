# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
"""The content of a student's file decides, and never its date."""

from lab.base import suite
from lab.courses.figure2.dates_testing import Dates


class InStore(Dates):
    start = ("store",)

    def test_both_files(self):
        self.check("store.c", "store/store.c", "TestClerk SEED=1 CFLAGS=-O0")
        self.check("figure2.c", "figure2/figure2.c", "TestClerk SEED=1 CFLAGS=-O0")


if __name__ == "__main__":
    suite.main()
