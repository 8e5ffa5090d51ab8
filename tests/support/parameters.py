#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""parameters: a program is called with each value of each of its parameters, some thousand times for the
contracts of agents and fence agents; a shell would take ten times as long.

  parameters.py table <METADATA         a line for each: its name, whether it is deprecated, what it obsoletes
  parameters.py agent CHECK AGENT       with the needed parameters in the environment
  parameters.py fence CHECK PROGRAM NAME=VALUE...
                                        with the needed ones as arguments
The first thing that is not as it should be is said, and ends with 1."""
from __future__ import annotations

import os
import re
import subprocess
import sys
import xml.etree.ElementTree as xml
from typing import Callable, Iterator, NamedTuple

LONG, TOO_LONG = "x" * 5000, "x" * 65536
SPELLINGS = "true TRUE on yes Y 1 false Off NO n 0".split()


class Parameter(NamedTuple):
    name: str
    type: str
    default: str | None
    required: bool
    deprecated: str
    obsoletes: str
    summary: str
    words: list[str]


class Said(NamedTuple):
    code: int
    output: str
    error: str


def parameters(metadata: bytes) -> Iterator[Parameter]:
    for node in xml.fromstring(metadata).iter("parameter"):
        content = node.find("content")
        of_content = {} if content is None else content.attrib
        yield Parameter(node.get("name", ""), of_content.get("type", ""), of_content.get("default"),
                        node.get("required") == "1", node.get("deprecated", ""), node.get("obsoletes", ""),
                        node.findtext("shortdesc") or "",
                        [] if content is None else [option.get("value", "") for option in content.iter("option")])


def call(*words: str, given: str = "", **variables: str) -> Said:
    done = subprocess.run(words, input=given.encode(), capture_output=True,
                          env={**os.environ, **variables} if variables else None)
    return Said(done.returncode, *(text.decode(errors="replace").rstrip("\n") for text in (done.stdout, done.stderr)))


def must(condition: bool, *words: object) -> None:
    if not condition:
        sys.exit(" ".join(str(word)[:2000] for word in words))


def traced(text: str, word: str = "") -> list[str]:
    """What the trace says of the parameters, or of one, without the times."""
    return [line.split(" ", 2)[2] for line in text.splitlines() if f" parameter {word}" in line]


# Agents


def agent_bad(agent: str, all_of_it: list[Parameter]) -> None:
    """start and validate-all refuse it, stop and probe do not mind."""
    more = {"integer": ["x", "1x", "99999999999999999999", "-1", "0x10"], "boolean": ["maybe", "2", "tru"]}
    kept = dict(os.environ)
    for item in all_of_it:
        another = re.fullmatch(r"Alias of (.*)\.", item.summary)
        for value in ["a\nb", TOO_LONG, *([""] if item.required else []), *more.get(item.type, [])]:
            os.environ.clear()
            os.environ.update(kept)
            if another:  # that name goes before
                os.environ.pop(f"OCF_RESKEY_{another[1]}", None)
            os.environ[f"OCF_RESKEY_{item.name}"] = value
            what = f"{agent} {item.name}={value[:40]!r}"
            for action in ("start", "validate-all"):
                said = call(agent, action)
                reasons = [line for line in said.error.splitlines() if line.startswith("ocf-exit-reason:")]
                must(said.code in (2, 5, 6), what, action, said)  # 2, 5: wrong on this node
                must(len(reasons) == 1 and said.error.endswith(reasons[0]) and f"'{item.name}'" in reasons[0],
                     what, action, said)
                must(len(said.error) < 600, what, "a reason of", len(said.error), "bytes")
            for action, code in (("stop", 0), ("monitor", 7)):
                said = call(agent, action)
                must(said.code == code and not said.error, what, action, said)


def agent_reasons(agent: str, all_of_it: list[Parameter]) -> None:
    """What pacemaker keeps of a refusal has the parameter, its value and the cause."""
    refusals = 0
    for item in all_of_it:
        for value in ("per haps!", "a\nb"):
            given = {f"OCF_RESKEY_{item.name}": value}
            whole = re.search(r"^ocf-exit-reason:(parameter .*?)( \(.*\))?$", call(agent, "validate-all", **given).error)
            kept = call(agent, "validate-all", OCF_EXIT_REASON_PREFIX="", **given).error
            must(not whole or kept.startswith(whole[1]), agent, item.name, "is too long for pacemaker:", kept)
            refusals += bool(whole)
    must(refusals > 0, agent, "has no refusal that begins with 'parameter'")


def agent_defaults(agent: str, all_of_it: list[Parameter]) -> None:
    trace = {"OCF_TRACE_RA": "1", "OCF_TRACE_FILE": "/dev/stdout"}
    unset = call(agent, "validate-all", **trace)
    for item in all_of_it:
        if item.default is not None:
            said = call(agent, "validate-all", **trace, **{f"OCF_RESKEY_{item.name}": item.default})
            must(said.code == 0, agent, "does not take its default:", said.error)
            told = traced(said.output, f"{item.name}=")
            must(bool(told), agent, item.name, "is not in the trace")
            must(told == traced(unset.output, f"{item.name}="), agent, item.name, told)


def agent_booleans(agent: str, all_of_it: list[Parameter]) -> None:
    for item in all_of_it:
        if item.type == "boolean":
            for value in SPELLINGS:
                os.environ[f"OCF_RESKEY_{item.name}"] = value
                said = call(agent, "validate-all")
                must("is not understood" not in said.output + said.error, agent, item.name, value, said)
            must(said.code == 0, agent, item.name, said)


# Fence programs

# The parameters on which it depends what is switched and whether it is off. A bad value of any other
# one stops no fencing.
DECIDE = "action plug plug_separator explain version help"
DECIDE_TOO = {
    "fence_domain": "uri ip ipport username identity_file ssh missing_as_off",
    "fence_ipmi": "ip ipport username password password_script password_file port_as_ip lanplus cipher auth "
                  "privlvl hexadecimal_kg workaround_flags target target_channel",
    "fence_bmc": "ip ipport username password password_script password_file port_as_ip pinned_key ca_file "
                 "ssl_secure ssl_insecure systems_uri redfish_uri uuid",
    "fence_pill": "devices"}
BAD = {"integer": "x 1x 0x 0x1g 99999999999999999999", "second": "x 1x -1 99999999999999999999",
       "boolean": "maybe 2", "select": "none-of-these"}


def fence(program: str, *lines: str, last: str = "") -> Said:
    """With those that are needed, and one after them."""
    return call(program, given="\n".join([*lines, *sys.argv[4:], last]) + "\n")


def fence_bad(program: str, all_of_it: list[Parameter]) -> None:
    decides = f"{DECIDE} {DECIDE_TOO.get(os.path.basename(program), '')}".split()
    for item in all_of_it:
        if item.deprecated or item.name == "action":
            continue
        for value in [*BAD.get(item.type, "").split(), LONG]:
            option = f"{item.name}={value}"
            said = fence(program, "action=off", "explain=1", last=option)
            must(f"'{item.name}'" in said.error and len(said.error) < 900, program, option[:60], said)
            if item.name in decides:
                must(said.code == 1, program, "took", option[:60], said)
            else:
                ignored = re.search(rf"'{item.name}'.*is ignored", said.error, re.S)
                must(said.code == 0 and bool(ignored), program, option[:60], said)
        must(fence(program, "action=validate-all", last=option).code == 1, program, "validates", option[:60])


def fence_defaults(program: str, all_of_it: list[Parameter]) -> None:
    unset = fence(program, "verbose=1", "action=validate-all")
    must(unset.code == 0, program, unset.error)
    for item in all_of_it:
        if item.default is not None and item.name not in ("action", "option", "verbose"):
            said = fence(program, "verbose=1", "action=validate-all", last=f"{item.name}={item.default}")
            must(said.code == 0, program, "does not take its default of", item.name, said.error)
            must(traced(said.error) == traced(unset.error), program, item.name, traced(said.error))


def fence_line(program: str, all_of_it: list[Parameter]) -> None:
    """The command line and standard input mean the same."""
    options = sys.argv[4:]
    needed = dict(option.split("=", 1) for option in options)
    for item in all_of_it:
        if item.type == "boolean" or item.name in ("debug_file", "debug", "action", "option"):
            continue
        value = item.default or needed.get(item.name) or "7"
        words = [f"--{option}".replace("_", "-") for option in [*options, f"{item.name}={value}"]
                 if not option.startswith("timeout_of")]
        lines = fence(program, "verbose=1", "action=validate-all", last=f'{item.name}="{value}"  ')
        line = call(program, "-v", "-o", "validate-all", *words)
        shown = [[row for row in traced(said.error) if not row.startswith("parameter action=")]
                 for said in (line, lines)]
        must(shown[0] == shown[1], program, item.name, shown)
        must(bool(shown[0]), program, "shows nothing")


CHECKS: dict[str, Callable[[str, list[Parameter]], None]] = {
    "agent bad": agent_bad, "agent defaults": agent_defaults, "agent booleans": agent_booleans,
    "agent reasons": agent_reasons,
    "fence bad": fence_bad, "fence defaults": fence_defaults, "fence line": fence_line}


def main() -> None:
    if sys.argv[1] == "table":
        for item in parameters(sys.stdin.buffer.read()):
            print(item.name, item.deprecated, item.obsoletes, sep="|")
        return
    kind, check, program = sys.argv[1:4]
    words = ["meta-data"] if kind == "agent" else ["-o", "metadata"]
    metadata = subprocess.run([program, *words], capture_output=True, check=True).stdout
    CHECKS[f"{kind} {check}"](program, list(parameters(metadata)))


if __name__ == "__main__":
    main()
