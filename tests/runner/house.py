# SPDX-License-Identifier: GPL-2.0-or-later
"""house: which file may use which, checked on the includes and on the linker's symbols.
- A directory of lib/ (a room) uses itself and the rooms below it.
- A program uses lib/ and the directory of its own name. Code that only one program links is there.
- A layer of the command uses itself and the layers below it, and no subcommand uses another.
- There are no cycles between modules or object files.
- A file name exists once, and a directory has a limited number of C files."""
from __future__ import annotations

import functools
import os
import re
import subprocess
from collections import Counter
from graphlib import CycleError, TopologicalSorter
from pathlib import Path, PurePath
from typing import Iterator

# From the top to the bottom.
ROOMS = ("helpers", "fencing", "libvirt", "drbd", "guest", "ocf", "cib", "ring", "net", "cpu", "base")
PROGRAMS = ("agents", "fence", "fence/handlers", "fence/daemons", "command")
COMMAND = "command/relevo"
# From the top to the bottom. command/relevo.c is above all of them.
LAYERS = ("verbs", "report", "relocate", "health", "balancing", "storage", "guest", "remote", "cluster", "cli")
SUBCOMMAND_TABLE = f"{COMMAND}/verbs/subcommands.h"  # every subcommand may include it
MOST_SOURCES = 25  # .c files in one directory
Includes = dict[str, list[str]]  # a file's path: the paths of those that it includes
Calls = dict[str, dict[str, str]]  # a source's path: each source that it needs, with one of the symbols


def includes(root: Path) -> Includes:
    """Of all files of the product; a name is looked for as the compiler does."""
    files = [path for folder in ("agents", "fence", "command", "lib") for path in sorted((root / folder).rglob("*.[ch]"))]
    found: Includes = {}
    for path in files:
        names = re.findall(r'^#include "([^"]+)"', path.read_text(), re.M)
        places = [next((place for place in (path.parent, root / "lib", root, root / COMMAND)
                        if (place / name).exists()), root) for name in names]
        found[str(path.relative_to(root))] = [os.path.relpath(place / name, root)
                                              for place, name in zip(places, names)]
    return found


def room(path: str) -> int | None:
    """Its floor, 0 the highest; none for what a program has for itself."""
    parts = PurePath(path).parts
    return ROOMS.index(parts[1]) if parts[0] == "lib" else None


@functools.lru_cache(maxsize=None)
def program(path: str) -> str:
    """The program that a file outside lib/ belongs to: agents/vip for agents/vip.c and agents/vip/place.h"""
    for place in (PurePath(path).with_suffix(""), *PurePath(path).parents):
        if str(place.parent) in PROGRAMS:
            return str(place)
    return path


def layer(path: str) -> str | None:
    """The command's layer that has the file, if any."""
    return next((name for name in LAYERS if path.startswith(f"{COMMAND}/{name}/")), None)


def subcommand(path: str) -> str | None:
    """The subcommand that has the file, if any: move for verbs/move.c, add for verbs/add/add_disk.h"""
    if layer(path) != "verbs" or path == SUBCOMMAND_TABLE:
        return None
    return PurePath(path).relative_to(f"{COMMAND}/verbs").parts[0].partition(".")[0]


def allowed(user: str, used: str) -> bool:
    above, below = room(user), room(used)
    if below is None:
        return above is None and program(user) == program(used)
    return above is None or above <= below


def violation(user: str, used: str) -> str | None:
    """Why one file must not use the other; None if it may."""
    if not allowed(user, used):
        return "which is not below it"
    upper, lower = layer(user), layer(used)
    if upper is None or room(used) is not None:
        return None
    if lower is None or LAYERS.index(lower) < LAYERS.index(upper):
        return f"which is above the layer {upper}"
    if subcommand(used) not in (None, subcommand(user)):
        return f"which belongs to the subcommand {subcommand(used)}"
    return None


def arrows_up(found: Includes) -> Iterator[str]:
    for user, names in found.items():
        for used in names:
            if reason := violation(user, used):
                yield f"{user} includes {used}, {reason}"


def files_without_layer(found: Includes) -> Iterator[str]:
    """The rule for layers could not be applied to these."""
    for path in found:
        if path.startswith(f"{COMMAND}/") and layer(path) is None:
            yield f"{path} is in none of the layers {', '.join(LAYERS)}"


def crowded_directories(found: Includes) -> Iterator[str]:
    counts = Counter(str(PurePath(path).parent) for path in found if path.endswith(".c"))
    for directory, count in counts.items():
        if count > MOST_SOURCES:
            yield f"{directory} has {count} C files, more than {MOST_SOURCES}"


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


def calls(objects: Path, sources: list[str]) -> tuple[Calls, list[str]]:
    """For each source those whose symbols its object needs; and the sources that have a main()."""
    named = {str((objects / source).with_suffix(".o")): source for source in sources}
    listed = subprocess.run(["nm", "--extern-only", "--print-file-name", "--portability", *named],
                            stdout=subprocess.PIPE, text=True, check=True).stdout
    rows = [(named[path], name, kind) for path, name, kind in re.findall(r"(?m)^(.+): (\S+) (\w)", listed)]
    undefined = "Uvw"  # v and w are weak references
    homes: dict[str, list[str]] = {}
    for source, name, kind in rows:
        if kind not in undefined:
            homes.setdefault(name, []).append(source)
    needs: Calls = {source: {} for source in sources}
    for source, name, kind in rows:
        if kind in undefined and name in homes:
            # Several programs may define one name. Each of them links its own definition.
            home = next((home for home in homes[name] if program(home) == program(source)), homes[name][0])
            needs[source].setdefault(home, name)
    return needs, [source for source, name, _ in rows if name == "main"]


def calls_up(needs: Calls) -> Iterator[str]:
    """Unlike the includes, the symbols also show a use through another header or a local prototype."""
    for user, symbols in needs.items():
        for used, symbol in symbols.items():
            if reason := violation(user, used):
                yield f"{user} uses {symbol} of {used}, {reason}"


def shortest_paths(needs: Calls, start: str) -> dict[str, list[str]]:
    """For each source that start needs, directly or not, the sources on the way there, start first."""
    paths: dict[str, list[str]] = {}
    waiting = [[start]]
    for path in waiting:
        for used in needs[path[-1]]:
            if used not in paths:
                paths[used] = path
                waiting.append([*path, used])
    return paths


def call_cycles(needs: Calls) -> Iterator[str]:
    """One complaint for each group of files that all need each other, with the group's shortest cycle."""
    paths = {source: shortest_paths(needs, source) for source in needs}
    groups = {tuple(sorted(other for other in paths[source] if source in paths[other])) for source in needs}
    for group in sorted(groups - {()}):
        cycle = min((paths[source][source] for source in group), key=len)
        steps = [f"{user} uses {needs[user][used]} of {used}" for user, used in zip(cycle, [*cycle[1:], cycle[0]])]
        yield "\n  ".join([f"call cycle between {', '.join(group)}:", *steps])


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
    yield from files_without_layer(found)
    yield from crowded_directories(found)
    yield from circles(found)
    yield from twins(found)
