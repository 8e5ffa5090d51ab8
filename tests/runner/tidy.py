# SPDX-License-Identifier: GPL-2.0-or-later
"""tidy: runs clang-tidy on every C source and header that is not exempt.
usage: python3 tests/runner/tidy.py update    follows moved and removed files in the list of exemptions
       python3 tests/runner/tidy.py [FILE...] checks these files, or all that are not exempt

The files that existed before clang-tidy was introduced are exempt: see exemptions.py."""
from __future__ import annotations

import functools
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Container, Iterator, Sequence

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
    # Before version 18, clang knows C23 only by its draft's name.
    words = shlex.split(f"{(root / 'build/flags').read_text()} {fuse}".replace("-std=gnu23", "-std=gnu2x"))
    with_argument = ("-iquote", "-idirafter", "-isystem", "-D", "-I")
    # clang-tidy would hide the findings in a header that is found through -idirafter, as in a system header.
    return ["-iquote" if word == "-idirafter" else word for before, word in zip(["", *words], words)
            if word.startswith(("-std=", *with_argument)) or before in with_argument]


def read_inputs(root: Path, path: str, flags: Sequence[str]) -> list[str]:
    """The file and all that it includes, as the preprocessor spells them. Empty if it does not preprocess."""
    done = subprocess.run(["cc", "-M", "-MT", "inputs", "-xc", path, *flags], cwd=root, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, check=False)
    words = re.findall(r"(?:\\ |[^\s\\])+", done.stdout)[1:]
    return [] if done.returncode else [word.replace("\\ ", " ") for word in words]


@functools.lru_cache(maxsize=None)
def _digest(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


def _mark_of_pass(root: Path, words: Sequence[str], inputs: Sequence[str]) -> Path | None:
    """A file whose name stands for all that the result depends on."""
    program = shutil.which("clang-tidy")
    if not inputs or not program:
        return None
    parts = [*words, os.path.realpath(program), str(os.stat(program).st_mtime_ns),
             *(_digest(root / name) for name in (".clang-tidy", *inputs))]
    return root / "build/tidy" / hashlib.sha256("\0".join(parts).encode()).hexdigest()


def check_file(root: Path, path: str, flags: Sequence[str], headers: Container[str]) -> tuple[str, list[str]]:
    """Returns the findings in the file and in those of the headers that it includes, and these headers."""
    inputs = read_inputs(root, path, flags)
    included = [name for name in inputs[1:] if os.path.normpath(name) in headers]
    shown = [f"--header-filter=(^|/)({'|'.join(map(re.escape, included))})$"] if included else []
    words = ["timeout", str(LONGEST_SECONDS), "clang-tidy", "--quiet", *shown, path, "--", "-xc", *flags]
    mark = _mark_of_pass(root, words, inputs)
    if mark and mark.exists():
        return "", included
    done = subprocess.run(words, cwd=root, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode:
        said = done.stdout.rstrip() or f"{path}: clang-tidy exited with {done.returncode}: {done.stderr.rstrip()}"
        return said, included
    if mark:
        mark.parent.mkdir(exist_ok=True)
        mark.touch()
    return "", included


def findings(root: Path, files: Sequence[str] = ()) -> Iterator[str]:
    """Parsing takes most of the time, so a header is checked with the sources that include it. It is checked as a
    file of its own if there is none, or if it defines a function, which the analyzer would otherwise skip."""
    files = files or new_files(root)
    flags = compiler_flags(root)
    headers = {path for path in files if path.endswith(".h") and "\n{\n" not in (root / path).read_text()}
    unchecked = set(headers)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for said, included in pool.map(lambda path: check_file(root, path, flags, headers),
                                       [path for path in files if path not in headers]):
            unchecked -= set(map(os.path.normpath, included))
            yield from filter(None, [said])
        for said, _ in pool.map(lambda path: check_file(root, path, flags, ()), sorted(unchecked)):
            yield from filter(None, [said])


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
