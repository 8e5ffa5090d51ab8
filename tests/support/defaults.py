# SPDX-License-Identifier: GPL-2.0-or-later
"""defaults: compares the defaults in the manual with the installed programs' metadata and --help.
A page states a default in one of these forms, whatever the words around it:
    `NAME` (default: VALUE)    also "Default", without the colon, and with a remark after a comma or semicolon
    `NAME` (NUMBER UNIT)       if NAME is a parameter or an option of this project
    a table with a column "Default", and `NAME` in its first column
NAME may have its argument with it, as in `--limit MINUTES`.
A VALUE is compared if it is a number or is set as code. Where programs differ in the default of a name, those
that the page names count.
usage: defaults.py list [PAGE...]     prints each default that is compared
       defaults.py check [PAGE...]    prints each wrong one"""
from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path
from typing import Iterator, NamedTuple

from pages import PAGES, ROOT
from parameters import parameters
from statements import BLOCK

AGENTS = Path("/usr/lib/ocf/resource.d/relevo")
NAME = r"`((?:--)?[a-z][a-z0-9_-]*)(?:=[^`]*| [A-Z][A-Z_]*)?`"
SCALES = {"ms": 0.001, "": 1, "s": 1, "second": 1, "m": 60, "min": 60, "minute": 60, "h": 3600, "hour": 3600,
          "K": 2**10, "KiB": 2**10, "M": 2**20, "MiB": 2**20, "G": 2**30, "GiB": 2**30}


class Statement(NamedTuple):
    name: str
    value: str
    explicit: bool  # the page calls it a default


def output_of(*words: str) -> str:
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout


def read_help(*words: str) -> Iterator[tuple[str, str]]:
    for entry in re.split(r"^  (?=-)", output_of(*words, "--help"), flags=re.M)[1:]:
        found = re.match(r"(?:-\w, )?(--[\w-]+).*?^ +Default: ([^\n]*)", entry, re.M | re.S)
        if found:
            yield found[1], found[2]


def read_metadata(*words: str) -> Iterator[tuple[str, str]]:
    for item in parameters(output_of(*words).encode()):
        if item.default is not None:
            yield item.name, item.default


def read_programs() -> dict[str, dict[str, str]]:
    """For each parameter or option, its default in each program."""
    programs = {agent.name: read_metadata(str(agent), "meta-data") for agent in AGENTS.iterdir()}
    programs.update({source.stem: read_metadata(source.stem, "-o", "metadata") for source in ROOT.glob("fence/*.c")})
    for subcommand in re.findall(r"^  ([a-z]+) ", output_of("relevo", "--help"), re.M):
        programs[f"relevo {subcommand}"] = read_help("relevo", subcommand)
    # Its configuration file has the options under these names.
    programs["ringd"] = ((name[2:].replace("-", "_"), value) for name, value in read_help("ringd"))
    known: dict[str, dict[str, str]] = {}
    for program, defaults in programs.items():
        for name, value in defaults:
            known.setdefault(name, {})[program] = value
    return known


def normalize(value: str) -> str | float:
    """Makes 60, 60s and "1 minute" equal, and so 50M and "50 MiB/s", and true and 1."""
    value = " ".join(value.replace("`", "").split())
    value = {"true": "1", "false": "0"}.get(value, value)
    found = re.fullmatch(r"(\d+(?:\.\d+)?) ?([A-Za-z]*?)(?:(?<=\w{4})s|/s)?", value)
    return float(found[1]) * SCALES[found[2]] if found and found[2] in SCALES else value


def is_literal(value: str) -> bool:
    return isinstance(normalize(value), float) or bool(re.fullmatch(r"`[^`]+`", value))


def find_in_sentences(text: str) -> Iterator[Statement]:
    for found in re.finditer(rf"{NAME}\s+\(([Dd]efault(?::\s*|\s+))?([^()]+)\)", text):
        name, label, value = found.groups()
        if label and not is_literal(value):
            value = re.split(r"[,;]\s", value)[0]
        if is_literal(value) and (label or not value.isdigit()):
            yield Statement(name, value, bool(label))


def find_in_tables(text: str) -> Iterator[Statement]:
    for table in re.finditer(r"(?:^\|.*\n?)+", text, re.M):
        head, *rows = [[cell.strip() for cell in re.split(r"(?<!\\)\|", row)[1:]] for row in table[0].splitlines()]
        titles = [title.lower() for title in head]
        for row in rows if "default" in titles else []:
            value = dict(zip(titles, row)).get("default", "")
            for name in re.findall(NAME, row[0]) if is_literal(value) else []:
                yield Statement(name, value, True)


def find_expected(page: Path, defaults: dict[str, str]) -> list[str]:
    """The defaults of the programs that the page names; if it names none, those of all."""
    text = page.read_text(errors="replace")
    named = {value for program, value in defaults.items() if re.search(rf"\b{program}\b", text)}
    return sorted(named or set(defaults.values()))


def main(action: str, *files: str) -> None:
    known = read_programs()
    for page in [Path(name) for name in files] or PAGES:
        text = BLOCK.sub("", page.read_text(errors="replace"))
        for statement in [*find_in_sentences(text), *find_in_tables(text)]:
            name, value = statement.name, " ".join(statement.value.split())
            if name not in known and not statement.explicit:
                continue
            expected = find_expected(page, known[name]) if name in known else []
            if action == "list" or normalize(value) not in map(normalize, expected):
                print(f"{page.name}: {name} is {value} here, and {' or '.join(expected) or 'absent'} in the programs")


if __name__ == "__main__":
    main(*sys.argv[1:])
