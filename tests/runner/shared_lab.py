# SPDX-License-Identifier: GPL-2.0-or-later
"""shared_lab: the lab that the suites marked "shares" use in turn. Each of them leaves it clean."""
from __future__ import annotations

import fcntl
import shutil
from pathlib import Path
from typing import IO, Callable

import command
from results import FAILED, NOT_RUN, Case, Outcome, all_passed
from suites import ROOT
from tally import say

LAB = ROOT / "tests/lab/lab"
STATE = ROOT / "build/lab/shared"
LOGS = ROOT / "build/lab/shared-logs"
LOCK = ROOT / "build/lab/shared.lock"


class SharedLab:
    def __init__(self) -> None:
        self._is_up = False
        self._cannot_start = False
        self._lock: IO[str] | None = None

    def _claim(self) -> bool:
        """Takes the lab for the rest of this run. False if another run has it."""
        if not self._lock:
            LOCK.parent.mkdir(parents=True, exist_ok=True)
            self._lock = open(LOCK, "w")
        try:
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True

    def _lab(self, *words: str, evidence: Path | None = None) -> Outcome:
        return command.run(f"shared lab {words[-1]}", [LAB, "--state", STATE, *words], evidence=evidence)

    def _start(self, evidence: Path) -> Outcome:
        if self._lab("status").code == 0:  # of a run that was killed just now
            self._lab("down")
        for old in (STATE, LOGS):  # an earlier run's disks may be full
            shutil.rmtree(old, ignore_errors=True)
        LOGS.mkdir(parents=True)
        started = self._lab("--name", "shared", "--token", "1000", "up", evidence=LOGS)
        if started.code:
            LOGS.rename(evidence / "shared-lab")
        return started

    def lend(self, name: str, work: Callable[..., list[Case]], evidence: Path) -> list[Case]:
        """After a failure the next suite gets a new lab. If none starts, only the first suite fails."""
        if not self._claim():
            return [Case(name, "", NOT_RUN, output="another run uses the shared lab")]
        if self._cannot_start:
            return [Case(name, "", NOT_RUN, output="the shared lab does not start")]
        if not self._is_up and (started := self._start(evidence)).code:
            self._cannot_start = True
            return [Case(name, "", FAILED, output=f"the shared lab does not start: {started.output}")]
        self._is_up = True
        cases = work(evidence, SHARED_LAB=str(STATE))
        if not all_passed(cases):
            self.end()
            LOGS.rename(evidence / "shared-lab")
        return cases

    def end(self) -> None:
        if self._is_up and (ended := self._lab("down")).code:
            say(ended.output.strip())
        self._is_up = False
