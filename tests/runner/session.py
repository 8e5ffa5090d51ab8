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
from typing import Callable

import command
import junit
from history import INTERRUPTED, History
from results import FAILED, NOT_RUN, PASSED, Case, all_passed, tap_cases
from room import Job, side_by_side
from tally import Report, Tally, not_run, say

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT, signal.SIGALRM)
BY_SIGNAL = 130  # exit code
MARGIN = 1.1  # or a job that the time limit has cut off would be started again with the same limit, for ever
NO_TIME = "no time left"


class Stop(BaseException):
    """Its argument is the signal."""


def _handle_signals(handler: Callable[[int, FrameType | None], None]) -> None:
    """Under nohup, a hangup stays ignored."""
    for number in SIGNALS:
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, handler)


def _stop(number: int, _frame: FrameType | None) -> None:
    _handle_signals(lambda *_: None)
    raise Stop(number)


class Session:
    def __init__(self, root: Path, tally: Tally, history: History, minutes: float = 0) -> None:
        """minutes: the time limit, if any."""
        self._root = root
        self._tally = tally
        self._history = history
        self._limit = minutes * 60
        self._started: dict[str, tuple[float, Path]] = {}  # the jobs that run: since when, and their evidence

    def resume(self, jobs: list[Job]) -> list[Job]:
        """The jobs that have not passed on this code, and the builds that they need. Those that have
        failed on it come last, so that runs with a time limit make progress."""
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
        if self._limit and job.name not in builds:
            expected = self._history.expected_seconds(job) * MARGIN
            if expected > self._limit:
                return "too long for this time limit, see make check-list"
            if expected > self._limit - self._tally.seconds:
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

    def _record(self, job: Job, result: str, seconds: float, cases: list[Case]) -> None:
        try:
            if changed := self._history.record(job, result, seconds, cases):
                say(f"check-all will repeat {job.name}, because {changed} changed during the run")
        except OSError as error:
            say(f"cannot record the result of {job.name}: {error}")

    def _take(self, report: Report) -> None:
        self._started.pop(report.job.name, None)
        failed = any(case.state == FAILED for case in report.cases)
        if report.evidence and not failed:
            shutil.rmtree(report.evidence, ignore_errors=True)
            report = report._replace(evidence=None)
        if report.cases[0].state != NOT_RUN:
            self._record(report.job, FAILED if failed else PASSED, report.seconds, report.cases)
        self._tally.take(report)

    def _abandon(self, jobs: list[Job], is_time_up: bool) -> None:
        """A test that has failed by now counts, but not the one that the interruption itself fails. After a
        signal all logs are kept, because people also interrupt a test that hangs."""
        now, started = time.monotonic(), dict(self._started)
        said = {name: command.output_in(evidence) for name, (_, evidence) in started.items()}
        command.end_all()
        reported = {report.job.name for report in self._tally.reports}
        for job in (job for job in jobs if job.name not in reported):
            report = not_run(job, NO_TIME if is_time_up else INTERRUPTED)
            if job.name in started:
                began, evidence = started[job.name]
                if re.search(r"^not ok ", said[job.name], re.M):
                    self._take(Report(job, tap_cases(job.name, said[job.name], BY_SIGNAL), now - began, evidence))
                    continue
                self._record(job, INTERRUPTED, now - began, [])
                if is_time_up:
                    shutil.rmtree(evidence, ignore_errors=True)
                else:
                    report = report._replace(evidence=evidence)
            self._tally.take(report)

    def run(self, jobs: list[Job]) -> int:
        """The exit code. After an early end threads may be left, so the caller must not wait for them."""
        builds = {name for job in jobs for name in job.needs}
        stopped_by = None
        xml = self._root / "build/check/junit.xml"
        xml.unlink(missing_ok=True)
        try:
            _handle_signals(_stop)
            signal.setitimer(signal.ITIMER_REAL, self._limit)
            for stage in sorted({job.stage for job in jobs}):
                for report in side_by_side([job for job in jobs if job.stage == stage],
                                           lambda job: self._perform(job, builds)):
                    self._take(report)
            _handle_signals(lambda *_: None)
        except Stop as stop:
            stopped_by = stop.args[0]
            self._abandon(jobs, stopped_by == signal.SIGALRM)
        signal.setitimer(signal.ITIMER_REAL, 0)
        try:
            junit.write(xml, self._tally.reports, self._tally.seconds)
        except OSError as error:
            say(f"cannot write {xml}: {error}")
        code = self._tally.close()
        return code if stopped_by in (None, signal.SIGALRM) else BY_SIGNAL
