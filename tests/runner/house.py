# SPDX-License-Identifier: GPL-2.0-or-later
"""house: who includes whom. A room of lib/ uses itself and the rooms below it; a program uses lib/ and the
folder of its own name; no two headers or sources need each other; a file's name exists once; and what
only one program links is in that program's folder."""
from __future__ import annotations

import re
import subprocess
from graphlib import CycleError, TopologicalSorter
from pathlib import Path, PurePath
from typing import Iterator

# From the top to the bottom.
ROOMS = ("helpers", "fencing", "libvirt", "drbd", "guest", "ocf", "cib", "ring", "net", "cpu", "base")
PROGRAMS = ("agents", "fence", "fence/handlers", "fence/daemons", "command")
Includes = dict[str, list[str]]  # a file's path: the paths of those that it includes


def includes(root: Path) -> Includes:
    """Of all files of the product; a name is looked for as the compiler does."""
    files = [path for folder in ("agents", "fence", "command", "lib") for path in sorted((root / folder).rglob("*.[ch]"))]
    found: Includes = {}
    for path in files:
        names = re.findall(r'^#include "([^"]+)"', path.read_text(), re.M)
        places = [next((place for place in (path.parent, root / "lib", root) if (place / name).exists()),
                       root) for name in names]
        found[str(path.relative_to(root))] = [str((place / name).relative_to(root))
                                              for place, name in zip(places, names)]
    return found


def room(path: str) -> int | None:
    """Its floor, 0 the highest; none for what a program has for itself."""
    parts = PurePath(path).parts
    return ROOMS.index(parts[1]) if parts[0] == "lib" else None


def program(path: str) -> str:
    """The program that a file outside lib/ belongs to: agents/vip for agents/vip.c and agents/vip/place.h"""
    folder = str(PurePath(path).parent)
    return str(PurePath(path).with_suffix("")) if folder in PROGRAMS else folder


def allowed(user: str, used: str) -> bool:
    above, below = room(user), room(used)
    if below is None:
        return above is None and program(user) == program(used)
    return above is None or above <= below


def arrows_up(found: Includes) -> Iterator[str]:
    for user, names in found.items():
        for used in names:
            if not allowed(user, used):
                yield f"{user} includes {used}, which is not below it"


def circles(found: Includes) -> Iterator[str]:
    """A noun is its header and its source: no two nouns may need each other."""
    nouns: dict[str, set[str]] = {}
    for user, names in found.items():
        noun = str(PurePath(user).with_suffix(""))
        nouns.setdefault(noun, set()).update(
            str(PurePath(used).with_suffix("")) for used in names)
        nouns[noun].discard(noun)
    try:
        TopologicalSorter(nouns).prepare()
    except CycleError as error:
        yield f"these include each other: {' -> '.join(reversed(error.args[1]))}"


def twins(found: Includes) -> Iterator[str]:
    """In an editor's tabs and in a debugger a file has no folder."""
    first: dict[str, str] = {}
    for path in found:
        other = first.setdefault(PurePath(path).name, path)
        if other != path:
            yield f"{other} and {path} have one name"


def calls(objects: Path, sources: list[str]) -> tuple[Includes, list[str]]:
    """For each source those whose symbols its object needs; and the sources that have a main()."""
    named = {str((objects / source).with_suffix(".o")): source for source in sources}
    listed = subprocess.run(["nm", "--extern-only", "--print-file-name", "--portability", *named],
                            stdout=subprocess.PIPE, text=True, check=True).stdout
    rows = [(named[path], name, kind) for path, name, kind in re.findall(r"(?m)^(.+): (\S+) (\w)", listed)]
    homes = {name: source for source, name, kind in rows if kind != "U"}
    needs: Includes = {source: [] for source in sources}
    for source, name, kind in rows:
        if kind == "U" and name in homes:
            needs[source].append(homes[name])
    return needs, [source for source, name, _ in rows if name == "main"]


def lodgers(objects: Path, sources: list[str]) -> Iterator[str]:
    """What lies in a room of lib/, and is linked by one program alone."""
    needs, programs = calls(objects, sources)
    users: dict[str, list[str]] = {source: [] for source in sources}
    for main in programs:
        waiting = [main]
        for source in waiting:
            users[source].append(main)
            waiting += sorted(set(needs[source]) - set(waiting))
    for source, mains in users.items():
        if room(source) and len(mains) < 2:
            yield f"{source} is linked by {mains[0] + ' alone' if mains else 'no program'}"


def complaints(root: Path) -> Iterator[str]:
    found = includes(root)
    yield from arrows_up(found)
    yield from circles(found)
    yield from twins(found)
