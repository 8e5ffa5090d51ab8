# SPDX-License-Identifier: GPL-2.0-or-later
"""suites: the .bats files below tests/. A suite's name is its file's stem, whatever the directory.
The head of each says, in lines of a word and a colon, how it runs:
    in: node | uml      in a throw-away node of the lab, of that kind (node: of namespaces)
    lab: KIND           it makes a lab of that kind: ns, uml, xen or booted
    shares: a lab       ... or gets the one, made clean, that all who say so have in turn
    alone: WHY          beside no other
    compiles: WHAT      it runs a compiler or a linter, and has no deadline: it runs with the builds
    light: WHY          of kind uml or xen, but scheduled like a suite in namespaces (room.py)
    night: WHY          in check-all only; for a single test: # bats test_tags=night
    minutes: N          it may take so long, in place of half an hour
    releases: 12 13     it runs for each release of Debian, as NAME-12 with RELEASE=12 and so on
Tests that check-fast has no time for have the tag slow."""
from __future__ import annotations

import re
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
ROOT = TESTS.parent
KINDS = ("ns", "uml", "xen", "booted")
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
    def __init__(self, path: Path, release: str = "") -> None:
        self.path = path
        self.release = release
        self.name = f"{path.stem}-{release}" if release else path.stem
        self.length = path.stat().st_size
        self._head = path.read_text(errors="replace")[:HEAD]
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

    def has_tag(self, tag: str) -> bool:
        return bool(re.search(rf"^\s*# bats \w+_tags=.*\b{tag}\b", self.path.read_text(errors="replace"), re.M))

    def has_kind(self, kind: str) -> bool:
        return kind in (self.lab, self.node)


def all_suites(tests: Path = TESTS) -> dict[str, Suite]:
    suites: dict[str, Suite] = {}
    for path in sorted(tests.rglob("*.bats"), key=lambda path: path.name):
        for release in Suite(path).mark("releases").split() or [""]:
            suite = Suite(path, release)
            if suite.name in suites:
                raise ValueError(f"two suites have one name: {suites[suite.name].path} and {path}")
            suites[suite.name] = suite
    return suites
