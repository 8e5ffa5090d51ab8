# SPDX-License-Identifier: GPL-2.0-or-later
"""room: jobs side by side. Most of them wait most of the time, so more than the machine has CPUs. Hosts
with kernels of their own, or emulated ones, can use two CPUs, and lose sight of each other on a machine
that is busy: a lab of such has two light jobs beside it."""
from __future__ import annotations

import os
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from pathlib import Path
from typing import Callable, Iterator, NamedTuple, Protocol, TypeVar

from results import Case

LIGHT, HEAVY = 1, 3
SPACE = 5 * max(1, len(os.sched_getaffinity(0)) // 2)  # in the weights above
ALONE = SPACE
# The passes of a run. One begins when the one before has ended, so that no test with a deadline
# competes with a compiler, a linter or a fuzzer. nice cannot ensure that: the kernel shares the CPUs
# between sessions first (sched(7), "autogroup"), and each lab and daemon has a session of its own.
COMPILE, COMPUTE, SUITES, EXCLUSIVE = range(4)
PARTIAL = "partial"  # the variant of a job that runs only some of its tests
Result = TypeVar("Result")


class Lab(Protocol):
    def end(self) -> None: ...


class Job(NamedTuple):
    name: str
    kind: str  # of its tests (results.py)
    work: Callable[[Path], list[Case]]  # it gets the directory for the logs of its test hosts
    stage: int = SUITES  # the pass
    weight: int = LIGHT
    variant: str = ""  # how this job differs from others of its name, such as by its build
    needs: tuple[str, ...] = ()  # jobs of an earlier pass that build what this one runs
    lab: Lab | None = None  # one that it shares with other jobs, so that they run one after the other
    is_divisible: bool = False  # each of its tests can run without those before it


def _fits(job: Job, running: list[Job], waiting: list[Job], space: int) -> bool:
    """Light jobs leave the space that a heavy one waits for."""
    if not running:
        return True
    if job.lab and any(other.lab is job.lab for other in running):
        return False
    weights = [other.weight for other in running]
    heavy_waits = any(other.weight == HEAVY for other in waiting)
    if job.weight == LIGHT and heavy_waits and weights.count(LIGHT) >= space - HEAVY:
        return False
    return sum(weights) + job.weight <= space


def side_by_side(jobs: list[Job], perform: Callable[[Job], Result], space: int = SPACE) -> Iterator[Result]:
    """Starts the jobs in their order, as far as there is space, and yields the results as they come."""
    waiting = list(jobs)
    running: dict[Future[Result], Job] = {}
    pool = ThreadPoolExecutor(space)  # without "with", which would make an interruption wait for the jobs
    while waiting or running:
        for job in list(waiting):
            if _fits(job, list(running.values()), waiting, space):
                waiting.remove(job)
                running[pool.submit(perform, job)] = job
        for future in wait(running, return_when=FIRST_COMPLETED).done:
            lab = running.pop(future).lab
            yield future.result()
            if lab and not any(job.lab is lab for job in waiting):
                lab.end()  # an idle cluster uses the CPU, too
    pool.shutdown()
