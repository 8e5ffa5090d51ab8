# SPDX-License-Identifier: GPL-2.0-or-later
"""results: what a job's output means: which of its tests passed, failed or did not run."""
from __future__ import annotations

import re
from typing import Iterator, NamedTuple

PASSED, FAILED, NOT_RUN = "passed", "failed", "not run"
# The kinds of tests, in the summary's order.
BEHAVIOUR, UNIT, SIMULATION = "behaviour tests", "unit assertions", "simulation results"
FUZZ, STATIC, PLATFORM = "fuzz targets", "style and build checks", "platforms"
TEST_KINDS = (BEHAVIOUR, UNIT, SIMULATION, FUZZ, STATIC, PLATFORM)
TAP_RESULT = re.compile(r"(not )?ok (\d+)(?: - | |$)(.*?)(?: in (\d+)ms)?(?: # timeout after \d+s)?"
                        r"(?: # (?i:skip)\b ?(.*))?$")
TAIL = 2000  # characters that are shown of a job that ends without a reason


class Outcome(NamedTuple):
    """Of a command. A stream of TAP (tap) has a count of its own, else it is one test."""

    name: str
    output: str
    code: int
    seconds: float
    tap: bool = True


class Case(NamedTuple):
    group: str  # the suite, unit or fuzz target, by the name that ONLY takes
    name: str  # empty if the case is about the whole group
    state: str
    seconds: float = 0.0
    output: str = ""  # unless it passed


def tap_cases(group: str, output: str, code: int) -> list[Case]:
    """A skip is a failure: on the machines that the tests are for, everything is there. The exception
    is a test that says "not run:" after a failure has left the suite's lab unusable."""
    cases: list[Case] = []
    planned, is_in_order = 0, True
    shown: dict[int, list[str]] = {}  # for each failed case, the lines that follow it
    other: list[str] = []  # lines that are no TAP, such as a sanitizer's report
    for line in output.split("\n"):
        if plan := re.match(r"1\.\.(\d+)", line):
            planned = int(plan[1])
        elif result := TAP_RESULT.match(line):
            failed, number, name, milliseconds, skipped = result.groups()
            state = FAILED if failed or skipped is not None else PASSED
            if shown and not failed and (skipped or "").startswith("not run:"):
                state = NOT_RUN
            if state == FAILED:
                shown[len(cases)] = []
            said = "" if skipped is None else f"# skip {skipped}\n"
            cases.append(Case(group, name, state, int(milliseconds or 0) / 1000, said))
            is_in_order = is_in_order and int(number) == len(cases)
        elif len(cases) - 1 in shown:
            shown[len(cases) - 1].append(line + "\n")
        elif line.strip() and not line.startswith("#"):
            other.append(line + "\n")
            is_in_order = is_in_order and not line.startswith(("not ok", "Bail out!"))
    if not is_in_order or len(cases) != planned or not shown:
        other.append(f"# {len(cases)} of {planned} tests ran, exit {code}\n")
    if shown:
        shown[min(shown)] += other
        for index, lines in shown.items():
            cases[index] = cases[index]._replace(output=cases[index].output + "".join(lines))
    elif code or not cases or len(cases) != planned or not is_in_order:
        # If tests are missing, this stands for the one that was running.
        cases.append(Case(group, "", FAILED, output="".join(other)))
    return cases + [Case(group, f"test {index + 1}", NOT_RUN) for index in range(len(cases), planned)]


def cases_of(outcome: Outcome) -> list[Case]:
    if outcome.tap:
        return tap_cases(outcome.name, outcome.output, outcome.code)
    if outcome.code:
        return [Case(outcome.name, "", FAILED, outcome.seconds, f"{outcome.output}# exit {outcome.code}\n")]
    return [Case(outcome.name, "", PASSED, outcome.seconds)]


def programs(output: str) -> Iterator[tuple[str, str, int]]:
    """Name, output and exit code of each program that ran in turn; 1 for one that did not end."""
    for part in re.split(r"^== begins ", output, flags=re.M)[1:]:
        name, _, said = part.partition("\n")
        ended = re.search(r"^== ends (\d+)$", said, re.M)
        yield name, said[:ended.start()] if ended else said, int(ended.group(1)) if ended else 1


def part_cases(outcome: Outcome, prefix: str, expected: int) -> list[Case]:
    """Of units or fuzz targets that ran in turn. outcome.tap tells whether each of them prints TAP."""
    parts = list(programs(outcome.output))
    cases = [case for name, said, code in parts
             for case in cases_of(Outcome(f"{prefix}-{name}", said, code, 0.0, outcome.tap))]
    if outcome.code or len(parts) != expected:
        said = f"{outcome.output[-TAIL:]}# {len(parts)} of {expected} programs ran, exit {outcome.code}\n"
        cases.append(Case(outcome.name, "", FAILED, output=said))
    return cases


def all_passed(cases: list[Case]) -> bool:
    return bool(cases) and all(case.state == PASSED for case in cases)
