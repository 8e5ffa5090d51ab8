# SPDX-License-Identifier: GPL-2.0-or-later
"""linked_only: builds the units and the fuzz targets, and of lib.a only the objects that they link. The others
are a third of a sanitized build. The objects of the ordinary build show which file defines each symbol.
usage: linked_only.py DIRECTORY MAKE-COMMAND..."""
from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import Iterable, Iterator

ORDINARY = Path("build/obj")


def symbols(directory: Path, objects: Iterable[str], option: str) -> Iterator[tuple[str, str]]:
    """Pairs of symbol and object. The objects are relative to the directory."""
    built = [name for name in objects if (directory / name).exists()]
    listing = subprocess.run(["nm", "--print-file-name", "--extern-only", option, *built],
                             cwd=directory, stdout=subprocess.PIPE, text=True, check=True).stdout
    for line in listing.splitlines():
        yield line.rpartition(" ")[2], line.partition(":")[0]


def objects_of(*patterns: str) -> set[str]:
    return {str(source.with_suffix(".o")) for pattern in patterns for source in Path().glob(pattern)}


def main(directory: Path, make: list[str]) -> int:
    # With huge pages for its heap, clang needs a tenth less CPU time.
    os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=0x400000")
    precompiled = directory / "system_headers.pch"
    precompiled.unlink(missing_ok=True)  # clang refuses it after an upgrade of any header
    make = [*make, f"PCH={precompiled}"]
    definers: dict[str, set[str]] = {}
    for symbol, name in symbols(ORDINARY, objects_of("agents/*/**/*.c", "command/*/**/*.c", "fence/*/**/*.c", "lib/**/*.c"),
                                "--defined-only"):
        definers.setdefault(symbol, set()).add(name)
    wanted = objects_of("tests/unit/*.c", "tests/fuzz/*.c")
    linked: set[str] = set()
    while wanted:
        if code := subprocess.run([*make, *(f"{directory}/obj/{name}" for name in sorted(wanted))]).returncode:
            return code
        wanted = {name for symbol, _ in symbols(directory / "obj", wanted, "--undefined-only")
                  for name in definers.get(symbol, ())} - linked
        linked |= wanted
    members, record = " ".join(sorted(linked)), directory / "linked"
    if not record.exists() or record.read_text() != members:  # make would miss a new member that is an old file
        (directory / "lib.a").unlink(missing_ok=True)
        record.write_text(members)
    return subprocess.run([*make, f"LINKED={members}", f"{directory}/units", f"{directory}/fuzzers"]).returncode


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
