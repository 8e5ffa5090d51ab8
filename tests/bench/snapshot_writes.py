# SPDX-License-Identifier: GPL-2.0-or-later
"""What a write to a VM's disk on DRBD costs while `relevo snapshot` has a snapshot of it, against the same write
without one: the bytes that the hosts' physical disks write, and the time."""
from __future__ import annotations

import statistics
from typing import Any, NamedTuple

import calls
from joined import FIRST, HOSTS, JoinedCluster

NETWORK, VM = "10.86.1", "db-01"
RUNS, SIZE_MIB = 3, 96
# The first byte, the size of a write, the distance between two, and their number. Each scattered write has its own
# chunk of the snapshot, and the loads do not overlap.
LOADS = {"scattered": (1 << 20, 4096, 64 << 10, 512), "sequential": (40 << 20, 1 << 20, 1 << 20, 48)}
WRITER = """import mmap, os, sys, time
first, size, distance, count = map(int, sys.argv[2:])
disk, data = os.open(sys.argv[1], os.O_WRONLY | os.O_DIRECT), mmap.mmap(-1, size)
data.write(os.urandom(size))
began = time.monotonic()
for number in range(count):
    os.pwrite(disk, data, first + number * distance)
os.fsync(disk)
print(time.monotonic() - began)
"""
SECTORS_WRITTEN = "awk '{ print $7 }' /sys/class/block/$(basename $(pvs --noheadings -o pv_name -S vg_name=vg))/stat"


class Cost(NamedTuple):
    written: float
    time: float


def count_sectors(cluster: JoinedCluster) -> int:
    return sum(int(cluster.run(host, SECTORS_WRITTEN)) for host in HOSTS)


def write(cluster: JoinedCluster, load: str) -> Cost:
    before = count_sectors(cluster)
    seconds = cluster.run(FIRST, f"python3 -S /run/writer.py $(drbdadm sh-dev {VM}) {' '.join(map(str, LOADS[load]))}")
    return Cost(count_sectors(cluster) - before, float(seconds))


def measure(cluster: JoinedCluster) -> dict[str, float]:
    """The first pass only brings the extents into DRBD's activity log."""
    for _ in range(2):
        plain = {load: write(cluster, load) for load in LOADS}
    cluster.relevo(f"snapshot {VM}")
    ratios = {f"snapshot_{load}_{turn}_{figure}_ratio": ours / theirs
              for turn in ("first", "again") for load in LOADS
              for figure, ours, theirs in zip(Cost._fields, write(cluster, load), plain[load])}
    cluster.relevo(f"snapshot {VM} --delete")
    return ratios


def bench(report: dict[str, Any], runs: int = RUNS) -> None:
    with JoinedCluster("bench-snap", NETWORK, qnetd=True, disk_mib=3 * SIZE_MIB) as cluster:
        cluster.add_idle_vm(VM, SIZE_MIB)
        cluster.settle()
        cluster.run(FIRST, f"until drbdadm dstate {VM} | grep -qx UpToDate/UpToDate; do sleep 1; done")
        cluster.write(FIRST, "/run/writer.py", WRITER)
        results = [measure(cluster) for _ in range(runs)]
    calls.record(report, {key: statistics.median(result[key] for result in results) for key in results[0]})
