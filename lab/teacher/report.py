# SPDX-License-Identifier: Apache-2.0
"""The base class of the reports of all formats."""


class Report:
    """Writes verdicts to a text file. `files` are the expected file names, from which a table computes its width."""

    def __init__(self, out, table, lang, files=()):
        self.out = out
        self.table = table
        self.lang = lang
        self.files = files

    def begin(self):
        """Before the first verdict."""

    def add(self, verdict):
        raise NotImplementedError

    def end(self):
        """After the last."""

    def write(self, text):
        """Writes and flushes, so that a reader sees each verdict at once."""
        self.out.write(text)
        self.out.flush()
