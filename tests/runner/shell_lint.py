# SPDX-License-Identifier: GPL-2.0-or-later
"""shell_lint: chooses the files that shellcheck reads.
usage: python3 tests/runner/shell_lint.py update    follows moved and removed files in the list of exemptions

The bash and bats files that existed before shellcheck read such files are exempt: see exemptions.py."""
from __future__ import annotations

import re
import sys
from pathlib import Path
from typing import Sequence

from exemptions import Exemptions
from suites import ROOT

EXEMPTIONS = Exemptions("tests/runner/shellcheck-exempt", "313772d2",
                        "e0c9c0b696a4564b9c969b7023ebde545150c0595cf267f10d78f2149b0df3b3",
                        "tests/runner/shell_lint.py")
BASH = re.compile(rb"#!(/usr)?/bin/(env )?bash\b")


def first_line(path: Path) -> bytes:
    with path.open("rb") as file:
        return file.readline(200)


def new_bash_files(root: Path, files: Sequence[str]) -> list[str]:
    return EXEMPTIONS.not_exempt(root, (name for name in files if name.endswith((".bats", ".bash")) or
                                        BASH.match(first_line(root / name))))


def checked_files(root: Path, files: Sequence[str]) -> list[str]:
    return [name for name in files if first_line(root / name) == b"#!/bin/sh\n"] + new_bash_files(root, files)


def main(words: list[str]) -> int:
    if words != ["update"]:
        print("usage: python3 tests/runner/shell_lint.py update", file=sys.stderr)
        return 2
    for change in EXEMPTIONS.update(ROOT):
        print(change)
    complaints = list(EXEMPTIONS.complaints(ROOT))
    for complaint in complaints:
        print(complaint)
    return int(bool(complaints))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
