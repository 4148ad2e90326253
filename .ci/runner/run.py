# SPDX-License-Identifier: Apache-2.0
"""Runs suites, from several threads, and shows each failure at once."""

import math
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import IO

from runner import environment
from runner.history import History, Pass, Time
from runner.output import Output
from runner.process import GRACE_SECONDS, Process
from runner.suite import Suite
from runner.summary import NEXT_LINE, Summary

FAILURES_SHOWN = 10


class Run:
    def __init__(
        self, history: History, timeout_seconds: float, downloads: bool, is_strict: bool
    ) -> None:
        self.history = history
        self.timeout_seconds = timeout_seconds
        self.downloads = downloads
        self.is_strict = is_strict
        self.interrupted = threading.Event()
        self.lock = threading.RLock()  # for printing, and for the fields below
        self.last_shown: Suite | None = None
        self.summary = Summary()

    def show_failure(self, suite: Suite, text: str) -> None:
        with self.lock:
            if suite != self.last_shown:
                print(f"--- {suite.name}")
            self.last_shown = suite
            print(text, flush=True)

    def follow(self, suite: Suite, pipe: IO[bytes], output: Output) -> None:
        with pipe, open(suite.log, "wb", buffering=0) as log:
            for data in pipe:
                log.write(data)
                line = data.decode(errors="replace").rstrip("\n")
                output.read(line)
                if output.in_failure:
                    self.show_failure(suite, line)

    def run(self, suite: Suite) -> None:
        if self.interrupted.is_set():
            return
        start = time.monotonic()
        output = Output()
        with environment.for_suite(self.downloads) as env:
            process = Process(suite.command, env)
            arguments = (suite, process.popen.stdout, output)
            reader = threading.Thread(target=self.follow, args=arguments, daemon=True)
            reader.start()
            process.wait(self.timeout_seconds, self.interrupted)
            is_complete = process.has_exited()
            running = output.running  # before the signal, which may end that test
            if not is_complete:
                output.extend_tail()
            status = process.end()
            reader.join(GRACE_SECONDS)  # a process that has left the group may hold the pipe open
        took = Time(time.monotonic() - start, process.cpu_seconds)

        if is_complete:
            problem = output.problem(status, self.is_strict)
        elif self.interrupted.is_set():
            problem = "it was interrupted"
        else:
            problem = f"it did not end within {self.timeout_seconds:g} s (TEST_TIMEOUT)"
        if running and not is_complete:
            problem += f", while it ran {running}"
        with self.lock:
            self.record(suite, output, problem, took)

    def record(self, suite: Suite, output: Output, problem: str, took: Time) -> None:
        counts = output.totals()
        failures = output.failures[:FAILURES_SHOWN]
        if problem:
            counts.failed = max(counts.failed, 1)
            failures.append(problem)
            lines = [f"FAIL {problem}. Its last lines:", *output.tail, f"again: {suite.command}"]
            self.show_failure(suite, NEXT_LINE.join(lines))

        self.summary.add(suite, counts, output.skip_reasons)
        self.summary.times[suite] = took
        could_run = counts.passed or not counts.skipped
        if counts.failed:
            heading = f"{suite.name}: {counts.failed} failed, see {suite.log}"
            self.summary.failed.append(NEXT_LINE.join([heading, *failures]))
            if output.failures or not self.interrupted.is_set():
                self.history.forget(suite)
        elif could_run:
            self.history.keep(suite, Pass(counts, output.skip_reasons), took)

        verdict = "FAILED" if counts.failed else "ok"
        print(f"{verdict:6} {suite.name}: {counts}, {took.seconds:.0f} s", flush=True)
        self.last_shown = None

    def recall(self, suite: Suite, earlier: Pass) -> None:
        self.summary.add(suite, earlier.counts, earlier.skip_reasons)
        self.summary.remembered.append(earlier.counts)
        print(f"ok     {suite.name}: {earlier.counts}, remembered", flush=True)

    def longest_first(self, suites: list[Suite]) -> list[Suite]:
        """Suites without a known time come first, in their given order."""

        def seconds(suite: Suite) -> float:
            took = self.history.time_of(suite)
            return took.seconds if took else math.inf

        return sorted(suites, key=seconds, reverse=True)

    def run_all(self, suites: list[Suite], jobs: int) -> None:
        # The terminal's signals don't reach the suites' process groups.
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            is_under_nohup = number == signal.SIGHUP and signal.getsignal(number) == signal.SIG_IGN
            if not is_under_nohup:
                signal.signal(number, lambda *_: self.interrupted.set())

        suites = self.longest_first(suites)
        with ThreadPoolExecutor(jobs) as pool:
            # Not in this thread: it could hold the lock of `interrupted` when the handler runs.
            for suite in suites:
                if suite.exclusive:
                    pool.submit(self.run, suite).result()

            started = [pool.submit(self.run, suite) for suite in suites if not suite.exclusive]
            for future in started:
                future.result()
