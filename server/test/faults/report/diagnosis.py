# SPDX-License-Identifier: Apache-2.0
"""Finds the first wrong thing of a run, its member and its time.

One fault breaks many promises. A check reports only what it sees, and may leave out the member and
the times. This file fills them in, and puts causes before their consequences."""

import json
import re
from typing import Iterator

from server.test.faults.check.check_calls import has_written, is_serializable
from server.test.faults.clock import SECOND_US, format_time, now
from server.test.faults.machines.cluster import STUCK_SECONDS, Member
from server.test.faults.machines.simulated_machine import Process, processes_of
from server.test.faults.model.history import Call
from server.test.faults.model.promises import ALIVE, DURABLE, RUNS, SAME, Violation
from server.test.faults.plan.schedule import NAMES
from server.test.faults.trial import Trial

LEAD_US = 200_000  # if a check names only one time, the cause is assumed to be this close
# With these words, a member refuses its own files.
DATA_LOSS = re.compile(r"\b(lost|damaged|missing|corrupt\w*|restore a snapshot)\b", re.IGNORECASE)
NAMED = re.compile(rf"(?:member |'|^)([{NAMES}])\b(?! member)")
MAX_REASON_CHARS = 600


def diagnose(trial: Trial) -> list[Violation]:
    """The trial's violations with their times, the first one first."""
    members = trial.cluster.members
    calls = trial.history.calls
    processes = {name: processes_of(member.host) for name, member in members.items()}

    found: list[Violation] = []
    for violation in trial.violations:
        if violation.promise == RUNS and violation.member in members:
            found += explain_exit(violation, members[violation.member])
        elif violation.promise == ALIVE:
            found.append(explain_hang(violation, calls, list(members)))
        else:
            found.append(with_times(violation, calls, processes.get(violation.member, [])))

    # Any other violation can be the reason for a hang.
    found.sort(key=lambda violation: (violation.promise == ALIVE, violation.at))
    return with_lost_write(found, calls, processes) if found else []


def last_crash(processes: list[Process], at: int) -> Process | None:
    """The last process that had ended by that time, and had a successor by then."""
    started = [process for process in processes if process.started <= at]
    return started[-2] if len(started) > 1 else None


def just_before(at: int) -> int:
    return max(1, at - LEAD_US)


def with_times(violation: Violation, calls: list[Call], processes: list[Process]) -> Violation:
    if violation.since:
        return violation
    if violation.ops:
        op = violation.ops[0]
        return violation._replace(since=op.call, at=violation.at or op.call)
    for call in calls:
        if (call.member, call.ended) == (violation.member, violation.at):
            return violation._replace(since=call.began)

    # Stored data is wrong some time before anybody reads it.
    at = violation.at or max((call.ended for call in calls), default=now())
    if violation.promise in (DURABLE, SAME) or not violation.at:
        crash = last_crash(processes, at)
        if crash:
            what = f"{violation.what}; {describe_crash(violation.member, crash)}"
            return violation._replace(what=what, since=just_before(crash.ended), at=at)
        return violation._replace(since=1, at=at)
    return violation._replace(since=just_before(at))


def describe_crash(name: str, process: Process) -> str:
    return f"member {name} {process.describe_end()} at {format_time(process.ended)}"


# --- exits and hangs ------------------------------------------------------------------------------


def exit_reason(output: str) -> str:
    """The fatal line of a process, or else the text of an assertion or of a sanitizer."""
    for line in output.splitlines():
        try:
            record = json.loads(line)
        except ValueError:
            if re.search(r"\w", line):
                return line
            continue
        if isinstance(record, dict) and record.get("level") in ("fatal", "panic"):
            parts = [str(record[name]) for name in ("caller", "msg", "error") if name in record]
            return ": ".join(parts)
    return ""


def explain_exit(violation: Violation, member: Member) -> Iterator[Violation]:
    """violation.at is the start of the process."""
    processes = processes_of(member.host)
    process = next((each for each in processes if each.started == violation.at), None)
    if not process:
        yield violation._replace(since=violation.at)
        return

    reason = exit_reason(member.output_of(process))[:MAX_REASON_CHARS]
    what = f"{describe_crash(member.name, process)}: {reason or 'its log has no reason'}"

    crash = last_crash(processes, process.started)
    if crash and crash.was_injected() and DATA_LOSS.search(reason):
        loss = f"lost data: {describe_crash(member.name, crash)}, and its files were not whole"
        yield Violation(DURABLE, loss, process.ended, member.name, since=just_before(crash.ended))
    since = max(process.started, just_before(process.ended))
    yield Violation(RUNS, what, process.ended, member.name, since=since)


def explain_hang(violation: Violation, calls: list[Call], names: list[str]) -> Violation:
    """Among the members that the text names, blames the one that has been silent longest."""
    answered = dict.fromkeys(names, 1)
    for call in calls:
        if call.answer and not is_serializable(call):
            answered[call.member] = max(answered.get(call.member, 1), call.ended)

    named = [name for name in NAMED.findall(violation.what) if name in names]
    name = violation.member or min(named or names, key=answered.__getitem__)
    wait_began = max(1, violation.at - STUCK_SECONDS * SECOND_US)
    was_asked = any(call.began > wait_began for call in calls)
    if was_asked and answered[name] < wait_began:
        what = f"{violation.what}; member {name} last answered at {format_time(answered[name])}"
        return violation._replace(what=what, member=name, since=answered[name], at=wait_began)
    return violation._replace(member=name, since=just_before(wait_began), at=wait_began)


# --- lost writes ----------------------------------------------------------------------------------


def find_lost_write(calls: list[Call]) -> tuple[Call, Call] | None:
    """Returns: an acknowledged write, and the first later write that did not build on it."""
    writes = [call for call in calls if call.answer and has_written(call.kind, call.answer)]
    writes.sort(key=lambda call: call.ended)
    highest = 0
    for later in writes:
        if later.revision <= highest:
            for lost in writes:
                if lost.ended < later.began and lost.revision >= later.revision:
                    return lost, later
        highest = max(highest, later.revision)
    return None


def with_lost_write(
    violations: list[Violation], calls: list[Call], processes: dict[str, list[Process]]
) -> list[Violation]:
    """After a loss, a revision has two meanings, and answers before the loss seem wrong, too."""
    found = find_lost_write(calls)
    if not found:
        return violations
    lost, later = found
    what = (
        f"lost data: member {lost.member} acknowledged revision {lost.revision} at "
        f"{format_time(lost.ended)}, and member {later.member} gave a new write "
        f"revision {later.revision} at {format_time(later.ended)}"
    )
    since = lost.began
    crash = last_crash(processes.get(later.member, []), later.ended)
    if crash:
        what += f"; {describe_crash(later.member, crash)}"
        since = min(since, just_before(crash.ended))
    loss = Violation(DURABLE, what, later.ended, later.member, since=since)

    def is_earlier(violation: Violation) -> bool:
        is_exit = violation.promise == RUNS or violation.what.startswith("lost data")
        return violation.promise != ALIVE and violation.at < (loss.at if is_exit else since)

    earlier = [violation for violation in violations if is_earlier(violation)]
    rest = [violation for violation in violations if not is_earlier(violation)]
    return [*earlier, loss, *rest]
