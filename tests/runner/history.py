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

from results import FAILED, PASSED, Case, all_passed
from room import PARTIAL, Job

VERSION = 1
INTERRUPTED = "interrupted"
SETTING = re.compile(rb"""(?:\$\{(?=\w+:?[-+=])|environ\.get\(")([A-Z][A-Z0-9_]*)""")  # read with a default
ORDINARY = {b"PATH", b"HOME", b"TMPDIR", b"TERM", b"MAKEFLAGS", b"SOAK_MINUTES"}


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
    """The sources, tests and manual, and the installed programs: those may be older than the sources.
    Other files at the top, such as the log of this run, and hidden ones such as an editor's, do not count."""
    names = _git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")[:-1]
    tops = [root / "build/stage"]
    if not names:
        tops += [top for top in root.iterdir() if top.name not in ("build", ".git")]
    paths = {*(root / name for name in names), *(path for top in tops for path in top.rglob("*"))}
    inner = {path for path in paths if path.parent != root and not path.name.startswith(".") and path.suffix != ".pyc"}
    at_top = {path for pattern in ("Makefile", "*.md", ".clang-*") for path in root.glob(pattern)}
    return sorted(path for path in inner | at_top if path.is_file())


def _stamp(path: Path) -> int:
    try:
        return path.stat().st_ctime_ns
    except FileNotFoundError:
        return 0


def _digest(root: Path, paths: list[Path]) -> str:
    """Also of the variables with which the caller changes what tests do, such as AGENT or CUTS."""
    digest = hashlib.sha256()
    settings: set[bytes] = set()
    for path in paths:
        content = path.read_bytes()
        digest.update(b"%s\0%d %d\0" % (bytes(path.relative_to(root)), os.access(path, os.X_OK), len(content)))
        digest.update(content)
        if path.is_relative_to(root / "tests"):
            settings.update(SETTING.findall(content))
    for name in sorted(settings & set(os.environb) - ORDINARY):
        digest.update(b"%s=%s\0" % (name, os.environb[name]))
    return digest.hexdigest()


class History:
    def __init__(self, root: Path) -> None:
        self._root = root
        paths = tested_files(root)
        self._stamps = {path: _stamp(path) for path in paths}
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
        except (OSError, ValueError, KeyError, TypeError, AttributeError, OverflowError):
            return {}

    def on_this_code(self, job: Job) -> Run | None:
        """The job's last run, if it tested what is here now. So a failure cancels an earlier pass."""
        last = self.variants(job).get(job.variant, {}).get("last")
        is_valid = last and last.code == self.code and (last.result != PASSED or all_passed(last.cases))
        return last if is_valid else None

    def expected_seconds(self, job: Job) -> float:
        """What the job is known to need at least; 0 if nothing is known. On other code it may have hung."""
        runs = self.variants(job).get(job.variant, {}).values()
        return max((run.seconds for run in runs
                    if run.result == PASSED or run.result == INTERRUPTED and run.code == self.code), default=0.0)

    def cancel_pass(self, job: Job) -> None:
        """So that the job runs again, even if this run ends before its turn."""
        variants = self.variants(job)
        if (last := self.on_this_code(job)) and last.result == PASSED:
            variants[job.variant]["last"] = last._replace(code="")
            self._store(job, variants)

    def record(self, job: Job, result: str, seconds: float, cases: list[Case]) -> Path | None:
        """Returns a file that has changed since the start, if any: the run then counts for no code."""
        changed = next((path for path, stamp in self._stamps.items() if _stamp(path) != stamp), None)
        run = Run(result, round(seconds, 1), round(time.time()), self.commit, "" if changed else self.code,
                  cases if result == PASSED else [])
        variants = self.variants(job)
        if job.variant != PARTIAL:
            variants.setdefault(job.variant, {})["last"] = run
            if result == PASSED:
                variants[job.variant]["passed"] = run._replace(cases=[])
        if result == FAILED:  # in whichever variant, the job is to run again
            for runs in variants.values():
                runs["last"] = run
        self._store(job, variants)
        return changed

    def _store(self, job: Job, variants: dict[str, dict[str, Run]]) -> None:
        stored = {variant: {which: run._asdict() for which, run in runs.items()} for variant, runs in variants.items()}
        path = self._path(job)
        path.parent.mkdir(parents=True, exist_ok=True)
        fresh = path.with_suffix(f".{os.getpid()}")
        fresh.write_text(json.dumps({"version": VERSION, "variants": stored}) + "\n")
        fresh.replace(path)


def _decode(stored: dict[str, Any]) -> Run:
    run = Run(**stored)
    time.localtime(run.ended)  # raises if the listing could not show it
    return run._replace(seconds=round(run.seconds * 10) / 10, ended=int(run.ended),
                        cases=[Case(*case) for case in run.cases])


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
        elif seconds := history.expected_seconds(job):
            columns = (f">{_clock(seconds)}", "never", "-")
        state = now.result if now else "to run"
        if now and now.result == INTERRUPTED:
            state += f" after {_clock(now.seconds)}"
        rows.append((job.name, *columns, state))
        if not now or now.result != PASSED:
            left.append(passed.seconds if passed else -1)
    widths = [max(map(len, column)) for column in zip(*rows)]
    lines = ["  ".join(text.ljust(width) for text, width in zip(row, widths)).rstrip() for row in rows]
    known = [seconds for seconds in left if seconds >= 0]
    lines.append(f"{len(left)} of {len(jobs)} left to run; {len(known)} of those have passed before, "
                 f"in {sum(known) / 60:.0f} minutes together")
    return "\n".join(lines)
