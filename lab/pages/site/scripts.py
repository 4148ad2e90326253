# SPDX-License-Identifier: Apache-2.0
"""Bundles the page's modules and styles with esbuild, because each request costs a round trip.

A first visit loads only main.js and its static imports. Each import() becomes a further file. These
bundles share minified names, so those of two versions must never meet: a file's name has its hash.
All other files keep their names, under which an open tab finds them after an update."""

import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from lab.pages.site import packages

# Each thread gets one file. It is not minified, because the page shows a thread's errors.
THREADS = ("worker.js", "nodes_worker.js", "runner_worker.js")
STYLES = ("page.css", "run_timeline.css")
# Tools read courses.js, and sw.js checks offline.js by its name. Neither imports anything.
UNBUNDLED = ("courses.js", "offline.js")
KIT = "editor_kit.js"
KIT_LOADER = "load_kit.js"
EXTERNAL = (*UNBUNDLED, KIT_LOADER, "editor.js", "clang/clang.js", "python/pyodide.js")


def esbuild(folder: Path, *arguments: str) -> dict[str, bytes]:
    """Bundles files of a folder. Returns the bundles by their names."""
    program = str(Path(packages.PACKAGES, "esbuild/bin/esbuild"))
    options = ["--bundle", "--format=esm", "--charset=utf8"]
    # A pattern leaves the import as it is written. A path would be made relative to the output.
    options += [f"--external:*./{name}" for name in EXTERNAL if name not in arguments]
    with tempfile.TemporaryDirectory(dir=folder) as out:
        packages.run(program, *arguments, *options, f"--outdir={out}", cwd=folder)
        return {path.name: path.read_bytes() for path in sorted(Path(out).iterdir())}


def editor_module(kit: bytes) -> bytes:
    """The text of editor.js, which has the same exports as this editor_kit.js."""
    lists = re.findall(r"^export \{(.*?)\}", kit.decode(), re.M | re.S)
    names = ", ".join(re.findall(r"\w+", " ".join(lists)))
    text = f'import {{ kit }} from "./{KIT_LOADER}";\nexport const {{ {names} }} = await kit;\n'
    return text.encode()


def bundled(sources: dict[str, bytes]) -> Iterator[tuple[str, bytes, bool]]:
    """Takes the page's files by their names, and yields as build.files()."""
    # esbuild looks for CodeMirror in the folders above the sources.
    with tempfile.TemporaryDirectory(dir=packages.NPM) as scratch:
        folder = Path(scratch)
        for name, data in sources.items():
            (folder / name).parent.mkdir(exist_ok=True)
            (folder / name).write_bytes(data)

        made = esbuild(folder, "main.js", "--minify", "--splitting", "--entry-names=[name]-[hash]")
        (main,) = (name for name in made if name.startswith("main-"))
        made |= esbuild(folder, *THREADS)
        made |= esbuild(folder, *STYLES, "--minify-whitespace")
        made |= esbuild(folder, KIT, KIT_LOADER, "--minify")

    made |= {name: sources[name] for name in UNBUNDLED}
    made["editor.js"] = editor_module(sources[KIT])
    made["index.html"] = sources["index.html"].replace(b'"main.js"', f'"{main}"'.encode())
    for name, data in made.items():
        yield name, data, name == KIT
