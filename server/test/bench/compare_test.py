# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""How benchmarks are selected, paired and summarised. No test depends on a speed."""

import argparse
import contextlib
import io
import itertools
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from lab.base import suite
from server.test.bench import compare
from server.test.bench.rounds import alternate, summarise, summary, table
from server.test.testlib import OURS

PROGRAMS = {"etcd": "E", "ours": "O"}


class Scripted(compare.Load):
    """Benchmarks that only record their steps."""

    def __init__(self):
        super().__init__("", "")
        self.steps = []

    @contextlib.contextmanager
    def started(self, _name, program, /):
        self.steps.append(f"+{program}")
        try:
            yield program
        finally:
            self.steps.append(f"-{program}")

    def bench_short(self, program):
        for n in itertools.count():
            self.steps.append(program)
            yield {"n": n}

    def bench_long(self, program):
        self.steps.append(program)
        return {"n": 1}

    def bench_overloaded(self, _program):
        yield {"n": 1}
        raise compare.Overloaded

    def bench_interrupted(self, _program):
        yield {"n": 1}
        raise InterruptedError


def result_of(ours, etcd):
    def metrics(value):
        return {} if value is None else {"n": value}

    pairs = zip(ours, etcd, strict=True)
    return summarise([{"ours": metrics(a), "etcd": metrics(b)} for a, b in pairs])


class Selection(unittest.TestCase):
    def test_an_exact_name_selects_only_itself(self):
        names = ["put_1", "put_64", "json_put_64"]
        self.assertEqual(compare.select(names, ["put_64"]), ["put_64"])
        self.assertEqual(compare.select(names, ["64", "json"]), ["put_64", "json_put_64"])
        self.assertEqual(compare.select(names, []), names)

    def test_bad_arguments_get_advice(self):
        command = [sys.executable, "-B", "-m", "server.test.bench.bench_cluster", "--real=/no/etcd"]
        cases = {"put_1": "REAL=", "put_1 ptu": "Choose from: put_1", "--rounds=0": "at least 1"}
        for words, advice in cases.items():
            done = subprocess.run(
                [*command, *words.split()], capture_output=True, text=True, check=False
            )
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(advice, done.stderr)
            self.assertNotIn("Traceback", done.stderr)


class Pairing(unittest.TestCase):
    def test_short_runs_alternate_after_a_warm_up(self):
        bench = Scripted()
        rounds = bench.measure("short", PROGRAMS, 3)
        self.assertEqual(" ".join(bench.steps), "+E E +O O E O O E E O -O -E")
        self.assertEqual([runs["ours"]["n"] for runs in rounds], [1, 2, 3])

    def test_a_long_run_has_the_machine_to_itself(self):
        bench = Scripted()
        bench.measure("long", PROGRAMS, 2)
        self.assertEqual(" ".join(bench.steps), "+E E -E +O O -O +O O -O +E E -E")

    def test_time_bounds_the_rounds_unless_they_are_given(self):
        runs = {"ours": itertools.repeat({}, 100)}
        for seconds, count, expected in (2, None, 30), (50, None, 1), (500, None, 1), (50, 4, 4):
            clock = itertools.count(1000, seconds).__next__
            self.assertEqual(len(alternate(runs, count, clock)), expected)

    def test_an_overload_costs_one_run(self):
        with contextlib.redirect_stderr(io.StringIO()):
            rounds = Scripted().measure("overloaded", PROGRAMS, 2)
        self.assertEqual([runs["ours"] for runs in rounds], [{}, {"n": 1}])

    def test_an_interruption_keeps_results_and_stops_servers(self):
        bench = Scripted()
        output = io.StringIO()
        with tempfile.TemporaryDirectory() as folder:
            args = argparse.Namespace(rounds=3, json=Path(folder, "json"))
            with contextlib.redirect_stdout(output), self.assertRaises(InterruptedError):
                compare.report(bench, ["short", "interrupted"], PROGRAMS, args)
            saved = json.loads(args.json.read_bytes())
        self.assertIn("short, 3 rounds", output.getvalue())
        self.assertEqual(bench.steps[-2:], ["-E", "-O"])
        released = {"median": 2, "least": 1, "greatest": 3, "values": [1, 2, 3]}
        self.assertEqual(saved["short"]["n"]["etcd"], released | {"quartiles": [1.5, 2.5]})


class Figures(unittest.TestCase):
    def test_quartiles(self):
        self.assertEqual(summary([100, 1, 4, 2, 3])["quartiles"], [2, 4])
        self.assertEqual(summary([1, 5])["quartiles"], [2, 4])
        self.assertEqual(summary([7])["quartiles"], [7, 7])

    def test_the_median_of_ratios_is_not_the_ratio_of_medians(self):
        text = table("x", result_of(ours=[30, 200, 4000], etcd=[10, 200, 2000]), list(PROGRAMS))
        self.assertEqual(text.splitlines()[1].split(), ["n", "200", "200", "2.00", "(1.50-2.50)"])

    def test_a_missing_figure_drops_only_its_pair(self):
        result = result_of(ours=[None, 5, 7, 30], etcd=[1, None, 0, 10])
        self.assertIn("3.00 (one pair)", table("x", result, list(PROGRAMS)))

    @mock.patch.object(compare, "PAUSE_SECONDS", 0)
    def test_the_median_cost_includes_rare_commits(self):
        member = mock.Mock()
        member.cpu.return_value = 0
        member.written.side_effect = (run // 5 * 1000 for run in itertools.count())
        bench = Scripted()
        bench.load = lambda *_, **options: {"requests": 100 - options["warmup"]}
        runs = bench.short_runs(member, "put", [member], clients=1)
        self.assertEqual(summary([next(runs)["written"] for _ in range(30)])["median"], 2)

    def test_no_pair_gives_no_ratio(self):
        for result in result_of([1], [None]), result_of([None], [1]), result_of([1], [0]):
            self.assertTrue(table("x", result, list(PROGRAMS)).endswith(" -"))


@suite.thorough("it needs build/load")
class Updates(unittest.TestCase):
    @mock.patch.multiple(compare, RUN_SECONDS=0, PAUSE_SECONDS=0, RUN_MAX_REQUESTS=10)
    def test_each_run_updates_keys_of_its_own(self):
        with tempfile.TemporaryDirectory() as scratch:
            bench = compare.Load(str(compare.ROOT / "build/load"), scratch)
            with bench.started("", OURS) as server:
                runs = bench.short_runs(server, "update", [], clients=1, keys=5)
                next(runs)
                next(runs)
                answer = json.loads(server.wait(compare.COUNT))
        self.assertEqual(int(answer["count"]), 1 + 2 * 5)  # started() puts one key


if __name__ == "__main__":
    suite.main()
