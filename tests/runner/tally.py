# SPDX-License-Identifier: GPL-2.0-or-later
"""tally: what passed and what failed, said as it comes, and the closing lines."""
from __future__ import annotations

import os
import re
import shlex
import signal
import sys
import time
from collections import Counter
from pathlib import Path
from typing import Iterator, NamedTuple

from results import FAILED, NOT_RUN, PASSED, TEST_KINDS, Case
from room import Job

SLOWEST = 10
MOST_NAMED = 5  # failures of one job, and jobs that did not run, that the summary names
SOME_FAILED, UNFINISHED = 1, 3  # exit codes


class Report(NamedTuple):
    job: Job
    cases: list[Case]
    seconds: float = 0.0
    evidence: Path | None = None  # of a job that failed or was interrupted
    is_earlier: bool = False  # it passed in an earlier run on the same code


def not_run(job: Job, reason: str) -> Report:
    return Report(job, [Case(job.name, "", NOT_RUN, output=reason)])


def show(text: str) -> None:
    """If the output has no reader any more, or no space, the run ends as after a signal."""
    try:
        print(text, flush=True)
    except OSError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        signal.raise_signal(signal.SIGTERM)


def say(words: str) -> None:
    show(f"== {words}")


def _title(case: Case) -> str:
    return f"{case.group}: {case.name}" if case.name else case.group


class Tally:
    def __init__(self, target: str = "check") -> None:
        """target: of make, for the commands that repeat a test."""
        self.reports: list[Report] = []
        self._target = target
        self._began = time.monotonic()

    @property
    def seconds(self) -> float:
        return time.monotonic() - self._began

    def take(self, report: Report) -> None:
        self.reports.append(report)
        if report.is_earlier or report.cases[0].state == NOT_RUN:
            return
        say(f"{report.job.name}, {report.seconds:.0f} s")
        for case in report.cases:
            if case.state == FAILED:
                show(f"not ok - {_title(case)}\n{case.output.rstrip()}")

    def _repeat(self, job: Job, case: Case) -> str:
        line = f"make {self._target} ONLY={case.group}"
        if not job.is_divisible or case.name in ("", "setup_file failed", "teardown_file failed"):
            return line
        # make and bats would each expand the characters at which this splits.
        text = max(re.split(r"""[$`"\\]""", case.name), key=len).strip()
        return f"{line} FILTER={shlex.quote(text)}"

    def _failures(self) -> Iterator[str]:
        for report in self.reports:
            failed = [case for case in report.cases if case.state == FAILED]
            for case in failed[:MOST_NAMED]:
                yield f"failed: {_title(case)}"
                yield f"    repeat: {self._repeat(report.job, case)}"
            if len(failed) > MOST_NAMED:
                yield f"failed: {len(failed) - MOST_NAMED} more in {report.job.name}"
            if report.evidence:
                yield f"    logs of {report.job.name}: {report.evidence}"

    def _omissions(self) -> Iterator[str]:
        reasons: dict[str, list[str]] = {}
        for report in self.reports:
            if report.cases[0].state == NOT_RUN:
                reasons.setdefault(report.cases[0].output, []).append(report.job.name)
        for reason, names in reasons.items():
            more = f" and {len(names) - MOST_NAMED} more" if len(names) > MOST_NAMED else ""
            yield f"not run ({reason}): {', '.join(names[:MOST_NAMED])}{more}"
        if earlier := sum(report.is_earlier for report in self.reports):
            yield f"{earlier} of {len(self.reports)} jobs passed earlier on the same code; the counts include them"

    def _kinds(self) -> Iterator[str]:
        """A job that did not run is named above; how many tests it has is not known."""
        for kind in TEST_KINDS:
            states = Counter(case.state for report in self.reports for case in report.cases
                             if report.job.kind == kind and report.cases[0].state != NOT_RUN)
            if states:
                left = f", {states[NOT_RUN]} not run" if states[NOT_RUN] else ""
                yield f"{kind}: {states[PASSED]} ok, {states[FAILED]} not ok{left}"

    def close(self) -> int:
        """The closing lines; the exit code."""
        ran = [report for report in self.reports if report.seconds and not report.is_earlier]
        slowest = sorted(ran, key=lambda report: -report.seconds)[:SLOWEST]
        if slowest:
            say("the slowest: " + ", ".join(f"{report.job.name} {report.seconds:.0f} s" for report in slowest))
        for line in (f"{self.seconds:.0f} s", *self._failures(), *self._omissions(), *self._kinds()):
            say(line)
        states = Counter(case.state for report in self.reports for case in report.cases)
        show(f"{states[PASSED]} passed, {states[FAILED]} failed")
        if states[FAILED] or not states:
            return SOME_FAILED
        return UNFINISHED if states[NOT_RUN] else 0
