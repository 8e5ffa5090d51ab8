# SPDX-License-Identifier: GPL-2.0-or-later
"""one_answer: finds code in the command that answers a question which has its own module (command/README.md)."""
from __future__ import annotations

import re
from pathlib import Path
from typing import Iterator, NamedTuple

COMMAND = "command/relevo"


class Rule(NamedTuple):
    pattern: str
    owners: tuple[str, ...]  # the beginnings of the paths below COMMAND that may match
    advice: str


RULES = (
    Rule(r'\bxml_(?:child|next|each|named) ?\([^;"]*"source"\)', ("guest/vm_definition.c",),
         "read a definition through guest/vm_definition.h"),
    Rule(r"\bxl_definition_guess\(", ("guest/vm_definition.c", "guest/xl_definition.c"),
         "read an xl file with vm_definition_read()"),
    Rule(r"\bopener_find\(", ("storage/disk_openers.c",), "ask disk_find_opener(), which knows QEMU's locks"),
    Rule(r'"[^"\n]*\b(?:lvremove -|drbdadm (?:create-md --force|invalidate)|--discard-my-data|blkdiscard )',
         ("storage/",), "a step that destroys data needs a proof of the storage layer"),
    Rule(r"->(?:plan_removal|remove_disk)\(", ("storage/",), "use storage_prove_removal()"),
    Rule(r"\bGUEST_(?:ON_MIRROR|ON_VOLUME|IN_FILE|ELSEWHERE)\b", ("storage/", "guest/"),
         "ask storage/storage.h instead of testing the kind of a disk"),
    Rule(r'"--xml-pipe"', ("cluster/cib_draft.c", "cluster/scheduler.c", "verbs/doctor/"),  # doctor only prints them
         "change the CIB through cluster/cib_draft.h"),
)


def complaints(root: Path) -> Iterator[str]:
    for path in sorted((root / COMMAND).rglob("*.c")):
        name, text = str(path.relative_to(root / COMMAND)), path.read_text()
        for rule in RULES:
            for found in () if name.startswith(rule.owners) else re.finditer(rule.pattern, text):
                line = text.count("\n", 0, found.start()) + 1
                yield f"{COMMAND}/{name}:{line}: {rule.advice}"
