# SPDX-License-Identifier: GPL-2.0-or-later
"""style: what is seen without running anything."""
from __future__ import annotations

import subprocess
import time
from pathlib import Path
from typing import Iterator

import absent_phrases
import house
import linters
import one_answer
import reasons
import shell_lint
import shell_scripts
import suite_rules
import tidy
from results import Outcome
from suites import ROOT

LONGEST_FUNCTION = 60  # lines
SOURCES = ("agents", "fence", "command", "lib")
LICENSED = (".c", ".h", ".py", ".bats", ".bash")


def c_files(*folders: str) -> list[Path]:
    return [path for folder in folders for path in sorted((ROOT / folder).rglob("*.[ch]"))]


def functions(text: str) -> Iterator[tuple[int, int]]:
    """First line and length of each function's body: from a '{' in the first column to its '}'."""
    begin = None
    for number, line in enumerate(text.splitlines(), 1):
        if line == "{":
            begin = number
        elif line.startswith("}") and begin:
            yield begin, number - begin - 1
            begin = None


def sizes() -> Iterator[str]:
    """Functions that hide another one."""
    for path in c_files(*SOURCES):
        for line, length in functions(path.read_text()):
            if length > LONGEST_FUNCTION:
                yield f"{path.relative_to(ROOT)}:{line}: a function of {length} lines"


def warnings(build: str) -> Iterator[str]:
    """What the compiler said of the sources that are built there."""
    for path in (path for path in c_files(*SOURCES) if path.suffix == ".c"):
        said = ROOT / build / "obj" / path.relative_to(ROOT).with_suffix(".said")
        if not said.exists():
            yield f"{path.relative_to(ROOT)} is not built"
        elif said.stat().st_size:
            yield said.read_text()


def built_without_warning() -> Outcome:
    said = "\n".join(warnings("build"))
    return Outcome("the compiler's warnings", said, int(bool(said)), 0, tap=False)


def tracked() -> list[str]:
    listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                            cwd=ROOT, capture_output=True, text=True, check=True)
    return [name for name in listed.stdout.split("\0") if name and (ROOT / name).is_file()]


def begins(name: str, size: int = 200) -> str:
    return (ROOT / name).read_bytes()[:size].decode(errors="replace")


def results(lints_all: bool) -> Iterator[tuple[str, str]]:
    """Name and complaint, empty if there is none, of each check."""
    files = tracked()
    linted = files if lints_all else linters.changed_files(ROOT, files)
    yield from linters.results(ROOT, linted)
    yield "sizes", "\n".join(sizes())
    yield "rooms", "\n".join(house.complaints(ROOT))
    yield "one answer to each question", "\n".join(one_answer.complaints(ROOT))
    sources = [str(path.relative_to(ROOT)) for path in c_files(*SOURCES) if path.suffix == ".c"]
    yield "rooms of one program", "\n".join(house.lodgers(ROOT / "build/obj", sources))
    needs, _ = house.calls(ROOT / "build/obj", sources)
    yield "layers, by symbols", "\n".join(house.calls_up(needs))
    yield "call cycles", "\n".join(house.call_cycles(needs))
    yield "functions of remote scripts", "\n".join(shell_scripts.function_complaints(ROOT))
    yield "shell programs in C strings", "\n".join(shell_scripts.programs_in_strings(ROOT))
    suite_files = [name for name in files if name.startswith("tests/") and name.endswith(suite_rules.SUFFIXES)]
    # A changed helper can give a finding in any suite that loads it.
    if not any(name.startswith("tests/runner/") or name.endswith(".bash") for name in linted):
        suite_files = [name for name in suite_files if name in linted]
    yield "assertions and kills in suites", "\n".join(suite_rules.complaints(ROOT, suite_files))
    yield "phrases that tests expect to be absent", "\n".join(absent_phrases.complaints(ROOT, files))
    yield "shellcheck's exemptions", "\n".join(shell_lint.EXEMPTIONS.complaints(ROOT))
    yield "clang-tidy's exemptions", "\n".join(tidy.EXEMPTIONS.complaints(ROOT))
    yield "reasons", "\n".join(reasons.complaints(ROOT))
    yield "gcc's warnings", "\n".join(warnings("build"))
    licensed = {name for name in files if name.endswith(LICENSED)} | set(shell_lint.new_bash_files(ROOT, files))
    yield "licence lines", "\n".join(name for name in sorted(licensed) if "SPDX-License-Identifier" not in begins(name))


def check(lints_all: bool) -> Outcome:
    """As a stream of TAP."""
    began = time.monotonic()
    lines, failed = [], False
    for number, (name, complaint) in enumerate(results(lints_all), 1):
        lines.append(f"{'not ' if complaint else ''}ok {number} {name}\n{complaint}")
        failed = failed or bool(complaint)
    lines.append(f"1..{len(lines)}")
    return Outcome("style", "\n".join(lines) + "\n", int(failed), time.monotonic() - began)
