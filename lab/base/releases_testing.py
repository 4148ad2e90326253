# SPDX-License-Identifier: Apache-2.0
"""The commits of RaftLab's releases, for tests that keep the promises to their users."""

from lab.base import suite
from lab.base.git import Repository, git

RELEASES = (
    *("dd2dec9", "c205191b", "a64a98c7", "284f0893"),
    *("532208c0", "79de485f", "ade2e8b2", "bf7d0cc9", "cfabe9c7", "3bc64307", "35dab5b7"),
    *("6d95a4c2", "692c1fbb", "339905d5", "2b6b3709", "e28cef9a"),
)
LAST_RELEASE = RELEASES[-1]


def repository_with(commit: str) -> Repository:
    """Skips the test in a shallow clone, or in a tree without git."""
    if git("cat-file", "-e", commit + "^{commit}").returncode:
        suite.skip(f"git's history here lacks the release {commit}")
    return Repository(suite.TOP)
