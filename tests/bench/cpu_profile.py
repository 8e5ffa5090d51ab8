# SPDX-License-Identifier: GPL-2.0-or-later
"""Which programs have used a test host's CPU between two snapshots of /proc. The time of a process that has
exited counts for the daemon that started it."""
from __future__ import annotations

import re
import struct

SNAPSHOT = "cat /proc/[0-9]*/stat 2>/dev/null || true"
TICKS_PER_S = 100
INIT = "(init)"  # stands for the name of process 1
# For each group, the processes whose own time counts, and those whose children's time counts.
GROUPS = {
    "pacemaker": (r"pacemaker|corosync", r"pacemaker(?!-execd)"),
    "libvirt": (r"libvirtd|qemu", r"libvirtd"),
    "agents": (None, r"pacemaker-execd"),
    "detached": (None, re.escape(INIT)),  # what outlives an agent, such as updates of attributes
    "handler": (None, r"kworker"),  # the kernel starts DRBD's handlers
}


def read_ticks(snapshot: str) -> dict[str, int]:
    """The fields are those of proc(5). "all" has every process but Corosync, which is as busy when idle."""
    ticks = dict.fromkeys((*GROUPS, "all"), 0)
    for line in snapshot.splitlines():
        name, _, fields = line.partition("(")[2].rpartition(")")
        name = INIT if line.startswith("1 ") else name
        utime, stime, cutime, cstime = map(int, fields.split()[11:15])
        if name != "corosync":
            ticks["all"] += utime + stime + cutime + cstime
        for group, (own, children) in GROUPS.items():
            if own and re.match(own, name):
                ticks[group] += utime + stime
            if re.match(children, name):
                ticks[group] += cutime + cstime
    return ticks


def seconds_between(before: str, after: str) -> dict[str, float]:
    earlier = read_ticks(before)
    return {group: (ticks - earlier[group]) / TICKS_PER_S for group, ticks in read_ticks(after).items()}


# Process accounting, acct(5), tells the programs apart that have exited. It needs a host with its own kernel.
ACCOUNTS, RECORD = "/run/accounts", struct.Struct("<12xHH14xH4x17s11x")
START_ACCOUNTING = (f": >{ACCOUNTS}; python3 -c 'import ctypes, sys; sys.exit(ctypes.CDLL(None).acct(b\"{ACCOUNTS}\"))'")
PROGRAMS = {
    "relevo": r"domain|mirror|mirror-fence-pe|constraint|quorum|xml|fence_ipmi|ipmi",
    "tools": r"cibadmin|crm_\w+|stonith_admin|attrd_updater|drbdsetup.*",  # that relevo's programs run
    "libvirt_client": r"virt",  # the helper, whose time is that of loading libvirt
}


def expand(ticks: int) -> int:
    return (ticks & 0x1fff) << 3 * (ticks >> 13)


def seconds_by_name(accounts: bytes) -> dict[str, float]:
    seconds: dict[str, float] = {}
    for user, system, per_second, padded in RECORD.iter_unpack(accounts):
        name = padded.partition(b"\0")[0].decode()
        seconds[name] = seconds.get(name, 0.0) + (expand(user) + expand(system)) / per_second
    return seconds


def seconds_by_program(accounts: bytes) -> dict[str, float]:
    used = seconds_by_name(accounts)
    return {group: sum(seconds for name, seconds in used.items() if re.fullmatch(pattern, name))
            for group, pattern in PROGRAMS.items()}


def describe(accounts: bytes) -> str:
    used = sorted(seconds_by_name(accounts).items(), key=lambda item: -item[1])
    return ", ".join(f"{name} {seconds:.2f}" for name, seconds in used if seconds)
