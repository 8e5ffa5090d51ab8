# SPDX-License-Identifier: GPL-2.0-or-later
"""forecast: ends each round of tests/soak/sites with the loss of a host or a site, and compares what happens
with what `relevo status` has predicted just before."""
from __future__ import annotations

import contextlib
import json
import time
from dataclasses import dataclass
from typing import TYPE_CHECKING

import plan
from lab import LabError
from pacemaker import ClusterError
from scenario import StepFailed
from sites_files import ADDRESSES, ARBITRATOR, GUESTS, SITES

if TYPE_CHECKING:
    from chaos import Chaos

LOSSES = (("power_cut", "if_host_fails"), ("site_lost", "if_site_fails"))
WATCH_S = 120  # the longest that the site stays off
# The predicted downtime is an estimate. Emulated VMs start slowly, and each look takes a moment.
LATE_FACTOR, LATE_S = 1.5, 10


@dataclass(frozen=True)
class Outcome:
    """Where a service runs after the loss (None: nowhere), and from how many seconds after it (None: unknown)."""
    node: str | None
    seconds: float | None


def predicted(status: dict, key: str, lost: str) -> dict[str, Outcome]:
    """What the JSON of `relevo status` predicts for each VM and address. key: one of LOSSES."""
    site = next(node["site"] for node in status["nodes"] if node["name"] == lost)
    is_busy = any(lost in service["nodes"] for service in status["services"])  # or it has no forecast
    found = {}
    for service in status["services"]:
        if service["name"] not in (*GUESTS, *ADDRESSES):
            continue
        entry = service[key].get(site if key == "if_site_fails" else lost)
        if not entry and is_busy:
            continue
        if not entry or entry["result"] == "stays":
            found[service["name"]] = Outcome("+".join(service["nodes"]), 0)
        elif entry["result"] == "moves" and not entry["needs_person"]:
            # Without the duration of a start, the downtime is a minimum: the table shows a "+".
            downtime = None if entry["milliseconds"] is None else entry["downtime_milliseconds"]
            found[service["name"]] = Outcome("+".join(entry["nodes"]), downtime and downtime / 1000)
        else:
            found[service["name"]] = Outcome(None, None)
    return found


def mistakes(expected: dict[str, Outcome], seen: dict[str, Outcome]) -> list[str]:
    found = []
    for name, outcome in seen.items():
        forecast = expected.get(name)
        if not forecast:
            found.append(f"{name} has no forecast")
        elif forecast.node != outcome.node:
            found.append(f"{name} runs on {outcome.node}, not on {forecast.node}")
        elif forecast.seconds == 0 and outcome.seconds:
            found.append(f"{name} was to stay, but was restarted")
        elif forecast.seconds and (outcome.seconds or 0) > forecast.seconds * LATE_FACTOR + LATE_S:
            found.append(f"{name} took {outcome.seconds} s, not {forecast.seconds} s")
    return found


def watch(chaos: Chaos, lost: str, before: dict[str, str | None]) -> dict[str, Outcome]:
    """Until the node is fenced and all services answer from other nodes, or for WATCH_S."""
    began = time.monotonic()
    seen = {name: Outcome(node, 0) for name, node in before.items()}
    while (seconds := round(time.monotonic() - began, 1)) < WATCH_S:
        with contextlib.suppress(ClusterError, LabError):
            for name, node in chaos.places().items():
                if node != seen[name].node:
                    seen[name] = Outcome(node, seconds)
            if chaos.is_fenced(lost) and chaos.all_serve() and all(
                    outcome.node not in (None, lost) for outcome in seen.values()):
                return seen
        chaos.pause(1)
    return {name: Outcome(None, None) if outcome.node == lost or name in GUESTS and not chaos.serves(name)
            else outcome for name, outcome in seen.items()}


def check(chaos: Chaos) -> None:
    """The rounds take turns with the two sites, and with the loss of a host and of its whole site."""
    number = chaos.promises.round
    lost, (kind, key) = SITES[number % 2], LOSSES[number // 2 % 2]
    answer = chaos.says(ARBITRATOR, "relevo status --json || [ $? = 1 ]")
    if not answer:
        raise StepFailed("relevo status gives no forecast")
    expected, before = predicted(json.loads(answer), key, lost), chaos.places()
    chaos.do(plan.Step(len(chaos.history), kind, lost, "", 0, 2 * WATCH_S))
    seen = watch(chaos, lost, before)
    chaos.finish(chaos.due[-1])
    chaos.promises.say(f"round {number}: {kind} {lost}: " + "; ".join(
        f"{name} on {outcome.node} after {outcome.seconds} s, forecast {expected[name].seconds} s"
        for name, outcome in seen.items() if name in expected and before[name] == lost))
    if wrong := mistakes(expected, seen):
        chaos.promises.break_("forecast_true", f"after {kind} {lost}: {'; '.join(wrong)}")
