# SPDX-License-Identifier: GPL-2.0-or-later
"""jobs: what can be run side by side: builds, suites, units, fuzz targets."""
from __future__ import annotations

import contextlib
import os
import re
from functools import partial
from pathlib import Path

import cib_cache
import command
import style
from results import BEHAVIOUR, FUZZ, NOT_RUN, PLATFORM, SIMULATION, STATIC, UNIT, Case, cases_of, part_cases
from room import ALONE, COMPILE, COMPUTE, EXCLUSIVE, HEAVY, LIGHT, PARTIAL, SUITES, Job
from shared_lab import LAB, SharedLab
from suites import ROOT, Suite

# The suites that take about a minute or more, or mostly wait. They start first, in this order.
LONGEST = ("partial-failures", "host-health", "hazards", "pool-guests", "protection", "join-pool", "history", "replica-ring",
           "balancer", "relevo-hosts", "relevo-join", "network-short", "domain", "add-input", "relevo-restore", "relevo", "fence-pill",
           "domain-service", "domain-states", "vip", "relevo-add", "migrate", "ringd", "guest-safety", "relevo-doctor",
           "fence-domain", "vip-wire", "fence-ipmi", "import-input", "relevo-backup", "domain-xen-smoke", "examples",
           "fence-peer", "verify-repair", "domain-firmware", "waits", "runner-results", "mirror-tools",
           "relevo-guest", "recover-choice", "relevo-cluster", "quorumd", "relevo-doctor-cluster", "fence-peer-ring")
PLATFORMS = ("debian-11", "debian-12", "debian-13", "debian-13-ahead", "debian-testing",
             "debian-12-readme", "debian-13-readme")
PLATFORM_MINUTES = 180
GCC, SANITIZED = "build", "build/sanitized"
WITH_BUILD_PATH = ("env", f"PATH={command.ENVIRONMENT['BUILD_PATH']}")
# One build for the sanitizers and for the fuzzer's eyes. What runs for hours is worth an optimizer's time.
SANITIZERS = ("-g1 {} -fno-omit-frame-pointer -fno-sanitize-recover=undefined -Werror "
              "-fsanitize=fuzzer-no-link,address,undefined")
# Reporting each comparison to the fuzzer slows the units down, and pays only in the long runs of the night.
QUICK = "-O0 -fno-sanitize-coverage=trace-cmp"
UNIT_SECONDS = 300
SHARES = 4  # nodes that the units or fuzz targets of make check are spread over
# For each target, which is enough when the first of both is reached.
SHORT_FUZZ, LONG_FUZZ = "-runs=5000 -max_total_time=1", "-max_total_time=30"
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
	timeout 300 "$program" $length -timeout=20 -print_funcs=0 -artifact_prefix="$corpus/$PART." "$corpus/$PART" 2>&1
	code=$?
	echo
	echo "== ends $code"
done"""


def one_command(name: str, words: list[command.Word], evidence: Path, tap: bool = False,
                minutes: int = command.LONGEST_MINUTES) -> list[Case]:
    return cases_of(command.run(name, words, tap, minutes, evidence))


def build(name: str, directory: str, *targets: str, optimized: bool = False) -> Job:
    """Without targets: the units and the fuzz targets, and only what they link."""
    words = ["make", f"-j{len(os.sched_getaffinity(0))}", f"B={directory}", *targets]
    if directory == SANITIZED:
        words += ["CC=clang", f"CFLAGS={SANITIZERS.format('-O1' if optimized else QUICK)}"]
    variant = " ".join(words[2:])
    if not targets:
        words = ["python3", "-B", "tests/runner/linked_only.py", directory, *words, "--silent"]
    return Job(name, STATIC, partial(one_command, name, [*WITH_BUILD_PATH, *words]), COMPILE, variant=variant)


def xen_image() -> Job:
    return Job("dom0", STATIC, partial(one_command, "dom0", [ROOT / "tests/lab/dom0"]), COMPILE)


def style_checks(lints_all: bool) -> Job:
    return Job("style", STATIC, lambda _: cases_of(style.check(lints_all)), COMPILE,
               variant="" if lints_all else "changed")


def compiler_warnings() -> Job:
    return Job("warnings", STATIC, lambda _: cases_of(style.built_without_warning()._replace(name="style")), COMPILE)


def explore(is_deep: bool) -> Job:
    """Every order of faults on the decisions, in a simulated world. It has no deadline."""
    words: list[command.Word] = [*WITH_BUILD_PATH, "sh", "-c",
                                 f"make -s explore && exec {GCC}/explore{' --all' if is_deep else ''}"]
    return Job("explore", SIMULATION, partial(one_command, "explore", words, tap=True), COMPILE,
               variant="deep" if is_deep else "")


def platform(name: str) -> Job:
    work = partial(one_command, name, [ROOT / "tests/platforms", name], minutes=PLATFORM_MINUTES)
    return Job(name, PLATFORM, work, EXCLUSIVE, ALONE)


def in_node(directory: str, *words: command.Word, kind: str = "ns") -> list[command.Word]:
    return [LAB, "--stage", ROOT / directory / "stage", "--kind", kind, "once", *words]


def parts(folder: str) -> list[str]:
    """The units or the fuzz targets."""
    return [source.stem for source in sorted((ROOT / "tests" / folder).glob("*.c"))]


def _in_turn(name: str, folder: str, names: list[str], words: list[command.Word], evidence: Path) -> list[Case]:
    outcome = command.run(name, in_node(GCC, "sh", "-c", *words, *names), folder == "unit", evidence=evidence)
    return part_cases(outcome, folder, len(names))


def units(name: str, names: list[str], program: str, built_by: Job) -> Job:
    words: list[command.Word] = [IN_TURN, name, ROOT / program, str(UNIT_SECONDS)]
    return Job(name, UNIT, partial(_in_turn, name, "unit", names, words), COMPUTE,
               variant=built_by.variant, needs=(built_by.name,))


def fuzzing(name: str, names: list[str], length: str, built_by: Job) -> Job:
    """length: libFuzzer's options for when a target has had enough."""
    words: list[command.Word] = [FUZZ_IN_TURN, name, ROOT / SANITIZED / "fuzzers", CORPUS, length]
    return Job(name, FUZZ, partial(_in_turn, name, "fuzz", names, words), COMPUTE,
               variant=f"{built_by.variant} {length}", needs=(built_by.name,))


def _weight(item: Suite) -> int:
    if item.mark("alone"):
        return ALONE
    return HEAVY if item.kind in ("uml", "xen", "booted") and not item.mark("light") else LIGHT


def _bats(item: Suite, directory: str, options: list[str], evidence: Path, **variables: str) -> list[Case]:
    words: list[command.Word] = [ROOT / "tests/runner/fast-bats", "--tap", "--timing", "--print-output-on-failure",
                                 *options, item.path]
    with contextlib.ExitStack() as stack:
        if item.node == "ns":
            words = ["--overlay", stack.enter_context(cib_cache.layer()), *words]
            variables["PCMK_schema_directory"] = cib_cache.SCHEMAS
        return _run_bats(item, in_node(directory, *words, kind=item.node) if item.node else words, evidence, variables)


def _run_bats(item: Suite, words: list[command.Word], evidence: Path, variables: dict[str, str]) -> list[Case]:
    if item.kind in ("uml", "xen", "booted") and not item.mark("light"):  # they need the CPU to keep their time
        words = ["nice", "-n", "-5", *words]
    if item.release:
        variables["RELEASE"] = item.release
    minutes = max(int(item.mark("minutes") or command.LONGEST_MINUTES), int(os.environ.get("SOAK_MINUTES", 0)))
    outcome = command.run(item.name, words, True, minutes, evidence, **variables)
    if "--filter" in words and outcome.output == "1..0\n":
        return [Case(item.name, "", NOT_RUN, output="no test's name contains the text of FILTER")]
    return cases_of(outcome)


def suite(item: Suite, without: tuple[str, ...] = (), text: str = "", built_by: Job | None = None,
          shared: SharedLab | None = None) -> Job:
    """without: the tags of tests that are left out. text: what the names of the tests must contain.
    built_by: the build with the sanitizers, if the suite is to run its programs."""
    options = []
    if tags := [f"!{tag}" for tag in without if item.has_tag(tag)]:
        options += ["--filter-tags", ",".join(tags)]
    if text:
        # In parentheses, because bats splits a word that begins with a dash into options.
        options += ["--filter", "(" + re.sub(r"([][\\.^$*+?(){}|])", r"\\\1", text) + ")"]
    work = partial(_bats, item, SANITIZED if built_by else GCC, options)
    lab = shared if item.mark("shares") else None
    if lab:
        work = partial(lab.lend, item.name, work)
    needs = (*([built_by.name] if built_by else []), *(["dom0"] if item.kind == "xen" else []))
    stage = EXCLUSIVE if item.mark("alone") else COMPILE if item.mark("compiles") else SUITES
    variant = PARTIAL if text else " ".join([*options, *needs])
    return Job(item.name, BEHAVIOUR, work, stage, _weight(item), variant, needs, lab, is_divisible=not item.lab)


def in_order(items: list[Suite]) -> list[Suite]:
    """The heavy ones and the long ones first: none of those should be left alone at the end."""
    rank = {name: number for number, name in enumerate(LONGEST)}
    return sorted(items, key=lambda item: (not item.mark("shares"), -_weight(item), rank.get(item.name, len(rank)),
                                           -item.length))
