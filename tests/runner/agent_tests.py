# SPDX-License-Identifier: GPL-2.0-or-later
"""agent_tests: selects the tests of `make check-agents`, which need no file of command/."""
from __future__ import annotations

import re
from pathlib import Path

from suites import ROOT, TESTS, Suite, all_suites

COMMAND_TAG = "command"  # of a test that calls the relevo command
LOCAL_INCLUDE = re.compile(r'^#include "(.+)"', re.M)


def suites() -> list[Suite]:
    """Those of the agents and of fencing that run in namespaces, except on the large shared cluster. The tests
    in a lab build on each other, so such a suite is left out whole if one of them needs the command."""
    return [suite for suite in all_suites().values()
            if suite.kind == "ns" and not any(map(suite.mark, ("night", "shares", "alone")))
            and not (suite.lab and suite.has_tag(COMMAND_TAG))
            and suite.path.relative_to(TESTS).parts[0] in ("agents", "fence")]


def needs_command(source: Path, seen: frozenset[Path] = frozenset()) -> bool:
    """Whether a test's source includes a header that does not exist outside command/."""
    for name in LOCAL_INCLUDE.findall(source.read_text()):
        places = [(directory / name).resolve() for directory in (source.parent, ROOT / "lib", ROOT)]
        header = next((place for place in places if place.exists()), None)
        if not header or header.is_relative_to(ROOT / "command"):
            return True
        if header.is_relative_to(TESTS) and header not in seen and needs_command(header, seen | {header}):
            return True
    return False


def units() -> list[str]:
    return [source.stem for source in sorted((TESTS / "unit").glob("*.c")) if not needs_command(source)]
