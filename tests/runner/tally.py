# SPDX-License-Identifier: GPL-2.0-or-later
"""tally: what passed and what failed, said as it comes, and the closing lines."""
from __future__ import annotations

import re
import time
from typing import NamedTuple

SLOWEST = 10


class Outcome(NamedTuple):
    """What came of a job. A stream of TAP (tap) has a count of its own, else it is one test."""

    name: str
    output: str
    code: int
    seconds: float
    tap: bool = True


def say(words: str) -> None:
    print(f"== {words}", flush=True)


class Tally:
    def __init__(self) -> None:
        self.passed = self.failed = 0
        self.began = time.monotonic()
        self.seconds: dict[str, float] = {}

    def note(self, name: str, good: bool, words: str = "") -> None:
        self.passed += good
        self.failed += not good
        if not good:
            print(f"not ok - {name}\n{words.rstrip()}", flush=True)

    def tell(self, outcome: Outcome) -> None:
        say(f"{outcome.name}, {outcome.seconds:.0f} s")
        self.seconds[outcome.name] = outcome.seconds

    def take(self, outcome: Outcome) -> None:
        self.tell(outcome)
        if outcome.tap:
            self.tap(outcome.name, outcome.output, outcome.code)
        else:
            self.note(outcome.name, outcome.code == 0, outcome.output)

    def tap(self, name: str, output: str, code: int) -> None:
        """Counts the lines of a TAP stream, and if one fails shows it with all that is no TAP. A skip is
        a failure: on the machines that the tests are for, everything is there."""
        before = self.failed
        tests = planned = 0
        failing = False
        shown: list[str] = []
        for line in output.splitlines(keepends=True):
            plan = re.match(r"1\.\.(\d+)", line)
            result = re.match(r"(not )?ok \d+", line)
            if plan:
                planned = int(plan.group(1))
            elif result:
                tests += 1
                failing = bool(result.group(1)) or "# skip" in line.lower()
                self.passed += not failing
                self.failed += failing
            if failing or not (plan or result or line.startswith("#") or line.isspace()):
                shown.append(line)
        is_whole = tests == planned and tests and not (code and self.failed == before)
        if self.failed > before or not is_whole:
            print(f"# in {name}:\n" + "".join(shown), end="", flush=True)
        if not is_whole:
            self.note(name, False, f"# {tests} of {planned} tests ran, exit {code}")

    def close(self) -> int:
        """The closing lines; the exit code."""
        slowest = sorted(self.seconds.items(), key=lambda suite: -suite[1])[:SLOWEST]
        say("the slowest: " + ", ".join(f"{name} {taken:.0f} s" for name, taken in slowest))
        say(f"{time.monotonic() - self.began:.0f} s")
        print(f"{self.passed} passed, {self.failed} failed", flush=True)
        return 1 if self.failed or not self.passed else 0
