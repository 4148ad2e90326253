# SPDX-License-Identifier: Apache-2.0
"""Writes the site's LICENSES.txt: the full licence texts of all third-party code in the folder."""

import glob
import json
import os
from collections.abc import Iterator
from pathlib import Path

TOP = Path(__file__).absolute().parents[3]
SEPARATOR = "\n\n" + "-" * 80 + "\n\n"
# Texts that the packages only name; these files come with Debian's clang, wasi-libc and Python.
NAMED = {
    "Apache License 2.0, of LLVM and wasi-libc": "/usr/share/common-licenses/Apache-2.0",
    "Exceptions to it, of LLVM": "/usr/share/doc/libclang-rt-*-dev-wasm32/copyright",
    "wasi-libc, with the libraries in it": "/usr/share/doc/wasi-libc/copyright",
    "Mozilla Public License 2.0, of Pyodide": "/usr/share/common-licenses/MPL-2.0",
    "Python Software Foundation License, of CPython": os.path.join(
        os.path.dirname(os.__file__), "LICENSE.txt"
    ),
    "Software that is part of CPython, such as libmpdec": (
        "/usr/share/doc/libpython3*-minimal/copyright"
    ),
    "bzip2, in Pyodide": "/usr/share/doc/libbz2-1.0/copyright",
    "Expat, in Pyodide": "/usr/share/doc/libexpat1/copyright",
    "libffi, in Pyodide": "/usr/share/doc/libffi8/copyright",
    "liblzma, in Pyodide": "/usr/share/doc/liblzma5/copyright",
    "zlib, in Pyodide": "/usr/share/doc/zlib1g/copyright",
    "Zstandard, in Pyodide": "/usr/share/doc/libzstd1/copyright",
}
# Code that is compiled into the packages, and whose text no Debian package of the site has.
MIT = """MIT License, of Emscripten and HACL* in Pyodide, and of nanotar in @yowasp/clang

Copyright (c) 2010-2014 Emscripten authors
Copyright Joyent, Inc. and other Node contributors
Copyright (c) 2016-2022 INRIA, CMU and Microsoft Corporation
Copyright (c) 2022-2023 HACL* Contributors
Copyright (c) Pooya Parsa

Permission is hereby granted, free of charge, to any person obtaining a copy of this software
and associated documentation files (the "Software"), to deal in the Software without
restriction, including without limitation the rights to use, copy, modify, merge, publish,
distribute, sublicense, and/or sell copies of the Software, and to permit persons to whom the
Software is furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all copies or
substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING
BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND
NONINFRINGEMENT. IN NO EVENT SHALL THE AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM,
DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE."""
ISC = """Copyright {author}

Permission to use, copy, modify, and/or distribute this software for any purpose with or without
fee is hereby granted, provided that the above copyright notice and this permission notice
appear in all copies.

THE SOFTWARE IS PROVIDED "AS IS" AND THE AUTHOR DISCLAIMS ALL WARRANTIES WITH REGARD TO THIS
SOFTWARE INCLUDING ALL IMPLIED WARRANTIES OF MERCHANTABILITY AND FITNESS. IN NO EVENT SHALL THE
AUTHOR BE LIABLE FOR ANY SPECIAL, DIRECT, INDIRECT, OR CONSEQUENTIAL DAMAGES OR ANY DAMAGES
WHATSOEVER RESULTING FROM LOSS OF USE, DATA OR PROFITS, WHETHER IN AN ACTION OF CONTRACT,
NEGLIGENCE OR OTHER TORTIOUS ACTION, ARISING OUT OF OR IN CONNECTION WITH THE USE OR PERFORMANCE
OF THIS SOFTWARE."""


def read(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


def of_package(folder: str, names: list[str]) -> Iterator[str]:
    """A package's name, version and licence, and the text if the package has it."""
    package = json.loads(read(os.path.join(folder, "package.json")))
    if "version" not in package:
        return

    licence = package.get("license", "")
    files = sorted(name for name in names if name.startswith("LICENSE"))
    texts = [read(os.path.join(folder, name)) for name in files]
    if not texts and licence == "ISC":
        texts = [ISC.format(author=package["author"])]
    heading = f"{package['name']} {package['version']}, {licence}"
    yield "\n\n".join([heading, *texts])


def licences(packages: str) -> bytes:
    """packages: the folder in which npm has put them. OSError names a text that is missing."""
    parts = [read(os.path.join(TOP, "NOTICE"))]
    locked = json.loads(read(str(Path(__file__).with_name("package-lock.json"))))["packages"]
    build_tools = tuple(path for path, package in locked.items() if package.get("dev"))
    for folder, _, names in sorted(os.walk(packages)):
        is_build_tool = folder.endswith(build_tools) or "@types" in folder
        if "package.json" in names and not is_build_tool:
            parts += of_package(folder, names)
    for name, pattern in NAMED.items():
        text = read(max(glob.glob(pattern), default=pattern))
        parts.append(f"{name}\n\n{text}")
    return SEPARATOR.join([*parts, MIT]).encode()
