# SPDX-License-Identifier: GPL-2.0-or-later
"""exemptions: a list of the files that existed before a check was introduced. It has a line for each:
    PATH            still exempt
    PATH NEW-PATH   exempt after a move
    PATH -          no longer exempt: removed, or clean
The first column never changes, and its digest is in the check's source. So an added line is detected without
git's history. Where there is history, a line that had a "-" and has lost it is detected too."""
from __future__ import annotations

import hashlib
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Iterable, Iterator

RETIRED = "-"


def git(root: Path, *words: str) -> str:
    """The output; empty in a tarball, or if a shallow clone lacks the commit."""
    if not (root / ".git").exists():
        return ""
    return subprocess.run(["git", *words], cwd=root, capture_output=True, text=True, check=False).stdout


def renames_since(root: Path, commit: str) -> dict[str, str]:
    """Up to the working tree; git must know the new path (git mv, git add)."""
    changes = git(root, "diff", "-M30%", "-l0", "--name-status", "--diff-filter=R", commit, "--")
    return dict(re.findall(r"(?m)^R\d+\t(.+)\t(.+)$", changes))


@dataclass(frozen=True)
class Exemptions:
    file: str
    base_commit: str  # the first column is files of this commit
    base_digest: str
    updater: str  # the script whose `update` follows moves

    def read(self, root: Path) -> dict[str, str]:
        """For each path in the base commit, the present path or RETIRED."""
        rows = [line.split() for line in (root / self.file).read_text().splitlines() if not line.startswith("#")]
        return {row[0]: row[-1] for row in rows if row}

    def digest(self, root: Path) -> str:
        return hashlib.sha256("\n".join(sorted(self.read(root))).encode()).hexdigest()

    def not_exempt(self, root: Path, files: Iterable[str]) -> list[str]:
        return sorted(set(files) - set(self.read(root).values()))

    def complaints(self, root: Path) -> Iterator[str]:
        if self.digest(root) != self.base_digest:
            yield (f"{self.file}: the first column has changed (a new file cannot be exempt; "
                   f"to end an exemption, write '{RETIRED}' after the path)")
        history = git(root, "log", "--patch", "--format=", "--no-color", "--", self.file)
        retired = set(re.findall(rf"(?m)^\+(\S+) {RETIRED}$", history))
        for origin, path in self.read(root).items():
            if path == RETIRED:
                continue
            if origin in retired:
                yield f"{self.file}: the exemption of {origin} had ended, and cannot be restored"
            elif not (root / path).is_file():
                yield f"{self.file}: {path} does not exist (python3 {self.updater} update)"

    def update(self, root: Path) -> Iterator[str]:
        """Each missing file gets its new path, or loses its exemption. Yields the changed lines."""
        paths = self.read(root)
        since_update = renames_since(root, git(root, "log", "-1", "--format=%H", "--", self.file).strip() or "HEAD")
        since_base = renames_since(root, self.base_commit)
        for origin, path in paths.items():
            if path != RETIRED and not (root / path).is_file():
                paths[origin] = since_update.get(path) or since_base.get(origin) or RETIRED
                yield f"{path} -> {paths[origin]}"
        lines = [line for line in (root / self.file).read_text().splitlines() if line.startswith("#")]
        lines += [origin if path == origin else f"{origin} {path}" for origin, path in paths.items()]
        (root / self.file).write_text("\n".join(lines) + "\n")
