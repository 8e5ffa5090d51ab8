# SPDX-License-Identifier: GPL-2.0-or-later
"""statements: all that the manual states of programs and files, for docs-facts.bats to compare.
usage: statements.py commands    each call, as PROGRAM, VERB and OPTION with tabs between; "-" for none
       statements.py options     each option that stands alone in the text
       statements.py paths       each path
       statements.py names       each single word that is set as code"""
from __future__ import annotations

import re
import shlex
import shutil
import sys
from pathlib import Path
from typing import Iterator

from pages import PAGES, ROOT

BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.M | re.S)
WITH_VERBS = {"relevo", "virsh", "drbdadm", "drbdsetup", "systemctl", "crm", "booth", "git", "openssl", "qemu-img",
              "wg", "apt-get", "dnf", "zypper", "tests/lab/lab"}
WITH_VALUE = {"-c", "--kind", "--name"}  # options that may stand before the verb


def prose(page: Path) -> str:
    """In one line, without blocks and the targets of links."""
    return " ".join(re.sub(r"\]\([^)]*\)", "]", BLOCK.sub("", page.read_text())).split())


def spans(page: Path) -> list[str]:
    return re.findall(r"`([^`]+)`", prose(page))


def shell_lines(page: Path) -> Iterator[str]:
    for language, text in BLOCK.findall(page.read_text()):
        for line in text.replace("\\\n", "").splitlines():
            if re.match("# relevo (begin|end) ", line):  # the marks in a file of relevo serve
                continue
            if language == "sh" or re.match(r"(# )?(relevo|/usr/\S+) ", line):
                yield line if language == "sh" else line.removeprefix("# ")


def calls(line: str) -> Iterator[list[str]]:
    """The simple commands of a line, without the variables and keywords before them."""
    for inner in re.findall(r"\$\(([^()]*)\)", line):
        yield from calls(inner)
    lexer = shlex.shlex(re.sub(r"\$\([^()]*\)", "X", line), posix=True, punctuation_chars=True)
    lexer.whitespace_split = True
    words: list[str] = []
    for word in [*lexer, ";"]:
        if not word.strip("();|&") and word:
            yield from [words] if words else []
            words = []
        elif words or not (word in ("do", "done") or re.match(r"\w+=", word)):
            words.append(word)


def parts(words: list[str]) -> Iterator[str]:
    program, rest = words[0], words[1:]
    for verb, skipped in (("once", 1), ("run", 2)):  # and a command for a test host
        if program == "tests/lab/lab" and verb in rest:
            yield from parts(rest[rest.index(verb) + skipped:])
            rest = rest[:rest.index(verb) + 1]
    plain = [word for before, word in zip(["", *rest], rest) if word[:1] != "-" and before not in WITH_VALUE]
    verb = " ".join(plain[:2 if program == "crm" else 1]) if program in WITH_VERBS else ""
    verb = "-" if not verb or verb.isupper() else verb
    for option in ["-", *(word.split("=")[0] for word in rest if re.match(r"--?\w", word))]:
        yield from [] if program.isupper() else [f"{program}\t{verb}\t{option}"]


def is_call(span: str) -> bool:
    """What has an option is one, whether such a program exists or not."""
    first = next((word for word in span.split() if not re.match(r"\w+=", word)), "-")
    return " " in span and first[0] != "-" and bool(shutil.which(first) or re.search(r" --?[a-z]", span))


def commands() -> Iterator[str]:
    for page in PAGES:
        for line in [*shell_lines(page), *filter(is_call, spans(page))]:
            for words in calls(line):
                yield from parts(words)


def options() -> Iterator[str]:
    for page in PAGES:
        for span in spans(page):
            yield from re.findall(r"(?<!\S)--[A-Za-z][\w-]*", span) if span.startswith("--") else []


def paths() -> Iterator[str]:
    here = "|".join(path.name for path in ROOT.iterdir() if path.is_dir() and path.name not in (".git", "build"))
    for page in PAGES:
        for text in [*spans(page), *(text for _, text in BLOCK.findall(page.read_text()))]:
            found = re.findall(rf"(?<![\w.:/)}}*-])(?:/(?:etc|usr|var|run|proc)|{here})/[\w./@-]*", text)
            yield from (path.rstrip("/.") for path in found)


def names() -> Iterator[str]:
    for page in PAGES:
        yield from (span for span in spans(page) if re.fullmatch(r"[A-Za-z_][\w-]+", span))


if __name__ == "__main__":
    listing = {"commands": commands, "options": options, "paths": paths, "names": names}
    sys.stdout.writelines(f"{line}\n" for line in sorted(set(listing[sys.argv[1]]())))
