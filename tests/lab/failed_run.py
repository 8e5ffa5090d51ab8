# SPDX-License-Identifier: GPL-2.0-or-later
"""failed_run: gives a run of the demo or of a soak scenario a directory for its evidence (evidence.py),
which stays if the run fails. If the caller has set LAB_EVIDENCE, removing it is left to the caller."""
from __future__ import annotations

import os
import random
import shlex
import shutil
import sys
from argparse import Namespace
from pathlib import Path
from typing import Callable, Iterable

import evidence


class Run:
    def __init__(self, parent: Path, name: str, command: list[str]) -> None:
        """The labs that start from now on log to parent/name-N. command: repeats the run."""
        self.command = shlex.join(command)
        self.is_ours = not os.environ.get(evidence.VARIABLE)
        if self.is_ours:
            os.environ[evidence.VARIABLE] = str(evidence.new_directory(parent, name))
        self.directory = Path(os.environ[evidence.VARIABLE]).resolve()

    def keep(self, files: Iterable[Path] = ()) -> None:
        """files: further results of the run, which the next run would overwrite."""
        self.directory.mkdir(parents=True, exist_ok=True)
        for path in files:
            if path.is_file() and path.resolve().parent != self.directory:
                shutil.copy(path, self.directory)
        print(f"logs of all hosts: {self.directory}\nto repeat the run: {self.command}",
              file=sys.stderr, flush=True)

    def discard(self, state: Path) -> None:
        """The logs of the last lab go to its state, where they would be without LAB_EVIDENCE."""
        if not self.is_ours:
            return
        logs = (state / "log").resolve()
        if logs.parent == self.directory:
            for name, source in (*((log, logs / log) for log in evidence.LAB_LOGS), ("log", logs)):
                (state / name).unlink()
                shutil.move(str(source), state / name)
        shutil.rmtree(self.directory)
        del os.environ[evidence.VARIABLE]


def soak(name: str, options: Namespace, play: Callable[[], bool], variables: Iterable[str] = ()) -> bool:
    """Returns play(), which is true if the soak has passed. Draws options.seed if none was given.
    variables: those of the environment that the scenario depends on."""
    command = list(sys.argv)
    if options.seed is None:
        options.seed = random.randrange(10 ** 6)
        command[1:1] = ["--seed", str(options.seed)]
    settings = [f"{variable}={os.environ[variable]}" for variable in variables if variable in os.environ]
    state, report = Path(options.state).resolve(), Path(options.words[-1])
    run = Run(state.parent, f"{state.name}-logs", ["env", *settings, *command] if settings else command)
    passed = False
    try:
        passed = play()
    finally:
        if passed:
            run.discard(state)
        else:
            run.keep((report, report.with_name(f"{name}.log")))
    return passed
