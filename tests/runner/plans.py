# SPDX-License-Identifier: GPL-2.0-or-later
"""plans: the jobs of each make target."""
from __future__ import annotations

import os
import shutil
import subprocess

import agent_tests
import jobs
from jobs import GCC, SANITIZED, SHARES
from room import Job
from shared_lab import SharedLab
from suites import KINDS, RENAMED, Suite, all_suites

FAST = ("contract", "contract-fence", "balancer", "domain", "vip")
# Of the command's suites with a cluster, a release gets those that meet Pacemaker's logs and its fencer.
RELEASE_CLUSTERS = ("history", "fence-forecast")
# Each release gets these suites of the agents with their nightly tests, also one that is too old for the command.
RELEASE_AGENTS = ("contract", "contract-fence", "vip", "balancer", "balancer-examples", "domain", "migrate",
                  "fence-domain", "fence-ipmi", "fence-bmc", "ringd", "domain-cluster")


class NoSuchTest(Exception):
    """Its argument is one line for the user."""


def _suites(items: list[Suite], without: tuple[str, ...] = (), text: str = "",
            sanitized: Job | None = None) -> list[Job]:
    """sanitized: the build whose programs throw-away nodes get. No address sanitizer starts under a kernel
    of kind uml. A suite that is the only one to ask for the shared lab makes its own."""
    users = sum(bool(item.mark("shares")) for item in items)
    shared = SharedLab() if users > 1 else None
    plain = {item for item in items if item.node != "ns" or item.mark("alone") or item.mark("compiles")}
    return [jobs.suite(item, without, text, None if item in plain else sanitized, shared)
            for item in jobs.in_order(items)]


def _named(names: tuple[str, ...]) -> list[Suite]:
    suites = all_suites()
    return [suites[name] for name in names]


def _unit_shares(program: str, names: list[str], built_by: Job) -> list[Job]:
    return [jobs.units(f"{os.path.basename(program)}-{share + 1}", names[share::SHARES], program, built_by)
            for share in range(SHARES)]


def _units(directory: str, built_by: Job) -> list[Job]:
    return _unit_shares(f"{directory}/units", jobs.parts("unit"), built_by)


def _short_fuzzing(built_by: Job) -> list[Job]:
    return [jobs.fuzzing(f"fuzzing-{share + 1}", jobs.parts("fuzz")[share::SHARES], jobs.SHORT_FUZZ, built_by)
            for share in range(SHARES)]


def _sanitized_build(is_night: bool) -> Job:
    targets = [f"{SANITIZED}/units", f"{SANITIZED}/fuzzers", "stage"] if is_night else []
    return jobs.build("sanitized-build", SANITIZED, *targets, optimized=is_night)


def _gcc_build() -> Job:
    return jobs.build("units-build", GCC, f"{GCC}/units", "fakes")


def fast() -> list[Job]:
    """The units, the contract and the agents, as gcc built them."""
    build = _gcc_build()
    return [build, jobs.explore(False), *_units(GCC, build), *_suites(_named(FAST), ("slow", "night"))]


def agents(names: list[str], text: str = "") -> list[Job]:
    """The agents and the fencing toolkit, without a file of command/. names: only these jobs."""
    units, program = agent_tests.units(), f"{GCC}/agent-units"
    build = jobs.build("agent-units-build", GCC, program, f"AGENT_UNITS={' '.join(units)}")
    plan = [build, *_unit_shares(program, units, build),
            *_suites(agent_tests.suites(), (agent_tests.COMMAND_TAG, "night"), text)]
    if not names:
        return plan
    known = {job.name: job for job in (*plan, *(jobs.units(f"unit-{name}", [name], program, build) for name in units))}
    if unknown := [name for name in names if name not in known]:
        raise NoSuchTest(f"there is no test '{unknown[0]}' of the agents "
                         f"(ONLY takes unit-NAME, {', '.join(job.name for job in plan)})")
    return [known[name] for name in dict.fromkeys([*(need for name in names for need in known[name].needs), *names])]


def _further_release_suites() -> list[Suite]:
    """Each suite of make check that runs in a node of namespaces, and so meets the release's own programs."""
    said = subprocess.run(["pacemakerd", "--version"], capture_output=True, text=True, check=True,
                          env={"PATH": "/usr/sbin:/usr/bin"}).stdout
    if said.startswith("Pacemaker 2.0."):
        print("run: the command and the handler are not tested, because Pacemaker is older than 2.1", flush=True)
        return []
    return [item for item in all_suites().values() if item.name not in RELEASE_AGENTS
            and (item.name in RELEASE_CLUSTERS or (item.node == "ns" and not item.mark("night")))]


def release() -> list[Job]:
    """Of the distribution that this runs in; the sanitizers and the rest are alike everywhere."""
    # `make deps` installs swtpm wherever it is a package; Debian 11 has none, and so no TPM for guests.
    without = () if shutil.which("swtpm") else ("tpm",)
    build = _gcc_build()
    return [build, jobs.compiler_warnings(), *_units(GCC, build), *_suites(_named(RELEASE_AGENTS), without),
            *_suites(_further_release_suites(), ("night", *without))]


def standard() -> list[Job]:
    build = _sanitized_build(False)
    suites = [item for item in all_suites().values() if not item.mark("night")]
    return [build, jobs.style_checks(bool(os.environ.get("CI"))), jobs.explore(False), jobs.xen_image(),
            *_units(SANITIZED, build), *_short_fuzzing(build), *_suites(suites, ("night",))]


def _others(is_night: bool) -> list[Job]:
    """All that is no suite. Each fuzz target is a job, so that an interruption loses little."""
    build = _sanitized_build(is_night)
    length = jobs.LONG_FUZZ if is_night else jobs.SHORT_FUZZ
    return [build, jobs.style_checks(True), jobs.explore(True), jobs.xen_image(), *_units(SANITIZED, build),
            *(jobs.fuzzing(f"fuzz-{name}", [name], length, build) for name in jobs.parts("fuzz"))]


def everything() -> list[Job]:
    others = _others(True)
    return [*others, *_suites(list(all_suites().values()), sanitized=others[0]), *map(jobs.platform, jobs.PLATFORMS)]


def only(names: list[str], is_night: bool, text: str = "") -> list[Job]:
    """names: of jobs, of units, and of kinds of lab, which stand for every suite that runs on them."""
    suites, others = all_suites(), _others(is_night)
    build = others[0]
    known = {job.name: job for job in (*others, _gcc_build(), *_short_fuzzing(build),
                                       *map(jobs.platform, jobs.PLATFORMS))}
    for name in jobs.parts("unit"):
        known[f"unit-{name}"] = jobs.units(f"unit-{name}", [name], f"{SANITIZED}/units", build)
    items: dict[str, Suite] = {}
    chosen: dict[str, Job] = {}
    for name in (RENAMED.get(name, name) for name in names):
        matches = {item.name: item for item in suites.values() if name == item.name or name in KINDS and item.has_kind(name)}
        if not matches and name not in known:
            raise NoSuchTest(f"there is no test '{name}' (ONLY takes explore, style, unit-NAME, fuzz-NAME, "
                             f"{', '.join([*jobs.PLATFORMS, *KINDS, *suites])})")
        items.update(matches)
        if not matches:
            chosen[name] = known[name]
    plan = [*chosen.values(), *_suites(list(items.values()), (), text, build if is_night else None)]
    needed = {name for job in plan for name in job.needs} - set(chosen)
    return [*(known[name] for name in sorted(needed)), *plan]
