# SPDX-License-Identifier: GPL-2.0-or-later
"""session: one run of a list of jobs: pass by pass, with the evidence of failures, the history, and an
early end by a signal or a time limit."""
from __future__ import annotations

import re
import shutil
import signal
import tempfile
import time
import traceback
from pathlib import Path
from types import FrameType

import command
import junit
from history import INTERRUPTED, History
from results import FAILED, NOT_RUN, PASSED, Case, all_passed
from room import Job, side_by_side
from tally import Report, Tally, not_run, say

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGALRM)
BY_SIGNAL = 130  # exit code
NO_TIME = "no time left"


class Stop(BaseException):
    """Its argument is the signal."""


def _stop(number: int, _frame: FrameType | None) -> None:
    for each in SIGNALS:
        signal.signal(each, lambda *_: None)
    raise Stop(number)


class Session:
    def __init__(self, root: Path, tally: Tally, history: History | None, minutes: float = 0) -> None:
        """history: None for a run whose results must not be recorded. minutes: the time limit, if any."""
        self._root = root
        self._tally = tally
        self._history = history
        self._limit = minutes * 60
        self._started: dict[str, tuple[float, Path]] = {}  # the jobs that run: since when, and their evidence

    def resume(self, jobs: list[Job]) -> list[Job]:
        """The jobs that have not passed on this code, and the builds that they need. Those that have
        failed on it come last, so that runs with a time limit make progress."""
        assert self._history
        runs = {job.name: self._history.on_this_code(job) for job in jobs}
        results = {name: run.result for name, run in runs.items() if run}
        left = {name for job in jobs if results.get(job.name) != PASSED for name in (job.name, *job.needs)}
        for job in jobs:
            if (run := runs[job.name]) and job.name not in left:
                self._tally.take(Report(job, run.cases, run.seconds, is_earlier=True))
        if len(left) < len(jobs):
            say(f"{len(jobs) - len(left)} of {len(jobs)} jobs have passed on this code (AGAIN=1 repeats them)")
        return sorted((job for job in jobs if job.name in left), key=lambda job: results.get(job.name) == FAILED)

    def _obstacle(self, job: Job, builds: set[str]) -> str:
        """Why the job cannot run; empty if it can. A build is incremental, so its last duration says nothing."""
        passed = {report.job.name for report in self._tally.reports if all_passed(report.cases)}
        if missing := [name for name in job.needs if name not in passed]:
            return f"without {missing[0]}"
        if self._limit and self._history and job.name not in builds:
            if self._history.expected_seconds(job) > self._limit - self._tally.seconds:
                return NO_TIME
        return ""

    def _perform(self, job: Job, builds: set[str]) -> Report:
        if reason := self._obstacle(job, builds):
            return not_run(job, reason)
        place = self._root / "build/evidence"
        place.mkdir(parents=True, exist_ok=True)
        prefix = time.strftime("%Y%m%d-%H%M%S-") + re.sub(r"[^\w.-]+", "-", job.name) + "-"
        began, evidence = time.monotonic(), Path(tempfile.mkdtemp(prefix=prefix, dir=place))
        evidence.chmod(0o755)
        self._started[job.name] = began, evidence
        try:
            cases = job.work(evidence)
        except Exception:  # a fault of the runner must not end the other jobs
            cases = [Case(job.name, "", FAILED, output=traceback.format_exc())]
        return Report(job, cases, time.monotonic() - began, evidence)

    def _take(self, report: Report) -> None:
        self._started.pop(report.job.name, None)
        failed = any(case.state == FAILED for case in report.cases)
        if report.evidence and not failed:
            shutil.rmtree(report.evidence, ignore_errors=True)
            report = report._replace(evidence=None)
        if self._history and report.cases[0].state != NOT_RUN:
            self._history.record(report.job, FAILED if failed else PASSED, report.seconds, report.cases)
        self._tally.take(report)

    def _abandon(self, jobs: list[Job], is_time_up: bool) -> None:
        """Logs are kept after a signal, because people also interrupt a test that hangs."""
        now = time.monotonic()
        command.end_all()
        reported = {report.job.name for report in self._tally.reports}
        for job in jobs:
            if job.name in reported:
                continue
            report = not_run(job, NO_TIME if is_time_up else INTERRUPTED)
            if job.name in self._started:
                began, evidence = self._started[job.name]
                if self._history:
                    self._history.record(job, INTERRUPTED, now - began, [])
                if is_time_up:
                    shutil.rmtree(evidence, ignore_errors=True)
                else:
                    report = report._replace(evidence=evidence)
            self._tally.take(report)

    def run(self, jobs: list[Job]) -> int:
        """The exit code. After an early end threads may be left, so the caller must not wait for them."""
        builds = {name for job in jobs for name in job.needs}
        stopped_by = None
        try:
            for number in SIGNALS:
                signal.signal(number, _stop)
            signal.setitimer(signal.ITIMER_REAL, self._limit)
            for stage in sorted({job.stage for job in jobs}):
                for report in side_by_side([job for job in jobs if job.stage == stage],
                                           lambda job: self._perform(job, builds)):
                    self._take(report)
            signal.setitimer(signal.ITIMER_REAL, 0)
        except Stop as stop:
            stopped_by = stop.args[0]
            self._abandon(jobs, stopped_by == signal.SIGALRM)
        junit.write(self._root / "build/check/junit.xml", self._tally.reports, self._tally.seconds)
        code = self._tally.close()
        return code if stopped_by in (None, signal.SIGALRM) else BY_SIGNAL
