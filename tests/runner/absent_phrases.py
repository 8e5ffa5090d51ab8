# SPDX-License-Identifier: GPL-2.0-or-later
"""absent_phrases: finds tests that demand the absence of a phrase which the product cannot print any more.

Only phrases of plain words are judged, because one with a name or a number is put together at run time.
A phrase that comes from the test's own data or from another program passes if the test's file has it
a second time, for instance in a comment that names its source."""
from __future__ import annotations

import re
from pathlib import Path
from typing import Iterator, Sequence

import shell_scripts

PRODUCT = ("agents/", "fence/", "command/", "lib/")
TESTS = ("tests/unit/", "tests/agents/", "tests/fence/", "tests/command/", "tests/cluster/")
PHRASE = r"""["']( ?[A-Za-z]+(?: [A-Za-z]+)+ ?)["']"""
ABSENCE = re.compile(rf'!strstr\((?:[^()"]|\([^()]*\))*,\s*{PHRASE}\)|!= \*{PHRASE}\*'
                     rf'|\brun -1 grep (?:-[aEFiqrw]+ )*{PHRASE}(?!\S)')


def printable_text(path: Path) -> str:
    source = path.read_text(errors="replace")
    if path.suffix not in (".c", ".h"):
        return source
    return "\n".join(string.text for string in shell_scripts.strings(source))


def complaints(root: Path, files: Sequence[str]) -> Iterator[str]:
    product = "\n".join(printable_text(root / name) for name in files if name.startswith(PRODUCT)).lower()
    for name in files:
        text = (root / name).read_text(errors="replace") if name.startswith(TESTS) else ""
        other_uses = ABSENCE.sub("", text)
        for absence in ABSENCE.finditer(text):
            phrase = (absence[1] or absence[2] or absence[3]).strip()
            if phrase.lower() not in product and phrase not in other_uses:
                line = text.count("\n", 0, absence.start()) + 1
                yield f"{name}:{line}: '{phrase}' is always absent: neither the product nor this test has it"
