# SPDX-License-Identifier: Apache-2.0
"""Questions for practice. The teacher's tree computes them once, and a handout has them packed."""

import functools
import gzip
import importlib
import json
from pathlib import Path

from lab.grader.build import write_whole
from lab.questions.question import Question

HERE = Path(__file__).parent
READY_MADE = HERE / "pool.json.gz"  # a handout has this file instead of compute/
SEEDS = range(1, 6)  # of each kind


def packed() -> Path:
    """The file with the questions. The teacher's tree makes it if necessary, or raises ValueError."""
    if not (HERE / "compute/__init__.py").exists():
        return READY_MADE
    compute, versions = (importlib.import_module("lab.questions.compute" + name) for name in ("", ".versions"))
    sources = [*HERE.glob("compute/**/*.py"), *HERE.glob("compute/*.tsv"), HERE / "pool.py", HERE / "question.py"]
    path: Path = versions.folder() / f"pool-{versions.digest(sources)}.json.gz"
    if not path.exists():
        questions = compute.make([(kind, seed) for kind in compute.KINDS for seed in SEEDS])
        write_whole(path, gzip.compress(json.dumps([one.to_json() for one in questions]).encode(), mtime=0))
    return path


@functools.cache
def pool() -> list[Question]:
    """Some questions of each kind; none in a handout that was made without them."""
    path = packed()
    return [Question.from_json(one) for one in json.loads(gzip.decompress(path.read_bytes()))] if path.exists() else []
