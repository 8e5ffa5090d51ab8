# SPDX-License-Identifier: GPL-2.0-or-later
"""jobs: what can be run side by side: builds, suites, units, fuzz targets."""
from __future__ import annotations

import os
import re
import shutil
from functools import partial
from pathlib import Path
from typing import Iterator

import command
from room import HEAVY, LIGHT, Room
from suites import ROOT, Suite
from tally import Outcome, Tally

LAB = ROOT / "tests/lab/lab"
DOM0 = ROOT / "tests/lab/dom0"
LONGEST = ("mirror", "migrate", "relevo-join", "relevo-drill", "balancer", "domain", "fence-pill", "fence-domain",
           "relevo-hosts", "ringd", "relevo-add", "domain-service", "fence-peer", "vip",
           "domain-states", "domain-xen-smoke")
GCC, SANITIZED = "build", "build/sanitized"
# One build for the sanitizers and for the fuzzer's eyes. What runs for hours is worth an optimizer's time.
SANITIZERS = ("-g1 {} -fno-omit-frame-pointer -fno-sanitize-recover=undefined -Werror "
              "-fsanitize=fuzzer-no-link,address,undefined")
UNIT_SECONDS = 300
SHARES = 4  # nodes that units or fuzz targets are spread over
CORPUS = ROOT / "build/corpus"  # what fuzzing has found of use, from one run to the next

# Runs parts of a program (tests/support/parts.c) one after the other; what each said is between two lines of ours.
IN_TURN = """
program=$1 seconds=$2
shift 2
for PART; do
	export PART
	echo "== begins $PART"
	timeout "$seconds" "$program" 2>&1
	code=$?
	echo
	echo "== ends $code"
done"""
# The same with fuzz targets, each with its corpus; what makes one fail is kept beside that.
FUZZ_IN_TURN = """
program=$1 corpus=$2 length=$3
shift 3
for PART; do
	export PART
	echo "== begins $PART"
	mkdir -p "$corpus/$PART"
	timeout 300 "$program" $length -timeout=20 -artifact_prefix="$corpus/$PART." "$corpus/$PART" 2>&1
	code=$?
	echo
	echo "== ends $code"
done"""


def make(*targets: str, build: str = GCC, optimized: bool = False) -> Outcome:
    """Compilers can wait for the CPU; what runs beside them has deadlines."""
    words = ["nice", "make", "-j2", f"B={build}", *targets]
    if build == SANITIZED:
        words += ["CC=clang", f"CFLAGS={SANITIZERS.format('-O1' if optimized else '-O0')}"]
    return command.run(f"{build}: {' '.join(Path(target).name for target in targets)}", words)


def in_node(build: str, *words: command.Word, kind: str = "ns") -> list[command.Word]:
    return [LAB, "--stage", ROOT / build / "stage", "--kind", kind, "once", *words]


def suite(item: Suite, build: str, without: tuple[str, ...], **variables: str) -> Outcome:
    """without: the tags of tests that are left out."""
    image_seconds = 0.0
    if item.kind == "xen":  # built here and not by make, so that other suites run meanwhile
        image = command.run(f"{item.name}: dom0", [DOM0])
        if image.code:
            return image
        image_seconds = image.seconds
    words: list[command.Word] = ["bats", "--tap", "--timing"]
    if without:
        words += ["--filter-tags", ",".join(f"!{tag}" for tag in without)]
    words.append(item.path)
    if item.node:
        words = in_node(build, *words, kind=item.node)
    if weight(item) == HEAVY:  # its hosts need the CPU to keep their own time
        words = ["nice", "-n", "-5", *words]
    if item.release:
        variables["RELEASE"] = item.release
    minutes = max(int(item.mark("minutes") or command.LONGEST_MINUTES), int(os.environ.get("SOAK_MINUTES", 0)))
    outcome = command.run(item.name, words, True, minutes, **variables)
    return outcome._replace(seconds=outcome.seconds + image_seconds)


def in_shared_lab(items: list[Suite], without: tuple[str, ...]) -> list[Outcome]:
    """One after the other, in a lab that is up for all of them."""
    state = ROOT / "build/lab/shared"
    lab: list[command.Word] = [LAB, "--state", state]
    if command.run("shared lab's status", [*lab, "status"]).code:  # not up: an earlier run's disks may be full
        shutil.rmtree(state, ignore_errors=True)
    outcomes = [command.run("shared lab", [*lab, "--name", "shared", "--token", "1000", "up"])]
    if outcomes[0].code == 0:
        for item in items:
            outcomes.append(suite(item, GCC, without, SHARED_LAB=str(state)))
            if outcomes[-1].code:  # it may not have cleaned up
                command.run("shared lab's reset", [*lab, "reset"])
        outcomes.append(command.run("shared lab's end", [*lab, "down"]))
    return outcomes


def weight(item: Suite) -> int:
    return HEAVY if item.kind in ("uml", "xen", "booted") and not item.mark("light") else LIGHT


def add_suites(room: Room, items: list[Suite], build: str = GCC,
               without: tuple[str, ...] = ()) -> None:
    """The heavy ones and the long ones first: none of those should be left alone at the end."""
    items = sorted(items, key=lambda item: (-weight(item), item.name not in LONGEST, -item.length))
    sharing = [item for item in items if item.mark("shares")]
    if sharing:
        room.add(LIGHT, partial(in_shared_lab, sharing, without))
    for item in items:
        if item not in sharing:
            room.add(weight(item), partial(suite, item, build, without))


def add_parts(room: Room, name: str, program: Path, folder: str, script: str, *words: command.Word) -> None:
    """What a program has of a folder, spread over a few nodes."""
    parts = [source.stem for source in sorted((ROOT / "tests" / folder).glob("*.c"))]
    for share in range(SHARES):
        line = in_node(GCC, "sh", "-c", script, name, program, *words, *parts[share::SHARES])
        room.add(LIGHT, partial(command.run, f"{name} {share + 1}", line))


def add_units(room: Room, build: str) -> None:
    add_parts(room, "units", ROOT / build / "units", "unit", IN_TURN, str(UNIT_SECONDS))


def explore(night: bool) -> Outcome:
    """Every order of faults on the decisions, in a simulated world."""
    built = make("explore")
    if built.code:
        return built
    words: list[command.Word] = ["nice", ROOT / GCC / "explore"]
    return command.run("explore", words + (["--all"] if night else []), tap=True)


def add_fuzzing(room: Room, *length: str) -> None:
    """length: libFuzzer's options for when a target has had enough."""
    CORPUS.mkdir(parents=True, exist_ok=True)
    add_parts(room, "fuzzing", ROOT / SANITIZED / "fuzzers", "fuzz", FUZZ_IN_TURN, CORPUS, " ".join(length))


def programs(output: str) -> Iterator[tuple[str, str, int]]:
    """Name, words and exit code of each program that ran in turn; 1 for one that did not end."""
    for part in re.split(r"^== begins ", output, flags=re.M)[1:]:
        name, _, said = part.partition("\n")
        ended = re.search(r"^== ends (\d+)$", said, re.M)
        yield name, said[:ended.start()] if ended else said, int(ended.group(1)) if ended else 1


def take(tally: Tally, outcome: Outcome) -> None:
    """Counts it: a suite and the units by their tests, all else by its end."""
    kind = outcome.name.partition(" ")[0]
    if kind not in ("units", "fuzzing"):
        tally.take(outcome)
        return
    tally.tell(outcome)
    ran = 0
    for name, said, code in programs(outcome.output):
        ran += 1
        if kind == "units":
            tally.tap(f"unit {name}", said, code)
        else:
            tally.note(f"fuzz {name}", code == 0, said)
    if outcome.code or not ran:
        tally.note(outcome.name, False, outcome.output[-2000:])
