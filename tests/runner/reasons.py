# SPDX-License-Identifier: GPL-2.0-or-later
"""reasons: every text that an agent may give as its reason leaves room for cause and remedy within what
pacemaker keeps of it. lib/base/log.c drops the resource's name, further advice and the folders of paths;
what it never drops, the words of the sources, must fit beside names of a usual length."""
from __future__ import annotations

import re
from itertools import product
from pathlib import Path
from typing import Iterator

KEPT = 127  # bytes, EXIT_REASON_MAX_LEN of pacemaker's lib/services
NAME = "n" * 17  # what lib/base/log.c leaves of a long one
SINCE = ", since 2026-12-21 12:00:00"
# Where agents get their reasons from: also what helpers answer and DRBD's part says.
FOLDERS = ("agents", "lib/ocf", "lib/drbd", "lib/guest", "lib/helpers", "lib/libvirt")
# Texts for a manual, a log or another program; and the verbs of `relevo`, whose lines nobody cuts.
OTHERS = re.compile(r"\.(text|summary|name|fallback) =|log_line\(|log_trace\(|add_note\(|\bf?printf\(|puts\(|"
                    r"CLUSTER_IP\(|#define \w+ *$|\b(path|command|device|commands|head|tail)\b[^;]*$")
ELSEWHERE = ("lib/helpers/helper_backup.c", "lib/helpers/helper_constraint.c",
             "lib/helpers/constraint/constraint_change.c", "lib/ocf/metadata.c")
UNCUT = "this call is not from pacemaker"  # then it is not pacemaker's to cut
LITERAL = r'"(?:\\.|[^"\\\n])*"'
TEXT = re.compile(rf"{LITERAL}(?:\s*(?:[A-Z_]+\s*)?{LITERAL})*")
# Of these calls the arguments with the hint and with the format.
CALLS = {"ocf_fail": (2, 3), "refuse": (2, 3)}


def uncommented(source: str) -> str:
    return re.sub(r"/\*.*?\*/", lambda found: re.sub(r"[^\n]", " ", found[0]), source, flags=re.S)


def plain(literals: str) -> str:
    """What the compiler makes of literals one after the other; a macro between them is a name."""
    joined = re.sub(r'"\s*([A-Z_]+)\s*"', NAME, literals)
    return re.sub(r'"\s*"', "", joined)[1:-1].replace('\\"', '"').replace("\\\\", "\\")


def shown(text: str) -> str:
    """As lib/base/log.c shortens it, with names and numbers in their places."""
    text = re.sub(r"^(cannot|must not|%s)[^:]* (balancer|guest|mirror|DRBD resource) '[^']*'[^:]*: |"
                  r"^(address|balancer|guest|mirror|DRBD resource) '[^']*' |^cannot [^:]*: ", "", text)
    text = re.sub(r"(\([^()]*?); [^()]*\)$", r"\1)", text)
    text = re.sub(r"'[^' ]*/[^' ]*'", f"'{NAME}'", text)
    return re.sub(r"%[-.0-9]*l*[dux]", "1234", re.sub(r"%[-.0-9]*s", NAME, text)).replace("%%", "%")


def arguments(source: str, begin: int) -> list[str]:
    """Those of the call whose parenthesis is at `begin`."""
    found, depth, at, last = [], 0, begin, begin + 1
    while True:
        token = re.compile(rf"{LITERAL}|'(?:\\.|[^'])'|[^\"']").match(source, at)
        if not token:
            return found
        depth += (token[0] in "([{") - (token[0] in ")]}")
        if depth == 0 or (depth == 1 and token[0] == ","):
            found.append(source[last:at])
            last = token.end()
        if depth == 0:
            return found
        at = token.end()


def pairs(source: str) -> Iterator[tuple[int, str]]:
    """A format with each hint that it is given with: of calls, and of tables, which may add a time."""
    for call in re.finditer(rf"\b({'|'.join(CALLS)})\(", source):
        given = arguments(source, call.end() - 1)
        hint, words = CALLS[call[1]]
        if len(given) > words:
            for text, remedy in product(TEXT.findall(given[words]), TEXT.findall(given[hint])):
                yield call.start(), f"{plain(text)} ({plain(remedy)})"
    known = dict(re.findall(rf"static const char (\w+)\[\] = ({TEXT.pattern})", source))
    for both in re.finditer(rf"ret_hint = ([^;]+);\s*return (?:say\(\s*)?({TEXT.pattern})", source):
        for remedy in TEXT.findall(known.get(both[1], both[1])):
            yield both.start(), f"{plain(both[2])} ({plain(remedy)})"
    for row in re.finditer(rf"\{{[^{{}}\"]*({TEXT.pattern}),\s*({TEXT.pattern})\s*\}}", source):
        if " " in row[1] and " " in row[2]:
            yield row.start(), f"{plain(row[1])}{SINCE} ({plain(row[2])})"


def alone(source: str) -> Iterator[tuple[int, str]]:
    """Each other text, as it may become the end of a reason."""
    for text in TEXT.finditer(source):
        begin = max(source.rfind(mark, 0, text.start()) for mark in ";{}")
        before = source[begin + 1:text.start()]
        function = re.findall(r"^\w[^;{}]*?(\w+)\(", source[:text.start()], re.M)[-1:]
        if re.search(r"\bhint\b", before) or "advise" in "".join(function):
            yield text.start(), f"x ({plain(text[0])})"
        elif not OTHERS.search(before):
            yield text.start(), plain(text[0])


def complaints(root: Path) -> Iterator[str]:
    for path in (path for folder in FOLDERS for path in sorted((root / folder).rglob("*.c"))):
        name = str(path.relative_to(root))
        source = uncommented(path.read_text())
        for at, text in [] if name in ELSEWHERE else [*pairs(source), *alone(source)]:
            length = len(shown(text).encode())
            if length > KEPT and " " in text and UNCUT not in text:
                yield (f"{name}:{source.count(chr(10), 0, at) + 1}: {length - KEPT} bytes too long for "
                       f"pacemaker: {shown(text)}")
