# SPDX-License-Identifier: GPL-2.0-or-later
"""wording: measurable signs of a readable manual. Each check prints its violations.
usage: wording.py pronouns    pages with too many of "it", "its", "that", "there" and "one"
       wording.py cells       table cells that should be paragraphs
       wording.py searches    search terms that do not lead from the README to their page"""
from __future__ import annotations

import re
import sys
from pathlib import Path
from typing import Iterator

from pages import PAGES, ROOT

TEXTS = [*PAGES, ROOT / "CHANGES.md"]
PRONOUNS = {"it", "its", "that", "there", "one"}
PRONOUN_LIMIT = 35  # per 1,000 words
CELL_LIMIT = 200
SEARCHES = {
    "high availability": "how-it-works.md",
    "replica": "drbd.md",
    "replication": "drbd.md",
    "rolling upgrade": "maintenance.md",
    "dual-primary": "live-migration.md",
    "live migration": "live-migration.md",
    "rollback": "daily-tasks.md",
    "dry run": "daily-tasks.md",
    "troubleshooting": "troubleshooting.md",
    "failover": "failover.md",
    "STONITH": "fencing.md",
    "split brain": "split-brain.md",
}


def read_without_blocks(page: Path) -> str:
    return re.sub(r"^```.*?^```$", "", page.read_text(), flags=re.M | re.S)


def remove_link_targets(text: str) -> str:
    return re.sub(r"\]\([^)]*\)", "]", text)


def find_lines(page: Path, prefix: str) -> list[str]:
    return [line for line in read_without_blocks(page).splitlines() if line.startswith(prefix)]


def read_words(page: Path) -> list[str]:
    """Code does not count, because it would dilute the pronouns."""
    prose = re.sub(r"`[^`]*`", "", remove_link_targets(read_without_blocks(page)))
    return re.findall(r"[a-z][a-z'-]*", prose.lower())


def check_pronouns() -> Iterator[str]:
    for page in TEXTS:
        words = read_words(page)
        rate = 1000 * sum(word in PRONOUNS for word in words) / len(words)
        if rate >= PRONOUN_LIMIT:
            yield f"{page.name}: {rate:.0f} pronouns per 1,000 words"


def check_cells() -> Iterator[str]:
    for page in TEXTS:
        for row in find_lines(page, "|"):
            for cell in map(str.strip, re.split(r"(?<!\\)\|", row)):
                if len(cell) > CELL_LIMIT:
                    yield f"{page.name}: {len(cell)} characters: {cell[:60]}"


def has_term(lines: list[str], term: str) -> bool:
    return any(re.search(rf"\b{term}\b", remove_link_targets(line), re.I) for line in lines)


def check_searches() -> Iterator[str]:
    rows = find_lines(ROOT / "README.md", "|")
    for term, name in SEARCHES.items():
        if not has_term([row for row in rows if f"](docs/{name})" in row], term):
            yield f"README.md: the row of {name} lacks '{term}'"
        if not has_term(find_lines(ROOT / "docs" / name, "#"), term):
            yield f"{name}: no heading has '{term}'"


if __name__ == "__main__":
    checks = {"pronouns": check_pronouns, "cells": check_cells, "searches": check_searches}
    sys.stdout.writelines(f"{line}\n" for line in checks[sys.argv[1]]())
