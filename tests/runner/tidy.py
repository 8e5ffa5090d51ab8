# SPDX-License-Identifier: GPL-2.0-or-later
"""tidy: runs clang-tidy on every C source and header that is not exempt.
usage: python3 tests/runner/tidy.py update    follows moved and removed files in the list of exemptions
       python3 tests/runner/tidy.py [FILE...] checks these files, or all that are not exempt

The files that existed before clang-tidy was introduced are exempt: see exemptions.py."""
from __future__ import annotations

import hashlib
import os
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterator, Sequence

from exemptions import Exemptions
from suites import ROOT

EXEMPTIONS = Exemptions("tests/runner/tidy-exempt", "83ece314",
                        "098b8fc6150ca0538c9dc677dc5c3a1f3d1cae9324009a15feafabab1e03ae43", "tests/runner/tidy.py")
DIRECTORIES = ("agents", "fence", "command", "lib", "tests")
LONGEST_SECONDS = 300  # for one file


def new_files(root: Path) -> list[str]:
    files = {str(path.relative_to(root)) for name in DIRECTORIES for path in (root / name).rglob("*.[ch]")}
    return EXEMPTIONS.not_exempt(root, files)


def compiler_flags(root: Path) -> list[str]:
    """The language, macros and include directories of the last build, and those that tests/fakes needs."""
    fuse = subprocess.run(["pkg-config", "--cflags", "fuse3"], capture_output=True, text=True, check=False).stdout
    words = shlex.split(f"{(root / 'build/flags').read_text()} {fuse}")
    with_argument = ("-iquote", "-idirafter", "-isystem", "-D", "-I")
    return [word for before, word in zip(["", *words], words)
            if word.startswith(("-std=", *with_argument)) or before in with_argument]


def _mark_of_pass(root: Path, path: str, flags: Sequence[str]) -> Path | None:
    """A file whose name stands for all that the result depends on. None if the source does not preprocess."""
    done = subprocess.run(["cc", "-E", "-C", "-dD", "-xc", path, *flags], cwd=root, stdin=subprocess.DEVNULL,
                          capture_output=True, check=False)
    program = shutil.which("clang-tidy")
    if done.returncode or not program:
        return None
    parts = (done.stdout, (root / path).read_bytes(), (root / ".clang-tidy").read_bytes(),
             f"{flags} {os.path.realpath(program)} {os.stat(program).st_mtime_ns}".encode())
    return root / "build/tidy" / hashlib.sha256(b"\0".join(parts)).hexdigest()


def check_file(root: Path, path: str, flags: Sequence[str]) -> str:
    """A header is checked as a file of its own, so findings in exempt headers do not show up."""
    mark = _mark_of_pass(root, path, flags)
    if mark and mark.exists():
        return ""
    words = ["timeout", str(LONGEST_SECONDS), "clang-tidy", "--quiet", path, "--", "-xc", *flags]
    done = subprocess.run(words, cwd=root, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode == 0:
        if mark:
            mark.parent.mkdir(exist_ok=True)
            mark.touch()
        return ""
    return done.stdout.rstrip() or f"{path}: clang-tidy exited with {done.returncode}: {done.stderr.rstrip()}"


def findings(root: Path, files: Sequence[str] = ()) -> Iterator[str]:
    flags = compiler_flags(root)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        yield from filter(None, pool.map(lambda path: check_file(root, path, flags), files or new_files(root)))


def main(words: list[str]) -> int:
    if words == ["update"]:
        for change in EXEMPTIONS.update(ROOT):
            print(change)
        complaints = list(EXEMPTIONS.complaints(ROOT))
    else:
        complaints = list(findings(ROOT, [os.path.abspath(word) for word in words]))
    for complaint in complaints:
        print(complaint)
    return int(bool(complaints))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
