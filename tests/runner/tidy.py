# SPDX-License-Identifier: GPL-2.0-or-later
"""tidy: runs clang-tidy on every C source and header that is not exempt.
usage: python3 tests/runner/tidy.py update    follows moved and removed files in the list of exemptions
       python3 tests/runner/tidy.py [FILE...] checks these files, or all that are not exempt

The files that existed before clang-tidy was introduced are exempt. The list has a line for each:
    PATH            still exempt
    PATH NEW-PATH   exempt after a move
    PATH -          no longer exempt: removed, or clean
The first column never changes, and its digest is below. So an added line is detected without git's history.
Where there is history, a line that had a "-" and has lost it is detected too."""
from __future__ import annotations

import hashlib
import os
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterator, Sequence

from suites import ROOT

EXEMPTIONS = "tests/runner/tidy-exempt"
BASE_COMMIT = "83ece314"  # the first column is the C files of this commit
BASE_DIGEST = "098b8fc6150ca0538c9dc677dc5c3a1f3d1cae9324009a15feafabab1e03ae43"
RETIRED = "-"
DIRECTORIES = ("agents", "fence", "command", "lib", "tests")
LONGEST_SECONDS = 300  # for one file
Exemptions = dict[str, str]  # a file's path in BASE_COMMIT: its present path, or RETIRED


def read_exemptions(root: Path) -> Exemptions:
    rows = [line.split() for line in (root / EXEMPTIONS).read_text().splitlines() if not line.startswith("#")]
    return {row[0]: row[-1] for row in rows if row}


def digest(exemptions: Exemptions) -> str:
    return hashlib.sha256("\n".join(sorted(exemptions)).encode()).hexdigest()


def git(root: Path, *words: str) -> str:
    """The output; empty in a tarball, or if a shallow clone lacks the commit."""
    if not (root / ".git").exists():
        return ""
    return subprocess.run(["git", *words], cwd=root, capture_output=True, text=True, check=False).stdout


def exemption_complaints(root: Path, base_digest: str = BASE_DIGEST) -> Iterator[str]:
    exemptions = read_exemptions(root)
    if digest(exemptions) != base_digest:
        yield (f"{EXEMPTIONS}: the first column has changed (a new file cannot be exempt; "
               f"to end an exemption, write '{RETIRED}' after the path)")
    history = git(root, "log", "--patch", "--format=", "--no-color", "--", EXEMPTIONS)
    retired = set(re.findall(rf"(?m)^\+(\S+) {RETIRED}$", history))
    for origin, path in exemptions.items():
        if path == RETIRED:
            continue
        if origin in retired:
            yield f"{EXEMPTIONS}: the exemption of {origin} had ended, and cannot be restored"
        elif not (root / path).is_file():
            yield f"{EXEMPTIONS}: {path} does not exist (python3 tests/runner/tidy.py update)"


def renames_since(root: Path, commit: str) -> dict[str, str]:
    """Up to the working tree; git must know the new path (git mv, git add)."""
    changes = git(root, "diff", "-M30%", "-l0", "--name-status", "--diff-filter=R", commit, "--")
    return dict(re.findall(r"(?m)^R\d+\t(.+)\t(.+)$", changes))


def update_exemptions(root: Path) -> Iterator[str]:
    """Each missing file gets its new path, or loses its exemption. Yields the changed lines."""
    exemptions = read_exemptions(root)
    since_update = renames_since(root, git(root, "log", "-1", "--format=%H", "--", EXEMPTIONS).strip() or "HEAD")
    since_base = renames_since(root, BASE_COMMIT)
    for origin, path in exemptions.items():
        if path != RETIRED and not (root / path).is_file():
            exemptions[origin] = since_update.get(path) or since_base.get(origin) or RETIRED
            yield f"{path} -> {exemptions[origin]}"
    lines = [line for line in (root / EXEMPTIONS).read_text().splitlines() if line.startswith("#")]
    lines += [origin if path == origin else f"{origin} {path}" for origin, path in exemptions.items()]
    (root / EXEMPTIONS).write_text("\n".join(lines) + "\n")


def new_files(root: Path) -> list[str]:
    files = {str(path.relative_to(root)) for name in DIRECTORIES for path in (root / name).rglob("*.[ch]")}
    return sorted(files - set(read_exemptions(root).values()))


def compiler_flags(root: Path) -> list[str]:
    """The language, macros and include directories of the last build, and those that tests/fakes needs."""
    fuse = subprocess.run(["pkg-config", "--cflags", "fuse3"], capture_output=True, text=True, check=False).stdout
    words = shlex.split(f"{(root / 'build/flags').read_text()} {fuse}")
    with_argument = ("-iquote", "-idirafter", "-isystem", "-D", "-I")
    return [word for before, word in zip(["", *words], words)
            if word.startswith(("-std=", *with_argument)) or before in with_argument]


def check_file(root: Path, path: str, flags: Sequence[str]) -> str:
    """A header is checked as a file of its own, so findings in exempt headers do not show up."""
    words = ["nice", "timeout", str(LONGEST_SECONDS), "clang-tidy", "--quiet", path, "--", "-xc", *flags]
    done = subprocess.run(words, cwd=root, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode == 0:
        return ""
    return done.stdout.rstrip() or f"{path}: clang-tidy exited with {done.returncode}: {done.stderr.rstrip()}"


def findings(root: Path, files: Sequence[str] = ()) -> Iterator[str]:
    flags = compiler_flags(root)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        yield from filter(None, pool.map(lambda path: check_file(root, path, flags), files or new_files(root)))


def main(words: list[str]) -> int:
    if words == ["update"]:
        for change in update_exemptions(ROOT):
            print(change)
        complaints = list(exemption_complaints(ROOT))
    else:
        complaints = list(findings(ROOT, [os.path.abspath(word) for word in words]))
    for complaint in complaints:
        print(complaint)
    return int(bool(complaints))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
