# SPDX-License-Identifier: GPL-2.0-or-later
"""What the parts of the benchmark `many` share: adding VMs to the CIB, and measuring their failover."""
from __future__ import annotations

import re
import statistics
from typing import NamedTuple, Sequence

import cpu_profile
import events
from joined import FIRST, HOSTS, SECOND, THIRD, JoinedCluster
from pair import time_of
from waiting import wait_until

FENCED = re.compile(r"Peer \S+ was terminated \(\w+\) by \S+ on behalf of .*: OK")
STARTED = re.compile(r"Result of start operation for (web-\d+) on \S+: ok")
Figures = dict[str, float]


class Entries(NamedTuple):
    """The XML of a VM whose home is the first host, with {vm} for its name."""
    resources: str
    constraints: str


def names(count: int) -> list[str]:
    return [f"web-{number:02}" for number in range(1, count + 1)]


def peer_of(host: str) -> str:
    return HOSTS[host == FIRST]


def medians(runs: Sequence[Figures]) -> Figures:
    return {key: statistics.median(run[key] for run in runs) for key in runs[0]}


def follow_log(cluster: JoinedCluster, host: str) -> events.Follower:
    log = events.Follower(f"{cluster.lab.log_dir(host)}/pacemaker/pacemaker.log")
    list(log.lines())
    return log


def await_starts(log: events.Follower, vms: Sequence[str]) -> Figures:
    """The time of each VM's start, and of the fencing if there was one."""
    times: Figures = {}

    def all_have_started() -> bool:
        for line in log.lines():
            if FENCED.search(line):
                times.setdefault("fenced", time_of(line))
            if started := STARTED.search(line):
                times[started[1]] = time_of(line)
        return times.keys() >= set(vms)

    wait_until(f"the start of {len(vms)} VMs", all_have_started, 120 + 60 * len(vms), pause=0.05)
    return times


def add_vms(cluster: JoinedCluster, entries: Entries, vms: Sequence[str], home: str) -> None:
    resources, constraints = ("".join(part.format(vm=vm) for vm in vms) for part in entries)
    if home == SECOND:
        constraints = re.sub("|".join(HOSTS), lambda host: peer_of(host[0]), constraints)
    log = follow_log(cluster, home)
    cluster.write(home, "/run/vms.xml", f"<configuration><resources>{resources}</resources>"
                                        f"<constraints>{constraints}</constraints></configuration>")
    cluster.run(home, "cibadmin --modify --scope configuration --xml-file /run/vms.xml")
    await_starts(log, vms)
    cluster.settle()


def fail_over(cluster: JoinedCluster, host: str, vms: Sequence[str], measured: Sequence[str]) -> tuple[float, Figures]:
    """Cuts the host's power. Returns the time of its fencing, and the figures of the failover.
    These include the CPU time of the `measured` nodes, and the transitions of any DC."""
    log = follow_log(cluster, peer_of(host))
    logs = [follow_log(cluster, node) for node in (peer_of(host), THIRD)]
    before = [cluster.run(node, cpu_profile.SNAPSHOT) for node in measured]
    cluster.cut_power(host)
    times = await_starts(log, vms)
    used = [cpu_profile.seconds_between(snapshot, cluster.run(node, cpu_profile.SNAPSHOT))
            for node, snapshot in zip(measured, before)]
    if times.get("fenced") != min(times.values()):
        raise RuntimeError(f"a VM started before {host} was fenced")
    figures = {f"cpu_{group}_s": sum(node[group] for node in used) for group in used[0]}
    figures["transitions"] = sum("Calculated transition" in line and time_of(line) <= max(times.values())
                                 for dc_log in logs for line in dc_log.lines())
    return times["fenced"], figures | {"s": max(times.values()) - times["fenced"]}
