# SPDX-License-Identifier: GPL-2.0-or-later
"""command: what the runner starts. Each has an end, and none of it outlives the runner."""
from __future__ import annotations

import os
import re
import signal
import shutil
import subprocess
import threading
import time
from pathlib import Path
from typing import Sequence, Union

from results import Outcome
from suites import ROOT

Word = Union[str, Path]
LONGEST_MINUTES = 30
SAID = ROOT / "build/check"
GRACE_SECONDS = 20
SYSTEM = "/usr/sbin:/usr/bin:/sbin:/bin"
COMPILER = shutil.which("cc") or "/usr/bin/cc"
# Programs of the system come first: a python3 of a version manager's takes half a second to start.
# BUILD_PATH: for a make that continues the caller's build, which another cc would begin anew.
# LAB_KEEPER: a lab ends with this process, whatever became of the suite that made it.
# LAB_SAVES_CPU: three changes to Corosync (tests/lab/README.md).
# LANG, LANGUAGE: tests read the messages, numbers and sort order of other programs. LC_ALL would make each
# process load twelve files of the locale.
ENVIRONMENT = dict({name: value for name, value in os.environ.items() if not name.startswith("LC_")},
                   PATH=f"{SYSTEM}:{os.environ.get('PATH', '')}",
                   BUILD_PATH=f"{os.path.dirname(COMPILER)}:{SYSTEM}:{os.environ.get('PATH', '')}",
                   LAB_KEEPER=str(os.getpid()), LAB_SAVES_CPU="1", LANG="C", LC_CTYPE="C.UTF-8", LANGUAGE="",
                   ASAN_OPTIONS="detect_leaks=0:abort_on_error=0:quarantine_size_mb=32",
                   UBSAN_OPTIONS="print_stacktrace=1")
_running: set[subprocess.Popen[bytes]] = set()
_starting = threading.Lock()  # end_all() takes it for good, so that nothing starts afterwards


def run(name: str, words: Sequence[Word], tap: bool = False, minutes: int = LONGEST_MINUTES,
        evidence: Path | None = None, **variables: str) -> Outcome:
    """With an end, in case what is tested has none: SIGINT, as bats tidies up after that alone.
    What it says can be read in SAID while it runs. evidence: the directory that also gets that, and
    the logs of its test hosts."""
    began = time.monotonic()
    SAID.mkdir(parents=True, exist_ok=True)
    said = SAID / re.sub(r"[^\w.-]+", "-", name)
    said.unlink(missing_ok=True)  # the evidence of an earlier run may be a link to it
    line = ["setpriv", "--pdeathsig", "INT", "timeout", "-s", "INT", "-k", "60", f"{minutes}m", *map(str, words)]
    with open(said, "w") as file, open(said, errors="replace") as reader:  # another run may replace the path
        with _starting:
            if evidence:
                os.link(said, evidence / f"{said.name}.out")
                variables["LAB_EVIDENCE"] = str(evidence)
            process = subprocess.Popen(line, cwd=ROOT, env={**ENVIRONMENT, **variables}, stdin=subprocess.DEVNULL,
                                       stdout=file, stderr=subprocess.STDOUT)
            _running.add(process)
        process.wait()
        _running.discard(process)
        output = reader.read()
    if process.returncode and time.monotonic() - began >= minutes * 60:
        output += f"\nrun: {name} was stopped after {minutes} minutes\n"
    return Outcome(name, output, process.returncode, time.monotonic() - began, tap)


def output_in(evidence: Path) -> str:
    """What the commands of a job have said so far."""
    return "".join(path.read_text(errors="replace") for path in evidence.glob("*.out"))


def end_all() -> None:
    """What runs has process groups of its own, which hear of this from here, and clean up."""
    _starting.acquire()
    end = time.monotonic() + GRACE_SECONDS
    for process in list(_running):
        process.send_signal(signal.SIGINT)
    while time.monotonic() < end and any(map(_lives, list(_running))):
        time.sleep(0.1)
    for process in list(_running):
        try:
            os.killpg(process.pid, signal.SIGKILL)
        except ProcessLookupError:
            pass


def _lives(process: subprocess.Popen[bytes]) -> bool:
    """Without taking in its end, which another thread waits for."""
    try:
        with open(f"/proc/{process.pid}/stat") as file:
            return file.read().rpartition(")")[2].split()[0] not in "ZX"
    except OSError:
        return False
