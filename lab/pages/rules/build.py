# SPDX-License-Identifier: Apache-2.0
"""Builds the gallery of rules as one file: python3 -B -m lab.pages.rules.build OUT.html (`make
site` includes it).

Each rule's schedule is played twice: by Raft with the rule's mistake, and by the right Raft. The
page gets only the two recordings, so it needs no compiler and contains no solution."""

import hashlib
import json
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from lab.grader.build import write_whole
from lab.grader.reference import Reference
from lab.mutants.mistakes import RAFT_C, Mistake
from lab.pages import bundle
from lab.pages.playground.build import in_script
from lab.pages.rules.harm import Json, harms
from lab.pages.rules.rule import GROUPS, STEP_TICKS, Rule
from lab.toolchain import components, native, simulator

HERE = Path(__file__).parent
CACHE = native.BUILT / "site" / "rules.json"


class Recorders:
    """Links record.c to versions of Raft, in a scratch folder."""

    def __init__(self, scratch: Path) -> None:
        # even if the tree's raft.c has empty blanks
        self.scratch = scratch
        self.source = Reference.load().solved()
        simulator.build()
        self.main = self._compile("record.c", (HERE / "record.c").read_text(encoding="utf-8"))
        self.right = {RAFT_C: self._compile("raft.c", self.source)}

    def _compile(self, name: str, text: str) -> Path:
        (self.scratch / name).write_text(text, encoding="utf-8")
        return native.compile_file(self.scratch / name, "-Iraft")

    def link(self, mistake: str = "") -> Path:
        """The recorder with this mistake, or without any."""
        program = self.scratch / (mistake or "right")
        own = Mistake(mistake, self.source).compile(program.with_suffix(".c")) if mistake else {}
        native.cc(
            "-fno-lto",
            "-Wl,-S,--wrap=sim_fail",
            "-o",
            program,
            self.main,
            *(simulator.library() | self.right | own).values(),
            *(native.BUILT / name for name in simulator.ARCHIVES),
        )
        return program


def for_page(event: Json, tick: int) -> Json:
    """An event without raft's log lines, and with its step in place of its time
    (page/timing.js)."""
    step, later = divmod(event["t"], STEP_TICKS * tick)
    kept = {key: event[key] for key in ("n", "k", "m", "p", "s") if key in event}
    return kept | {"step": step} | ({"unseen": True} if step and later else {})


def record(rule: Rule, switch: str, program: Path) -> Json:
    """Plays a rule's run for the page. Raises ValueError unless the run does what the page says
    about it."""
    where = f"lab/pages/rules/runs/{rule.name}.sim, with the rule {switch}"
    done = native.run(program, stdin=rule.schedule(), seconds=10)
    if done.returncode:
        raise ValueError(f"{where}: {done.stdout.strip()}")
    lines = done.stdout.splitlines()
    begin = next(n for n, line in enumerate(lines) if line.startswith("{"))
    broken = set(lines[:begin])
    run = json.loads("".join(lines[begin:]))
    found = list(harms(run))
    harm = next((one for one in found if one["kind"] == rule.head["harm"]), None)
    if switch == "on" and (broken or found):
        raise ValueError(f"{where}: the run must end well, but has {sorted(broken)} and {found}")
    if switch == "off" and not (rule.promise in broken and harm):
        raise ValueError(
            f"{where}: the run must break {rule.promise} and end with the harm {rule.head['harm']}, "
            f"but has {sorted(broken)} and {found}"
        )
    return {
        "events": [for_page(event, run["tick"]) for event in run["events"]],
        "messages": run["messages"],
        "ops": run["ops"],
        "harm": harm,
        "captions": rule.captions(switch),
    }


def described(rule: Rule, group: str) -> Json:
    head = rule.head
    return {
        "name": rule.name,
        "group": group,
        "title": head.texts("title"),
        "rule": head.texts("rule"),
        "section": head["section"],
        "figure": head.get("figure"),
        "promise": rule.promise,
    }


def recorded() -> list[Json]:
    """All rules with their recordings. They are made again only if a source has changed."""
    rules = [(Rule(name), group) for group, names in GROUPS.items() for name in names]
    source = Reference.load().solved()
    wrong_texts = [Mistake(rule.head["mistake"], source).text for rule, _ in rules]
    digest = hashlib.sha256("".join([source, *wrong_texts]).encode())
    sources = [
        native.TOP / name for part in ("libraft", "libsim") for name in components.sources(part)
    ]
    for path in (
        *sources,
        *sorted([*HERE.glob("*.py"), *HERE.glob("*.c"), *HERE.glob("runs/*.sim")]),
    ):
        digest.update(path.read_bytes())
    if CACHE.exists() and (old := json.loads(CACHE.read_bytes()))["digest"] == digest.hexdigest():
        return list(old["rules"])
    with (
        tempfile.TemporaryDirectory(prefix="raftlab-rules.") as scratch,
        ThreadPoolExecutor(native.jobs()) as pool,
    ):
        right, *wrong = pool.map(
            Recorders(Path(scratch)).link, ["", *(rule.head["mistake"] for rule, _ in rules)]
        )
        made = [
            described(rule, group)
            | {"off": record(rule, "off", program), "on": record(rule, "on", right)}
            for (rule, group), program in zip(rules, wrong)
        ]
    write_whole(CACHE, json.dumps({"digest": digest.hexdigest(), "rules": made}).encode())
    return made


def page() -> bytes:
    """The whole page. Raises ValueError with the reason if it can't be made."""
    folder = str(HERE / "page")
    try:
        style = "\n".join(
            bundle.read(name, folder) for name in (*bundle.SHARED_STYLES, "logs.css", "rules.css")
        )
        return str(
            bundle.fill(
                bundle.read("page.html", folder),
                style,
                bundle.script(folder),
                RULES=in_script(recorded()),
            )
        ).encode()
    except (native.NotBuilt, bundle.Broken) as error:
        raise ValueError(f"the gallery of rules: {error}") from None


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    try:
        Path(sys.argv[1]).write_bytes(page())
    except (OSError, ValueError) as failure:
        sys.exit(f"rules: {failure}")
