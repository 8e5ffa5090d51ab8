# SPDX-License-Identifier: GPL-2.0-or-later
"""history: each job's last run and last pass, in build/history/NAME.json, for resuming and for the listing.
    {"version": 1, "variants": {VARIANT: {"last": RUN, "passed": RUN}}}
A file that cannot be read counts as none: the job then runs again."""
from __future__ import annotations

import hashlib
import json
import os
import re
import subprocess
import time
from pathlib import Path
from typing import Any, NamedTuple

from results import FAILED, PASSED, Case
from room import Job

VERSION = 1
INTERRUPTED = "interrupted"


class Run(NamedTuple):
    result: str  # PASSED, FAILED or INTERRUPTED
    seconds: float
    ended: float  # seconds since the epoch
    commit: str  # with "+" if the working tree differed from it
    code: str  # the digest of what was tested; empty if that changed during the run
    cases: list[Case]


def _git(root: Path, *words: str) -> str:
    """The output; empty in a tarball. Tests run as root, often in a clone that belongs to a user."""
    if not (root / ".git").exists():
        return ""
    line = ["git", "--no-optional-locks", "--git-dir", root / ".git", "--work-tree", root, *words]
    return os.fsdecode(subprocess.run(line, cwd=root, capture_output=True, check=False).stdout)


def tested_files(root: Path) -> list[Path]:
    """The sources, tests and manual, and the installed programs: those may be older than the sources."""
    names = _git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")[:-1]
    tops = [root / "build/stage"]
    if not names:
        tops += [top for top in root.iterdir() if top.name not in ("build", ".git")]
    paths = {*(root / name for name in names), *tops, *(path for top in tops for path in top.rglob("*"))}
    return sorted(path for path in paths if path.is_file())


def _stamps(paths: list[Path]) -> list[tuple[Path, int]]:
    try:
        return [(path, path.stat().st_ctime_ns) for path in paths]
    except FileNotFoundError:
        return []


def _digest(root: Path, paths: list[Path]) -> str:
    digest = hashlib.sha256()
    for path in paths:
        content = path.read_bytes()
        digest.update(b"%s\0%d %d\0" % (bytes(path.relative_to(root)), os.access(path, os.X_OK), len(content)))
        digest.update(content)
    return digest.hexdigest()


class History:
    def __init__(self, root: Path) -> None:
        self._root = root
        paths = tested_files(root)
        self._stamps = _stamps(paths)
        self.code = _digest(root, paths)
        commit = _git(root, "rev-parse", "--short=8", "HEAD").strip()
        self.commit = commit + ("+" if commit and _git(root, "status", "--porcelain") else "")

    def _path(self, job: Job) -> Path:
        return self._root / "build/history" / (re.sub(r"[^\w.-]+", "-", job.name) + ".json")

    def variants(self, job: Job) -> dict[str, dict[str, Run]]:
        """The runs of all jobs of this name."""
        try:
            stored = json.loads(self._path(job).read_text())
            if stored["version"] != VERSION:
                return {}
            return {variant: {which: _decode(run) for which, run in runs.items()}
                    for variant, runs in stored["variants"].items()}
        except (OSError, ValueError, KeyError, TypeError, AttributeError):
            return {}

    def on_this_code(self, job: Job) -> Run | None:
        """The job's last run, if it tested what is here now. So a failure cancels an earlier pass."""
        last = self.variants(job).get(job.variant, {}).get("last")
        return last if last and last.code == self.code else None

    def expected_seconds(self, job: Job) -> float:
        """What the job is known to need at least; 0 if nothing is known."""
        runs = self.variants(job).get(job.variant, {}).values()
        return max((run.seconds for run in runs if run.result != FAILED), default=0.0)

    def record(self, job: Job, result: str, seconds: float, cases: list[Case]) -> None:
        is_unchanged = _stamps([path for path, _ in self._stamps]) == self._stamps
        run = Run(result, round(seconds, 1), round(time.time()), self.commit, self.code if is_unchanged else "",
                  cases if result == PASSED else [])
        variants = self.variants(job)
        runs = variants.setdefault(job.variant, {})
        runs["last"] = run
        if result == PASSED:
            runs["passed"] = run._replace(cases=[])
        stored = {variant: {which: run._asdict() for which, run in runs.items()} for variant, runs in variants.items()}
        path = self._path(job)
        path.parent.mkdir(parents=True, exist_ok=True)
        fresh = path.with_suffix(f".{os.getpid()}")
        fresh.write_text(json.dumps({"version": VERSION, "variants": stored}) + "\n")
        fresh.replace(path)


def _decode(stored: dict[str, Any]) -> Run:
    run = Run(**stored)
    return run._replace(seconds=float(run.seconds), ended=float(run.ended), cases=[Case(*case) for case in run.cases])


def _clock(seconds: float) -> str:
    minutes, seconds = divmod(round(seconds), 60)
    return f"{minutes}:{seconds:02d}"


def listing(history: History, jobs: list[Job]) -> str:
    """A job that has passed only in another variant, such as without its nightly tests, shows that in brackets."""
    rows = [("NAME", "MIN:SEC", "LAST PASSED", "COMMIT", "ON THIS CODE")]
    left: list[float] = []
    for job in sorted(jobs, key=lambda job: job.name):
        passes = {variant: runs["passed"] for variant, runs in history.variants(job).items() if "passed" in runs}
        passed = passes.get(job.variant) or max(passes.values(), key=lambda run: run.ended, default=None)
        now = history.on_this_code(job)
        columns = ("-", "never", "-")
        if passed:
            form = "{}" if job.variant in passes else "({})"
            when = time.strftime("%Y-%m-%d %H:%M", time.localtime(passed.ended))
            columns = (form.format(_clock(passed.seconds)), form.format(when), passed.commit or "-")
        rows.append((job.name, *columns, now.result if now else "to run"))
        if not now or now.result != PASSED:
            left.append(passed.seconds if passed else -1)
    widths = [max(map(len, column)) for column in zip(*rows)]
    lines = ["  ".join(text.ljust(width) for text, width in zip(row, widths)).rstrip() for row in rows]
    known = [seconds for seconds in left if seconds >= 0]
    lines.append(f"{len(left)} of {len(jobs)} left to run; {len(known)} of those have passed before, "
                 f"in {sum(known) / 60:.0f} minutes together")
    return "\n".join(lines)
