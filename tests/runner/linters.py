# SPDX-License-Identifier: GPL-2.0-or-later
"""linters: runs the formatter and the linters, on all files or on those that have changed."""
from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path
from typing import Callable, Iterator

import command
import shell_lint
import tidy

# The versions of Debian 12, which the code is kept clean for. Each later one formats differently or finds more.
KNOWN_VERSIONS = {"clang-format": (14, 0), "clang-tidy": (14, 0), "shellcheck": (0, 9), "pyflakes3": (2, 5)}
# A change of one of these can give a finding in any file.
SETTINGS = {".clang-format", ".clang-tidy", "tests/runner/tidy-exempt", "tests/runner/shellcheck-exempt"}


def _git(root: Path, *words: str) -> str | None:
    done = subprocess.run(["git", *words], cwd=root, capture_output=True, text=True, check=False)
    return None if done.returncode else done.stdout


def changed_files(root: Path, files: list[str]) -> list[str]:
    """Those that are new or differ from the upstream branch, committed or not. A branch without one is
    compared with the main branch of the origin. Without that too, all files count as changed."""
    base = _git(root, "merge-base", "HEAD", "@{upstream}") or _git(root, "merge-base", "HEAD", "origin/HEAD")
    if not base:
        return files
    edited = _git(root, "diff", "-z", "--name-only", "--relative", base.strip(), "--")
    new = _git(root, "ls-files", "-z", "--others", "--exclude-standard")
    if edited is None or new is None:
        return files
    changed = set(f"{edited}\0{new}".split("\0"))
    return files if changed & SETTINGS else [name for name in files if name in changed]


def is_newer(program: str) -> bool:
    said = command.run(f"{program}-version", [program, "--version"]).output
    version = re.search(r"(\d+)\.(\d+)\.\d+", said)
    return version is not None and (int(version[1]), int(version[2])) > KNOWN_VERSIONS[program]


def complaint_of(program: str, findings: str) -> str:
    """The findings of a newer program are announced, but fail no run."""
    if not findings or not is_newer(program):
        return findings
    place = command.SAID / f"{program}-findings"
    place.write_text(findings)
    known = ".".join(map(str, KNOWN_VERSIONS[program]))
    print(f"style: {program} is newer than {known}, so its findings do not count (they are in {place})",
          file=sys.stderr, flush=True)
    return ""


def _findings(words: list[command.Word], files: list[str]) -> str:
    done = command.run(str(words[0]), [*words, *files])
    return done.output or f"exit {done.code}" if done.code else ""


def _is_python(path: Path) -> bool:
    return path.suffix == ".py" or path.read_bytes().startswith(b"#!/usr/bin/env python3\n")


def results(root: Path, files: list[str]) -> Iterator[tuple[str, str]]:
    """Each program, with its complaint about these files. The quick programs come first."""
    c_files = [name for name in files if name.endswith((".c", ".h")) and name.split("/")[0] in tidy.DIRECTORIES]
    runs: dict[str, tuple[list[str], Callable[[list[str]], str]]] = {
        "clang-format": (c_files, lambda names: _findings(["clang-format", "--dry-run", "-Werror"], names)),
        "shellcheck": (shell_lint.checked_files(root, files), lambda names: _findings(["shellcheck"], names)),
        "pyflakes3": ([name for name in files if _is_python(root / name)],
                      lambda names: _findings(["pyflakes3"], names)),
        "clang-tidy": (tidy.EXEMPTIONS.not_exempt(root, set(c_files)),
                       lambda names: "\n".join(tidy.findings(root, names)))}
    for program, (names, find) in runs.items():
        yield program, complaint_of(program, find(names) if names else "")
