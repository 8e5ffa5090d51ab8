# SPDX-License-Identifier: GPL-2.0-or-later
"""suites: the .bats files below tests/. A suite's name is its file's stem, whatever the directory.
The head of each says, in lines of a word and a colon, how it runs:
    in: node | uml      in a throw-away node of the lab, of that kind (node: of namespaces)
    lab: ns | uml | xen it makes a lab of that kind
    shares: a lab       ... or gets the one, made clean, that all who say so have in turn
    alone: WHY          beside no other
    light: WHY          of kind uml or xen, but scheduled like a suite in namespaces (room.py)
    night: WHY          in check-all only; for a single test: # bats test_tags=night
    soak: WHY           too long for that, too: make soak ONLY=NAME
Tests that check-fast has no time for have the tag slow."""
from __future__ import annotations

import re
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
ROOT = TESTS.parent
KINDS = ("ns", "uml", "xen")
HEAD = 600  # characters
# Former names, which ONLY= still accepts.
RENAMED = {
    "chaos": "soak-sites",
    "configurations": "examples",
    "drain": "standby",
    "move": "vip-replace",
    "page": "dashboard",
    "ring": "ringd-cluster",
    "roles": "acls",
    "room": "guest-memory",
    "twenty": "tutorial",
    "twenty-passive": "tutorial-passive",
    "window": "mirror-dual-primary",
}


class Suite:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.name = path.stem
        self.length = path.stat().st_size
        self._head = path.read_text()[:HEAD]
        self.node = {"node": "ns"}.get(self.mark("in"), self.mark("in"))
        self.lab = self.mark("lab")

    def mark(self, word: str) -> str:
        """What the head says after the word; empty if it does not."""
        found = re.search(rf"^# {word}: (.*)$", self._head, re.M)
        return found.group(1) if found else ""

    @property
    def kind(self) -> str:
        """Of what it runs on."""
        return self.lab or self.node

    def has_kind(self, kind: str) -> bool:
        return kind in (self.lab, self.node)


def all_suites(tests: Path = TESTS) -> dict[str, Suite]:
    suites: dict[str, Suite] = {}
    for path in sorted(tests.rglob("*.bats"), key=lambda path: path.name):
        if path.stem in suites:
            raise ValueError(f"two suites have one name: {suites[path.stem].path} and {path}")
        suites[path.stem] = Suite(path)
    return suites
