# SPDX-License-Identifier: GPL-2.0-or-later
"""Which programs have used a test host's CPU between two snapshots of /proc. The time of a process that has
exited counts for the daemon that started it."""
from __future__ import annotations

import re

SNAPSHOT = "cat /proc/[0-9]*/stat 2>/dev/null || true"
TICKS_PER_S = 100
# The first pattern that matches a process's name gives the groups for its own time and for its children's.
GROUPS = (
    (r"pacemaker-execd", "pacemaker", "agents"),
    (r"pacemaker|corosync", "pacemaker", "pacemaker"),
    (r"libvirtd|qemu", "libvirt", "libvirt"),
    (r"kworker", "kernel", "handler"),  # the kernel starts DRBD's handlers
)


def read_ticks(snapshot: str) -> dict[str, int]:
    """The fields are those of proc(5)."""
    ticks = {group: 0 for _, *groups in GROUPS for group in groups}
    for line in snapshot.splitlines():
        name, _, fields = line.partition("(")[2].rpartition(")")
        utime, stime, cutime, cstime = map(int, fields.split()[11:15])
        for pattern, own, children in GROUPS:
            if re.match(pattern, name):
                ticks[own] += utime + stime
                ticks[children] += cutime + cstime
                break
    return ticks


def seconds_between(before: str, after: str) -> dict[str, float]:
    earlier = read_ticks(before)
    return {group: (ticks - earlier[group]) / TICKS_PER_S for group, ticks in read_ticks(after).items()}
