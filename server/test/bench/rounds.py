# SPDX-License-Identifier: Apache-2.0
"""Paired measurements: in a round, each program runs once.

A machine's speed changes from second to second. So a ratio always compares two runs of the same
round, and the result is the median of these ratios."""

import itertools
import statistics
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

BENCHMARK_SECONDS = 60

Metrics = dict[str, float]  # of one run; empty if the run gave no figures
Round = dict[str, Metrics]  # by program
# By metric and program: a summary(). That of "ours" also has "ratios": a summary() by program.
Result = dict[str, dict[str, Any]]


def alternate(
    runs: Mapping[str, Iterator[Metrics]],
    count: int | None,
    clock: Callable[[], float] = time.monotonic,
) -> list[Round]:
    """Runs `count` rounds, or else as many as come closest to BENCHMARK_SECONDS, at least one."""
    orders = itertools.cycle(itertools.permutations(runs))
    rounds: list[Round] = []
    began = clock()
    while len(rounds) != count:
        rounds.append({who: next(runs[who]) for who in next(orders)})
        elapsed = clock() - began
        half_a_round = elapsed / len(rounds) / 2
        if count is None and elapsed + half_a_round >= BENCHMARK_SECONDS:
            break
    return rounds


def summary(values: list[float]) -> dict[str, Any]:
    lower = upper = values[0]
    if len(values) > 1:
        lower, _, upper = statistics.quantiles(values, method="inclusive")
    return {
        "median": statistics.median(values),
        "quartiles": [lower, upper],
        "least": min(values),
        "greatest": max(values),
        "values": values,
    }


def ratios(rounds: Sequence[Round], metric: str, other: str) -> list[float]:
    """Ours divided by the other program's figure, for each round in which that is defined."""
    return [
        runs["ours"][metric] / runs[other][metric]
        for runs in rounds
        if metric in runs["ours"] and runs[other].get(metric)
    ]


def summarise(rounds: Sequence[Round]) -> Result:
    samples: dict[str, dict[str, list[float]]] = {}
    for runs in rounds:
        for who, metrics in runs.items():
            for metric, value in metrics.items():
                by_program = samples.setdefault(metric, {})
                by_program.setdefault(who, []).append(value)

    result: Result = {}
    for metric, by_program in samples.items():
        figures = {who: summary(values) for who, values in by_program.items()}
        if "ours" in figures:
            paired = {who: ratios(rounds, metric, who) for who in figures if who != "ours"}
            figures["ours"]["ratios"] = {who: summary(paired[who]) for who in paired if paired[who]}
        result[metric] = figures
    return result


def number(value: float) -> str:
    """At least three significant digits."""
    return f"{value:,.0f}" if value >= 99.95 else f"{value:#.3g}"


def ratio_cell(ratio: Mapping[str, Any] | None) -> str:
    if not ratio:
        return "-"
    median = number(ratio["median"])
    if len(ratio["values"]) == 1:
        return f"{median} (one pair)"
    lower, upper = map(number, ratio["quartiles"])
    return f"{median} ({lower}-{upper})"


def table(title: str, result: Result, programs: Sequence[str]) -> str:
    others = [who for who in programs if who != "ours"]
    rows = [[title, *programs, *(f"ours / {who}" for who in others)]]
    for metric, figures in result.items():
        our_ratios = figures["ours"]["ratios"] if "ours" in figures else {}
        row = [f"  {metric}"]
        row += [number(figures[who]["median"]) if who in figures else "-" for who in programs]
        row += [ratio_cell(our_ratios.get(who)) for who in others]
        rows.append(row)

    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
