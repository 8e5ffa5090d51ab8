# SPDX-License-Identifier: GPL-2.0-or-later
"""steps: what a page of docs/ has a reader type and see, as lines for a shell to read:
    do      STEP NODES COMMAND
    check   STEP NODES COMMAND says|only WORDS
with tabs between. A step begins at a heading "## 2. Configure Corosync"; "## Encrypt the replication link"
is the step link, "## Active/passive" the step passive, and "## B. A hosting centre" the step B.
A block's comment "# on a and b" names the nodes of the lines below it; what is to be seen is in the words
"Check on a: `COMMAND` prints `WORDS`" ("prints only": and nothing else).
usage: steps.py PAGE"""
from __future__ import annotations

import re
import sys
from typing import Iterator

PART = re.compile(r"^## (?:(\d+|[A-Z])\.|(Encrypt the replication link|Active/passive)$)|^```sh\n(.*?)^```$|^(Check on .*?)\n\n", re.M | re.S)
CHECK = re.compile(r"Check on ([abc, and]+): |`([^`]+)` prints (only )?`([^`]+)`")
Line = tuple[str, ...]


def nodes(words: str) -> str:
    """Of the list at the start: "a, b and c, because ..."."""
    listed = re.split(", | and ", re.findall(r"^\w+(?:(?:, \w+)* and \w+)?", words)[0])
    return " ".join(listed)


def commands(step: str, text: str) -> Iterator[Line]:
    where = ""
    for line in text.replace("\\\n", "").splitlines():
        if line.startswith("# on "):
            where = nodes(line[5:])
        else:
            yield "do", step, where, " ".join(line.split())


def checks(step: str, text: str) -> Iterator[Line]:
    where = ""
    for there, command, only, pattern in CHECK.findall(" ".join(text.split())):
        if there:
            where = nodes(there)
        else:
            yield "check", step, where, command, "only" if only else "says", pattern


def steps(page: str) -> Iterator[Line]:
    step = "0"
    for number, title, block, seen in PART.findall(page + "\n\n"):
        step = number or re.split("[ /]", title)[-1] or step
        yield from commands(step, block)
        yield from checks(step, seen)


def main(path: str) -> None:
    with open(path, encoding="utf-8") as file:
        for words in steps(file.read()):
            if not words[2]:
                sys.exit(f"on which host? {words[3]}")
            print(*words, sep="\t")


if __name__ == "__main__":
    main(*sys.argv[1:])
