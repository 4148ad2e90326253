# SPDX-License-Identifier: Apache-2.0
"""Completes the site's HTML files: the tags for a link's preview, the project's address, and a
stamp.

    make site SITE_URL=https://example.org/raftlab/ PROJECT_URL=https://example.org/raftlab.git

Hosts change HTML, so its hash proves nothing. The service worker (sw.js) recognises a page by its
stamp, and has its own copy of index.html for a host that removes the stamp."""

import hashlib
import html
import json
import os
import re
from pathlib import Path
from urllib.parse import urlsplit

from lab.base.version import page_with_version
from lab.pages.playground.build import PREVIEW

PICTURE = "preview.png"  # in the site; only the servers of forums fetch it
PICTURE_TEXT = "Five Raft nodes and their logs. The leader sends a new entry to the followers."
STAMP = re.compile(rb"raftlab-page-[0-9a-f]{16}")


def is_plain_address(value: str) -> bool:
    """Whether a text is an http or https address without spaces or a password."""
    if not value.isprintable() or re.search(r"[\s\\]", value):
        return False
    try:
        parts = urlsplit(value)
        port = parts.port
    except ValueError:
        return False
    if parts.scheme not in ("http", "https") or not parts.hostname:
        return False
    return port != 0 and "@" not in parts.netloc


def address(setting: str) -> str:
    """The address in a setting of make, or "". Raises ValueError unless it is a plain address."""
    value = os.environ.get(setting, "").strip()
    if value and not is_plain_address(value):
        raise ValueError(
            f"{setting} must be an address such as https://example.org/raftlab/, "
            f"without spaces or a password; it is {value!r}"
        )
    return value


def site_address() -> str:
    """The address of the site's folder, with a final slash, or ""."""
    value = address("SITE_URL")
    if "?" in value or "#" in value:
        raise ValueError(
            f"SITE_URL must be the address of the site's folder, without ? or #; it is {value!r}"
        )
    if not value:
        return ""
    return value.removesuffix("/index.html").rstrip("/") + "/"


def check_settings() -> None:
    """Raises ValueError if a setting is wrong."""
    site_address()
    address("PROJECT_URL")


def tags(page: str) -> bytes:
    """The tags of a page that depend on the settings."""
    folder = site_address()
    picture = folder + PICTURE
    url = folder + page.removesuffix("index.html") if folder else ""
    found = [
        ("property", "og:url", url),
        ("property", "og:image", picture),
        ("property", "og:image:alt", PICTURE_TEXT),
        ("name", "twitter:image", picture),
        ("name", "project", address("PROJECT_URL")),
    ]
    return "".join(
        f'<meta {key}="{name}" content="{html.escape(value)}">\n'
        for key, name, value in found
        if value
    ).encode()


def completed(name: str, data: bytes) -> bytes:
    """A file of the site, with the tags and the stamp if it is a page."""
    if not name.endswith(".html"):
        return data
    data = data.replace(b"</head>", tags(name) + b"</head>", 1)
    data = page_with_version(data)
    digest = hashlib.sha256(data).hexdigest()[:16]
    stamp = f'<template id="raftlab-page-{digest}"></template>\n'.encode()
    before, end, after = data.rpartition(b"</body>")
    return before + stamp + end + after if end else data


def with_pages(worker: bytes, site: dict[str, bytes]) -> dict[str, bytes]:
    """The picture, and sw.js with the pages' stamps and index.html in it."""
    stamps = {
        name: b"".join(STAMP.findall(data)).decode()
        for name, data in site.items()
        if name.endswith(".html")
    }
    pages = {"stamps": stamps, "indexText": site.get("index.html", b"").decode()}
    picture = {PICTURE: Path(PREVIEW).read_bytes()} if any(stamps.values()) else {}
    return picture | {"sw.js": worker.replace(b'"@PAGES@"', json.dumps(pages).encode())}
