# SPDX-License-Identifier: Apache-2.0
"""RaftLab's version, as .make/version.sh prints it. A cache key must not contain it, because each
commit changes it."""

import functools
import subprocess

from lab.base.description import TOP


@functools.cache
def version() -> str:
    """Such as "1.2.3 (0123abcd)", or only the number if the commit is not known."""
    return subprocess.check_output(["sh", ".make/version.sh"], cwd=TOP, text=True).strip()


def page_with_version(page: bytes) -> bytes:
    """Adds the tag that versionLabel() in lab/pages/parts/widgets.js reads."""
    tag = f'<meta name="generator" content="RaftLab {version()}">\n'
    return page.replace(b"</head>", tag.encode() + b"</head>", 1)
